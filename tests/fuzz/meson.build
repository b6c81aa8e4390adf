# Fuzz targets: fuzz_NAME.cpp with LLVMFuzzerTestOneInput, one line here each.
#
# Every build has corpus_NAME, which gives the target every file of its corpus, whole, cut short and
# with bytes changed (seconds; suite `fuzz`). With -Dfuzz=true (clang) there is fuzz_NAME as well, by
# libFuzzer with the address and undefined behaviour sanitizers; its test runs for two seconds. Longer:
#   CXX=clang++-19 meson setup build-fuzz -Dfuzz=true && ninja -C build-fuzz tests/fuzz/fuzz_ha_cf
#   build-fuzz/tests/fuzz/fuzz_ha_cf -max_total_time=600 NEW-INPUTS-GO-HERE tests/golden/config
# An input that broke something is kept in corpus/NAME.

corpus_runner = static_library('corpus_runner', 'corpus_runner.cpp', include_directories: root_inc, build_by_default: false)

fuzz_targets = {
  'ha_cf': {'needs': core_dep, 'corpus': '../golden/config'},
  'haresources': {'needs': core_dep, 'corpus': '../golden/config'},
  'authkeys': {'needs': core_dep, 'corpus': '../golden/config'},
  'setup': {'needs': core_dep, 'corpus': '../golden/config'},
  'messages': {'needs': core_dep, 'corpus': 'corpus/messages'},
  'arp': {'needs': core_dep, 'corpus': 'corpus/arp'},
  'ndp': {'needs': core_dep, 'corpus': 'corpus/ndp'},
  'ping': {'needs': core_dep, 'corpus': 'corpus/ping'},
  'frame': {'needs': core_dep, 'corpus': 'corpus/frame'},
  'heartbeat_frame': {'needs': core_dep, 'corpus': 'corpus/heartbeat_frame'},
  'line': {'needs': core_dep, 'corpus': 'corpus/line'},
}

foreach name, target : fuzz_targets
  corpus = meson.current_source_dir() / target['corpus']
  corpus_test = executable('corpus_' + name, 'fuzz_' + name + '.cpp', link_whole: corpus_runner,
    include_directories: root_inc, dependencies: target['needs'], build_by_default: false)
  test('corpus ' + name, corpus_test, args: corpus, suite: 'fuzz', timeout: 120, priority: 1)
  if get_option('fuzz')
    test('fuzz ' + name,
      executable('fuzz_' + name, objects: corpus_test.extract_all_objects(recursive: false),
        dependencies: target['needs'], link_args: '-fsanitize=fuzzer'),
      # libFuzzer's own exit code for a crash is 77, which Meson counts as skipped.
      args: ['-error_exitcode=1', '-seed=1', '-max_total_time=2', '-create_missing_dirs=1', '-timeout=25', '-max_len=16384',
             '-artifact_prefix=' + meson.current_build_dir() / 'broken-by-' + name + '-',
             meson.current_build_dir() / 'found-' + name, corpus],
      suite: 'fuzz', timeout: 120)
  endif
endforeach
