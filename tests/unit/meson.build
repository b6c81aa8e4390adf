# Pure: no socket, no process, no clock. join.py makes one file of several: most of the time goes into
# headers and templates.
pure_tests = files(
  'common/base/cluster_status_test.cpp', 'common/base/fingerprint_test.cpp', 'common/base/ip_address_test.cpp',
  'common/base/node_map_test.cpp', 'common/status/verdict_test.cpp', 'daemons/hb-membership/outages_test.cpp',
  'daemons/hb-membership/outage_recorder_test.cpp',
  'tools/control/names_test.cpp', 'tools/hactl/first_files_test.cpp',
  'daemons/hb-health/answers_test.cpp', 'daemons/hb-health/health_core_test.cpp', 'daemons/hb-message/message_test.cpp', 'daemons/hb-web/http_reply_test.cpp', 'daemons/hb-web/page_test.cpp', 'daemons/hb-comm/peer_keys_test.cpp',
  'common/config/check_health_test.cpp', 'daemons/hb-resource/group_runner_checks_test.cpp',
  'common/config/address_spec_test.cpp', 'common/config/command_words_test.cpp', 'common/config/compare_test.cpp',
  'common/config/coverage_test.cpp', 'common/config/digest_test.cpp', 'common/config/encoding_test.cpp',
  'common/config/find_agent_test.cpp', 'common/config/lexer_test.cpp',
  'common/config/load_test.cpp', 'common/config/ocf_call_test.cpp',
  'common/config/parser_test.cpp',
  'common/config/regroup_test.cpp', 'common/config/reload_plan_test.cpp',
  'common/config/interpreter_test.cpp', 'common/config/ocf_times_test.cpp', 'common/config/script_facts_test.cpp', 'common/config/values_test.cpp',
  'common/log/format_test.cpp', 'common/log/line_rate_test.cpp',
  'common/log/rate_limiter_test.cpp', 'common/net/kernel_table_test.cpp',
  'common/wire/arp_packet_test.cpp',
  'common/wire/cluster_digest_test.cpp', 'common/wire/envelope_test.cpp',
  'common/wire/heartbeat_frame_test.cpp', 'common/wire/line_framing_test.cpp',
  'common/wire/ndp_packet_test.cpp', 'common/wire/reassembly_test.cpp',
  'common/wire/replay_window_test.cpp', 'daemons/hb-comm/address_watch_test.cpp',
  'daemons/hb-comm/announced_deadtimes_test.cpp', 'daemons/hb-comm/bad_frames_test.cpp',
  'daemons/hb-comm/comm_core_test.cpp', 'daemons/hb-comm/comm_gaps_test.cpp',
  'daemons/hb-comm/comm_recordings_test.cpp', 'daemons/hb-comm/frame_news_test.cpp',
  'daemons/hb-comm/interface_table_test.cpp', 'daemons/hb-comm/link_figures_test.cpp',
  'daemons/hb-comm/link_losses_test.cpp', 'daemons/hb-comm/link_plan_test.cpp',
  'daemons/hb-comm/link_watch_test.cpp', 'daemons/hb-comm/ndp_watch_test.cpp',
  'daemons/hb-comm/old_heartbeats_test.cpp', 'daemons/hb-comm/own_topics_test.cpp',
  'common/wire/peer_order_test.cpp', 'daemons/hb-comm/ping_packet_test.cpp',
  'daemons/hb-comm/ping_watch_test.cpp', 'daemons/hb-comm/short_way_test.cpp', 'daemons/hb-comm/slow_frames_test.cpp',
  'daemons/hb-comm/transmit_timer_test.cpp', 'daemons/hb-fence/agent_rules_test.cpp',
  'daemons/hb-fence/fence_core_test.cpp', 'daemons/hb-ipfail/ipfail_core_test.cpp',
  'daemons/hb-ipfail/ipfail_daemon_test.cpp', 'daemons/hb-master/call_record_test.cpp',
  'daemons/hb-master/file_orders_test.cpp', 'daemons/hb-master/file_rules_test.cpp',
  'daemons/hb-master/file_store_test.cpp',
  'daemons/hb-master/generation_store_test.cpp', 'daemons/hb-master/reload_core_test.cpp',
  'daemons/hb-master/supervisor_core_test.cpp', 'daemons/hb-master/watchdog_core_test.cpp',
  'daemons/hb-membership/control_desk_test.cpp',
  'daemons/hb-membership/deaf_test.cpp', 'daemons/hb-membership/edge_test.cpp',
  'daemons/hb-membership/group_history_test.cpp', 'daemons/hb-membership/ipfail_news_test.cpp',
  'daemons/hb-membership/judging_test.cpp', 'daemons/hb-membership/leaving_test.cpp',
  'daemons/hb-membership/membership_daemon_test.cpp',
  'daemons/hb-membership/parameter_test.cpp', 'daemons/hb-membership/ping_nodes_test.cpp',
  'daemons/hb-membership/files_agreement_test.cpp', 'daemons/hb-membership/replication_test.cpp',
  'daemons/hb-membership/views_test.cpp', 'daemons/hb-notify/line_queue_test.cpp',
  'daemons/hb-notify/group_roles_test.cpp', 'daemons/hb-notify/program_record_test.cpp',
  'daemons/hb-master/silence_core_test.cpp', 'daemons/hb-web/healthz_test.cpp',
  'common/status/host_problems_test.cpp',
  'daemons/hb-role/role_scripts_test.cpp', 'daemons/hb-notify/notify_line_test.cpp', 'daemons/hb-resource/address_agent_test.cpp',
  'daemons/hb-resource/address_batches_test.cpp',
  'daemons/hb-resource/host_findings_test.cpp',
  'daemons/hb-resource/address_questions_test.cpp', 'daemons/hb-resource/address_v6_test.cpp',
  'daemons/hb-resource/announce_test.cpp', 'daemons/hb-resource/call_pacer_test.cpp',
  'daemons/hb-resource/filesystem_core_test.cpp', 'daemons/hb-resource/findif_test.cpp',
  'daemons/hb-resource/gate_test.cpp', 'daemons/hb-resource/group_change_test.cpp',
  'daemons/hb-resource/group_reach_test.cpp', 'daemons/hb-resource/group_test.cpp',
  'daemons/hb-resource/group_restart_test.cpp', 'daemons/hb-resource/group_runner_test.cpp',
  'daemons/hb-comm/broadcast_reach_test.cpp', 'daemons/hb-comm/peer_ways_test.cpp',
  'daemons/hb-resource/known_groups_test.cpp',
  'daemons/hb-resource/memory_file_test.cpp', 'daemons/hb-resource/mount_changes_test.cpp',
  'daemons/hb-resource/ocf_rules_test.cpp', 'daemons/hb-resource/ownership_failures_test.cpp',
  'daemons/hb-resource/ownership_fencing_test.cpp',
  'daemons/hb-resource/ownership_maintenance_test.cpp',
  'daemons/hb-resource/ownership_reach_test.cpp', 'daemons/hb-resource/ownership_regroup_test.cpp',
  'daemons/hb-resource/ownership_reload_test.cpp', 'daemons/hb-resource/ownership_test.cpp',
  'daemons/hb-resource/ownership_transition_test.cpp', 'daemons/hb-resource/ping_ways_test.cpp',
  'daemons/hb-resource/placement_test.cpp', 'daemons/hb-resource/promise_test.cpp',
  'daemons/hb-resource/port_watch_test.cpp', 'daemons/hb-resource/script_rules_test.cpp',
  'daemons/hb-resource/source_core_test.cpp', 'daemons/hb-resource/started_here_test.cpp',
  'daemons/hb-resource/shutdown_hold_test.cpp', 'daemons/hb-resource/data/first_record_test.cpp',
  'daemons/hb-resource/unit_rules_test.cpp', 'proto/codec_test.cpp', 'proto/refusal_test.cpp',
  'tools/control/local_interfaces_test.cpp', 'common/config/change_steps_test.cpp',
  'tools/hactl/log_file_test.cpp', 'tools/hactl/node_edits_test.cpp', 'tools/rehearsal/plan_test.cpp',
  'tools/ha-lab/chaos_judges_test.cpp', 'tools/ha-lab/chaos_plan_test.cpp',
  'common/net/crowd_test.cpp', 'tools/hactl/join_talk_test.cpp', 'tools/hactl/journal_entry_test.cpp',
  'tools/control/wish_test.cpp', 'tools/hactl/json_test.cpp', 'tools/hactl/net_test.cpp',
  'tools/hactl/nagios_test.cpp', 'tools/hactl/show_test.cpp', 'tools/hactl/timeline_test.cpp',
  'tools/hactl/usage_test.cpp', 'tools/hactl/why_test.cpp', 'tools/hb-manual/catalog_test.cpp',
  'tools/keepalived/check_command_test.cpp', 'tools/keepalived/import_test.cpp', 'tools/heartbeat/cl_status_test.cpp', 'tools/heartbeat/send_arp_test.cpp',
  'tools/heartbeat/standby_words_test.cpp', 'daemons/hb-resource/address_claims_test.cpp',
  'daemons/hb-resource/admin_wishes_test.cpp', 'daemons/hb-resource/contact_test.cpp',
  'daemons/hb-resource/departure_test.cpp', 'daemons/hb-resource/owner_table_test.cpp',
  'daemons/hb-resource/publication_test.cpp', 'daemons/hb-resource/watchdog_rules_test.cpp',
  'daemons/hb-membership/witness_test.cpp', 'daemons/hb-resource/witness_support_test.cpp',
  'daemons/hb-resource/letting_go_test.cpp', 'common/status/slow_stops_test.cpp',
  'daemons/hb-drbd/events_test.cpp', 'daemons/hb-drbd/options_test.cpp', 'daemons/hb-drbd/orders_test.cpp',
  'daemons/hb-resource/data/database_set_test.cpp',
  'daemons/hb-resource/data/mirror_rules_test.cpp', 'daemons/hb-resource/data/restarts_test.cpp',
  'common/base/own_lines_test.cpp',
  'common/config/data_guards_test.cpp', 'daemons/hb-resource/peer_ends_test.cpp',
  'daemons/hb-postgresql/config_text_test.cpp', 'daemons/hb-postgresql/history_test.cpp',
  'daemons/hb-postgresql/server_files_test.cpp', 'common/config/data_spec_test.cpp',
  'common/status/data_problems_test.cpp', 'daemons/hb-master/data_file_test.cpp',
  'common/base/data_history_test.cpp', 'daemons/hb-master/marks_file_test.cpp',
  'daemons/hb-membership/record_steps_test.cpp', 'daemons/hb-resource/driver_test.cpp',
  'daemons/hb-witness/witness_core_test.cpp', 'common/wire/sealed_text_test.cpp',
  'common/wire/witness_key_test.cpp', 'daemons/hb-resource/copy_watch_test.cpp',
  'common/config/own_ucast_test.cpp', 'tools/hactl/link_verdict_test.cpp', 'tools/hactl/wanted_checks_test.cpp',
  'common/log/secret_values_test.cpp', 'tools/hactl/known_services_test.cpp',
  'daemons/hb-bgp/dialect_test.cpp', 'common/status/route_problems_test.cpp',
  'common/status/files_problems_test.cpp', 'daemons/hb-comm/comm_parcels_test.cpp',
  'daemons/hb-master/group_files_sim_test.cpp', 'daemons/hb-master/group_wishes_test.cpp',
  'daemons/hb-master/post_test.cpp',
  'daemons/hb-master/tree_rules_test.cpp', 'daemons/hb-membership/group_offer_test.cpp',
  'daemons/hb-resource/ownership_files_test.cpp',
)
joined_tests = []
together = []
# Each of the joined files pays for GoogleTest's templates: never fewer than 11 tests in one.
tests_in_one = get_option('unity_size') > 24 ? (get_option('unity_size') * 3 + 6) / 7 : 11
foreach test : pure_tests
  together += test
  if together.length() == tests_in_one or test == pure_tests[-1]
    joined_tests += custom_target(output: 'joined-@0@.cpp'.format(joined_tests.length()), input: together,
      command: join)
    together = []
  endif
