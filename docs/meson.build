install_man('man/authkeys.5', 'man/cl_status.1', 'man/ha-suite.7', 'man/haresources.5', 'man/hb-master.8', 'man/hb-witness.8', 'man/hb_standby.1',
  'man/hb_takeover.1', 'man/send_arp.8')
foreach page, section : {'ha.cf.5': 'man5', 'hactl.8': 'man8'}
  custom_target(page, input: 'man' / page + '.in', output: page, capture: true,
    command: [hb_manual, '@INPUT@'], build_by_default: true, install: true,
    install_dir: get_option('mandir') / section)
endforeach
install_data('index.md', install_dir: get_option('datadir') / 'doc/ha-suite')
foreach part : ['guide', 'reference', 'interfaces']
  install_subdir(part, install_dir: get_option('datadir') / 'doc/ha-suite')
endforeach
