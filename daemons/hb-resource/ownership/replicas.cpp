#include "daemons/hb-resource/ownership/replicas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/proofs.hpp"
#include "daemons/hb-resource/data/admin_steps.hpp"
#include "daemons/hb-resource/data/database_set.hpp"
#include "daemons/hb-resource/data/mirror_set.hpp"
#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

Replicas::Replicas(const Situation& known, Outbox& outbox, const Contact& contact,
                   const NodeConditions& conditions, Fencing& fencing,
                   const AddressQuestions& questions)
    : known_(known),
      outbox_(outbox),
      contact_(contact),
      conditions_(conditions),
      fencing_(fencing),
      questions_(questions) {
    take_settings(false);
}

// ---- inputs

Replicas::Set& Replicas::set_for(const config::DataSpec& spec) {
    if (const auto found = sets_.find(spec.name); found != sets_.end()) return found->second;
    must_repeat_wishes_ = true;
    Set& set = sets_[spec.name] = {spec, nullptr, /*is_retired=*/true};
    const auto mark = std::ranges::find(marks_, spec.name, &DataMark::name);
    if (spec.is_mirror())
        set.data = std::make_unique<MirrorSet>();
    else
        set.data =
            std::make_unique<DatabaseSet>(known_.s.self, known_.s.incarnation,
                                          mark == marks_.end() ? DataMark{spec.name} : *mark);
    return set;
}

void Replicas::take_settings(bool other_password) {
    specs_ = config::data_specs(known_.s.config);
    for (auto& [name, set] : sets_) {
        set.is_retired = true;
        if (other_password) set.data->password_changed();
    }
    for (const config::DataSpec& spec : specs_) {
        Set& set = set_for(spec);
        set.spec = spec;
        set.is_retired = false;
    }
}

// The entries of the hb-membership before stay true, though not the newest.
void Replicas::membership_is_there() {
    standing_.answers = 0;
    must_repeat_wishes_ = !sets_.empty();
}

void Replicas::take(const DataOperation& operation, MonoTime now) {
    using enum OperationDone::Outcome;
    if (operation.spec.nodes.contains(known_.s.self))
        return set_for(operation.spec).data->take(operation, now);
    const auto outcome = operation.operation == Operation::kStart  ? kFailed
                         : operation.operation == Operation::kStop ? kOk
                                                                   : kNotRunning;
    outbox_.after_publish(DataAnswer{
        {operation.id, outcome, outcome == kFailed ? "this node has no copy of the data" : ""}});
}

void Replicas::take(const DataOperationCancelled& cancelled) {
    for (auto& [name, set] : sets_)
        set.data->take(cancelled, output_);
}

void Replicas::take(const DriverDone& done, MonoTime now) {
    for (auto& [name, set] : sets_)
        set.data->take(done, facts_of(set, now), output_);
}

void Replicas::take(const DriverAdvanced& advanced, MonoTime now) {
    if (known_.s.dropped.data.d28_advances) return;
    for (auto& [name, set] : sets_)
        set.data->take(advanced, now);
}

// D12. A force that starts nothing helps no client, and would surprise the admin later.
std::string Replicas::why_no_effect(const Group& g, const DataFacts& facts) const {
    const auto absent = std::ranges::find_if(facts.peers, &DataPeer::is_absent);
    if (absent == facts.peers.end()) return {};
    const auto because = [&](std::string_view reason, const std::string& remedy) {
        return fmt::format(
            "this copy could not start, because {0}. Bring {1} back, or run 'hactl {2}' first",
            reason, absent->name, remedy);
    };
    const std::string& shown = g.settings.shown();
    if (g.maintenance.on) return because("the group is in maintenance", "maintenance off " + shown);
    if (g.order.is_stopped) return because("an admin has stopped the group", "start " + shown);
    if (known_.standby && !g.is_ours()) return because("this node is on standby", "active");
    const std::string lost = fmt::format("lost {} --accept-data-loss", absent->name);
    if (contact_.has_no_majority() || (facts.witness_counts && !contact_.quorum_ignored()))
        return because("this node has no quorum and no vote from the witness", lost);
    if (contact_.is_isolated()) return because("this node is isolated", lost);
    const bool awaits_fencing = g.gate.is_fencing && !g.gate.reason.empty();
    return awaits_fencing ? because("the fencing has not succeeded", lost) : "";
}

