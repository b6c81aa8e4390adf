hb_role = custom_target('hb-role', input: hb_suite, output: 'hb-role', command: link_to, build_by_default: true)
install_symlink('hb-role', pointing_to: 'hb-suite', install_dir: libexec_dir)
