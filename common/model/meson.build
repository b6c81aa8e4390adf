common_sources += files(
  'cause.cpp',
  'cluster_status.cpp',
  'data_history.cpp',
  'data_record.cpp',
  'group_change.cpp',
  'mirror.cpp',
  'obstacle.cpp',
  'reload_outcome.cpp',
  'to_string.cpp',
  'transition.cpp',
)
