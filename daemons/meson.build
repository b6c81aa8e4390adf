common_sources += files('hb-comm/probes/ping_packet.cpp')  # it is fuzzed
common_sources += files('hb-master/change/file_rules.cpp')  # so is this
common_sources += files('hb-health/process_name.cpp')  # and this
common_sources += files('hb-master/state/data_file.cpp', 'hb-master/state/marks_file.cpp', 'hb-resource/data/driver.cpp')  # and these
common_sources += files('hb-bgp/bird.cpp', 'hb-bgp/dialect.cpp', 'hb-bgp/frr.cpp')  # and these

# What decides, and the shells around it: no socket, no clock, no libevent. The simulator links it.
core_sources += files(
  'skeleton/messages.cpp',
  'hb-comm/comm_core.cpp', 'hb-comm/comm_core_frames.cpp', 'hb-comm/comm_daemon.cpp',
  'hb-comm/compat/old_heartbeats.cpp', 'hb-comm/compat/slow_frames.cpp',
  'hb-comm/links/bad_frames.cpp', 'hb-comm/links/frame_news.cpp', 'hb-comm/links/link_figures.cpp',
  'hb-comm/links/link_losses.cpp', 'hb-comm/links/link_plan.cpp', 'hb-comm/links/link_watch.cpp',
  'hb-comm/links/own_topics.cpp', 'hb-comm/links/peer_keys.cpp', 'hb-comm/links/transmit_timer.cpp',
  'hb-comm/links/witness_link.cpp', 'hb-comm/links/broadcast_reach.cpp', 'hb-comm/links/peer_ways.cpp',
  'hb-comm/media/interface_table.cpp',
  'hb-comm/probes/address_watch.cpp', 'hb-comm/probes/ignored_answers.cpp',
  'hb-comm/probes/ndp_seen.cpp', 'hb-comm/probes/ping_watch.cpp',
  'hb-membership/control_desk.cpp', 'hb-membership/control_server.cpp', 'hb-membership/edge.cpp',
  'hb-membership/data_ledger.cpp', 'hb-membership/record_steps.cpp', 'hb-membership/files_agreement.cpp',
  'hb-membership/facts.cpp', 'hb-membership/group_history.cpp', 'hb-membership/group_news.cpp',
  'hb-membership/ipfail_news.cpp', 'hb-membership/judging.cpp', 'hb-membership/leaving.cpp',
  'hb-membership/membership_core.cpp', 'hb-membership/membership_daemon.cpp',
  'hb-membership/change_course.cpp', 'hb-membership/outages.cpp', 'hb-membership/outage_recorder.cpp',
  'hb-membership/parameter.cpp', 'hb-membership/ping_nodes.cpp', 'hb-membership/replication.cpp',
  'hb-membership/status_view.cpp', 'hb-membership/views.cpp', 'hb-membership/witness.cpp',
  'hb-resource/resource_daemon.cpp',
  'hb-resource/addresses/address_agent.cpp', 'hb-resource/addresses/address_batches.cpp',
  'hb-resource/addresses/address_hold.cpp', 'hb-resource/addresses/address_order.cpp',
  'hb-resource/addresses/address_words.cpp', 'hb-resource/addresses/announce_schedule.cpp',
  'hb-resource/addresses/announce_rounds.cpp',
  'hb-resource/addresses/findif.cpp',
  'hb-resource/data/admin_steps.cpp', 'hb-resource/data/data_log.cpp', 'hb-resource/data/data_operations.cpp',
  'hb-resource/data/database_set.cpp', 'hb-resource/data/mirror_rules.cpp', 'hb-resource/data/mirror_set.cpp',
  'hb-resource/data/copy_check.cpp', 'hb-resource/data/local_copy.cpp', 'hb-resource/data/peer_ends.cpp', 'hb-resource/data/primary_side.cpp',
  'hb-resource/data/record_wishes.cpp', 'hb-resource/data/replica_side.cpp',
  'hb-resource/data/chores.cpp', 'hb-resource/data/restarts.cpp',
  'hb-resource/ownership/replicas.cpp', 'hb-resource/ownership/route_serials.cpp',
  'hb-resource/groups/call_pacer.cpp', 'hb-resource/groups/copy_watch.cpp',
  'hb-resource/groups/group_agents.cpp', 'hb-resource/groups/provider_watch.cpp',
  'hb-resource/groups/group_monitor.cpp', 'hb-resource/groups/group_runner.cpp', 'hb-resource/groups/group_runner_reload.cpp',
  'hb-resource/groups/known_groups.cpp', 'hb-resource/groups/mount_changes.cpp',
  'hb-resource/groups/ocf_rules.cpp', 'hb-resource/groups/script_rules.cpp',
  'hb-resource/groups/unit_rules.cpp', 'hb-resource/groups/group_runner_words.cpp',
  'hb-resource/ownership/address_claims.cpp', 'hb-resource/ownership/address_questions.cpp',
  'hb-resource/ownership/client_routes.cpp', 'hb-resource/ownership/service_ports.cpp',
  'hb-resource/ownership/sickness.cpp', 'hb-resource/ownership/holders.cpp',
  'hb-resource/ownership/admin_wishes.cpp', 'hb-resource/ownership/connectivity.cpp',
  'hb-resource/ownership/contact.cpp', 'hb-resource/ownership/failed_starts.cpp',
  'hb-resource/ownership/fencing.cpp', 'hb-resource/ownership/gate.cpp',
  'hb-resource/ownership/group.cpp', 'hb-resource/ownership/group_reach.cpp',
  'hb-resource/ownership/group_list.cpp', 'hb-resource/ownership/promise.cpp',
  'hb-resource/ownership/leaving.cpp', 'hb-resource/ownership/maintenance_rules.cpp',
  'hb-resource/ownership/outbox.cpp', 'hb-resource/ownership/owner_table.cpp',
  'hb-resource/ownership/ownership_core.cpp', 'hb-resource/ownership/ownership_inputs.cpp',
  'hb-resource/ownership/ping_evidence.cpp', 'hb-resource/ownership/ping_ways.cpp',
  'hb-resource/ownership/placement.cpp', 'hb-resource/ownership/publication.cpp',
  'hb-resource/ownership/regrouping.cpp', 'hb-resource/ownership/situation.cpp',
  'hb-resource/ownership/starting.cpp', 'hb-resource/ownership/stopping.cpp', 'hb-resource/ownership/stop_times.cpp',
  'hb-resource/ownership/ownership_requests.cpp', 'hb-resource/ownership/passed_requests.cpp',
  'hb-resource/ownership/standing_orders.cpp',
  'hb-resource/ownership/watchdog_rules.cpp', 'hb-resource/ownership/witness_support.cpp',
  'hb-ipfail/ipfail_core.cpp', 'hb-ipfail/ipfail_daemon.cpp',
  'hb-fence/fence_core.cpp', 'hb-fence/fence_core_desk.cpp', 'hb-fence/fence_daemon.cpp',
  'hb-witness/witness_core.cpp',
  'hb-master/change/reload_core.cpp', 'hb-master/supervisor_core.cpp', 'hb-master/watchdog/watchdog_core.cpp',
  'hb-master/silence_core.cpp', 'hb-master/supervisor.cpp', 'hb-master/change/reload.cpp',
  'hb-master/change/change_keeper.cpp', 'hb-master/change/file_orders.cpp', 'hb-master/change/file_store.cpp',
)

