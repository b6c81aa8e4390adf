# A program of its own: it is installed where there is no suite. Without the libraries that only the
# suite needs it takes half of the memory.
witness_runtime = files(
  '../../../common/log/backlog.cpp', '../../../common/log/format.cpp', '../../../common/log/logger.cpp',
  '../../../common/runtime/command_line.cpp',
  '../../../common/runtime/event_loop.cpp', '../../../common/runtime/events.cpp',
  '../../../common/runtime/firewall.cpp',
  '../../../common/runtime/program.cpp',
  '../../../common/runtime/socket_address.cpp',
  '../../../common/runtime/system_clock.cpp',
)
hb_witness = executable('hb-witness', 'main.cpp', 'witness_daemon.cpp', 'witness_port.cpp', 'witness_store.cpp',
  witness_runtime, dependencies: [core_dep, dependency('libevent_core'), dependency('libsystemd')],
  link_args: only_used, install: true, install_dir: get_option('sbindir'))
