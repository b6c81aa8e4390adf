// The judges of the suite's processes.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// A daemon opens and allocates some things when it first needs them, so a rise or two is no leak.
constexpr std::size_t kRisesOfLeak = 3;

struct Figure {
    std::int64_t Sighting::* value;
    std::string_view unit;
    std::int64_t least;  // what a leak adds up to in that many rises
    std::int64_t most;   // what is too much, however it came
    bool survives_exec;  // hb-master keeps its pid when it executes itself for a restart
};

constexpr std::array kFigures = {Figure{&Sighting::descriptors, "descriptors", 4, 16, true},
                                 Figure{&Sighting::kilobytes, "kB", 1536, 8192, false}};

bool has_grown(const std::vector<Sighting>& life, const Figure& figure) {
    std::size_t rises = 0;
    for (std::size_t n = 1; n < life.size(); ++n) {
        const std::int64_t value = life[n].*figure.value;
        const bool is_carried_over =
            figure.survives_exec || life[n].generation == life[n - 1].generation;
        rises = is_carried_over && value > life[n - 1].*figure.value ? rises + 1 : 0;
        if (value - life[0].*figure.value > figure.most) return true;
        if (rises >= kRisesOfLeak && value - life[n - rises].*figure.value >= figure.least)
            return true;
    }
    return false;
}

}  // namespace

Violations judge_crashes(const Record& record) {
    Violations found;
    for (const Death& death : record.deaths)
        found.push_back({death.at, fmt::format("{} ended with {}", death.who, death.exit_code)});
    std::map<std::tuple<unsigned, unsigned, std::string>, Sighting> last;
    for (const Sighting& now : record.sightings) {
        Sighting& before = last.try_emplace({now.node, now.start, now.name}, now).first->second;
        // A process that was killed may be seen once more before it is gone.
        const Span between{before.at - kDeadtime, now.at};
        const bool was_killed = std::ranges::any_of(record.acts, [&](const Act& act) {
            return act.step.kind->has(kEndsDaemon) && act.step.node == now.node &&
                   act.step.choice == now.name && act.span.meets(between);
        });
        const bool stalled = stalled_during(record, between);
        const bool may_restart = was_rehearsing(record, now.node, {before.at, now.at}) ||
                                 (now.generation != before.generation &&
                                  Circumstances(record, now.at).has(kRestartsSuites));
        if (now.pid != before.pid && !was_killed && !stalled && !may_restart)
            found.push_back(
                {now.at, fmt::format("{} of node{} was replaced, and nobody had killed it",
                                     now.name, now.node)});
        before = now;
    }
    return found;
}

Violations judge_growth(const Record& record) {
    std::map<std::tuple<unsigned, unsigned, int>, std::vector<Sighting>> lives;
    for (const Round& round : record.rounds)
        for (const Sighting& seen : round.at_rest)
            lives[{seen.node, seen.start, seen.pid}].push_back(seen);
    Violations found;
    for (const auto& [process, life] : lives)
        for (const Figure& figure : kFigures) {
            if (!has_grown(life, figure)) continue;
            const Sighting& newest = life.back();
            found.push_back({newest.at, fmt::format("{} of node{} has grown from {} to {} {}",
                                                    newest.name, newest.node, life[0].*figure.value,
                                                    newest.*figure.value, figure.unit)});
        }
    return found;
}

}  // namespace hb::chaos
