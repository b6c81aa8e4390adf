#include "daemons/hb-resource/ownership/ownership_core.hpp"

#include <algorithm>

#include "daemons/hb-resource/ownership/ownership_impl.hpp"

namespace hb::resource {

using Impl = OwnershipCore::Impl;

OwnershipCore::OwnershipCore(OwnershipSettings settings, MonoTime now)
    : impl_(std::make_unique<Impl>(std::move(settings), now)) {}
OwnershipCore::~OwnershipCore() = default;
OwnershipCore::OwnershipCore(OwnershipCore&&) noexcept = default;
OwnershipCore& OwnershipCore::operator=(OwnershipCore&&) noexcept = default;

void OwnershipCore::handle(const OwnershipInput& input, MonoTime now,
                           std::vector<OwnershipAction>& out) {
    std::visit([&](const auto& m) { impl_->on(m, now); }, input);
    if (impl_->can_wait(input)) return;
    if (!impl_->greeted || !Impl::is_gathered(input)) return impl_->settle(now, out);
    if (!impl_->judge_at) impl_->judge_at = now;
}

void OwnershipCore::on_deadline(MonoTime now, std::vector<OwnershipAction>& out) {
    impl_->claims.all_read();
    impl_->settle(now, out);
}

MonoTime OwnershipCore::next_deadline() const {
    return impl_->next_deadline();
}
bool OwnershipCore::may_feed_watchdog(MonoTime now) const {
    return impl_->watchdog.may_feed(now) && !impl_->sickness.wants_reset();
}
TransitionId OwnershipCore::transition(const GroupName& group) const {
    const auto it = impl_->known.groups.find(group);
    return it == impl_->known.groups.end() ? TransitionId{} : it->second.transition;
}
std::string OwnershipCore::may_change(const GroupName& group) const {
    return impl_->regrouping.may_change(group);
}
std::string OwnershipCore::may_add(const Conflict& conflict) const {
    return impl_->regrouping.may_add(conflict);
}
const Report& OwnershipCore::report() const {
    return impl_->publication.last();
}
const std::optional<Table>& OwnershipCore::table() const {
    return impl_->table.own();
}

Impl::Impl(OwnershipSettings to, MonoTime now)
    : known(std::move(to), groups, now), settled_at(now) {
    known.standby =
        known.s.stored.find(StateFile::kStandby) != nullptr || orders.standby_persists();
    regrouping.take_first_groups();
    for (const auto& [name, g] : known.groups)
        last_owners.recall(g);
}

GroupData Impl::make_data(GroupSlot slot) {
    const GroupLine& line = regrouping.add_group(slot);
    const GroupRows& rows = table.add_group(slot);
    const GroupKeeping& keeping = maintenance.add_group(slot);
    serials.add_group(slot);
    latch.add_group(slot);
    return {.settings = line.settings,
            .held_back = line.held_back,
            .promise = rows.promise,
            .transition = rows.transition,
            .maintenance = keeping.maintenance,
            .keeping = keeping,
            .wishes = wishes.add_group(slot),
            .starts = failed_starts.add_group(slot),
            .addresses = claims.add_group(slot),
            .gate = starting.add_group(slot),
            .reach = connectivity.add_group(slot),
            .copies = replicas.add_group(slot),
            .sickness = sickness.add_group(slot),
            .ports = ports.add_group(slot),
            .order = orders.add_group(slot),
            .last_owner = last_owners.add_group(slot)};
}

// Acknowledgements come with every frame of every peer. When nothing waits for them they are only
// noted.
bool Impl::can_wait(const OwnershipInput& input) const {
    const bool is_quiet = std::holds_alternative<ipc::Acknowledged>(input) ||
                          std::holds_alternative<ipc::Lease>(input) ||
                          std::holds_alternative<ipc::WitnessLease>(input) ||
                          std::holds_alternative<ipc::PingAnswered>(input);
    return is_quiet && greeted && !waiting && outbox.empty();
}

// What peers and the network say is judged together, when all that waits was read: among many nodes
// a change comes as many messages at once, and each judging looks at every group and every member.
bool Impl::is_gathered(const OwnershipInput& input) {
    return std::holds_alternative<ipc::PeerStatus>(input) ||
           std::holds_alternative<ipc::PeerReport>(input) ||
           std::holds_alternative<ipc::PeerTable>(input) ||
           std::holds_alternative<ipc::PeerPing>(input) ||
           std::holds_alternative<ipc::Lease>(input) ||
           std::holds_alternative<ipc::WitnessLease>(input) ||
           std::holds_alternative<ipc::Acknowledged>(input) ||
           std::holds_alternative<ipc::ProbeStatuses>(input) ||
           std::holds_alternative<ipc::SuiteSeen>(input) ||
           std::holds_alternative<ipc::PingAnswered>(input);
}

void Impl::greet() {
    if (std::exchange(greeted, true)) return;
    tell_agents();  // before they are asked
    for (const auto* all : {&known.groups, &known.retired})
        for (const auto& [name, g] : *all)
            outbox.after_publish(AskGroup{name});
}

void Impl::tell_agents() {
    for (const auto& [name, g] : known.groups) {
        const bool needs_repair = maintenance.tell_agents(g);
        if (!needs_repair || g.state() != GroupState::kRunning) continue;
        // M7. Only the gate can tell what a missing node runs, so only the last owner goes on
        // without it, and only with a group that is surely here.
        const bool is_unconfirmed = g.status().is_unconfirmed;
        const bool is_sure = !is_unconfirmed && (g.last_owner.is_here || known.s.dropped.m7_owner);
        const bool may_go_on = stopping.may_go_on(g) && (g.row() || is_sure);
        if (may_go_on && !is_sure &&
            (!known.view || known.view->members.size() < known.s.config.nodes.size())) {
            stopping.stop(
                g, StateCause::kMustStop,
                is_unconfirmed
                    ? "it is not known whether the group runs here or on an absent node"
                    : "only a part of the group runs here, and an absent node may run it");
        } else if (!may_go_on || maintenance.another_may_run(g)) {
            maintenance.found_in_part(g);
        } else {
            groups.edit(g).enter(GroupState::kRunning, StateCause::kMaintenanceEnds);
            outbox.after_publish(StartGroup{name});
        }
    }
}

void Impl::plan_tests() {
    TestPlan plan{.pace = TestPace(known.s.config.sick_timeout)};
    sickness.add_to(plan);
    ports.add_to(plan);
    conditions.add_to(plan);
    failed_starts.add_to(plan);
    if (plan == planned_tests) return;
    planned_tests = plan;
    outbox.after_publish(std::move(plan));
}

// S4: hb-master replaces files only after it has heard that no start is under way.
void Impl::tell_use_of_files() {
    ipc::FilesUse use{.serial = known.files.serial};
    for (const ipc::GroupStanding& standing : known.files.groups)
        if (const auto at = known.groups.find(standing.group); at != known.groups.end())
            use.groups.push_back({.group = standing.group,
                                  .is_starting = at->second.state() == GroupState::kStarting ||
                                                 at->second.state() == GroupState::kUnknown,
                                  .is_running = at->second.state() == GroupState::kRunning,
                                  .is_in_maintenance = at->second.maintenance.on,
                                  .is_active = at->second.state() != GroupState::kStopped &&
                                               at->second.state() != GroupState::kUnknown});
    if (use == told_use) return;
    told_use = use;
    outbox.after_publish(std::move(use));
}

// Each round can only move groups forward through a bounded number of states. Returns what this
// node reports then.
Report Impl::conclude(MonoTime now) {
    Report report = publication.last();
    for (int round = 0; round < 8; round++) {
        const std::uint64_t written_before = table.times_written();
        table.accept_rows();
        latch.follow(now);
        replicas.judge(now);
        sickness.decide(now);
        wishes.drop_what_is_over(now);
        stopping.stop_what_must(now);
        // Every row is published before there is another that follows it.
        if (table.is_published()) table.write(now);
        table.accept_rows();
        stopping.stop_what_must(now);
        // A start rests on the row that is published with it.
        if (table.times_written() == written_before) {
            tell_agents();  // a group may have waited for this row (M7)
            starting.start_what_may(now);
        }
        drains.follow(now);
        regrouping.stop_what_is_retired();
        regrouping.complete_what_may(now);
        replicas.act(now);
        leaving.go_on(now);
        maintenance.note_keeping(fencing.lost());
        last_owners.judge();
        ports.judge(now);
        routes.judge(now);
        Report after = publication.make(now);
        const bool is_at_rest = after == report && table.times_written() == written_before;
        report = std::move(after);
        if (is_at_rest) break;
    }
    return report;
}

void Impl::settle(MonoTime now, std::vector<OwnershipAction>& out) {
    judge_at.reset();
    greet();
    serve_peers(now);
    fencing.judge(now);
    follow_losses(now);
    contact.judge(known.holds_anything(), now);
    untried.judge();
    claims.forget_conflicts(now);
    claims.follow_unwatched(now);
    regrouping.block_what_waits();
    watchdog.note_losses(now);
    pair_watchdog.judge(now);
    reservations.judge();
    connectivity.tell_of_silent_ports(now);
    for (const Group* excused : sickness.examine(now))
        forget_failures(*excused);
    failed_starts.follow_causes(now);
    failed_starts.retry(now);
    failed_starts.tell_of_peers();
    orders.save_news();
    tell_agents();
    Report report = conclude(now);
    // Nothing from here on changes what is reported.
    watchdog.note_letting_go();
    fencing.decide(report, now);
    starting.name_strangers();
    serials.tell();
    holders.tell();
    reservations.act(now);
    plan_tests();
    tell_use_of_files();
    claims.announce_while_a_node_is_missing();

    outbox.release_before(out);
    if (const std::optional<Memory> memory = maintenance.news())
        out.emplace_back(
            ipc::Store{StateFile::kMaintenance, memory_text(*memory, known.s.config.nodes)});
    // A claim ends before the report says so. The next owner may ask for the address at once, and
    // an answer would keep it waiting for a deadtime.
    claims.tell_comm(now, sickness.silent_until(), out);
    const bool rows_may_follow = publication.publish(std::move(report), out);
    stop_times.save_news(out);
    outbox.release_after(out);

    waiting = known.departure.is_said() || contact.is_lost() || contact.is_unplugged() ||
              starting.is_waiting();
    settled_at = now;
    groups_due =
        std::min({connectivity.next_deadline(now), claims.findings_deadline(now),
                  failed_starts.next_deadline(now), wishes.next_deadline(now),
                  starting.next_deadline(now), sickness.next_deadline(now), latch.next_deadline()});
    const bool stops_wait = stopping.take_waits();
    if (rows_may_follow || stops_wait || claims.has_unread()) judge_at = now;
}

MonoTime Impl::next_deadline() const {
    if (!greeted) return known.born;
    if (judge_at) return *judge_at;
    // Instants that the newest settle() saw pass are done with.
    Soonest next(settled_at);
    next.at(known.old_deadtimes.next_deadline());
    next.at(known.departure.next_deadline(known.s.config.deadtime));
    next.at(table.next_deadline());
    next.at(publication.next_deadline());
    next.at(contact.next_deadline(settled_at));
    next.at(fencing.next_deadline(settled_at));
    next.at(claims.next_deadline(settled_at));
    next.at(watchdog.next_deadline(settled_at));
    next.at(pair_watchdog.next_deadline());
    next.at(replicas.next_deadline(settled_at));
    next.at(reservations.next_deadline(settled_at));
    next.at(groups_due);
    next.at(passed.next_deadline());
    next.at(drains.next_deadline(settled_at));
    next.at(routes.next_deadline(settled_at));
    return next.get();
}

}  // namespace hb::resource