endforeach
# Random values of every message take long to compile: once, for these tests and for the fuzzer.
codecs_dep = declare_dependency(dependencies: common_dep,
  link_with: static_library('codecs', 'proto/codecs.cpp', dependencies: common_dep,
    build_by_default: false))
unit_test = executable('unit_test', joined_tests,
  '../sim/sim_network.cpp', '../sim/world.cpp',
  catalog_source, cpp_pch: '../pch/gtest.h', include_directories: root_inc,
  override_options: 'unity=off',
  build_by_default: false,  # tools/check builds it for the sanitizers
  # To optimize the tests themselves would double the time of a package's build.
  cpp_args: ['-DHB_SOURCE_ROOT="@0@"'.format(meson.project_source_root()), is_optimized ? '-Og' : []],
  dependencies: [tool_dep, drbd_dep, health_dep, postgresql_dep, chaos_core_dep, codecs_dep, gtest_main_dep, gmock_dep],
)
foreach part : range(4)
  test('unit @0@'.format(part + 1), unit_test, suite: 'unit', protocol: 'gtest', timeout: 120,
    env: {'GTEST_TOTAL_SHARDS': '4', 'GTEST_SHARD_INDEX': part.to_string()})
endforeach

# These make sockets, processes and timers of their own, or read files.
dummy_daemon = executable('dummy_daemon', 'daemons/hb-master/dummy_daemon.cpp', dependencies: daemon_dep)
runtime_tests = files(
  'common/log/backlog_test.cpp', 'common/net/kernel_messages_test.cpp',
  'common/net/kernel_watch_test.cpp',
  'common/runtime/cgroup_test.cpp',
  'common/runtime/channel_test.cpp', 'common/runtime/child_process_test.cpp',
  'common/runtime/command_line_test.cpp', 'common/runtime/file_access_test.cpp',
  'common/runtime/loop_test.cpp', 'common/runtime/ordinary_child_test.cpp',
  'common/runtime/privileges_test.cpp', 'common/runtime/resolver_test.cpp',
  'common/runtime/socket_address_test.cpp', 'daemons/hb-comm/own_echo_filter_test.cpp',
  'daemons/hb-comm/connected_sender_test.cpp',
  'daemons/hb-master/master_run_test.cpp', 'daemons/hb-master/tree_switch_test.cpp',
  'daemons/hb-resource/unit_agent_test.cpp', 'tools/control/private_line_test.cpp',
  'daemons/hb-witness/witness_store_test.cpp', '../lab/scenario_needs_test.cpp',
)
runtime_test = executable('runtime_test',
  custom_target(output: 'runtime-tests.cpp', input: runtime_tests, command: join),
  '../../daemons/hb-witness/witness_store.cpp', '../lab/scenario_needs.cpp',
  cpp_pch: '../pch/gtest.h',
  cpp_args: ['-DHB_MASTER="@0@"'.format(hb_master.full_path()),
             '-DDUMMY_DAEMON="@0@"'.format(dummy_daemon.full_path()),
             '-DLAB_SOURCE_ROOT="@0@"'.format(meson.project_source_root())],
  dependencies: [lab_dep, gtest_main_dep, gmock_dep],
)
test('runtime', runtime_test, args: '--gtest_filter=-MasterRun.*:TreeOnDisk.*', suite: 'runtime', protocol: 'gtest')
test('trees-on-disk', runtime_test, args: '--gtest_filter=TreeOnDisk.*', suite: 'runtime', protocol: 'gtest',
  timeout: 600)
# The real hb-master with daemons that do nothing; root.
test('hb-master-run', runtime_test, args: '--gtest_filter=MasterRun.*', suite: 'runtime', protocol: 'gtest',
  depends: [hb_master, dummy_daemon], timeout: 180)