# What carries it out.
process_sources += files(
  'skeleton/arguments.cpp', 'skeleton/checker_start.cpp',
  'skeleton/daemon_main.cpp', 'skeleton/line_command.cpp',
  'skeleton/program_table.cpp',
  'hb-health/checker_link.cpp', 'hb-health/process_list.cpp',
)
daemon_sources += files(
  'skeleton/control_watch.cpp', 'skeleton/line_input.cpp',
  'hb-comm/host_network.cpp', 'hb-comm/main.cpp',
  'hb-comm/media/connected_sender.cpp', 'hb-comm/media/datagrams.cpp',
  'hb-comm/media/interface_watch.cpp', 'hb-comm/media/media.cpp',
  'hb-comm/media/own_echo_filter.cpp', 'hb-comm/media/udp_medium.cpp',
  'hb-comm/media/witness_socket.cpp',
)
media = []
foreach line : import('fs').read('../common/config/media.def').split('\n')
  file = line.replace(')', '').split(', ')[-1]
  if line.startswith('HB_MEDIUM(') and file not in media
    media += file
    daemon_sources += files('hb-comm/media' / file + '.cpp')
  endif
endforeach
daemon_sources += files(
  'hb-comm/probes/ndp_groups.cpp', 'hb-comm/probes/ping_hosts.cpp',
  'hb-comm/probes/ping_socket.cpp', 'hb-comm/probes/probe_sockets.cpp',
  'hb-membership/control_socket.cpp', 'hb-membership/main.cpp',
  'hb-resource/main.cpp', 'hb-resource/make_daemon.cpp',
  'hb-resource/addresses/address_service.cpp', 'hb-resource/addresses/announcer.cpp',
  'hb-resource/addresses/client_reset.cpp', 'hb-resource/addresses/netlink_socket.cpp',
  'hb-resource/addresses/tcp_block.cpp', 'hb-resource/host/route_lookup.cpp',
  'hb-resource/agents/agents.cpp', 'hb-resource/agents/announcing.cpp',
  'hb-resource/agents/filesystem_core.cpp', 'hb-resource/agents/filesystem_stop.cpp',
  'hb-resource/agents/filesystem_system.cpp', 'hb-resource/agents/holders.cpp',
  'hb-resource/agents/local_addresses.cpp', 'hb-resource/agents/main.cpp',
  'hb-resource/agents/marker.cpp', 'hb-resource/agents/meta_data.cpp',
  'hb-resource/agents/mount_table.cpp', 'hb-resource/agents/mount_tree.cpp',
  'hb-resource/agents/open_files.cpp', 'hb-resource/agents/run.cpp',
  'hb-resource/agents/source_core.cpp', 'hb-resource/agents/source_memory.cpp',
  'hb-resource/agents/source_routes.cpp',
  'hb-resource/groups/call_cgroups.cpp', 'hb-resource/groups/call_settings.cpp',
  'hb-resource/groups/host_agents.cpp',
  'hb-resource/groups/mount_watch.cpp', 'hb-resource/groups/release_all.cpp',
  'hb-resource/groups/script_agent.cpp', 'hb-resource/groups/started_here.cpp',
  'hb-resource/groups/routing_watch.cpp', 'hb-resource/groups/unit_agent.cpp',
  'hb-resource/groups/shutdown_hold.cpp',
  'hb-resource/groups/restarts_file.cpp',
  'hb-resource/data/driver_runner.cpp', 'hb-resource/data/own_address.cpp', 'hb-resource/kinds/replicated.cpp',
  'hb-resource/kinds/address.cpp', 'hb-resource/kinds/file_system.cpp',
  'hb-resource/kinds/host_services.cpp', 'hb-resource/kinds/resource_kind.cpp',
  'hb-resource/kinds/route.cpp', 'hb-resource/kinds/service.cpp', 'hb-resource/kinds/source.cpp',
  'hb-resource/ownership/memory_file.cpp',
  'hb-ipfail/main.cpp',
  'hb-fence/agent_rules.cpp', 'hb-fence/fence_agents.cpp', 'hb-fence/main.cpp',
  'hb-notify/group_roles.cpp', 'hb-notify/hook_runner.cpp', 'hb-notify/line_queue.cpp',
  'hb-notify/main.cpp', 'hb-notify/notify_line.cpp', 'hb-notify/program_feeder.cpp',
  'hb-notify/rc_hooks.cpp',
  'hb-message/delivery.cpp', 'hb-message/main.cpp', 'hb-message/message_core.cpp',
  'hb-role/main.cpp', 'hb-role/role_scripts.cpp',
  'hb-web/content_policy.cpp', 'hb-web/page_cards.cpp', 'hb-web/page_history.cpp',
  'hb-web/http_reply.cpp', 'hb-web/incident_file.cpp', 'hb-web/incidents.cpp', 'hb-web/main.cpp',
  'hb-web/incident_writer.cpp', 'hb-web/metrics.cpp', 'hb-web/page.cpp', 'hb-web/web_server.cpp',
  'hb-master/state/call_record.cpp', 'hb-master/clients.cpp', 'hb-master/needed_capabilities.cpp',
  'hb-master/daemon_process.cpp', 'hb-master/change/host_files.cpp',
  'hb-master/change/host_disk.cpp',
  'hb-master/state/generation_store.cpp', 'hb-master/log_control.cpp', 'hb-master/log_files.cpp',
  'hb-master/main.cpp', 'hb-master/master_daemon.cpp',
  'hb-master/change/boot_guard.cpp',
  'hb-master/change/host_settings.cpp', 'hb-master/run_lock.cpp', 'hb-master/serial_device.cpp',
  'hb-master/start.cpp', 'hb-master/suite.cpp', 'hb-master/watchdog/watchdog_device.cpp',
  'hb-master/watchdog/watchdog_shell.cpp', 'hb-master/upgrade_watch.cpp',
  'hb-master/change/files_watch.cpp', 'hb-master/trouble_watch.cpp', 'hb-message/command_pipe.cpp',
  'hb-message/outbox.cpp', 'hb-notify/program_record.cpp', 'hb-role/role_memory.cpp', 'hb-web/healthz.cpp',
  'hb-master/state/node_memory.cpp', 'hb-master/state/state_store.cpp', 'hb-resource/groups/run_files.cpp',
  'skeleton/supervisor_link.cpp',
  'control/client.cpp', 'hb-master/rehearsal_end.cpp',
  'hb-finish/main.cpp', 'hb-finish/way_home.cpp',
  'hb-bgp/connection.cpp', 'hb-bgp/main.cpp', 'hb-resource/kinds/routed.cpp',
  'hb-resource/routed/bgp_watch.cpp', 'hb-resource/routed/kernel_routes.cpp',
  'hb-resource/host/disk_trial.cpp', 'hb-resource/host/host_tests.cpp', 'hb-resource/host/processes.cpp',
  'hb-resource/host/tcp_ports.cpp', 'hb-selftest/main.cpp',
  'hb-connections/host_connections.cpp', 'hb-connections/main.cpp', 'hb-connections/wake_packets.cpp',
  'hb-resource/addresses/connections_link.cpp',
  'hb-resource/agents/command.cpp', 'hb-resource/agents/engine.cpp', 'hb-resource/kinds/container.cpp', 'hb-resource/kinds/send_arp.cpp',
  'hb-resource/agents/compose.cpp', 'hb-resource/agents/container_note.cpp',
  'hb-resource/agents/containers_core.cpp', 'hb-resource/kinds/engine_events.cpp',
)
foreach file : hb_agent_files
  daemon_sources += files('hb-resource/agents/@0@.cpp'.format(file))
