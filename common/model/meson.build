common_sources += files(
  'cause.cpp',
  'cluster_status.cpp',
  'condition.cpp',
  'data_history.cpp',
  'data_record.cpp',
  'group_change.cpp',
  'holder_trial.cpp',
  'mirror.cpp',
  'reload_outcome.cpp',
  'reservation.cpp',
  'to_string.cpp',
  'transition.cpp',
)
