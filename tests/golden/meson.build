# Each runner compares what the suite makes of the files in a directory with expect.txt beside them;
# `build/tests/golden/config_golden --update tests/golden/config` writes expect.txt anew.
config_golden = executable('config_golden', 'config_main.cpp', dependencies: core_dep, build_by_default: false)
test('config', config_golden, args: [meson.current_source_dir() / 'config'], suite: 'golden')
import_golden = executable('import_golden', 'import_main.cpp', dependencies: tool_dep, build_by_default: false)
test('import', import_golden, args: [meson.current_source_dir() / 'keepalived'], suite: 'golden',
     timeout: 120)  # it imports each case again for each word
test('generated-pages', hb_manual, args: ['--check', meson.project_source_root() / 'docs'], suite: 'golden')