void Replicas::request(const ipc::AdminRequest& r, MonoTime now) {
    using enum ipc::RequestKind;
    std::vector<Set*> meant;
    std::string text;
    for (auto& [name, set] : sets_) {
        if (!set.spec.nodes.contains(known_.s.self)) continue;
        if (set.is_retired || r.scope != ipc::Scope::kGroup || set.spec.group != r.group) continue;
        const DataFacts facts = facts_of(set, now);
        const DataReport own = set.data->report(facts);
        const Result<std::string> stake = stake_of(r.kind, facts, own);
        if (!stake) return outbox_.answer(r, false, stake.error().text);
        if (const Group* const g = group_of(set);
            r.kind == kDataForce && r.needs_effect && g != nullptr)
            if (std::string why = why_no_effect(*g, facts); !why.empty())
                return outbox_.answer(r, false, std::move(why));
        text += (text.empty() ? "" : " ") + *stake;
        meant.push_back(&set);
    }
    if (meant.empty())
        return outbox_.answer(r, false, "this node holds no replicated data for that group");
    if (r.kind == kDataForce && contact_.has_no_majority() && !r.dry_run)
        text +=
            " The group will not start yet, because this node has no quorum and no vote from the "
            "witness. 'hactl status' then says how to go on without the missing node.";
    if (!r.force || r.dry_run)
        return outbox_.after_publish(ipc::AdminAnswer{r.id, true, std::move(text), {}});
    for (Set* const set : meant) {
        const DataFacts facts = facts_of(*set, now);
        if (r.kind == kDataForce) {
            if (!set->data->force(facts)) chosen_.choose(facts);
        } else if (r.kind == kDataRestart) {
            set->data->restart(facts);
        } else if (r.kind == kDataPart) {
            set->data->part(now);
        } else {
            set->data->rebuild(r.kind == kDataRebuildInPlace);
        }
    }
    outbox_.answer(r, true, std::move(text));
}

// ---- facts

// A node that `nodes=` leaves out has a record only if it was listed once.
bool Replicas::has_copy(const Set& set) const {
    return set.spec.nodes.contains(known_.s.self) ||
           find_entry(standing_.entries, set.spec.name) != nullptr;
}

const Group* Replicas::group_of(const Set& set) const {
    for (const auto* all : {&known_.groups, &known_.retired})
        if (const auto found = all->find(set.spec.group); found != all->end())
            return &found->second;
    return nullptr;
}

const DataReport* Replicas::last_report(NodeId peer, const DataName& name) const {
    const std::optional<Report>& report = known_.peers.at(peer).report;
    return report ? find_report(report->data, name) : nullptr;
}

bool Replicas::is_older(NodeId peer, const config::DataSpec& spec) const {
    const std::optional<Report>& report = known_.peers.at(peer).report;
    return report && report->groups.contains(spec.group) && last_report(peer, spec.name) == nullptr;
}

// In the order of T4: a takeover goes before a move.
std::optional<NodeId> Replicas::wished_owner(const Group& g) const {
    std::optional<NodeId> wished = g.wishes.move_to;
    for (const auto& [id, p] : known_.peers) {
        const GroupReport* const said = known_.said_by(id, g.settings.name);
        if (said != nullptr && said->wanted) return id;
        if (said != nullptr && !wished) wished = said->move_to;
    }
    return wished;
}

