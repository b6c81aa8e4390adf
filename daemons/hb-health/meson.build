# A program file of its own: the pages of the TLS library are in no other daemon's memory.
hb_health = executable('hb-health', 'checker.cpp', 'host_checks.cpp', 'main.cpp', 'tls_talk.cpp', 'unit_states.cpp',
  dependencies: [process_dep, health_dep, dependency('openssl')],
  link_args: only_used, install: true, install_dir: libexec_dir)
