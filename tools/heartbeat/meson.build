# Heartbeat's commands, at the places where Heartbeat has them (docs/guide/coming-from-heartbeat.md).
heartbeat_commands = []
hactl_there = get_option('prefix') / get_option('bindir') / 'hactl'
foreach name, directory : {
  'cl_status': get_option('bindir'), 'hb_standby': libexec_dir, 'hb_takeover': libexec_dir, 'send_arp': libexec_dir,
}
  heartbeat_commands += custom_target(name, input: hactl, output: name, command: link_to, build_by_default: true)
  install_symlink(name, pointing_to: hactl_there, install_dir: directory)
endforeach
# Of Heartbeat's package or of resource-agents, also below /usr/libexec: that one stays theirs.
install_symlink('send_arp', pointing_to: hactl_there, install_dir: get_option('sbindir'))
install_symlink('send_arp', pointing_to: hactl_there, install_dir: get_option('prefix') / 'lib/heartbeat')
# /etc/init.d/heartbeat.
heartbeat_init = configure_file(input: 'init.sh.in', output: 'heartbeat-init',
  configuration: {
    'config_dir': conf_dir, 'run_dir': '/run/ha-suite', 'libexec_dir': programs_dir,
    'bin_dir': get_option('prefix') / get_option('bindir'),
  },
  install: true, install_dir: libexec_dir, install_mode: 'rwxr-xr-x')
install_symlink('heartbeat', pointing_to: libexec_dir / 'heartbeat-init',
  install_dir: get_option('sysconfdir') / 'init.d')
foreach place : ['lib', 'libexec']
  install_symlink('heartbeat', pointing_to: libexec_dir / 'heartbeat-init',
    install_dir: get_option('prefix') / place / 'heartbeat')
endforeach
configure_file(input: 'gone.sh', output: 'heartbeat-gone', copy: true,
  install: true, install_dir: libexec_dir, install_mode: 'rwxr-xr-x')
configure_file(input: 'nodes.sh.in', output: 'heartbeat-nodes',
  configuration: {'bin_dir': get_option('prefix') / get_option('bindir')},
  install: true, install_dir: libexec_dir, install_mode: 'rwxr-xr-x')

# Before 2.1.3 scripts were in /usr/lib/heartbeat, then in /usr/share/heartbeat.
gone = ['ResourceManager', 'ha_propagate', 'hb_setsite', 'hb_setweight', 'mach_down', 'req_resource']
foreach place : [get_option('datadir') / 'heartbeat', get_option('prefix') / 'lib/heartbeat']
  foreach name : ['hb_standby', 'hb_takeover']
    install_symlink(name, pointing_to: hactl_there, install_dir: place)
  endforeach
  foreach name : ['hb_addnode', 'hb_delnode']
    install_symlink(name, pointing_to: libexec_dir / 'heartbeat-nodes', install_dir: place)
  endforeach
  foreach name : gone
    install_symlink(name, pointing_to: libexec_dir / 'heartbeat-gone', install_dir: place)
  endforeach
endforeach
