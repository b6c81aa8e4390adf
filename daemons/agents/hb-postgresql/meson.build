# The driver for PostgreSQL (docs/interfaces/drivers.md). It is a program file of its own, so that no daemon
# loads libpq. The library has its pure parts, which the unit tests and the fuzzer link too.
postgresql_deps = [fmt_dep, dependency('nettle')]
postgresql_lib = static_library('hb_postgresql_core',
  'config_text.cpp', 'credentials.cpp', 'history.cpp', 'server_files.cpp',
  include_directories: root_inc, dependencies: postgresql_deps)
postgresql_dep = declare_dependency(link_with: postgresql_lib, include_directories: root_inc,
  dependencies: postgresql_deps)
hb_postgresql = executable('hb-postgresql',
  'configuration.cpp', 'connection.cpp', 'files.cpp', 'instance.cpp', 'kept_data.cpp', 'main.cpp',
  'primary.cpp', 'privileges.cpp', 'programs.cpp', 'rejoin.cpp', 'replica.cpp', 'server.cpp',
  'installation.cpp', 'roles.cpp', 'server_proof.cpp', 'strays.cpp',
  'archive.cpp', 'config_check.cpp', 'examination.cpp', 'exposure.cpp',
  'node_files.cpp', 'readers.cpp', 'release.cpp',
  'restore.cpp', 'slots.cpp', 'upkeep.cpp', '../../../common/runtime/system_clock.cpp',
  'monitor.cpp', 'preparation.cpp', 'progress.cpp', 'room.cpp', 'shortfall.cpp', 'stand_in.cpp',
  'status_session.cpp',
  'status.cpp', 'upstream.cpp', 'own_writes.cpp', 'stamp.cpp', 'volume.cpp', 'wal_files.cpp',
  '../../../common/model/data_history.cpp', '../../../common/base/text.cpp', '../../../common/runtime/program.cpp',
  dependencies: [postgresql_dep, dependency('libpq')], link_args: only_used,
  install: true, install_dir: libexec_dir)
