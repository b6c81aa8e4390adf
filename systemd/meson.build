systemd_dep = dependency('systemd', required: false)
unit_dir = systemd_dep.found() ? systemd_dep.get_variable('systemdsystemunitdir') : '/usr/lib/systemd/system'

configure_file(input: 'ha-suite.service.in', output: 'ha-suite.service',
  configuration: {'config_dir': conf_dir, 'libexec_dir': programs_dir,
                  'bin_dir': get_option('prefix') / get_option('bindir')},
  install: true, install_dir: unit_dir)
configure_file(input: 'hb-witness.service.in', output: 'hb-witness.service',
  configuration: {'sbin_dir': get_option('prefix') / get_option('sbindir')},
  install: true, install_dir: unit_dir)
# Heartbeat's name, also while the unit is not enabled (its Alias= holds then only): without it systemd would make a second
# unit from /etc/init.d/heartbeat.
install_symlink('heartbeat.service', pointing_to: 'ha-suite.service', install_dir: unit_dir)
install_data('ha-suite-hold@.service', install_dir: unit_dir)
install_data('hold-all.conf', rename: 'at-once.conf',
  install_dir: unit_dir / 'ha-suite-hold@multi-user.target.service.d')
foreach needed : ['wg-quick@', 'openvpn@', 'openvpn-client@', 'openvpn-server@', 'tinc@', 'nebula@', 'nebula',
                  'ipsec', 'strongswan', 'strongswan-starter', 'tailscaled', 'zerotier-one', 'netbird', 'docker']
  install_data('hold.conf', rename: 'ha-suite.conf', install_dir: unit_dir / needed + '.service.d')
endforeach
install_data('ha-suite.sysusers', rename: 'ha-suite.conf',
  install_dir: get_option('prefix') / 'lib/sysusers.d')
install_data('ha-suite.tmpfiles', rename: 'ha-suite.conf',
  install_dir: get_option('prefix') / 'lib/tmpfiles.d')
install_data('postgresql.conf', rename: 'ha-suite.conf', install_dir: unit_dir / 'postgresql.service.d')
install_data('docker.conf', rename: 'ha-suite-policies.conf', install_dir: unit_dir / 'docker.service.d')
install_data('ha-suite-containers.service', install_dir: unit_dir)
install_symlink('ha-suite-containers.service', pointing_to: '../ha-suite-containers.service',
  install_dir: unit_dir / 'sysinit.target.wants')
install_data('convert-to-utf8', 'hold-docker', 'load-watchdog', 'pace-restarts', 'reload-databases',
  'restart-after-upgrade', 'write-drop-in',
  install_dir: libexec_dir, install_mode: 'rwxr-xr-x')
