# The driver with real servers, in namespaces of its own; skipped (77) where that is not allowed.
# pytest may be installed after the setup, so env looks for it. No story here depends on an earlier one.
foreach name, story : {
  'hb-postgresql': ['test_driver.py', 'netns'],
  'hb-postgresql care': ['test_driver_care.py', 'slow'],
  'hb-postgresql at night': ['test_driver_night.py', 'netns'],
}
  test(name, find_program('env'), depends: hb_postgresql, suite: story[1], timeout: 1200, priority: 10,
    args: ['/usr/bin/pytest-3', files(story[0]), '--build=' + meson.project_build_root(), '--maxfail=0'])
endforeach
