common_sources += files(
  'fingerprint.cpp',
  'ip_address.cpp',
  'markup.cpp',
  'secret_values.cpp',
  'text.cpp',
)

# Included as "common/base/version.hpp".
configure_file(input: 'version.hpp.in', output: 'version.hpp', configuration: {
  'version': meson.project_version(),
  'config_dir': conf_dir,
  'libexec_dir': programs_dir,
  'state_dir': get_option('localstatedir') / 'lib/ha-suite',
  'run_dir': '/run/ha-suite',
})