DataFacts Replicas::facts_of(const Set& set, MonoTime now) const {
    const OwnershipSettings& s = known_.s;
    DataFacts facts{.spec = set.spec, .dropped = s.dropped.data, .self = s.self, .now = now};
    facts.own_name = known_.name_of(s.self);
    const DataEntry* const entry = find_entry(standing_.entries, set.spec.name);
    facts.entry = entry != nullptr ? *entry : DataEntry{.name = set.spec.name, .record = {}};
    facts.is_settled = known_.membership_there && !must_repeat_wishes_ && !standing_.is_writing &&
                       standing_.answers == wishes_.serial;
    facts.has_view = known_.view.has_value();
    facts.witness_counts = contact_.witness().counts();
    config::Proofs proofs{.majority = set.spec.nodes.size() > 2 || facts.witness_counts,
                          .watchdog = s.watchdog.has_value()};
    facts.is_cut_off = contact_.is_lost();
    for (const auto& [id, p] : known_.peers) {
        if (!set.spec.nodes.contains(id) && !facts.record().names(id)) continue;
        const bool is_absent = facts.has_view && !known_.in_view(id);
        facts.peers.push_back(
            {.node = id,
             .name = known_.name_of(id),
             .is_absent = is_absent,
             .is_silent = is_absent && p.status.judged && !p.is_heard(),
             .off_in = fencing_.is_off(id, p.known_generation) ? std::optional(p.known_generation)
                                                               : std::nullopt,
             .report = known_.in_view(id) ? last_report(id, set.spec.name) : nullptr,
             .is_older = set.spec.is_mirror() && is_older(id, set.spec),
             .ran_heartbeat = p.old_heartbeat.hold > Duration::zero() && p.known_generation == 0});
        if (s.config.nodes.size() == 2 && fencing_.covers(id)) proofs.fencing = true;
    }
    facts.has_arbiter = config::suffice(proofs, config::GroupKind::kReplicatedData);
    facts.choice = chosen_.standing(facts);
    const bool ends_now = set.is_retired || known_.departure.is_asked();
    const bool is_unwanted =
        !set.spec.nodes.contains(s.self) || (standing_.is_removed && !set.spec.is_mirror());
    facts.is_leaving = ends_now || is_unwanted;
    // A suite that is being stopped cannot wait until its copy is dropped.
    facts.is_dismissed = is_unwanted && !(ends_now && facts.record().names(s.self));
    facts.has_weak_key = s.has_weak_key && set.spec.row().needs_strong_key;
    const Group* const g = group_of(set);
    if (g == nullptr) return facts;
    if (g->row()) facts.owner = g->row()->owner;
    facts.preferred = g->settings.preferred;
    facts.gate_is_open =
        g->gate.waits_for_data && facts.owner == s.self && g->state() == GroupState::kStopped;
    facts.in_maintenance = g->maintenance.on;
    facts.is_stopping = g->state() == GroupState::kStopping;
    facts.must_hurry = g->is_hurried();
    facts.pace = TestPace(s.config.sick_timeout);
    facts.host_is_doubted = g->sickness.is_doubted();
    facts.has_stepped_aside = g->sickness.has_stepped_aside && !g->is_active();
    facts.awaits_preparation = g->status().awaits_preparation;
    const ipc::GroupStanding& files = known_.files_of(*g);
    facts.awaits_files = !files.group.empty() && files.agreed == 0;
    if (set.spec.nodes.size() > 2 && !g->maintenance.on) facts.successor = wished_owner(*g);
    for (const PlacedAddress& place : g->addresses.places)
        facts.address_answered =
            std::max(facts.address_answered, questions_.answered(place).value_or(kNever));
    return facts;
}

// ---- what the data means for groups

// D12
std::optional<NodeId> Replicas::chosen_node(const DataName& name, MonoTime now) const {
    if (const auto own = sets_.find(name); own != sets_.end()) {
        const Choice choice = facts_of(own->second, now).choice;
        if (choice == Choice::kDue || choice == Choice::kHolds) return known_.s.self;
    }
    for (const auto& [id, p] : known_.peers)
        if (const Report* const report = known_.report_of(id))
            if (const DataReport* const said = find_report(report->data, name);
                said != nullptr && said->is_chosen)
                return id;
    return std::nullopt;
}

