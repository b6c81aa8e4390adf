common_sources += files(
  'cluster_status.cpp', 'data_history.cpp', 'data_record.cpp', 'fingerprint.cpp', 'group_change.cpp', 'mirror.cpp', 'text.cpp', 'to_string.cpp',
  'transition.cpp', 'ip_address.cpp', 'markup.cpp', 'cause.cpp', 'obstacle.cpp', 'reload_outcome.cpp',
)

# Included as "common/base/version.hpp".
configure_file(input: 'version.hpp.in', output: 'version.hpp', configuration: {
  'version': meson.project_version(),
  'config_dir': conf_dir,
  'libexec_dir': programs_dir,
  'state_dir': get_option('localstatedir') / 'lib/ha-suite',
  'run_dir': '/run/ha-suite',
})
