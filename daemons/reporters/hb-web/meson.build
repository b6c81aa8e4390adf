hb_web = custom_target('hb-web', input: hb_suite, output: 'hb-web', command: link_to, build_by_default: true)
install_symlink('hb-web', pointing_to: 'hb-suite', install_dir: libexec_dir)
