common_sources += files('rate_limiter.cpp')
process_sources += files('backlog.cpp', 'format.cpp', 'logger.cpp')
