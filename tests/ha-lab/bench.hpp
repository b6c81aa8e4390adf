// The figures of the suite, measured in the lab: how long a client goes without its address.
//
// The JSON (--json FILE), one object:
//
//   version       1; members may be added without a new version
//   unit          "ms": of every time below
//   runs          how often each measurement was to be taken
//   measurements  in the order of the table, each
//     name                 as in the table, "power-off, deadtime 1 s"; stable
//     median, least, most  of `values`; 0 when there are none
//     p99                  their 99th percentile, by the nearest rank
//     promised             what the project promises of the median
//     kept                 whether it is kept: every run has a value, the median is as promised
//     probe_longest_pause  the longest time in which the machine kept the measurement itself from
//                          asking; a maximum not above it says nothing of the suite
//     error                why there are fewer values than runs, else ""
//     values               of each run, in order
//   at_rest       what a standby node with nothing to do costs, each
//     name, unit, promised, kept
//     ha_suite, keepalived  measured at the same time; null: there is no keepalived here
//   comparisons   a replicated database beside one that is replicated in another way, each
//     name, unit, other_name, kept
//     ha_suite, other       median, values, error, and the commits `acknowledged` and `lost`;
//                           `other` is null if it is not installed here
//     ratio, promised       of the two medians; `more_is_better` says which way the promise goes;
//                           `promised` is 0 if the other is a release (--beside), but for the idle
//                           database beside 0.3.0
//   web_pair      the README's pair beside keepalived, as tests/stories/web/web_bench.py describes
//   it;
//                 null if it was not measured
#pragma once

#include <string>
#include <vector>

namespace hb::lab {

struct BenchOptions {
    unsigned runs = 20;
    std::string json_file;             // empty: none
    std::vector<std::string> only;     // measurements whose name contains one of these; none: all
    std::vector<std::string> without;  // and none of these
    std::string beside;                // an unpacked release that is measured, too; empty: none
    std::string packages;              // .deb files that are measured; empty: the build
    bool with_pacemaker = false;       // as a further set-up of the web pair
};

// Prints a table of medians, writes the JSON; returns an exit code.
int run_bench(const BenchOptions& options);

}  // namespace hb::lab
