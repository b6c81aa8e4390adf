common_sources += files(
  'change_steps.cpp',
  'cluster_change.cpp',
)
