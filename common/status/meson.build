common_sources += files(
  'data_problems.cpp', 'server_problems.cpp', 'data_summary.cpp', 'group_problems.cpp', 'host_problems.cpp', 'node_problems.cpp', 'obstacle.cpp',
  'passing.cpp', 'files_problems.cpp', 'route_problems.cpp', 'slow_stops.cpp', 'verdict.cpp',
  'failing_checks.cpp', 'group_down.cpp', 'remedies.cpp',
)
daemon_sources += files('downtime.cpp', 'incident.cpp', 'incident_html.cpp')
