#include "daemons/hb-resource/ownership/standing_orders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "proto/codec.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kOrdersHeading = "ha-suite orders 1\n";

std::string orders_text(const Orders& orders) {
    return std::string(kOrdersHeading) + proto::encode(orders);
}

Result<Orders> parse_orders(std::string_view text) {
    if (!text.starts_with(kOrdersHeading)) return failure("unknown format");
    return proto::decode<Orders>(text.substr(kOrdersHeading.size()));
}

std::uint64_t label_mark(const Group& g) {
    return g.settings.label.empty() ? 0 : fingerprint64(g.settings.label);
}

// A group with a label stays the same group when it gets another address.
bool are_of_one_group(const GroupOrders& a, const GroupOrders& b) {
    return a.name == b.name || (a.label != 0 && a.label == b.label);
}

NodeSet other_keepers(const Group& g, NodeId self) {
    NodeSet nodes;
    for (const auto& [node, keeper] : g.keeping.keepers)
        if (node != self && !keeper.released) nodes.insert(node);
    return nodes;
}

}  // namespace

StandingOrders::StandingOrders(const Situation& known, Outbox& outbox, AdminWishes& wishes)
    : known_(known), outbox_(outbox), wishes_(wishes) {
    if (!known.s.dropped.o2_disk) stored_ = outbox.recall(StateFile::kOrders, parse_orders);
    if (const ipc::Store* last = known.s.stored.find(StateFile::kOrders))
        has_news_ = last->is_awaited;
}

GroupOrders StandingOrders::recall(const Group& g) {
    GroupOrders own{.name = fingerprint64(g.settings.name), .label = label_mark(g)};
    const auto is_own = [&](const GroupOrders& old) { return are_of_one_group(old, own); };
    auto old = std::ranges::find(stored_.groups, own.name, &GroupOrders::name);
    if (old == stored_.groups.end()) old = std::ranges::find_if(stored_.groups, is_own);
    if (old != stored_.groups.end()) {
        own.run = old->run;
        own.maintenance = old->maintenance;
        if (rank(own.maintenance.by) >= known_.s.config.nodes.size()) own.maintenance.by = {};
        for (const NodeId node : old->keepers)
            if (node != known_.s.self && rank(node) < known_.s.config.nodes.size())
                own.keepers.insert(node);
        has_news_ = std::exchange(*old, own) != own || has_news_;
    }
    entries_[g] = {.order = own.run, .stored = own, .label = g.settings.label};
    return own;
}

void StandingOrders::set(const Group& g, const RunOrder& to) {
    if (std::exchange(entries_[g].order, to).is_stopped == to.is_stopped) return;
    if (!to.is_stopped)
        return outbox_.say_group(Level::kNotice, "start-ordered", g,
                                 fmt::format("an admin has started {}", g.settings.shown()));
    wishes_.cancel(g);
    outbox_.say_group(Level::kNotice, "stop-ordered", g,
                      fmt::format("an admin has stopped {0}; no node runs it until you run 'hactl "
                                  "start {0}'",
                                  g.settings.shown()));
}

void StandingOrders::learn(const Report& report) {
    for (const auto& [name, said] : report.groups) {
        if (said.order.counter == 0) continue;
        const auto g = known_.groups.find(name);
        if (g != known_.groups.end() && said.order > g->second.order) set(g->second, said.order);
    }
}

// A node that has not heard of the stop would start the group when it is alone.
std::string StandingOrders::why_no_stop() const {
    for (const auto& [id, peer] : known_.peers) {
        const Report* const report = known_.in_view(id) ? known_.report_of(id) : nullptr;
        if (report == nullptr || report->leaving)
            return fmt::format(
                "{} is not available, and every node must know of a stop. To stop all groups "
                "anyway, run 'systemctl stop ha-suite' on each node that is up",
                known_.name_of(id));
    }
    return {};
}

void StandingOrders::request(const ipc::AdminRequest& r) {
    const Group& g = known_.groups.at(r.group);
    const std::string& shown = g.settings.shown();
    const bool stops = r.kind == ipc::RequestKind::kStop;
    if (g.order.is_stopped == stops)
        return outbox_.answer(r, true,
                              shown + (stops ? " is stopped already" : " is started already"));
    if (std::string why = stops ? why_no_stop() : ""; !why.empty())
        return outbox_.answer(r, false, std::move(why));
    // The generation follows the time, so the order is newer than one that only a backup has.
    const std::uint64_t counter = std::max(g.order.counter + 1, known_.s.incarnation.generation);
    if (!r.dry_run) set(g, {.counter = counter, .is_stopped = stops});
    outbox_.answer(r, true,
                   stops ? fmt::format("stopping {0}; it stays stopped, also through reboots, "
                                       "until you run 'hactl start {1}'",
                                       shown, shell_word(shown))
                         : "starting " + shown);
}

void StandingOrders::persist_standby(bool is_on) {
    has_news_ = std::exchange(stored_.standby, is_on) != is_on || has_news_;
}

// An order that has ended stays, or a node that was away would bring the older one back.
void StandingOrders::store(const GroupOrders& orders) {
    std::erase_if(stored_.groups, [&](const GroupOrders& old) { return old.name == orders.name; });
    if (stored_.groups.size() == Orders::kMostGroups) stored_.groups.erase(stored_.groups.begin());
    stored_.groups.push_back(orders);
    has_news_ = true;
}

void StandingOrders::save_news() {
    for (const auto& [name, g] : known_.groups) {
        Entry& entry = entries_[g];
        GroupOrders now = entry.stored;
        now.run = g.order;
        // N2 restores the maintenance of a change, for as long as that is needed.
        if (g.maintenance.by_admin || (now.maintenance.on && !g.maintenance.on))
            now.maintenance = g.maintenance;
        if (g.maintenance.by_admin || !now.keepers.empty())
            now.keepers = other_keepers(g, known_.s.self);
        if (entry.label != g.settings.label) {
            entry.label = g.settings.label;
            now.label = label_mark(g);
        }
        if (std::exchange(entry.stored, now) != now) store(now);
    }
    if (!std::exchange(has_news_, false)) return;
    is_unsaved_ = true;
    outbox_.before_publish(
        ipc::Store{StateFile::kOrders, orders_text(stored_), /*is_awaited=*/true});
}

void StandingOrders::kept(const ipc::Stored& m) {
    if (m.file == StateFile::kOrders) is_unsaved_ = m.text != orders_text(stored_);
}

void StandingOrders::describe(Report& report) const {
    report.takes_orders = true;
    report.has_unsaved_orders = is_unsaved_;
    report.standby_persists = stored_.standby;
}

}  // namespace hb::resource
