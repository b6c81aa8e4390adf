hb_finish = custom_target('hb-finish', input: hb_suite, output: 'hb-finish', command: link_to, build_by_default: true)
install_symlink('hb-finish', pointing_to: 'hb-suite', install_dir: libexec_dir)