// A node that comes back reports by its old record until the new one is on its disk.
void Replicas::exclude_outdated(const config::DataSpec& spec, GroupCopies& copies) const {
    const DataEntry* newest = find_entry(standing_.entries, spec.name);
    for (const auto& [id, p] : known_.peers) {
        const DataReport* const said = last_report(id, spec.name);
        if (said != nullptr && (newest == nullptr || said->entry.record.id > newest->record.id))
            newest = &said->entry;
    }
    if (newest == nullptr || !newest->record.exists() || known_.s.dropped.data.d2_member) return;
    // D24: such a node says for itself whether it may run the group.
    const auto contradicts = [&](NodeId node) {
        const DataReport* const said =
            node == known_.s.self ? nullptr : last_report(node, spec.name);
        return said != nullptr && said->entry.record.contradicts(newest->record);
    };
    for (std::size_t r = 0; r < known_.s.config.nodes.size(); ++r)
        if (!newest->record.names(node_id(r)) && !contradicts(node_id(r)))
            copies.outdated.insert(node_id(r));
}

// D23. Both copies have passed D21, so this one may start if the other node cannot. If each node is
// ahead in one set of the group's data, neither gives way.
std::string Replicas::why_other_starts(const Group& g, MonoTime now) const {
    if (g.state() != GroupState::kStopped) return {};
    std::string why;
    for (const auto& [name, set] : sets_) {
        if (set.is_retired || set.spec.group != g.settings.name) continue;
        const DataFacts facts = facts_of(set, now);
        const std::optional<Kinship> found = set.data->beside_partner(facts);
        if (found == Kinship::kAhead) return {};
        if (found == Kinship::kBehind)
            why = fmt::format("the copy on {} has later writes", facts.partner()->name);
    }
    return !why.empty() && known_.another_is_eligible(g.settings.name) ? why : std::string();
}

// Only a copy that follows the present primary is known not to have diverged from it. A failback
// that began earlier would stop the owner, and might then have to be undone.
bool Replicas::is_followed(const config::DataSpec& spec, const Group& g, MonoTime now) const {
    if (!g.row() || g.row()->owner == g.settings.preferred) return true;
    const DataReport owner = report_on(g.row()->owner, spec.name, now);
    return owner.role == DataRole::kPrimary && !owner.token.empty() &&
           report_on(g.settings.preferred, spec.name, now).token == owner.token;
}

DataReport Replicas::report_on(NodeId node, const DataName& name, MonoTime now) const {
    if (const auto own = sets_.find(name); node == known_.s.self)
        return own == sets_.end() ? DataReport{}
                                  : own->second.data->report(facts_of(own->second, now));
    const DataReport* const said = last_report(node, name);
    return said == nullptr ? DataReport{} : *said;
}

// D31: each database of the group is replicated to these nodes, though not synchronously yet.
NodeSet Replicas::third_copies(const Group& g, MonoTime now) const {
    NodeSet found;
    if (!g.row() || known_.s.config.nodes.size() < 3 || known_.s.dropped.data.d31_exchange)
        return found;
    for (std::size_t r = 0; r < known_.s.config.nodes.size(); ++r) {
        const NodeId node = node_id(r);
        bool is_outside = false;
        const auto follows = [&](const config::DataSpec& spec) {
            if (spec.group != g.settings.name) return true;
            if (spec.is_mirror() || !spec.nodes.contains(node)) return false;
            const DataReport owner = report_on(g.row()->owner, spec.name, now);
            const DataReport own = report_on(node, spec.name, now);
            is_outside = is_outside || !own.entry.record.names(node);
            return owner.role == DataRole::kPrimary && !owner.token.empty() &&
                   own.role == DataRole::kReplica && own.token == owner.token &&
                   own.state == CopyState::kGood && !own.is_down;
        };
        if (known_.in_view(node) && std::ranges::all_of(specs_, follows) && is_outside)
            found.insert(node);
    }
    return found;
}

