hb_fence = custom_target('hb-fence', input: hb_suite, output: 'hb-fence', command: link_to, build_by_default: true)
install_symlink('hb-fence', pointing_to: 'hb-suite', install_dir: libexec_dir)
