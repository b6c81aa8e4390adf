tool_sources = files()
tool_sources += files(
  'control/names.cpp', 'control/private_line.cpp',
  'control/line_cipher.cpp', 'control/line_door.cpp', 'control/subscription.cpp',
  'control/wish.cpp',
  'hactl/lost.cpp', 'hactl/lost_plan.cpp', 'hactl/request_commands.cpp', 'hactl/sign_of_life.cpp',
)
tool_sources += files(
  'hactl/check.cpp', 'hactl/check_agents.cpp', 'hactl/check_pings.cpp', 'hactl/commands.cpp',
  'hactl/ask_driver.cpp', 'hactl/data.cpp', 'hactl/diff.cpp', 'hactl/group_files.cpp', 'hactl/wanted_data.cpp', 'hactl/explain.cpp', 'hactl/first_files.cpp', 'hactl/init.cpp', 'hactl/join.cpp', 'hactl/journal.cpp', 'hactl/json.cpp', 'hactl/key_rotate.cpp', 'hactl/keygen.cpp', 'hactl/main.cpp', 'hactl/net.cpp', 'hactl/net_filter.cpp',
  'hactl/data_remove.cpp', 'hactl/data_restore.cpp', 'hactl/apply.cpp', 'hactl/edit.cpp', 'hactl/check_rights.cpp', 'hactl/bgp.cpp', 'hactl/bgp_lines.cpp',
  'hactl/address_in_use.cpp', 'hactl/link_trial.cpp', 'hactl/link_verdict.cpp', 'hactl/wanted_checks.cpp',
  'hactl/not_running.cpp', 'hactl/notify.cpp', 'hactl/candidate.cpp', 'hactl/change_run.cpp', 'hactl/consent.cpp', 'hactl/invitation.cpp',
  'hactl/known_services.cpp', 'hactl/log_file.cpp', 'hactl/node.cpp', 'hactl/node_edits.cpp',
  'hactl/join_talk.cpp', 'hactl/journal_entry.cpp', 'hactl/timeline_command.cpp',
  'hactl/net_listen.cpp', 'hactl/net_packets.cpp', 'hactl/net_report.cpp', 'hactl/reload.cpp', 'hactl/set_up.cpp',
  'hactl/health.cpp', 'hactl/import.cpp', 'hactl/nagios.cpp', 'hactl/proposal.cpp', 'hactl/show.cpp', 'hactl/timeline.cpp', 'hactl/usage.cpp', 'hactl/why.cpp', 'hactl/why_json.cpp', 'hactl/witness.cpp',
)
tool_sources += files(
  'keepalived/balancer.cpp', 'keepalived/check_command.cpp', 'keepalived/conf_tree.cpp',
  'keepalived/groups.cpp', 'keepalived/ha_cf_lines.cpp', 'keepalived/import.cpp',
  'keepalived/keywords.cpp', 'keepalived/ledger.cpp', 'keepalived/remarks.cpp',
  'keepalived/router.cpp', 'keepalived/routing_words.cpp', 'keepalived/scripts.cpp',
  'keepalived/tracking.cpp',
)
tool_sources += files(
  'heartbeat/cl_status.cpp', 'heartbeat/cl_status_main.cpp', 'heartbeat/cl_status_question.cpp',
  'heartbeat/send_arp.cpp', 'heartbeat/send_arp_main.cpp', 'heartbeat/standby_main.cpp',
  'heartbeat/standby_words.cpp',
)
tool_sources += files(
  'rehearsal/host.cpp', 'rehearsal/plan.cpp', 'rehearsal/player.cpp', 'rehearsal/rehearse.cpp', 'rehearsal/report.cpp',
)
tool_sources += files('hactl/node_reset.cpp', 'hactl/report_json.cpp')
tool_sources += files('hactl/own_restart.cpp', 'hactl/upgrade.cpp', 'hactl/upgrade_plan.cpp')
tool_sources += files('hactl/own_files.cpp', 'hactl/terminal.cpp')
tool_lib = static_library('hb_tool', tool_sources, cpp_pch: pch, include_directories: root_inc,
  dependencies: [daemon_dep, cli11_dep])
tool_dep = declare_dependency(link_with: tool_lib, dependencies: [daemon_dep, cli11_dep])

subdir('completion')
subdir('hactl')
subdir('heartbeat')
subdir('hb-manual')
