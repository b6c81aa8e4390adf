// The judges that compare what the nodes say with what is so.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {
namespace {

// A status may be behind by a deadtime, or by the interval of the monitor. The rest is for a busy
// machine.
constexpr Time kLongestLag = 3 * kDeadtime;

// The manual says that a whole cluster may have these: the first three as long as no witness
// counts, the others for minutes after a repair.
bool is_advice(const Look& look, const std::string& problem) {
    if (problem == "data-no-failover") return look.configured == 2 && !look.witness_counts;
    if (problem == "no-proof") return !look.witness_counts;
    return problem == "may-run-twice" || problem == "link-flaps" || problem == "link-loses" ||
           problem == "witness-aside";
}

std::set<std::string> untruths(const Record& record, const Look& look) {
    std::set<std::string> found;
    if (!look.answered) return found;
    const Circumstances so_far(record, look.span.until);
    if (so_far.machine_stalled()) return found;
    // A service that is restarted again and again may be dead at each look.
    const Span lately{look.span.from - 1s, look.span.until};
    for (const Group& group : kGroups) {
        const auto said = look.running.find(std::string(group.name));
        if (said == look.running.end() || look.maintained.contains(said->first)) continue;
        // A service may die while its slow restart is under way. The status then shows an outage.
        if (look.unserved.contains(said->first) && look.problems.contains("resource-restarting"))
            continue;
        if (!had_service(record, group.name, said->second, lately))
            found.insert(fmt::format("that {} runs on node{}", group.name, said->second));
    }
    if (!says_all_well(look)) return found;
    if (look.data && !look.data->need_admin.empty())
        found.insert("that all is well, although a copy waits for an admin");
    const auto hits_cluster = [&](const Step& step) {
        // A loss of power ends the hang of a disk.
        if (step.kind->has(kHangsDisk) && so_far.has_on(step.node, kLosesMemory)) return false;
        return !so_far.may_be_outside(step.node) || look.configured == kGuest;
    };
    // The time keeps looks that fall into several short cuts from counting as one long untruth.
    for (const Act* act : so_far.acts())
        if (act->step.kind->has(kIsProblem) && hits_cluster(act->step) &&
            act->span.until > look.span.until)
            found.insert(fmt::format("that all is well, although {} (at {} ms)",
                                     act->step.beginning(), act->span.from.count()));
    return found;
}

// A suite that starts has to save its generation first, and so waits for a disk that hangs.
bool starts_on_hanging_disk(const Circumstances& so_far, unsigned node) {
    return so_far.has_on(node, kHangsDisk) &&
           (so_far.has_on(node, kEndsSuite) || so_far.has(kRestartsSuites));
}

std::set<unsigned> nodes_with(const std::map<std::string, std::set<unsigned>>& parts,
                              std::string_view group) {
    const auto found = parts.find(std::string(group));
    return found == parts.end() ? std::set<unsigned>{} : found->second;
}

void look_at_group(const Scene& scene, const Group& group, std::vector<std::string>& amiss) {
    const std::set<unsigned> nodes = nodes_with(scene.services, group.name);
    if (nodes.size() != 1) {
        amiss.push_back(nodes.empty() ? fmt::format("{} runs nowhere", group.name)
                                      : fmt::format("{} runs on node{}", group.name,
                                                    fmt::join(nodes, " and node")));
        return;
    }
    const unsigned owner = *nodes.begin();
    if (!group.address.empty() && nodes_with(scene.addresses, group.name) != nodes)
        amiss.push_back(fmt::format("the address of {} is not on node{} alone", group.name, owner));
    for (const Look& look : scene.looks) {
        if (!group.address.empty() && look.next_hop.value_or(owner) != owner)
            amiss.push_back(
                fmt::format("the router does not send {} to node{}", group.name, owner));
        const auto said = look.running.find(std::string(group.name));
        if (look.answered && (said == look.running.end() || said->second != owner))
            amiss.push_back(fmt::format("node{} does not say that {} runs on node{}", look.node,
                                        group.name, owner));
    }
}

}  // namespace

bool says_all_well(const Look& look) {
    return look.answered && std::ranges::all_of(look.problems, [&](const std::string& id) {
               return is_advice(look, id);
           });
}

Violations judge_status(const Record& record) {
    Violations found;
    for (unsigned node = 1; node <= record.profile.nodes; ++node) {
        std::map<std::string, Time> since;  // what the node has said at every look from then on
        std::set<std::string> told;
        for (const Look& look : record.looks) {
            // Silence takes no untruth back.
            if (look.node != node || (look.is_due && !look.answered)) continue;
            const std::set<std::string> untrue = untruths(record, look);
            std::erase_if(since, [&](const auto& old) { return !untrue.contains(old.first); });
            for (const std::string& words : untrue) {
                const Time lag =
                    look.span.from - since.emplace(words, look.span.until).first->second;
                if (lag < kLongestLag || !told.insert(words).second) continue;
                found.push_back({look.span.from, fmt::format("for {} ms node{} has said {}",
                                                             lag.count(), node, words)});
            }
        }
    }
    return found;
}

