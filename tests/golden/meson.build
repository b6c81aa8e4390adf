# Each runner compares what the suite makes of the files in a directory with expect.txt beside them;
# `build/tests/golden/config_golden --update tests/golden/config` writes expect.txt anew.
config_golden = executable('config_golden', 'config_main.cpp', dependencies: core_dep, build_by_default: false)
test('config', config_golden, args: [meson.current_source_dir() / 'config'], suite: 'golden')
import_golden = executable('import_golden', 'import_main.cpp', dependencies: tool_dep, build_by_default: false)
test('import', import_golden, args: [meson.current_source_dir() / 'keepalived'], suite: 'golden',
     timeout: 120)  # it imports each case again for each word
test('problems-page', find_program('sh'), suite: 'golden',
     args: ['-c', '"$0" --problems | diff -u "$1" -', hb_manual.full_path(), files('../../docs/reference/problems.md')],
     depends: hb_manual)
