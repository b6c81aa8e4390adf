common_sources += files(
  'address_spec.cpp',
  'authkeys.cpp',
  'built_in.cpp',
  'call_times.cpp',
  'canonical_text.cpp',
  'check_health.cpp',
  'check_resources.cpp',
  'check_target.cpp',
  'command_words.cpp',
  'compare.cpp',
  'proofs.cpp',
  'shared_disks.cpp',
  'data_guards.cpp',
  'data_spec.cpp',
  'diagnostic.cpp',
  'directives.cpp',
  'encoding.cpp',
  'fence_types.cpp',
  'file_set.cpp',
  'files_lines.cpp',
  'groups_file.cpp',
  'ha_cf.cpp',
  'ha_cf_fencing.cpp',
  'ha_cf_files.cpp',
  'ha_cf_groups.cpp',
  'ha_cf_health.cpp',
  'ha_cf_lists.cpp',
  'ha_cf_media.cpp',
  'ha_cf_values.cpp',
  'haresources.cpp',
  'lexer.cpp',
  'look_alikes.cpp',
  'ocf_call.cpp',
  'ocf_times.cpp',
  'provider_addresses.cpp',
  'public_keys.cpp',
  'redaction.cpp',
  'regroup.cpp',
  'rehearsal_note.cpp',
  'reload_plan.cpp',
  'role_words.cpp',
  'settings.cpp',
  'shown_names.cpp',
  'suggest.cpp',
  'validate.cpp',
  'values.cpp',
  'agents/signals.cpp',
  'checks/assess.cpp',
  'checks/boot_links.cpp',
  'checks/check_addresses.cpp',
  'checks/check_exposure.cpp',
  'checks/check_messages.cpp',
  'checks/check_system.cpp',
  'checks/check_traps.cpp',
  'checks/roots_paths.cpp',
  'drivers/drbd.cpp',
  'drivers/postgresql.cpp',
  'host/agent_needs.cpp',
  'host/compose_files.cpp',
  'host/drbd_words.cpp',
  'host/find_agent.cpp',
  'host/installed_data.cpp',
  'host/interpreter.cpp',
  'host/load.cpp',
  'host/own_ucast.cpp',
  'host/rc_scripts.cpp',
  'host/script_environment.cpp',
  'host/script_facts.cpp',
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
