// Stories to watch: what breaks, what the suite does about it as it happens, and what a client
// noticed. Each is judged by what was promised for it. `ha-lab scenario` tells them, to people and
// as tests. A story that tests/lab has is not repeated here.
#pragma once

#include <string>
#include <vector>

#include "tests/ha-lab/scenarios/narrator.hpp"
#include "tests/ha-lab/scenarios/scenario_needs.hpp"

namespace hb::lab {

struct Scenario {
    std::string name;
    std::string what;
    void (*tell)(Narrator&);
    Needs needs = {};  // of the files of a --config-dir
    // What the lab's own configuration has besides for this story.
    std::vector<std::string> more = {};
    std::string keepalive = {};
};

[[nodiscard]] const std::vector<Scenario>& scenarios();

// docs/internals/testing.md promises this limit for a planned move.
inline constexpr Duration kPlanned = 10ms;

// These have files of their own (scenarios_data.cpp and scenarios_web.cpp).
void postgresql_fails_over(Narrator& n);
void web_pair(Narrator& n);
[[nodiscard]] ClusterConfig web_pair_files();

// Tells one, with the files of a directory or (empty) the lab's own; returns an exit code: 0, 1
// when a promise was broken, or kLacking.
int tell_scenario(const std::string& name, const std::string& config_dir, bool shows_log);
// Plays one quietly with the lab's own files, for `ha-lab bench`. Throws LabError if it fails.
[[nodiscard]] std::vector<Narrator::Outage> measure_scenario(const std::string& name,
                                                             const std::string& programs);

// Something that the story needs is not there: it was not begun.
inline constexpr int kLacking = 2;

}  // namespace hb::lab
