#include "daemons/hb-resource/ownership/chosen_copies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kChosenHeading = "ha-suite chosen-copies 1";

}  // namespace

// NAME ERA NUMBER, and the ranks of the absent nodes.
Result<std::map<DataName, ChosenCopy>> parse_chosen_copies(std::string_view text) {
    if (take_until(text, '\n') != kChosenHeading) return failure("unknown format");
    std::map<DataName, ChosenCopy> all;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        ChosenCopy& choice = all[std::string(take_until(line, ' '))];
        const auto era = whole_number<std::uint64_t>(take_until(line, ' '));
        const auto number = whole_number<std::uint64_t>(take_until(line, ' '));
        if (!era || !number || line.empty()) return failure("a line is incomplete");
        choice.on = {*era, *number};
        while (!line.empty()) {
            const auto node = whole_number<std::size_t>(take_until(line, ' '));
            if (!node || *node >= limits::kNodes) return failure("a node is out of range");
            choice.absent.insert(node_id(*node));
        }
    }
    return all;
}

ChosenCopies::ChosenCopies(const Situation& known, Outbox& outbox)
    : outbox_(outbox), all_(outbox.recall(StateFile::kChosenCopies, parse_chosen_copies)) {
    const ipc::Store* const last = known.s.stored.find(StateFile::kChosenCopies);
    for (const auto& [name, choice] : all_)
        if (last != nullptr && last->is_awaited) unsaved_.insert(name);
}

std::string ChosenCopies::text() const {
    std::string text = fmt::format("{}\n", kChosenHeading);
    for (const auto& [name, choice] : all_) {
        text += fmt::format("{} {} {}", name, choice.on.era, choice.on.number);
        for (const NodeId node : choice.absent)
            text += fmt::format(" {}", rank(node));
        text += "\n";
    }
    return text;
}

void ChosenCopies::save() {
    outbox_.before_publish(ipc::Store{StateFile::kChosenCopies, text(), /*is_awaited=*/true});
}

void ChosenCopies::choose(const DataFacts& facts) {
    ChosenCopy& choice = all_[facts.spec.name] = {.on = facts.record().id, .absent = {}};
    for (const DataPeer& peer : facts.peers)
        if (peer.is_absent) choice.absent.insert(peer.node);
    unsaved_.insert(facts.spec.name);
    save();
}

void ChosenCopies::kept(const ipc::Stored& m) {
    if (m.file == StateFile::kChosenCopies && m.text == text()) unsaved_.clear();
}

Choice ChosenCopies::standing(const DataFacts& facts) const {
    const auto found = all_.find(facts.spec.name);
    if (found == all_.end()) return Choice::kNone;
    const ChosenCopy& choice = found->second;
    const RecordId& now = facts.record().id;
    if (now.era != choice.on.era && now > choice.on && now.author() == facts.self)
        return Choice::kNone;  // its era has begun
    const bool is_back = std::ranges::any_of(facts.peers, [&](const DataPeer& peer) {
        return facts.has_view && !peer.is_absent && choice.absent.contains(peer.node);
    });
    if (choice.is_void || is_back || (now != choice.on && facts.is_settled)) return Choice::kVoid;
    return now == choice.on && facts.has_view && !unsaved_.contains(facts.spec.name)
               ? Choice::kHolds
               : Choice::kDue;
}

void ChosenCopies::judge(const DataFacts& facts, bool may_be_primary) {
    const auto found = all_.find(facts.spec.name);
    if (found == all_.end()) return;
    if (facts.choice == Choice::kVoid && !std::exchange(found->second.is_void, true))
        outbox_.say(Level::kWarn, "data-force-cancelled",
                    fmt::format("the copy of {} on this node is no longer forced, because another "
                                "node has come back before it served",
                                facts.spec.name));
    if (facts.choice == Choice::kNone || (facts.choice == Choice::kVoid && !may_be_primary)) {
        all_.erase(found);
        save();
    }
}

}  // namespace hb::resource
