# A program file of its own: the pages of libcurl and c-ares are in no other daemon's memory. libcurl
# is loaded only for a check that needs it (curl_library.hpp).
curl_headers = dependency('libcurl', version: '>=7.76').partial_dependency(compile_args: true, includes: true)
hb_health = executable('hb-health', 'checker.cpp', 'child_checks.cpp', 'curl_library.cpp', 'dns_check.cpp',
  'host_checks.cpp', 'http_checks.cpp', 'library_sockets.cpp', 'main.cpp', 'process_list.cpp',
  'control_group.cpp', 'unit_check.cpp', 'unit_states.cpp', 'listening.cpp', 'server_clients.cpp',
  '../../../common/net/tcp_table.cpp',
  dependencies: [process_dep, health_dep, curl_headers, dependency('dl'), dependency('libnl-3.0').as_system()],
  link_args: only_used, install: true, install_dir: libexec_dir)
