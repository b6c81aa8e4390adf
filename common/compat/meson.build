common_sources += files(
  'condition_fields.cpp',
)
