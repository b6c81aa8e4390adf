hb_message = custom_target('hb-message', input: hb_suite, output: 'hb-message', command: link_to, build_by_default: true)
install_symlink('hb-message', pointing_to: 'hb-suite', install_dir: libexec_dir)
