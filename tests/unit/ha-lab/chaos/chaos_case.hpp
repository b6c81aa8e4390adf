// A made-up history for the tests of the judges of `ha-lab chaos`.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {

inline constexpr Profile kPair = kProfiles[0];
inline constexpr Profile kWithWitness = kProfiles[1];
inline constexpr Profile kThree = kProfiles[2];
inline constexpr Profile kFencedPair = kProfiles[5];
inline constexpr Profile kWatchedPair = kProfiles[6];

inline Scene scene_at_rest(unsigned nodes) {
    Scene scene;
    scene.services = {{"web", {1}}, {"jobs", {2}}};
    scene.addresses = {{"web", {1}}};
    for (unsigned node = 1; node <= nodes; ++node)
        scene.looks.push_back({.node = node,
                               .answered = true,
                               .members = nodes,
                               .running = {{"web", 1}, {"jobs", 2}}});
    return scene;
}

// A round from 10 s to 60 s. Both groups run where they are preferred.
struct Case {
    explicit Case(const Profile& profile) {
        record.profile = profile;
        record.auto_failback = false;
        const Scene rest = scene_at_rest(profile.nodes);
        record.rounds = {{{0s, 10s}, false, rest}, {{10s, 60s}, profile.witness, rest}};
        record.runs = {{"web", false, 1, {1s}}, {"jobs", false, 2, {1s}}};
    }

    Case& did(const char* kind, unsigned node, Span span, const char* group = "web") {
        const Step step{.kind = find_kind(kind),
                        .node = node,
                        .other = node == 1 ? 2U : 1U,
                        .group = group,
                        .choice = "hb-comm"};
        record.acts.push_back({step, span});
        return *this;
    }
    // On node1.
    Case& asked(const char* kind, Span span, std::optional<int> exit_code) {
        did(kind, 1, span);
        record.commands.push_back({record.acts.back().step, false, 1, kind, span, exit_code});
        return *this;
    }
    Case& ran(const char* group, unsigned node, Span span) {
        record.runs.push_back({group, false, node, span});
        return *this;
    }
    Case& stopped_web(Span stop) {
        record.runs[0].stop_began = stop.from;
        record.runs[0].span.until = stop.until;
        return *this;
    }
    Case& stalled(Span span) {
        record.stalls.push_back(span);
        return *this;
    }
    // Each second, node2 gives the status of a cluster at rest.
    Case& said_all_well(Span span) {
        Look look = record.rounds[0].last.looks[1];
        for (Time at = span.from; at <= span.until; at += 1s) {
            look.span = {at, at};
            record.looks.push_back(look);
        }
        return *this;
    }

    // The names of the judges that fire.
    [[nodiscard]] std::string verdict() const {
        std::string names;
        for (const Violation& violation : judge(record))
            names += (names.empty() ? "" : ", ") + std::string(violation.judge);
        return names;
    }

    Record record;
};

inline std::map<std::string, unsigned> once(std::string_view name) {
    return {{std::string(name), 1}};
}

}  // namespace hb::chaos
