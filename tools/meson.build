tool_sources = files()
tool_sources += files(
  'control/names.cpp', 'control/private_line.cpp',
  'control/line_cipher.cpp', 'control/line_door.cpp', 'control/subscription.cpp',
  'control/wish.cpp',
  'hactl/operate/lost.cpp', 'hactl/operate/lost_plan.cpp', 'hactl/operate/request_commands.cpp', 'hactl/operate/sign_of_life.cpp',
)
tool_sources += files(
  'hactl/diagnose/check.cpp', 'hactl/diagnose/check_agents.cpp', 'hactl/diagnose/check_pings.cpp', 'hactl/commands.cpp',
  'hactl/diagnose/ask_driver.cpp', 'hactl/data/data.cpp', 'hactl/change/diff.cpp', 'hactl/change/group_files.cpp', 'hactl/data/wanted_data.cpp', 'hactl/diagnose/explain.cpp', 'hactl/setup/first_files.cpp', 'hactl/setup/init.cpp', 'hactl/setup/join.cpp', 'hactl/diagnose/journal.cpp', 'hactl/show/json.cpp', 'hactl/change/key_rotate.cpp', 'hactl/setup/keygen.cpp', 'hactl/main.cpp', 'hactl/diagnose/net.cpp', 'hactl/diagnose/net_filter.cpp',
  'hactl/data/data_remove.cpp', 'hactl/data/data_restore.cpp', 'hactl/change/apply.cpp', 'hactl/change/edit.cpp', 'hactl/diagnose/check_rights.cpp', 'hactl/diagnose/bgp.cpp', 'hactl/diagnose/bgp_lines.cpp',
  'hactl/diagnose/address_in_use.cpp', 'hactl/setup/link_trial.cpp', 'hactl/setup/link_verdict.cpp', 'hactl/setup/wanted_checks.cpp',
  'hactl/frame/not_running.cpp', 'hactl/diagnose/notify.cpp', 'hactl/change/candidate.cpp', 'hactl/change/change_run.cpp', 'hactl/frame/consent.cpp', 'hactl/setup/invitation.cpp',
  'hactl/diagnose/known_services.cpp', 'hactl/diagnose/log_file.cpp', 'hactl/setup/node.cpp', 'hactl/change/node_edits.cpp',
  'hactl/setup/join_talk.cpp', 'hactl/diagnose/journal_entry.cpp', 'hactl/diagnose/timeline_command.cpp',
  'hactl/diagnose/net_listen.cpp', 'hactl/diagnose/net_packets.cpp', 'hactl/diagnose/net_report.cpp', 'hactl/change/reload.cpp', 'hactl/setup/set_up.cpp',
  'hactl/diagnose/health.cpp', 'hactl/setup/import.cpp', 'hactl/show/nagios.cpp', 'hactl/change/proposal.cpp', 'hactl/show/show.cpp', 'hactl/diagnose/timeline.cpp', 'hactl/frame/usage.cpp', 'hactl/show/why.cpp', 'hactl/show/why_json.cpp', 'hactl/change/witness.cpp',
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
tool_sources += files('hactl/setup/node_reset.cpp', 'hactl/diagnose/report_json.cpp')
tool_sources += files('hactl/operate/own_restart.cpp', 'hactl/operate/upgrade.cpp', 'hactl/operate/upgrade_plan.cpp')
tool_sources += files('hactl/setup/own_files.cpp', 'hactl/frame/terminal.cpp')
tool_lib = static_library('hb_tool', tool_sources, cpp_pch: pch, include_directories: root_inc,
  dependencies: [daemon_dep, cli11_dep])
tool_dep = declare_dependency(link_with: tool_lib, dependencies: [daemon_dep, cli11_dep])

subdir('completion')
subdir('hactl')
subdir('heartbeat')
subdir('hb-manual')
