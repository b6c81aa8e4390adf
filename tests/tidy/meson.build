test(
  'tidy', find_program('python3'), args: [files('tidy.py'), meson.project_source_root()],
  suite: 'unit', timeout: 120,
)
test('folders', find_program('python3'), args: files('folders.py'), suite: 'unit', timeout: 120)
test('checker of folders', find_program('python3'), args: ['-B', files('folders_test.py')], suite: 'unit')
test('files to lint', find_program('python3'), args: ['-B', files('passes_test.py')], suite: 'unit')
test('core symbols', find_program('python3'), args: [files('core_symbols.py'), core_lib], suite: 'unit')
# MkDocs is installed after the build is configured, and not at all for the suite `unit`.
test('site of the manual', find_program('env'), suite: 'runtime', timeout: 300,
  args: ['mkdocs', 'build', '--config-file', meson.project_source_root() / 'mkdocs.yml',
    '--site-dir', meson.current_build_dir() / 'site'])
