# Fuzz targets: fuzz_NAME.cpp, and a line in targets.def.
#
# Every build has corpus_NAME, which gives the target every file of its corpus, whole, cut short and
# with bytes changed (seconds; suite `fuzz`). With -Dfuzz=true (clang) there is fuzz_NAME as well, by
# libFuzzer with the address and undefined behaviour sanitizers; its test runs for two seconds. Longer:
#   tools/check asan && ninja -C build-fuzz tests/fuzz/fuzz_ha_cf
#   build-fuzz/tests/fuzz/fuzz_ha_cf -max_total_time=600 NEW-INPUTS-GO-HERE tests/golden/config
# An input that broke something is kept in corpus/NAME.

corpora = {}
fuzz_sources = ['targets.cpp']
foreach line : import('fs').read('targets.def').split('\n')
  if line.startswith('HB_FUZZ_TARGET(')
    row = line.substring(15, -2).split(', "')
    corpora += {row[0]: meson.current_source_dir() / row[1]}
    fuzz_sources += 'fuzz_@0@.cpp'.format(row[0])
  endif
endforeach

# What the targets use outside hb_common and hb_proto. For libFuzzer it is compiled once more, so that
# it sees these branches too.
readers = []
foreach folder, names : {
  'common': ['log/format', 'status/downtime', 'status/incident', 'status/incident_html'],
  'daemons/agents/hb-drbd': ['events', 'options', 'orders'],
  'daemons/guards/hb-health': ['answers', 'dns_verdict'],
  'daemons/agents/hb-postgresql': ['config_text', 'history', 'server_files'],
  'daemons/reporters/hb-web': ['content_policy', 'http_reply', 'incidents', 'page', 'page_cards', 'page_history'],
  'daemons/guards/hb-witness': ['witness_core'],
  'tools/control': ['line_cipher'],
  'tools/hactl': ['change/first_checks', 'change/first_files', 'setup/join_talk', 'diagnose/log_file',
    'diagnose/net_packets', 'diagnose/timeline', 'host/fitting_checks'],
  'tools/keepalived': ['balancer', 'check_command', 'conf_tree', 'groups', 'ha_cf_lines', 'import', 'keywords',
    'ledger', 'remarks', 'router', 'routing_words', 'scripts', 'tracking'],
}
  foreach name : names
    readers += files('../..' / folder / name + '.cpp')
  endforeach
endforeach
readers_dep = [tool_dep, drbd_dep, health_dep, postgresql_dep, connections_dep]
if get_option('fuzz')
  readers_dep = declare_dependency(dependencies: [common_dep, cares_dep, group_files_dep, connections_dep],
    link_with: static_library('hb_readers', readers, dependencies: [common_dep, cares_dep, fuzzed_dep]))
endif

targets_dep = declare_dependency(dependencies: [readers_dep, codecs_dep],
  link_whole: static_library('fuzz_targets', fuzz_sources, dependencies: [codecs_dep, fuzzed_dep],
    build_by_default: false))
corpus_runner = executable('corpus-runner', 'corpus_runner.cpp', dependencies: targets_dep,
  build_by_default: false)
if get_option('fuzz')
  fuzzer = executable('fuzzer', dependencies: targets_dep, link_args: '-fsanitize=fuzzer')
endif

run = find_program('env')  # Meson 1.0 takes no link for the program of a test
foreach name, corpus : corpora
  corpus_test = custom_target(input: corpus_runner, output: 'corpus_' + name, command: link_to)
  test('corpus ' + name, run, args: [corpus_test, corpus], suite: 'fuzz', timeout: 120, priority: 1)
  if get_option('fuzz')
    fuzz_test = custom_target(input: fuzzer, output: 'fuzz_' + name, command: link_to, build_by_default: true)
    test('fuzz ' + name, run,
      # libFuzzer's own exit code for a crash is 77, which Meson counts as skipped.
      args: [fuzz_test, '-error_exitcode=1', '-seed=1', '-max_total_time=2', '-create_missing_dirs=1', '-timeout=25', '-max_len=16384',
             '-artifact_prefix=' + meson.current_build_dir() / 'broken-by-' + name + '-',
             meson.current_build_dir() / 'found-' + name, corpus],
      suite: 'fuzz', timeout: 120)
  endif
endforeach
