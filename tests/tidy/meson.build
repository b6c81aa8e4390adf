test(
  'tidy', find_program('python3'), args: [files('tidy.py'), meson.project_source_root()],
  suite: 'unit', timeout: 120,
)
test('folders', find_program('python3'), args: files('folders.py'), suite: 'unit', timeout: 120)
test('checker of folders', find_program('python3'), args: ['-B', files('folders_test.py')], suite: 'unit')
test('core symbols', find_program('python3'), args: [files('core_symbols.py'), core_lib], suite: 'unit')
