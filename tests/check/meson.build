# The tests of the runner behind tools/check.
test('results of tests', find_program('python3'), args: files('results_test.py'), suite: 'unit')
test('runner of jobs', find_program('python3'), args: files('jobs_test.py'), suite: 'unit', timeout: 120,
  env: {'BUILD': meson.project_build_root()})
