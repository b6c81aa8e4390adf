# The simulator: the same cores as the daemons, whole clusters in one process.
sim_lib = static_library(
  'hb_sim',
  'faults.cpp', 'faults_backups.cpp', 'faults_cables.cpp', 'faults_data.cpp', 'faults_orders.cpp',
  'fault_kinds.cpp', 'lost_command.cpp', 'mixed.cpp', 'limits.cpp', 'scenario.cpp',
  'regressions.cpp', 'checkers/lost_checker.cpp',
  'checkers/data_checker.cpp', 'checkers/failure_checker.cpp', 'checkers/files_checker.cpp',
  'checkers/leave_checker.cpp', 'checkers/maintenance_checker.cpp', 'checkers/order_checker.cpp',
  'checkers/owner_checker.cpp', 'checkers/promise.cpp', 'checkers/reach_checker.cpp',
  'checkers/rest_checker.cpp', 'checkers/route_checker.cpp', 'checkers/start_checker.cpp',
  'checkers/transition_checker.cpp', 'checkers/truth_checker.cpp', 'checkers/verdict_trial.cpp',
  'checkers/timeout_checker.cpp', 'checkers/view_checker.cpp',
  'cluster.cpp', 'cluster_config.cpp', 'comm_process.cpp', 'fence_agents.cpp', 'fence_device.cpp',
  'health_checks.cpp', 'kernel_agents.cpp', 'master_files.cpp', 'master_process.cpp',
  'membership_process.cpp', 'node.cpp', 'node_suite.cpp', 'old_heartbeat.cpp', 'process.cpp',
  'resource_process.cpp', 'service_net.cpp', 'sim_data.cpp', 'sim_drains.cpp', 'sim_kernel.cpp', 'sim_mirror.cpp',
  'sim_network.cpp', 'sim_provider.cpp', 'sim_storage.cpp', 'sim_store.cpp',
  'sim_witness.cpp', 'world.cpp',
  'data_scripts.cpp', 'matrix.cpp', 'profiles.cpp', 'profiles_changes.cpp', 'profiles_data.cpp',
  'profiles_disks.cpp', 'profiles_large.cpp',
  'profiles_rollback.cpp', 'profiles_routed.cpp', 'profiles_services.cpp', 'profiles_sick.cpp',
  'profiles_witness.cpp',
  'rules.cpp', 'runs.cpp', 'scripts.cpp', 'scripts_witness.cpp',
  '../../tools/hactl/operate/lost_plan.cpp',
  include_directories: root_inc,
  dependencies: [health_dep, drbd_dep],
  override_options: core_options + ['unity_size=14'],
)
sim_dep = declare_dependency(
  link_with: sim_lib, include_directories: root_inc,
  dependencies: [health_dep, drbd_dep],
)

ha_sim = executable(
  'ha-sim', 'main.cpp',
  include_directories: root_inc, dependencies: [sim_dep, cli11_dep], install: false,
)

sim_test = executable('sim_test', 'rules_test.cpp', 'scenes_connectivity_test.cpp', 'scenes_fencing_test.cpp',
  'scenes_many_nodes_test.cpp', 'scenes_old_heartbeat_test.cpp', 'scenes_slow_line_test.cpp', 'scenes_test.cpp',
  'scenes_networks_test.cpp', 'scenes_services_test.cpp', 'scenes_witness_test.cpp', 'world_test.cpp',
  dependencies: [sim_dep, gtest_main_dep])
rule_cases = 'Protocol/*'
# The longest begins first, and each takes one processor: Meson runs them side by side.
test('sim_scenes', sim_test, args: '--gtest_filter=-' + rule_cases, suite: 'scenes', protocol: 'gtest',
  timeout: 900, priority: 12)

# Thousands of runs that must find what was left out; the sanitizers see the same code in the other
# tests. In parts, so that no processor waits for the last of the rules.
rule_parts = 6
foreach part : range(rule_parts)
  test(
    'sim_rules_@0@'.format(part + 1), sim_test, args: '--gtest_filter=' + rule_cases,
    env: {'GTEST_TOTAL_SHARDS': rule_parts.to_string(), 'GTEST_SHARD_INDEX': part.to_string()},
    suite: 'rules', protocol: 'gtest', timeout: 900, priority: 10,
  )
endforeach

# Fixed seeds, in parts of one process each. The sanitizers need fewer to see all of the code.
few = get_option('fuzz')
sim_runs = {
  'first_1': ['--seeds', few ? '1..50' : '1..100'],
  'first_2': ['--seeds', few ? '101..150' : '101..200'],
  'mixed_1': ['--seeds', few ? '201..300' : '201..600'],
  'mixed_2': ['--seeds', few ? '601..800' : '601..1200'],
  'mixed_3': ['--seeds', few ? '1201..1400' : '1201..1800'],
  # Each cell with two nodes is played twice.
  'matrix': ['--matrix', '--seeds', few ? '1..200' : '1..800'],
  'five_nodes': ['--nodes', '5', '--seeds', '1..30'],
  'changes': ['--profile', 'changes', '--seeds', '1..60'],
  # These seeds take longer than others; they reach the code for large clusters.
  'many_groups': ['--profile', 'many-groups', '--seeds', few ? '1..5' : '1..30'],
}
foreach name, arguments : sim_runs
  test('sim_' + name, ha_sim, args: ['--jobs', '1'] + arguments,
    suite: name.startswith('first') ? 'few-seeds' : 'sim', timeout: 900, priority: 5)
endforeach
