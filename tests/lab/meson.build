# The lab needs root and network namespaces; its tests are skipped (77) without. Most of them wait: side
# by side, more of them than there are processors (meson test --num-processes 6).

lab_init = executable('hb-lab-init', lab_init_source,
  include_directories: root_inc, link_with: lab_os_lib, dependencies: [fmt_dep, nlohmann_dep])

# Stands in for the ioctls of a watchdog device, inside hb-master.
# Loaded before everything else, so no sanitizer's.
watchdog_shim = shared_library('watchdog_shim', watchdog_shim_source,
  cpp_args: get_option('fuzz') ? ['-fno-sanitize=all'] : [])

# All that may run in a lab.
lab_programs = [lab_init, watchdog_shim, hactl] + suite_programs + heartbeat_commands

# One file per story with the real programs, one program for all of them. The plain stories are told by
# ha-lab (scenarios.cpp).
#   parts   tests that its cases are shared out to
#   long    begins first
lab_stories = {
  'alerts': {'file': 'alerts_test.cpp', 'cases': 'Alerts.*'},
  'apply': {'file': 'apply_test.cpp', 'cases': 'Apply.*:With/Activation.*', 'parts': 2},
  'articles': {'file': 'articles_test.cpp', 'cases': 'Each/Articles.*:ArticleLogs.*', 'timeout': 300, 'parts': 2, 'long': true},
  'cable': {'file': 'cable_test.cpp', 'cases': 'PulledCable.*'},
  'compose': {'file': 'compose_test.cpp', 'cases': 'ComposeStack.*:DockerGuard.*', 'timeout': 600, 'long': true},
  'config differs': {'file': 'config_differs_test.cpp', 'cases': 'ConfigDiffers.*'},
  'container': {'file': 'container_test.cpp', 'cases': 'Container.*'},
  'control groups': {'file': 'control_groups_test.cpp', 'cases': 'ControlGroups.*', 'timeout': 300},
  'database': {'file': 'database_stories_test.cpp', 'cases': 'Database.*:Of/DatabaseMidway.*:Handovers.*', 'timeout': 600, 'parts': 4, 'long': true},
  'draining': {'file': 'draining_test.cpp', 'cases': 'Draining.*:By/EndOfDrain.*', 'timeout': 300, 'parts': 2},
  'edits': {'file': 'edits_test.cpp', 'cases': 'Edits.*', 'timeout': 600, 'parts': 2, 'long': true},
  'five nodes': {'file': 'five_nodes_test.cpp', 'cases': 'FiveNodes.*', 'parts': 2, 'long': true},
  'file system': {'file': 'file_system_test.cpp', 'cases': 'FileSystem.*'},
  'every agent': {'file': 'every_agent_test.cpp', 'cases': 'EveryAgent.*', 'timeout': 300, 'long': true},
  'fencing': {'file': 'fencing_test.cpp', 'cases': 'Fencing.*:Each/WrongDevice.*', 'timeout': 900, 'parts': 4, 'long': true},
  'firewall one way': {'file': 'firewall_one_way_test.cpp', 'cases': 'Each/Firewall.*'},
  'flood': {'file': 'flood_test.cpp', 'cases': 'Flood.*'},
  'forged frames': {'file': 'forged_frames_test.cpp', 'cases': 'ForgedFrames.*', 'timeout': 300, 'parts': 2},
  'freeze': {'file': 'freeze_test.cpp', 'cases': 'Freeze.*'},
  'group files': {'file': 'group_files_test.cpp', 'cases': 'FilesOfGroup.*', 'timeout': 600, 'parts': 2},
  'hactl net': {'file': 'hactl_net_test.cpp', 'cases': 'HactlNet.*'},
  'hooks': {'file': 'hooks_test.cpp', 'cases': 'Hooks.*'},
  'health proxy': {'file': 'health_proxy_test.cpp', 'cases': 'HealthProxy.*'},
  'health kinds': {'file': 'health_kinds_test.cpp', 'cases': 'HealthKinds.*'},
  'health': {'file': 'health_test.cpp', 'cases': 'Health.*:HealthOverTls.*'},
  'host interfaces': {'file': 'host_interfaces_test.cpp', 'cases': 'Each/HostInterfaces.*'},
  'host network': {'file': 'host_network_test.cpp', 'cases': 'HostNetwork.*:Each/HeartbeatNetwork.*:LatePort.*', 'timeout': 300},
  'ipfail': {'file': 'ipfail_test.cpp', 'cases': 'Ipfail.*', 'timeout': 300},
  'ipv6': {'file': 'ipv6_test.cpp', 'cases': 'Ipv6.*:Each/Ipv6Firewall.*', 'timeout': 300, 'parts': 2},
  'ipv6 media': {'file': 'ipv6_media_test.cpp', 'cases': 'Each/Ipv6Media.*:Ipv6Interface.*', 'timeout': 300, 'parts': 2, 'long': true},
  'journal driver': {'file': 'journal_driver_test.cpp', 'cases': 'JournalDriver.*', 'timeout': 600},
  'key rotation': {'file': 'key_rotation_test.cpp', 'cases': 'Keys.*'},
  'kill daemon': {'file': 'kill_daemon_test.cpp', 'cases': 'KillDaemon.*', 'timeout': 900, 'long': true},
  'like keepalived': {'file': 'like_keepalived_test.cpp', 'cases': 'Each/LikeKeepalived.*:KeepalivedScripts.*', 'timeout': 600, 'parts': 4, 'long': true},
  'links': {'file': 'links_test.cpp', 'cases': 'Links.*', 'timeout': 300},
  'load balancer': {'file': 'load_balancer_test.cpp', 'cases': 'LoadBalancer.*', 'timeout': 300},
  'log level': {'file': 'loglevel_test.cpp', 'cases': 'LogLevel.*'},
  'maintenance': {'file': 'maintenance_test.cpp', 'cases': 'Maintenance.*'},
  # A script that waits for a processor behind 200 others may hold the lock of a page of libc. All hosts
  # share that page, so a daemon that another story respawns would wait for longer than its deadtime.
  'many scripts': {'file': 'many_scripts_test.cpp', 'cases': 'ManyScripts.*', 'alone': true},
  'messages': {'file': 'messages_test.cpp', 'cases': 'Messages.*'},
  'nats': {'file': 'nats_test.cpp', 'cases': 'Nats.*'},
  'refusals': {'file': 'refusals_test.cpp', 'cases': 'Refusals.*', 'timeout': 300},
  'node change': {'file': 'node_change_test.cpp', 'cases': 'NodeChange.*:Each/NodeChangeDeath.*', 'timeout': 900, 'parts': 4, 'long': true},
  'node memory': {'file': 'node_memory_test.cpp', 'cases': 'StoredState.*', 'timeout': 600, 'long': true},
  'ocf agents': {'file': 'ocf_agents_test.cpp', 'cases': 'OcfAgents.*', 'timeout': 300, 'parts': 2, 'long': true},
  'old commands': {'file': 'old_commands_test.cpp', 'cases': 'OldCommands.*:InitScript.*'},
  'orderly stop': {'file': 'orderly_stop_test.cpp', 'cases': 'OrderlyStop.*'},
  'orders': {'file': 'orders_test.cpp', 'cases': 'AdminOrders.*', 'timeout': 400},
  'other users': {'file': 'other_users_test.cpp', 'cases': 'OtherUsers.*'},
  'ping nodes': {'file': 'ping_nodes_test.cpp', 'cases': 'PingNodes.*', 'timeout': 300},
  'postgresql': {'file': 'postgresql_test.cpp', 'cases': 'Postgresql.*:PostgresqlSetUp.*', 'timeout': 900, 'parts': 3, 'long': true},
  'power off': {'file': 'power_off_test.cpp', 'cases': 'PowerOff.*'},
  'replace heartbeat': {'file': 'replace_heartbeat_test.cpp', 'cases': 'ReplaceHeartbeat.*', 'timeout': 300, 'parts': 2, 'long': true},
  'privileges': {'file': 'privileges_test.cpp', 'cases': 'Privileges.*'},
  'problems': {'file': 'problems_test.cpp', 'cases': 'Problems.*', 'timeout': 300, 'parts': 2},
  'providers': {'file': 'provider_test.cpp', 'cases': 'By/Providers.*:ProviderTest.*', 'timeout': 300, 'parts': 2},
  'recipes': {'file': 'recipes_test.cpp', 'cases': 'Recipe.*:DatabaseRecipe.*'},
  'rehearsal': {'file': 'rehearsal_test.cpp', 'cases': 'Rehearsal.*', 'timeout': 1500, 'parts': 3, 'long': true},
  'replace keepalived': {'file': 'replace_keepalived_test.cpp', 'cases': 'ReplaceKeepalived.*'},
  'reload': {'file': 'reload_test.cpp', 'cases': 'Reload*.*', 'timeout': 300, 'parts': 2, 'long': true},
  'database care': {'file': 'database_care_test.cpp', 'cases': 'DatabaseCare.*', 'timeout': 900, 'parts': 2, 'long': true},
  'replica care': {'file': 'replica_care_test.cpp', 'cases': 'ReplicaCare.*', 'timeout': 900, 'parts': 2, 'long': true},
  'rollback': {'file': 'rollback_test.cpp', 'cases': 'Rollback.*', 'timeout': 900, 'parts': 2, 'long': true},
  'routed': {'file': 'routed_test.cpp', 'cases': 'With/Routed.*:RoutedFiles.*', 'timeout': 600, 'parts': 4, 'long': true},
  'scripts': {'file': 'scripts_test.cpp', 'cases': 'Scripts.*', 'timeout': 300},
  'secrets': {'file': 'secrets_test.cpp', 'cases': 'Secrets.*'},
  'self': {'file': ['self_test.cpp', 'disk_self_test.cpp'], 'cases': 'Lab*.*'},  # the lab itself
  'serial': {'file': 'serial_test.cpp', 'cases': 'Serial.*', 'timeout': 300, 'parts': 3, 'long': true},
  'set up': {'file': 'set_up_test.cpp', 'cases': 'SetUpFiles.*:FreshHosts.*'},
  'sick hosts': {'file': 'sick_hosts_test.cpp', 'cases': 'SickHosts.*', 'timeout': 1500, 'parts': 3, 'long': true},
  'source address': {'file': 'source_address_test.cpp', 'cases': 'SourceAddress.*'},
  'split heal': {'file': 'split_heal_test.cpp', 'cases': 'Split.*'},
  'standby': {'file': 'standby_test.cpp', 'cases': 'Standby.*:StandbyOfAService.*'},
  'state disk': {'file': 'state_disk_test.cpp', 'cases': 'StateDisk.*', 'timeout': 180},
  'status page': {'file': 'status_page_test.cpp', 'cases': 'StatusPage.*', 'timeout': 600, 'long': true},
  'switches': {'file': 'switches_test.cpp', 'cases': 'Switches*'},
  'timeline': {'file': 'timeline_test.cpp', 'cases': 'Timeline.*'},
  'troubles': {'file': 'troubles_test.cpp', 'cases': 'Troubles.*:Roles.*', 'timeout': 300, 'parts': 2, 'long': true},
  'upgrade': {'file': 'upgrade_test.cpp', 'cases': 'Upgrade.*'},
  'waking': {'file': 'waiting_clients_test.cpp', 'cases': 'Waking.*', 'timeout': 300, 'parts': 2},
  'watchdog': {'file': 'watchdog_test.cpp', 'cases': 'Watchdog.*', 'parts': 2, 'long': true},
  'slow stop': {'file': 'slow_stop_test.cpp', 'cases': 'SlowService.*'},
  'why': {'file': 'why_test.cpp', 'cases': 'Why.*'},
  'witness': {'file': 'witness_test.cpp', 'cases': 'Witness.*:WitnessCuts.*:Each/WitnessCuts.*', 'timeout': 300, 'parts': 3, 'long': true},
  'wrong config': {'file': 'wrong_config_test.cpp', 'cases': 'WrongConfig.*'},
}
lab_files = []
foreach name, story : lab_stories
  lab_files += story['file']
