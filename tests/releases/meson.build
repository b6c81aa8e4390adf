# Today's programs beside the samples of what the releases wrote (docs/internals/testing.md).
foreach story : ['pair', 'quorum', 'fencing', 'witness', 'phrases', 'postgresql', 'driver', 'change', 'orders',
    'drains', 'proofs', 'memory', 'signs']
  test('samples of ' + story, find_program('python3'),
    args: [files('samples.py'), meson.project_build_root(), 'compare', story],
    depends: [ha_lab, lab_programs], suite: 'lab', priority: 10, timeout: 900)
endforeach
test('facts of samples', find_program('python3'), args: files('facts_test.py'), suite: 'unit')

stored_files_test = executable('stored_files_test',
  'stored_files_test.cpp', '../../daemons/guards/hb-witness/witness_store.cpp',
  build_by_default: false,
  dependencies: [tool_dep, postgresql_dep, nlohmann_dep, paths_dep, gtest_main_dep])
test('files of releases', stored_files_test, suite: 'golden', protocol: 'gtest')
