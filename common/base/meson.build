common_sources += files(
  '../model/cluster_status.cpp', '../model/data_history.cpp', '../model/data_record.cpp', 'fingerprint.cpp', '../model/group_change.cpp', '../model/mirror.cpp', 'text.cpp', '../model/to_string.cpp',
  '../model/transition.cpp', 'ip_address.cpp', 'markup.cpp', '../model/cause.cpp', '../model/obstacle.cpp', '../model/reload_outcome.cpp',
)

# Included as "common/base/version.hpp".
configure_file(input: 'version.hpp.in', output: 'version.hpp', configuration: {
  'version': meson.project_version(),
  'config_dir': conf_dir,
  'libexec_dir': programs_dir,
  'state_dir': get_option('localstatedir') / 'lib/ha-suite',
  'run_dir': '/run/ha-suite',
})