void Replicas::judge_peers(const config::DataSpec& spec, const Group& g, MonoTime now) {
    GroupCopies& copies = copies_[g];
    const auto set = sets_.find(spec.name);
    const bool is_pair = known_.s.config.nodes.size() == 2;
    if (set != sets_.end() && spec.is_mirror() && is_pair &&
        is_older(node_id(1 - rank(known_.s.self)), spec)) {
        // D19: an older peer does not say that it is unfit, so the primary's DRBD has to.
        const DataReport own = set->second.data->report(facts_of(set->second, now));
        if (own.role == DataRole::kPrimary && own.mirror &&
            own.mirror->peer_disk != DiskState::kUpToDate) {
            copies.outdated = spec.nodes;
            copies.outdated.erase(known_.s.self);
        }
        return;
    }
    if (const std::optional<NodeId> chosen = chosen_node(spec.name, now)) {
        for (const NodeId node : spec.nodes)
            if (node != *chosen) copies.outdated.insert(node);
        return;
    }
    exclude_outdated(spec, copies);
    if (!is_followed(spec, g, now)) copies.holds_failback = true;
}

// D11: the witness gives its vote to the primary's node only when this one holds nothing.
std::string Replicas::why_let_go(MonoTime now) const {
    if (!contact_.witness().counts() || !known_.view || known_.view->members.size() != 1 ||
        now < known_.view_since + 2 * known_.s.config.deadtime || known_.s.dropped.data.d11_cut)
        return {};
    std::string why;
    for (const auto& [name, set] : sets_) {
        const DataFacts facts = facts_of(set, now);
        const DataPeer* const other = facts.partner();
        if (other == nullptr || !facts.record().yielded.empty()) continue;
        // A mirror with a link of its own needs no vote while that link holds.
        if (const auto mirror = set.data->report(facts).mirror; mirror && mirror->is_in_sync())
            continue;
        const DataReport* const said = last_report(other->node, name);
        if (set.data->is_owner() && facts.self < other->node) return {};
        if (!set.data->is_owner() && said != nullptr && said->role == DataRole::kPrimary)
            why = fmt::format(
                "{1} needs the witness's vote as the primary of {0}. The witness votes for {1} "
                "only after this node has stopped all groups",
                name, other->name);
    }
    return why;
}

// D25: which of the proofs of D5 the other copy could get.
Proof Replicas::proof_against_self(const DataFacts& facts) const {
    const DataPeer* const other = facts.partner();
    if (other == nullptr) return facts.is_member() ? Proof::kNone : Proof::kAtHand;
    // Its promise may have been made after this node's disk stopped taking records.
    const DataReport* const said = facts.agreeing(*other);
    if (said == nullptr || said->entry.record.yielded.contains(other->node)) return Proof::kNone;
    const auto can_speak_for_us = [&](const DataPeer& third) {
        const DataReport* const report = facts.agreeing(third);
        return &third != other && report != nullptr && !report->entry.is_relearned &&
               report->entry.record.yielded.empty() &&
               !known_.conditions_of(third.node, facts.spec.group).has(ConditionKind::kSick);
    };
    if (said->entry.record.yielded.contains(facts.self) ||
        std::ranges::any_of(facts.peers, can_speak_for_us))
        return Proof::kAtHand;
    if (facts.witness_counts)
        return facts.now < contact_.witness().supported_until() ? Proof::kVote : Proof::kNone;
    return known_.s.config.nodes.size() == 2 && fencing_.covers(facts.self, other->node)
               ? Proof::kFencing
               : Proof::kNone;
}

