common_sources += files('clock.cpp', 'file_access.cpp', 'interface_names.cpp', 'state_file.cpp', 'trusted_path.cpp')
process_sources += files(
  'cgroup.cpp', 'channel.cpp', 'channel_sockets.cpp', 'child_process.cpp', 'command_line.cpp',
  'event_loop.cpp', 'events.cpp', 'exec_child.cpp', 'private_words.cpp', 'privileges.cpp', 'realtime.cpp',
  'socket_address.cpp', 'syscall_profile.cpp', 'system_clock.cpp',
)
daemon_sources += files(
  'background_writer.cpp', 'cgroup_tree.cpp', 'child.cpp', 'program.cpp', 'resolver.cpp',
  'firewall.cpp', 'package_manager.cpp', 'sd_service.cpp',
)
