# Writes pages of the manual from what the programs know; for the build, not installed.
hb_manual = executable('hb-manual', 'main.cpp', 'man_pages.cpp', 'reference_pages.cpp', dependencies: tool_dep)

# The journal's catalogue. Of a package the journal hears by itself (a trigger of systemd's); else
# `journalctl --update-catalog`.
catalog_source = files('catalog.cpp')
hb_catalog = executable('hb-catalog', 'catalog_main.cpp', catalog_source, dependencies: daemon_dep)
custom_target('ha-suite.catalog', input: 'journal-catalog.md', output: 'ha-suite.catalog', capture: true,
  command: [hb_catalog, '@INPUT@'], build_by_default: true, install: true,
  install_dir: get_option('prefix') / 'lib/systemd/catalog')
