test(
  'tidy', find_program('python3'), args: [files('tidy.py'), meson.project_source_root()],
  suite: 'unit', timeout: 120,
)
test('core symbols', find_program('python3'), args: [files('core_symbols.py'), core_lib], suite: 'unit')
