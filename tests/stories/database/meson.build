# The driver with real servers, in namespaces of its own; skipped (77) where that is not allowed.
test('hb-postgresql', find_program('python3'), args: [files('driver_test.py'), hb_postgresql],
  suite: 'netns', timeout: 1200, priority: 10)
test('hb-postgresql care', find_program('python3'), args: [files('care_test.py'), hb_postgresql],
  suite: 'slow', timeout: 1200, priority: 10)
test('hb-postgresql at night', find_program('python3'), args: [files('night_test.py'), hb_postgresql],
  suite: 'netns', timeout: 1200, priority: 10)
