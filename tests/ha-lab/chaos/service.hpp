// The service of each group: a resource script that keeps a diary on the node's disk, and the
// reading of that diary. Pure.
//
// The diary is the service's only state, so a script that is killed at any point leaves no doubt
// whether the service runs. A line has the seconds of /proc/uptime, which all nodes share, and one
// of the words `started`, `stopping`, `stopped` and `lost`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

// It has a diary for each group, and a file for each condition.
inline constexpr std::string_view kServiceDirectory = "/var/lib/chaos";

// It is called with the group and a verb. The verbs `die` and `stray` are for the lab, and fail if
// they change nothing.
inline constexpr std::string_view kServiceScript = R"(#!/bin/sh
cd /var/lib/chaos || exit 1
diary=$1.diary
note() { read -r now _ </proc/uptime; echo "$now $1" >>"$diary"; }
runs() {
    last=
    while read -r _ word; do last=$word; done <"$diary"
    [ "$last" = started ] || [ "$last" = stopping ]
}
pause() { [ ! -s "$1" ] || { read -r seconds <"$1"; sleep "${seconds:-0}"; }; }
hang() { while [ -s stop-hangs ]; do sleep 0.5; done; }
case $2 in
    start)
        [ ! -s start-fails ] || exit 1
        runs || note started
        pause slow-start
        if [ -s dies-after-start ]; then { sleep 0.4; ! runs || note lost; } >/dev/null 2>&1 & fi
        ;;
    stop) ! runs || { note stopping; pause slow-stop; hang; note stopped; } ;;
    status) if runs; then echo running; else echo stopped; exit 3; fi ;;
    die) runs && note lost ;;
    stray) ! runs && note started ;;
esac
)";

// The files of kFilesGroup. They fail their test while the mistake exists.
inline constexpr const char* kSiteDirectory = "/etc/site";
inline constexpr const char* kSitePage = "/etc/site/page";
inline constexpr const char* kSiteMistake = "/etc/site/mistake";

// `began` is the uptime at which the history began.
[[nodiscard]] std::vector<Run> read_diary(const std::string& diary, std::string_view group,
                                          unsigned node, Time began);

// The line for a service whose node has lost power.
[[nodiscard]] std::string line_of_loss(Time uptime);

}  // namespace hb::chaos