endforeach
daemon_sources += files(
  'hb-master/group_files/host_trees.cpp', 'hb-master/group_files/tree_access.cpp',
  'hb-master/group_files/tree_commands.cpp', 'hb-master/group_files/tree_scan.cpp',
  'hb-master/group_files/tree_switch.cpp', 'hb-master/group_files/tree_work.cpp',
  'hb-resource/agents/docker_store.cpp',
)

common_deps = [
  fmt_dep, dependency('libsodium', static: is_portable), dependency('nettle'), dependency('zlib'), nlohmann_dep,
]
# Each program needs only some of these: what they do not use is left out, also while developing.
in_sections = ['-ffunction-sections', '-fdata-sections']
only_used = ['-Wl,--gc-sections']
core_lib = static_library('hb_core', core_sources, cpp_pch: pch, include_directories: root_inc,
  cpp_args: in_sections, dependencies: common_deps, override_options: core_options)
common_lib = static_library('hb_common', common_sources, cpp_pch: pch, include_directories: root_inc,
  cpp_args: in_sections, dependencies: [common_deps, fuzzed_dep])
common_dep = declare_dependency(link_with: [common_lib, proto_lib, pb_lib],
  include_directories: root_inc, dependencies: [common_deps, protobuf_dep])
core_dep = declare_dependency(link_with: core_lib, dependencies: common_dep)
# The functions that replace the deprecated ones are missing before c-ares 1.28.
cares_dep = declare_dependency(dependencies: dependency('libcares'), compile_args: '-DCARES_NO_DEPRECATED')
# Apart from the other cores, which would come along into the program file hb-health.
health_lib = static_library('hb_health_core', 'hb-health/answers.cpp', 'hb-health/dns_verdict.cpp',
  'hb-health/health_core.cpp', 'hb-health/health_daemon.cpp', dependencies: [core_dep, cares_dep])