Violations judge_answers(const Record& record) {
    Violations found;
    std::map<unsigned, Time> silent_since;
    for (const Look& look : record.looks) {
        if (look.answered || !look.is_due ||
            Circumstances(record, look.span.until).machine_stalled()) {
            silent_since.erase(look.node);
            continue;
        }
        const Time silence =
            look.span.until - silent_since.emplace(look.node, look.span.from).first->second;
        if (silence < kLongestLag) continue;
        const bool waits =
            starts_on_hanging_disk(Circumstances(record, look.span.until), look.node);
        found.push_back(
            {look.span.until,
             fmt::format("node{} has not answered for {} ms", look.node, silence.count()),
             {},
             waits ? limit::kSilentStart : ""});
        if (!waits) break;
        silent_since.erase(look.node);
    }
    return found;
}

Violations judge_witness(const Record& record) {
    const auto is_short_cut = [](const Act* act) {
        return (act->step.kind->effects & kCutsHeartbeats) == kCutsHeartbeats &&
               act->span.until - act->span.from < 3 * kDeadtime / 4;
    };
    const auto are_close = [](const Act* first, const Act* second) {
        return second->span.from - first->span.until < kDeadtime / 3;
    };
    Violations found;
    for (const Look& look : record.looks) {
        if (!look.problems.contains("witness-aside")) continue;
        const Circumstances so_far(record, look.span.until);
        const std::vector<const Act*>& acts = so_far.acts();
        // A kernel forgets its neighbours with the carrier, and asks for them once a second.
        // Unicast links may thus be silent for long enough for a vote, which takes a moment to
        // clear.
        const auto may_have_caused_vote = [&](const Act* act) {
            return act->step.choice == kCarrierLost &&
                   look.span.meets({act->span.until, act->span.until + 1s + kDeadtime});
        };
        if (!so_far.round().witness_counts || so_far.machine_stalled() ||
            !std::ranges::all_of(acts, is_short_cut) ||
            std::ranges::adjacent_find(acts, are_close) != acts.end())
            continue;
        const bool is_excused = std::ranges::any_of(acts, may_have_caused_vote);
        found.push_back({look.span.from,
                         fmt::format("node{} does without a witness that never failed", look.node),
                         {},
                         is_excused ? limit::kLostNeighbours : ""});
        if (!is_excused) break;
    }
    return found;
}

std::vector<std::string> what_is_amiss(const Scene& scene) {
    std::vector<std::string> amiss;
    for (const Look& look : scene.looks) {
        if (!look.answered)
            amiss.push_back(fmt::format("node{} does not answer", look.node));
        else if (look.members != scene.looks.size())
            amiss.push_back(fmt::format("node{} is not together with all others", look.node));
        else if (scene.witness_is_due && !look.witness_counts)
            amiss.push_back(fmt::format("the witness does not count for node{}", look.node));
        if (look.data &&
            (look.data->primary == 0 || look.data->in_sync.size() < 2 || !look.data->all_follow))
            amiss.push_back(
                fmt::format("node{} does not say that all copies are whole", look.node));
        for (const std::string& problem : look.problems)
            if (!is_advice(look, problem))
                amiss.push_back(fmt::format("node{} names the problem {}", look.node, problem));
    }
    for (const Group& group : kGroups)
        look_at_group(scene, group, amiss);
    if (scene.writes_wait) amiss.emplace_back("the clients get no write through");
    if (!scene.keys_agree) amiss.emplace_back("the nodes have different keys");
    for (const unsigned node : scene.without_last_edit)
        amiss.push_back(fmt::format("haresources of node{} lacks the last edit", node));
    for (const unsigned node : scene.with_other_site)
        amiss.push_back(fmt::format("node{} lacks the last files of {}", node, kFilesGroup));
    for (const unsigned node : scene.draining)
        amiss.push_back(fmt::format("node{} still has a rule or the address of a drain", node));
    for (const std::string& words : scene.unfinished)
        amiss.push_back(fmt::format("'hactl {}' does not get through", words));
    return amiss;
}

Violations judge_recovery(const Record& record) {
    Violations found;
    for (const Round& round : record.rounds)
        if (const std::vector<std::string> amiss = what_is_amiss(round.last); !amiss.empty())
            found.push_back({round.span.until, fmt::format("{}", fmt::join(amiss, "; "))});
    return found;
}

}  // namespace hb::chaos
