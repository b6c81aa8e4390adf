core_sources += files('clock.cpp')
daemon_sources += files(
  'background_writer.cpp', 'cgroup.cpp', 'cgroup_tree.cpp', 'channel.cpp', 'channel_sockets.cpp', 'child_process.cpp',
  'command_line.cpp', 'event_loop.cpp', 'events.cpp', 'exec_child.cpp', 'interface_names.cpp',
  'privileges.cpp', 'program.cpp', 'realtime.cpp', 'resolver.cpp', 'sd_service.cpp', 'socket_address.cpp',
  'state_file.cpp', 'syscall_profile.cpp', 'system_clock.cpp',
)