health_dep = declare_dependency(link_with: health_lib, dependencies: [core_dep, cares_dep])

# The rules and the decisions on the files of groups. The rules read what peers send, and are fuzzed.
group_files_lib = static_library('hb_group_files',
  'hb-master/group_files/group_files.cpp', 'hb-master/group_files/post.cpp',
  'hb-master/group_files/tree_keeper.cpp', 'hb-master/group_files/tree_keeper_copy.cpp',
  'hb-master/group_files/tree_rules.cpp', 'hb-master/group_files/tree_history.cpp',
  'hb-master/group_files/tree_merge.cpp', dependencies: [core_dep, fuzzed_dep])
group_files_dep = declare_dependency(link_with: group_files_lib, dependencies: core_dep)

# The list of connections. It reads what peers send, and is fuzzed.
connections_lib = static_library('hb_connections',
  'hb-connections/connections_core.cpp', 'hb-connections/own_list.cpp', 'hb-connections/page.cpp',
  'hb-connections/wake_schedule.cpp', dependencies: [common_dep, fuzzed_dep])
connections_dep = declare_dependency(link_with: connections_lib, dependencies: common_dep)

process_deps = [
  core_dep, dependency('libevent_core'), dependency('libsystemd'), dependency('libcap-ng'),
  dependency('libseccomp'),
]
process_lib = static_library('hb_process', process_sources, dependencies: process_deps)
process_dep = declare_dependency(link_with: process_lib, dependencies: process_deps)

