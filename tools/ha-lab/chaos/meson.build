# The plans and judges of `ha-lab chaos`. They need no lab, and the unit tests use them too.
chaos_core_lib = static_library('chaos_core',
  'advice.cpp',
  'circumstances.cpp',
  'coverage.cpp',
  'judge_commands.cpp',
  'judge_data.cpp',
  'judge_disks.cpp',
  'judge_drains.cpp',
  'judge_fencing.cpp',
  'judge_groups.cpp',
  'judge_processes.cpp',
  'judge_status.cpp',
  'judge_strain.cpp',
  'judges.cpp',
  'kinds.cpp',
  'kinds_database.cpp',
  'kinds_fencing.cpp',
  'plan.cpp',
  'scripts.cpp',
  'service.cpp',
  'slow_work.cpp',
  'story.cpp',
  link_with: commit_judge_lib, dependencies: common_dep)
chaos_core_dep = declare_dependency(link_with: chaos_core_lib, dependencies: common_dep)

# Every program of a node loads it, so it must need no sanitizer.
slow_shim = shared_library('slow_shim', 'slow_shim.cpp', include_directories: root_inc,
  cpp_args: get_option('fuzz') ? ['-fno-sanitize=all'] : [])

# These files play the histories.
chaos_lib = static_library('chaos',
  'admin.cpp',
  'campaign.cpp',
  'controllers.cpp',
  'database.cpp',
  'disks.cpp',
  'drive.cpp',
  'known_faults.cpp',
  'observer.cpp',
  'player.cpp',
  'programs.cpp',
  'set_up.cpp',
  'stage.cpp',
  'stall_watch.cpp',
  'storage.cpp',
  'traffic.cpp',
  'workers.cpp',
  dependencies: [lab_dep, chaos_core_dep])