endforeach
joined_stories = []
together = []
foreach file : lab_files
  together += file
  if together.length() == tests_in_one or file == lab_files[-1]
    joined_stories += custom_target(output: 'stories-@0@.cpp'.format(joined_stories.length()), input: together,
      command: join)
    together = []
  endif
endforeach
# Only the tests need these parts of a laboratory.
equipment_lib = static_library('lab_equipment', 'heartbeat_3.cpp', 'serial_cable.cpp', 'stranger.cpp',
  dependencies: lab_dep)
fixtures_lib = static_library('lab_fixtures', 'lab_main.cpp', 'database_test.cpp',
  'nats_client.cpp', 'recipe.cpp', '../ha-lab/keepalived.cpp',
  dependencies: [lab_dep, gtest_dep, gmock_dep, core_dep])
lab_test = executable('lab_test', get_option('unity') == 'on' ? joined_stories : lab_files,
  override_options: 'unity=off', link_whole: [fixtures_lib, equipment_lib],
  dependencies: [lab_dep, gtest_dep, gmock_dep, core_dep],
  cpp_pch: '../pch/gtest.h',
  link_depends: lab_programs)
# These take long, and mostly vary what shorter cases show. tools/check slow runs them.
slow_cases = ':'.join(
  'Database.is_*', 'Database.moves_*', 'Of/DatabaseMidway.*', 'Handovers.*',
  'DatabaseCare.*', 'ReplicaCare.*', 'Postgresql.*_is_named', 'Postgresql.a_full_disk_*', 'Postgresql.a_restore_*',
  'Each/Articles.*', 'Each/LikeKeepalived.*', 'ReplaceHeartbeat.node_by_node_*', 'ReplaceHeartbeat.without_*',
  'Each/NodeChangeDeath.*', 'NodeChange.two_become_three_*', 'Edits.every_command_*', 'StoredState.every_file_*',
  'EveryAgent.*', 'OcfAgents.of_debian_*', 'Scripts.come_to_the_end_*', 'Fencing.levels_*', 'Fencing.the_second_node_*',
  'Draining.ends_when_*', 'FilesOfGroup.the_largest_tree_*', 'LoadBalancer.leaves_*', 'Rehearsal.finds_*', 'Rehearsal.measures_*',
  'HealthKinds.a_web_server_*', 'HealthKinds.a_standby_*', 'SickHosts.the_hanging_volume_*',
  'SickHosts.all_well_*', 'SickHosts.learned_*', 'SickHosts.a_standby_that_*',
  'StatusPage.is_read_in_a_browser_*', 'Troubles.a_daemon_or_*',
  'Troubles.a_key_rotation_*', 'With/Routed.*/frr',
)
slow_parts = 16
foreach part : range(slow_parts)
  test('slow stories @0@'.format(part + 1), lab_test, args: '--gtest_filter=' + slow_cases,
    env: {'GTEST_TOTAL_SHARDS': slow_parts.to_string(), 'GTEST_SHARD_INDEX': part.to_string()},
    suite: 'slow', protocol: 'gtest', timeout: 1800)
