common_sources += files(
  'cluster_problems.cpp',
  'condition_problems.cpp',
  'data_problems.cpp',
  'data_summary.cpp',
  'failing_checks.cpp',
  'files_problems.cpp',
  'group_down.cpp',
  'group_problems.cpp',
  'host_problems.cpp',
  'node_problems.cpp',
  'problem.cpp',
  'remedies.cpp',
  'route_problems.cpp',
  'server_problems.cpp',
  'protection.cpp',
  'slow_stops.cpp',
  'verdict.cpp',
)
daemon_sources += files(
  'downtime.cpp',
  'incident.cpp',
  'incident_html.cpp',
)