daemon_deps = [
  process_dep, group_files_dep, connections_dep, dependency('libevent_extra'), dependency('libnl-3.0').as_system(),
  dependency('libnl-route-3.0').as_system(), dependency('mount'), dependency('blkid'),
]
daemon_lib = static_library('hb_daemon', daemon_sources, cpp_pch: pch, include_directories: root_inc,
  dependencies: daemon_deps)
daemon_dep = declare_dependency(link_with: daemon_lib, dependencies: daemon_deps)

# One program file with the names of all daemons (programs.hpp). In the build directory each name is in
# its daemon's folder.
hb_suite = executable('hb-suite', 'programs.cpp', dependencies: daemon_dep, link_args: only_used,
  install: true, install_dir: libexec_dir)
link_to = [find_program('ln'), '-sfr', '@INPUT@', '@OUTPUT@']

# A folder is read only through this loop, so no program can be missing from suite_programs, which is
# what the lab and tools/demo build. The folder hb-NAME defines the target hb_NAME.
suite_links = []
suite_programs = []
foreach line : import('fs').read('programs.def').split('\n')
  if line.startswith('HB_LINK(') or line.startswith('HB_FILE(')
    program_name = line.substring(8, -1)
    is_link = line.startswith('HB_LINK(')
    subdir('hb-' + program_name)
    suite_programs += get_variable('hb_' + program_name)
    suite_links += is_link ? [get_variable('hb_' + program_name)] : []
  endif
endforeach
suite_links += hb_agent
suite_programs += [hb_agent, drbd_peer_outdater]