endforeach

stories = []
foreach name, story : lab_stories
  stories += story['cases']
  parts = story.get('parts', 1)
  is_alone = story.get('alone', false)
  priority = story.get('long', false) ? 10 : 0
  foreach part : range(parts)
    test(parts == 1 ? name : '@0@ @1@'.format(name, part + 1), lab_test,
      args: '--gtest_filter=' + story['cases'] + '-' + slow_cases,
      env: {'GTEST_TOTAL_SHARDS': parts.to_string(), 'GTEST_SHARD_INDEX': part.to_string()},
      is_parallel: not is_alone, priority: is_alone ? -10 : priority,
      suite: 'lab', protocol: 'gtest', timeout: story.get('timeout', 180))
  endforeach
endforeach

# These keep two processors busy at real-time priority, which would stall the hosts of other stories.
thousand_addresses = 'Each/Thousand.*'
stories += thousand_addresses
test('thousand addresses', lab_test, args: '--gtest_filter=' + thousand_addresses, suite: 'lab',
  protocol: 'gtest', is_parallel: false, priority: -10, timeout: 300)
# These need the released programs, which tools/check upgrade builds first.
beside_releases = 'BesideRelease.*:From/RollingUpgrade.*:From/TooOld.*'
stories += beside_releases
test('releases', lab_test, args: '--gtest_filter=' + beside_releases, suite: 'upgrade', protocol: 'gtest',
  is_parallel: false, timeout: 600)
database_upgrades = 'From/DatabaseUpgrade.*:DatabaseUpgradeByHactl.*:From/StoppedDatabaseUpgrade.*'
stories += database_upgrades
test('databases of releases', lab_test, args: '--gtest_filter=' + database_upgrades, suite: 'upgrade',
  protocol: 'gtest', is_parallel: false, timeout: 900)

# Cases that no story names.
test('others', lab_test, args: '--gtest_filter=-' + ':'.join(stories), suite: 'lab', protocol: 'gtest')
