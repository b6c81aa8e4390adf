common_sources += files(
  'address_spec.cpp', 'authkeys.cpp', 'built_in.cpp', 'canonical_text.cpp', 'call_times.cpp', 'check_resources.cpp', 'checks/data_guards.cpp', 'data_spec.cpp', 'drbd_words.cpp', 'checks/check_system.cpp',
  'checks/check_exposure.cpp', 'command_words.cpp', 'compare.cpp', 'coverage.cpp', 'diagnostic.cpp', 'directives.cpp', 'encoding.cpp', 'fence_types.cpp', 'file_set.cpp', 'host/find_agent.cpp', 'ha_cf.cpp',
  'ha_cf_fencing.cpp', 'ha_cf_groups.cpp', 'ha_cf_health.cpp', 'ha_cf_lists.cpp', 'ha_cf_media.cpp', 'ha_cf_values.cpp',
  'haresources.cpp', 'host/interpreter.cpp', 'lexer.cpp', 'host/load.cpp', 'look_alikes.cpp',
  'ocf_call.cpp', 'ocf_times.cpp', 'host/own_ucast.cpp', 'public_keys.cpp', 'host/rc_scripts.cpp', 'redaction.cpp', 'regroup.cpp',
  'reload_plan.cpp', 'host/script_environment.cpp', 'host/script_facts.cpp', 'settings.cpp',
  'checks/check_messages.cpp', 'role_words.cpp',
  'suggest.cpp', 'validate.cpp', 'values.cpp', 'agents/signals.cpp',
  'check_health.cpp', 'check_target.cpp', '../change/cluster_change.cpp', 'rehearsal_note.cpp',
  'drivers/drbd.cpp', 'drivers/postgresql.cpp',
  'files_lines.cpp', 'ha_cf_files.cpp',
  'checks/assess.cpp', '../change/change_steps.cpp', 'checks/check_addresses.cpp', 'host/groups_file.cpp', 'shown_names.cpp',
  'provider_addresses.cpp', 'host/compose_files.cpp',
  'checks/boot_links.cpp', 'checks/check_traps.cpp',
  'checks/roots_paths.cpp',
)

# The built-in agents. daemons/meson.build has their other files.
hb_agent_types = []
hb_agent_files = []
foreach line : import('fs').read('agents/agents.def').split('\n')
  if line.startswith('HB_BUILT_IN(')
    row = line.substring(12, -1).split(', ')
    hb_agent_types += row[0]
    if row[1] not in hb_agent_files
      hb_agent_files += row[1]
      common_sources += files('agents' / row[1] + '.cpp')
    endif
  endif
endforeach