void Replicas::judge_succession(const DataSet& data, const DataFacts& facts, const Group& g) {
    GroupCopies& copies = copies_[g];
    const DataPeer* const other = facts.partner();
    const DataReport* const said = other == nullptr ? nullptr : facts.agreeing(*other);
    // A replica that is being promoted is about to ask, and the vote can be on its way meanwhile.
    const GroupReport* const there =
        said == nullptr ? nullptr : known_.said_by(other->node, g.settings.name);
    const bool takes_over =
        facts.has_stepped_aside && there != nullptr && there->state == GroupState::kStarting;
    const bool is_asked =
        said != nullptr && (said->asks_yield || takes_over) && facts.record().yielded.empty();
    copies.owes_promise = copies.owes_promise || is_asked;
    copies.has_mirror = copies.has_mirror || facts.spec.is_mirror();
    // The replica tests its volume too, because both may be on the same storage.
    const bool is_doubted = data.is_struggling() || g.sickness.is_doubted() ||
                            g.sickness.has_ailed() || (said != nullptr && said->is_stalled);
    if (is_doubted) copies.doubted_volumes.merge(data.volumes());
    if (is_doubted || (data.writes_nothing() && !facts.in_maintenance))
        copies.tested_volumes.merge(data.volumes());
    const bool is_blocked = data.commits_wait() && data.report(facts).is_blocked;
    if (data.commits_wait()) copies.commits_wait = true;
    copies.waits_for_replica = copies.waits_for_replica || is_blocked;

    // A replica that calls itself well, and confirms nothing, is the one that holds commits up.
    const bool can_serve = said != nullptr && said->state == CopyState::kGood &&
                           said->role != DataRole::kStopped && said->entry.is_member(other->node) &&
                           !facts.spec.needs_two && (!is_blocked || said->is_down) &&
                           (!copies.successors || copies.successors->contains(other->node));
    copies.successors = can_serve ? NodeSet{other->node} : NodeSet{};
    if (g.sickness.is_sick()) copies.proof = std::max(copies.proof, proof_against_self(facts));
}

// D28 to D30
void Replicas::judge_work(const DataSet& data, const DataFacts& facts, const Group& g) {
    GroupCopies& copies = copies_[g];
    if (copies.work.phase.empty()) copies.work = data.work();
    copies.recovers = copies.recovers || data.start_awaits_work();
    copies.clean_stop_took += data.clean_stop_took();
    // A test that is merely late does not count, because the checkpoint itself keeps the disk busy.
    if (data.is_unprepared(facts) && !g.sickness.is_sick() &&
        conditions_.faults_on(facts.self, g).first(Impact::kInterrupted) == nullptr)
        copies.is_unprepared = true;
    if (!g.is_active() || !data.gives_way(facts)) return;
    const Conditions there = known_.conditions_of(facts.partner()->node, g.settings.name);
    if (objection({}, there, Motive::kOptional) == nullptr) copies.gives_way = true;
}

void Replicas::judge(MonoTime now) {
    if (specs_.empty() && !has_judged_) return;
    has_judged_ = true;
    for (const auto& [name, set] : sets_)
        chosen_.judge(facts_of(set, now), set.data->may_be_primary());
    const std::string let_go = why_let_go(now);
    for (const auto& [name, g] : known_.groups)
        copies_[g] = {.must_stop = g.maintenance.on ? std::string() : let_go};
    for (const config::DataSpec& spec : specs_) {
        const auto g = known_.groups.find(spec.group);
        if (g == known_.groups.end()) continue;
        GroupCopies& copies = copies_[g->second];
        judge_peers(spec, g->second, now);
        copies.third_copies = third_copies(g->second, now);
        const auto set = sets_.find(spec.name);
        DataSet& data = *set->second.data;
        if (g->second.state() == GroupState::kStopped) data.disown();
        if (!spec.nodes.contains(known_.s.self)) {
            copies.no_data =
                "the node is not listed in the resource's nodes= option, so it has no copy of the "
                "data";
            continue;
        }
        const DataFacts facts = facts_of(set->second, now);
        judge_succession(data, facts, g->second);
        judge_work(data, facts, g->second);
        // A driver that has not answered yet is no reason to take a group from its owner.
        const bool can_judge = data.knows_copy() || g->second.state() == GroupState::kStopped;
        if (copies.no_data.empty() && can_judge) copies.no_data = data.unfit(facts);
        if (copies.no_data.empty()) copies.no_data = why_other_starts(g->second, now);
        if (copies.unready.empty()) copies.unready = data.unready();
        if (copies.waits.empty()) copies.waits = data.start_waits(facts);
        if (spec.is_mirror() && !copies.waits.empty())
            copies.keeps_asking =
                spec.is_risky || data.report(facts).mirror.value_or(MirrorState{}).is_connected();
        if (data.is_owner() && data.goes_by_record(facts) && facts.record().exists() &&
            !facts.is_member() && facts.choice == Choice::kNone && !known_.s.dropped.data.d2_member)
            copies.must_stop = fmt::format("the local copy of {} may be out of date", spec.name);
    }
}

