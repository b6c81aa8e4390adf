# The simulator: the same cores as the daemons, whole clusters in one process.
sim_lib = static_library(
  'hb_sim',
  'checkers/data_checker.cpp', 'faults_data.cpp', 'profiles_data.cpp', 'sim_data.cpp', 'sim_mirror.cpp',
  'sim_store.cpp', 'checkers/route_checker.cpp', 'profiles_changes.cpp', 'profiles_routed.cpp', 'profiles_sick.cpp', 'data_scripts.cpp', 'profiles_rollback.cpp',
  'checkers/failure_checker.cpp', 'checkers/files_checker.cpp', 'checkers/leave_checker.cpp', 'checkers/maintenance_checker.cpp', 'checkers/order_checker.cpp', 'checkers/owner_checker.cpp', 'checkers/promise.cpp', 'checkers/reach_checker.cpp', 'checkers/rest_checker.cpp',
  'checkers/start_checker.cpp', 'checkers/transition_checker.cpp', 'checkers/truth_checker.cpp', 'checkers/view_checker.cpp', 'checkers/verdict_trial.cpp',
  'cluster.cpp', 'cluster_config.cpp', 'comm_process.cpp', 'faults.cpp', 'faults_backups.cpp', 'faults_cables.cpp', 'fence_agents.cpp', 'fence_device.cpp', 'health_checks.cpp', 'kernel_agents.cpp', 'master_files.cpp', 'master_process.cpp', 'matrix.cpp', 'membership_process.cpp',
  'node.cpp', 'node_suite.cpp', 'old_heartbeat.cpp', 'process.cpp', 'profiles.cpp', 'profiles_witness.cpp', 'resource_process.cpp', 'rules.cpp', 'scenario.cpp', 'scripts.cpp', 'scripts_witness.cpp',
  'service_net.cpp', 'sim_kernel.cpp', 'sim_network.cpp', 'sim_provider.cpp', 'sim_witness.cpp', 'world.cpp',
  include_directories: root_inc,
  dependencies: [health_dep, drbd_dep],
  override_options: core_options,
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
  'scenes_witness_test.cpp', 'world_test.cpp',
  dependencies: [sim_dep, gtest_main_dep])
rule_cases = 'Protocol/*'
# The longest begins first, and each takes one processor: Meson runs them side by side.
test('sim_scenes', sim_test, args: '--gtest_filter=-' + rule_cases, suite: 'sim', protocol: 'gtest',
  timeout: 300, priority: 12)

# Thousands of runs that must find what was left out; the sanitizers see the same code in the other
# tests. In parts, so that no processor waits for the last of the rules.
rule_parts = 6
foreach part : range(rule_parts)
  test(
    'sim_rules_@0@'.format(part + 1), sim_test, args: '--gtest_filter=' + rule_cases,
    env: {'GTEST_TOTAL_SHARDS': rule_parts.to_string(), 'GTEST_SHARD_INDEX': part.to_string()},
    suite: 'rules', protocol: 'gtest', timeout: 300, priority: 10,
  )
endforeach

# The fast loop; tools/check runs 2,000. The sanitizers need fewer to see all of the code.
many = get_option('fuzz') ? {'seeds': '1..100', 'cells': '1..200'} : {'seeds': '1..300', 'cells': '1..800'}
test('sim_seeds', ha_sim, args: ['--jobs', '1', '--seeds', many['seeds']], suite: 'sim', timeout: 120)
# Each cell of the matrix with two nodes twice; tools/check --full runs 20,000.
test('sim_matrix', ha_sim, args: ['--jobs', '1', '--matrix', '--seeds', many['cells']], suite: 'sim', timeout: 240, priority: 5)
test('sim_five_nodes', ha_sim, args: ['--jobs', '1', '--seeds', '1..60', '--nodes', '5'], suite: 'sim', timeout: 120)
# Another deadtime on single nodes, among other faults.
test('sim_reloads', ha_sim, args: ['--jobs', '1', '--profile', 'reloads', '--seeds', many['seeds']], suite: 'sim', timeout: 120)
# A pair with a witness, whose stops take as long as `handover` allows.
test('sim_handover', ha_sim, args: ['--jobs', '1', '--profile', 'witness-handover', '--seeds', '1..60'], suite: 'sim', timeout: 120)
# Replicated data, with a witness, with fencing, with three nodes, and with none of these.
test('sim_data', ha_sim, args: ['--jobs', '1', '--profile', 'data', '--seeds', many['seeds']], suite: 'sim', timeout: 240)
test('sim_rollbacks', ha_sim, args: ['--jobs', '1', '--profile', 'data-rollbacks', '--seeds', many['seeds']], suite: 'sim', timeout: 240)
# Rare histories: two branches that end at one position, a fork while the record is renewed, and a
# move in a view that the coordinator never saw.
test('sim_equal_branches', ha_sim, args: ['--profile', 'data-rollbacks', '--seeds', '40137..40137'], suite: 'sim')
test('sim_fork_and_renewal', ha_sim, args: ['--profile', 'data-rollbacks', '--seeds', '59805..59805'], suite: 'sim')
test('sim_move_while_apart', ha_sim, args: ['--seeds', '28443..28443'], suite: 'sim')
test('sim_drbd', ha_sim, args: ['--jobs', '1', '--profile', 'drbd', '--seeds', many['seeds']], suite: 'sim', timeout: 240)
test('sim_changes', ha_sim, args: ['--jobs', '1', '--profile', 'changes', '--seeds', '1..60'], suite: 'sim', timeout: 240)
test('sim_routed', ha_sim, args: ['--jobs', '1', '--profile', 'routed', '--seeds', many['seeds']], suite: 'sim', timeout: 240)
test('sim_provider', ha_sim, args: ['--jobs', '1', '--profile', 'provider', '--seeds', many['seeds']], suite: 'sim', timeout: 240)
test('sim_sick', ha_sim, args: ['--jobs', '1', '--profile', 'sick', '--seeds', '1..60'], suite: 'sim', timeout: 240)
# These seeds take longer than others; they reach the code for large clusters.
test('sim_many_groups', ha_sim, args: ['--jobs', '1', '--profile', 'many-groups', '--seeds', get_option('fuzz') ? '1..5' : '1..30'], suite: 'sim', timeout: 120)
