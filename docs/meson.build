install_man('man/authkeys.5', 'man/cl_status.1', 'man/ha-suite.7', 'man/hactl.8', 'man/haresources.5', 'man/hb-master.8', 'man/hb-witness.8', 'man/hb_standby.1',
  'man/hb_takeover.1', 'man/send_arp.8')
custom_target('ha.cf.5', input: 'man/ha.cf.5.in', output: 'ha.cf.5', capture: true,
  command: [hb_manual, '@INPUT@'], build_by_default: true, install: true,
  install_dir: get_option('mandir') / 'man5')
foreach part : ['guide', 'reference']
  install_subdir(part, install_dir: get_option('datadir') / 'doc/ha-suite')
endforeach
