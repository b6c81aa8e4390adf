# The laboratory's library, for ha-lab and for the tests.
paths_dep = declare_dependency(link_with: static_library('paths', 'paths.cpp', include_directories: root_inc,
  cpp_args: ['-DHB_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
             '-DHB_BUILD_ROOT="@0@"'.format(meson.project_build_root())]))

threads_dep = dependency('threads')
lab_os_lib = static_library('lab_os', 'os.cpp',
  include_directories: root_inc, dependencies: [fmt_dep, threads_dep])
commit_judge_lib = static_library('commit_judge', 'commit_judge.cpp',
  include_directories: root_inc, dependencies: fmt_dep)

lab_deps = [nlohmann_dep, threads_dep, tool_dep, paths_dep]
lab_lib = static_library('lab',
  'address_watch.cpp',
  'arp_packet.cpp',
  'arp_watch.cpp',
  'backends.cpp',
  'bgp_network.cpp',
  'bmc.cpp',
  'cluster.cpp',
  'commit_writers.cpp',
  'disk_watch.cpp',
  'init_link.cpp',
  'lab.cpp',
  'log_book.cpp',
  'loop_device.cpp',
  'naming_server.cpp',
  'net_namespace.cpp',
  'node.cpp',
  'node_cgroup.cpp',
  'probe.cpp',
  'pump.cpp',
  'replicated_postgresql.cpp',
  'rtnl.cpp',
  'shared_disk.cpp',
  'sql_session.cpp',
  'vault.cpp',
  'waiting_clients.cpp',
  'watchdog_stand_in.cpp',
  'web_service.cpp',
  'witness_host.cpp',
  link_with: lab_os_lib, dependencies: [lab_deps, dependency('libpq')])
lab_dep = declare_dependency(link_with: [lab_lib, lab_os_lib, commit_judge_lib], dependencies: lab_deps)

# The laboratory looks for these two programs in tests/lab of the build directory.
lab_init_source = files('node_init.cpp')
watchdog_shim_source = files('watchdog_shim.cpp')