// ---- wishes and calls

void Replicas::ask_for_steps(MonoTime now) {
    std::vector<ipc::DataWish> wishes;
    for (auto& [name, set] : sets_)
        if (auto wish = set.data->wish(facts_of(set, now));
            wish && wishes.size() < limits::kDataSets)
            wishes.push_back(std::move(*wish));
    if (!known_.membership_there || (wishes == wishes_.wishes && !must_repeat_wishes_)) return;
    must_repeat_wishes_ = false;
    wishes_ = {.serial = wishes_.serial + 1, .wishes = std::move(wishes)};
    outbox_.before_publish(wishes_);
}

// D5: the gate has a node fenced only for a group that is to start, and this one runs.
void Replicas::ask_for_fencing(const Set& set, const DataFacts& facts) {
    const DataPeer* const other = facts.partner();
    if (other != nullptr && other->is_silent && known_.s.config.nodes.size() == 2 &&
        !contact_.witness().counts() && !contact_.is_lost() && set.data->report(facts).asks_yield)
        fencing_.gate_wants(
            other->node,
            fmt::format("writes to {} are blocked because the primary is waiting for {}",
                        set.spec.name, other->name));
}

void Replicas::act(MonoTime now) {
    if (sets_.empty()) return;
    ask_for_steps(now);
    for (auto& [name, set] : sets_) {
        if (!has_copy(set)) continue;
        const DataFacts facts = facts_of(set, now);
        set.data->act(facts, output_);
        ask_for_fencing(set, facts);
    }
    std::erase_if(sets_, [&](const auto& entry) {
        const Set& set = entry.second;
        return set.is_retired && !set.data->is_owner() && set.data->is_idle() &&
               (!has_copy(set) || set.data->has_left(facts_of(set, now)));
    });
    const Overloaded pass_on{
        [this](DataMark& mark) {
            put_mark(marks_, mark);
            outbox_.after_publish(ipc::Store{StateFile::kDataMarks, marks_text(marks_)});
        },
        [this](auto& one) { outbox_.after_publish(std::move(one)); }};
    for (DataAction& action : std::exchange(output_.actions, {}))
        std::visit(pass_on, action);
}

std::vector<DataReport> Replicas::reports(MonoTime now) const {
    std::vector<DataReport> all;
    for (const auto& [name, set] : sets_)
        if (has_copy(set) && all.size() < limits::kDataSets)
            all.push_back(set.data->report(facts_of(set, now)));
    return all;
}

bool Replicas::have_left(MonoTime now) const {
    return std::ranges::all_of(sets_, [&](const auto& entry) {
        const Group* const g = group_of(entry.second);
        return !has_copy(entry.second) || (g != nullptr && g->state() == GroupState::kFailed) ||
               entry.second.data->has_left(facts_of(entry.second, now));
    });
}

MonoTime Replicas::next_deadline(MonoTime from) const {
    if (sets_.empty()) return kForever;
    Soonest next(from);
    for (const auto& [name, set] : sets_)
        next.at(set.data->next_deadline(set.spec, from));
    next.at(known_.view_since + 2 * known_.s.config.deadtime);
    return next.get();
}

}  // namespace hb::resource
