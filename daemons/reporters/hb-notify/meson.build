hb_notify = custom_target('hb-notify', input: hb_suite, output: 'hb-notify', command: link_to, build_by_default: true)
install_symlink('hb-notify', pointing_to: 'hb-suite', install_dir: libexec_dir)
