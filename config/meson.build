# Samples, read by people; the tests parse each of them.
install_data('ha.cf', 'haresources', 'authkeys.example', 'prometheus.rules.yml', 'grafana.json',
  install_dir: get_option('datadir') / 'doc' / 'ha-suite' / 'examples')

foreach name : ['ha-suite', 'ha-suite-witness']
  install_data('firewall' / name + '.xml', install_dir: get_option('prefix') / 'lib/firewalld/services')
  install_data('firewall' / name + '.ufw', rename: name, install_dir: get_option('sysconfdir') / 'ufw/applications.d')
endforeach
