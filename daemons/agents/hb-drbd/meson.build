# The driver for DRBD and its fence-peer handler (docs/guide/drbd.md). It is a small program file of its own,
# because it is started for each change of DRBD's state. The library has its pure parts, which the
# unit tests and the fuzzer link too.
drbd_lib = static_library('hb_drbd_core', 'events.cpp', 'options.cpp', 'orders.cpp',
  include_directories: root_inc, dependencies: fmt_dep)
drbd_dep = declare_dependency(link_with: drbd_lib, include_directories: root_inc, dependencies: fmt_dep)
hb_drbd = executable('hb-drbd', 'actions.cpp', 'handler.cpp', 'main.cpp', 'tools.cpp', 'verdict_file.cpp',
  '../../../common/model/mirror.cpp', '../../../common/base/text.cpp',
  '../../../common/runtime/file_access.cpp', '../../../common/runtime/program.cpp', '../../../common/runtime/state_file.cpp',
  dependencies: drbd_dep, link_args: only_used, install: true, install_dir: libexec_dir)
drbd_peer_outdater = custom_target('drbd-peer-outdater', input: hb_drbd, output: 'drbd-peer-outdater',
  command: link_to, build_by_default: true)
foreach place : ['lib', 'lib64', 'libexec']
  install_symlink('drbd-peer-outdater', pointing_to: libexec_dir / 'hb-drbd',
    install_dir: get_option('prefix') / place / 'heartbeat')
endforeach
install_symlink('drbd-fence-peer', pointing_to: libexec_dir / 'hb-drbd',
  install_dir: get_option('prefix') / 'lib' / 'heartbeat')
