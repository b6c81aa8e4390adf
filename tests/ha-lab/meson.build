# For people, from the build directory; it is not installed.
ha_lab = executable('ha-lab',
  'bench.cpp',
  'bench_addresses.cpp',
  'bench_clients.cpp',
  'bench_files.cpp',
  'bench_health.cpp',
  'bench_many_nodes.cpp',
  'bench_percentiles.cpp',
  'bench_postgresql.cpp',
  'bench_rest.cpp',
  'bench_routed.cpp',
  'bench_table.cpp',
  'bench_web_pair.cpp',
  'bench_witness.cpp',
  'enter.cpp',
  'keepalived.cpp',
  'lab_commands.cpp',
  'lab_server.cpp',
  'main.cpp',
  'patroni.cpp',
  'scenarios/narrator.cpp',
  'scenarios/scenario_needs.cpp',
  'scenarios/scenarios.cpp',
  'scenarios/scenarios_data.cpp',
  'scenarios/scenarios_web.cpp',
  link_with: chaos_lib, dependencies: [lab_dep, core_dep, cli11_dep], link_depends: [lab_init, slow_shim, watchdog_shim])
alias_target('demo', ha_lab, lab_programs)

# Every story is judged: two owners, and the lines that tell why.
scenarios = [
  'web-pair', 'orderly-stop', 'power-off', 'postgresql', 'all-cables', 'kill-master', 'kill-all', 'kill-watchdog', 'freeze',
]
# The others take seconds and need no server. The one with cables waits for the failback_delay.
suites_of_scenarios = {'postgresql': 'lab', 'all-cables': 'slow'}
# The web pair may fail no request, and its server in Python needs a processor for that.
foreach name : scenarios
  test('scenario ' + name, ha_lab, args: ['scenario', name], depends: lab_programs,
    suite: suites_of_scenarios.get(name, 'scenarios'), timeout: 180, is_parallel: name != 'web-pair')
endforeach
