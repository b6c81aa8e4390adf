#include "daemons/hb-membership/views/membership_core.hpp"

#include <algorithm>
#include <cstdint>

#include "common/base/assert.hpp"
#include "common/model/reload_times.hpp"
#include "daemons/hb-membership/views/data_ledger.hpp"
#include "daemons/hb-membership/views/facts.hpp"
#include "daemons/hb-membership/views/judging.hpp"
#include "daemons/hb-membership/views/peer.hpp"
#include "daemons/hb-membership/views/replication.hpp"
#include "daemons/hb-membership/views/status_view.hpp"
#include "daemons/hb-membership/views/views.hpp"
#include "daemons/hb-membership/views/witness.hpp"

namespace hb::membership {
namespace {

// Numbers grow by one per view: no honest node gets here.
constexpr std::uint64_t kLargestViewNumber = std::uint64_t{1} << 62;

using Actions = std::vector<MembershipAction>;

// Which topics of a frame are news.
struct News {
    bool view = false, report = false, table = false, ping = false, files = false;
    [[nodiscard]] bool any() const { return view || report || table || ping || files; }
};

}  // namespace

struct MembershipCore::Impl {
    Impl(MembershipSettings s, MonoTime now)
        : settings(std::move(s)),
          peers(make_peers(settings)),
          judging(settings, peers, now),
          views(settings, peers),
          witness(settings, peers),
          ledger(settings, peers),
          files(settings, peers),
          own(settings.incarnation),
          told(peers.size()) {}
    Impl(const Impl&) = delete;  // the parts refer to each other
    Impl& operator=(const Impl&) = delete;

    static Peers make_peers(const MembershipSettings& s) {
        HB_ASSERT(rank(s.self) < s.node_names.size());
        Peers peers(s.node_names.size());
        for (std::size_t i = 0; i < peers.size(); ++i)
            peers[i].node = node_id(i);
        return peers;
    }

    MembershipSettings settings;
    Peers peers;
    Judging judging;
    Views views;
    Witness witness;
    DataLedger ledger;
    FilesAgreement files;
    Replication own;
    bool resource_there = false;
    bool joined = false;  // F5
    bool views_wait = false;
    // What hb-resource was told, so that it is told changes only.
    std::vector<std::optional<ipc::PeerStatus>> told;  // by rank
    std::optional<ViewId> told_view;
    bool told_installed = false;
    std::optional<ipc::WitnessStanding> told_standing;
    std::optional<ipc::DataStanding> told_data;
    std::optional<ipc::AskWitness> told_witness;  // by hb-comm
    std::vector<Event> events;                    // of the input at hand

    // ---- inputs
    void on(const ipc::CommHello& hello, MonoTime now, Actions& out);
    void on(const PeerFrame& frame, MonoTime now, Actions& out);
    void on(const ipc::LinkChanged& change, MonoTime now, Actions& out);
    void on(const ipc::LinkMeasured& measured, MonoTime now, Actions& out);
    void on(const ipc::CommGap& gap, MonoTime now, Actions& out);
    void on(const ipc::CommListens&, MonoTime now, Actions&) { judging.comm_listens(now); }
    void on(const CommGone&, MonoTime now, Actions& out);
    void on(const ipc::ResourceHello& hello, MonoTime now, Actions& out);
    void on(const ipc::Publish& publish, MonoTime now, Actions& out);
    void on(const ResourceGone&, MonoTime now, Actions& out);
    void on(const IpfailSays& says, MonoTime now, Actions& out);
    void on(const IpfailGone&, MonoTime, Actions&) {}  // what it said stands (section 8)
    void on(const ChecksTopic& checks, MonoTime, Actions& out) {
        own.publish_checks(checks);
        flush(out);
    }
    void on(const HealthGone&, MonoTime now, Actions& out) {
        ChecksTopic last = own.checks() != nullptr ? *own.checks() : ChecksTopic{};
        for (CheckState& check : last.checks)
            check.stale = "hb-health does not run";
        on(last, now, out);
    }
    void on(const ipc::HostTroubles& host, MonoTime now, Actions& out) {
        own.publish_troubles(host.troubles, host.record);
        files.group_files_are(host.record.group_files) ? settle(now, out) : flush(out);
    }
    void on(const ipc::ProgramsOnDisk& programs, MonoTime now, Actions& out) {
        settings.release.restart_due = programs.are_replaced;
        settle(now, out);
    }
    void on(const NewConfig& c, MonoTime now, Actions& out);
    void on(const NewTimings& timings, MonoTime now, Actions& out);
    void on(const ipc::WitnessSeen& seen, MonoTime now, Actions& out);
    void on(const WitnessWordKept& kept, MonoTime now, Actions& out);
    void on(const ipc::DataWishes& wishes, MonoTime now, Actions& out);
    void on(const ipc::DataKept& kept, MonoTime now, Actions& out);
    void on(const FilesRequest& request, MonoTime now, Actions& out);
    void on(const ipc::FilesDone& done, MonoTime now, Actions& out);
    void awake(MonoTime now, Actions& out);
    void deadline(MonoTime now, Actions& out);

    // ---- steps
    News keep_topics(Peer& p, const PeerFrame& frame);
    bool plausible(Peer& p, const TopicVersion& version, const ViewTopic& view);
    void compare_config(Peer& p);
    void tell_topics(const Peer& p, News news, Actions& out);
    void tell_peers(Actions& out);
    void tell_status(const Peer& p, bool deaf_is_open, Actions& out);
    void tell_views(Actions& out);
    void tell_of_witness(MonoTime now, Actions& out);
    void write_to_disk(MonoTime now, Actions& out);
    void tell_of_data(Actions& out);
    void flush(Actions& out);
    [[nodiscard]] bool comes_with_more(const ViewTopic& view) const;
    void settle(MonoTime now, Actions& out);
    [[nodiscard]] bool has_joined();
    static void add(std::vector<FilesAction>& from, Actions& to);
    void say_events(Actions& out);
    [[nodiscard]] ipc::PeerStatus status_of(const Peer& p) const;
    [[nodiscard]] OwnState own_state() const {
        return {own.report() ? &*own.report() : nullptr, own.table() ? &*own.table() : nullptr};
    }
};

// ---- what leaves

void MembershipCore::Impl::say_events(Actions& out) {
    for (Event& e : events)
        out.emplace_back(std::move(e));
    events.clear();
}

void MembershipCore::Impl::flush(Actions& out) {
    if (!judging.listening()) return;  // all of it goes to the next hb-comm, at its Hello
    if (auto values = own.take_changed()) out.emplace_back(std::move(*values));
}

ipc::PeerStatus MembershipCore::Impl::status_of(const Peer& p) const {
    ipc::PeerStatus s;
    s.peer = p.node;
    s.hearing = p.hearing;
    s.since = p.since;
    s.last_heard = p.last_heard;
    s.late = p.late;
    s.judged = judging.judged(p) || settings.dropped.v1_wait;
    s.connected = p.connected();
    s.hears_us = p.head.hears_us;
    s.deaf = p.deaf();
    s.hears = NodeSet::from_bits(p.head.hears.bits() | p.heard_before.bits());
    if (p.accepted() != nullptr) s.accepted = *p.accepted();
    s.deadtime = p.deadtime;
    s.generation = p.generation;
    s.incarnation = p.incarnation;
    return s;
}

// `deaf_is_open`: topics of this peer are about to be passed on. G2's exception must not see half
// of a frame (its new view with its old report), so until they are the peer is not called deaf.
void MembershipCore::Impl::tell_status(const Peer& p, bool deaf_is_open, Actions& out) {
    if (!resource_there) return;
    ipc::PeerStatus s = status_of(p);
    if (deaf_is_open) s.deaf = false;
    auto& last = told[rank(p.node)];
    if (last) {  // the time alone is no news
        last->last_heard = s.last_heard;
        if (*last == s) return;
    }
    last = s;
    out.emplace_back(std::move(s));
}

void MembershipCore::Impl::tell_peers(Actions& out) {
    for (const Peer& p : peers)
        if (p.node != settings.self) tell_status(p, false, out);
}

// X1: hb-comm has every view before hb-resource hears of it.
void MembershipCore::Impl::tell_views(Actions& out) {
    if (!resource_there || !views.accepted()) return;
    const View& view = *views.accepted();
    if (told_view != view.id) {
        told_view = view.id;
        told_installed = false;
        out.emplace_back(ipc::ViewChanged{view, false});
    }
    if (views.installed() && !told_installed) {
        told_installed = true;
        out.emplace_back(ipc::ViewChanged{view, true});
    }
}

// hb-resource answers another's view with its report, and our own installed one with its table:
// no peer can do anything with one before the other, and one frame carries both.
bool MembershipCore::Impl::comes_with_more(const ViewTopic& view) const {
    const ViewTopic* before = own.view();
    if (!resource_there || before == nullptr || !view.accepted) return false;
    if (view.accepted != before->accepted) return view.accepted->id.coordinator != settings.self;
    ViewTopic installed = *before;
    installed.installed = view.installed;
    return installed == view;
}

void MembershipCore::Impl::settle(MonoTime now, Actions& out) {
    judging.update_local_status(events);
    const bool judged = judging.all_judged() || settings.dropped.v1_wait;
    std::vector<FilesAction> of_files;
    files.step(judged, has_joined(), now, of_files);
    add(of_files, out);
    views_wait = files.takes_files_first(now) && !settings.dropped.f5_first;
    if (judging.listening() && !views_wait) views.settle(now, judged, own_state(), events);
    write_to_disk(now, out);
    if (judging.local_status() != NodeStatus::kInit) {
        ViewTopic view{settings.incarnation,
                       views.says_follows(),
                       views.accepted(),
                       views.installed(),
                       settings.deadtime,
                       judging.local_status(),
                       settings.config,
                       witness.word(),
                       files.in_force(),
                       settings.release,
                       witness.is_heard_in_time(),
                       ledger.entries(),
                       ledger.is_writing()};
        const bool may_wait = comes_with_more(view);
        own.publish_view(std::move(view), may_wait);
        own.publish_files(files.topic());
    }
    say_events(out);
    if (settings.dropped.x1_comm_first) tell_views(out);
    flush(out);
    tell_of_data(out);
    tell_of_witness(now, out);
    tell_views(out);
}

// ---- the records of replicated data

// Once there are records, the word about the witness is written with them (D5).
void MembershipCore::Impl::write_to_disk(MonoTime now, Actions& out) {
    const Witness::Pace pace = ledger.is_writing() ? Witness::Pace::kNone
                               : ledger.is_level() ? Witness::Pace::kFree
                                                   : Witness::Pace::kVoteOnly;
    witness.follow_loss(own.report() && !own.report()->lost.empty());
    std::optional<WitnessWord> word;
    if (judging.listening())
        word = witness.step(views.accepted(), judging.listening_since(), pace, now);
    if (!ledger.is_used() && witness.is_writing()) {
        if (word) out.emplace_back(ipc::RememberWitness{*word});
        return;
    }
    const bool is_set_aside =
        !witness.matters() || witness.word().step() == WitnessWord::Step::kWithout;
    if (auto file = ledger.step({witness.word(), word, is_set_aside}, now))
        out.emplace_back(ipc::RememberData{std::move(*file)});
}

void MembershipCore::Impl::tell_of_data(Actions& out) {
    if (!resource_there) return;
    ipc::DataStanding standing = ledger.standing();
    standing.is_removed = own.checks() != nullptr && own.checks()->record.is_removed;
    if (standing.answers != 0 && std::exchange(told_data, standing) != standing)
        out.emplace_back(standing);
}

void MembershipCore::Impl::on(const ipc::DataWishes& wishes, MonoTime now, Actions& out) {
    ledger.take_wishes(wishes);
    settle(now, out);
}

void MembershipCore::Impl::on(const ipc::DataKept& kept, MonoTime now, Actions& out) {
    ledger.kept(kept.file, events);
    witness.kept(kept.file.word, now, events);
    settle(now, out);
}

// ---- the witness

// hb-comm repeats it to the witness, behind the view; hb-resource goes by it (Q6, Q7).
void MembershipCore::Impl::tell_of_witness(MonoTime now, Actions& out) {
    if (!witness.matters() && !told_standing) return;
    if (judging.listening()) {
        Duration longest = judging.own_deadtime(now);
        for (const Peer& p : peers)
            if (p.node != settings.self) longest = std::max(longest, p.deadtime);
        const auto is_stopped = [](const auto& group) {
            return group.second.state == GroupState::kStopped && !group.second.maintenance.on;
        };
        const auto waits = [](const auto& group) { return !group.second.gate_reason.empty(); };
        const Report* const report = resource_there && own.report() ? &*own.report() : nullptr;
        // D16: the vote is given once, and the node with the good copy may come back behind a cut.
        const auto lacks_data = [&](const auto& group) {
            return is_stopped(group) && group.second.conditions.has(ConditionKind::kNoData);
        };
        const bool has_no_use_for_vote = report != nullptr && !report->groups.empty() &&
                                         std::ranges::all_of(report->groups, lacks_data);
        const ipc::AskWitness ask{
            .word = witness.word(),
            .alone =
                views.accepted() && views.accepted()->members.size() == 1 && !has_no_use_for_vote,
            .deadtime = longest,
            .is_idle = report != nullptr && !report->is_removing &&
                       std::ranges::all_of(report->groups, is_stopped),
            .waits =
                report != nullptr && (std::ranges::any_of(report->groups, waits) ||
                                      std::ranges::any_of(report->data, &DataReport::asks_yield)),
            .claimed_round = witness.claimed_round()};
        if (std::exchange(told_witness, ask) != ask) out.emplace_back(ask);
    }
    const ipc::WitnessStanding standing = witness.standing();
    if (resource_there && std::exchange(told_standing, standing) != standing)
        out.emplace_back(standing);
}

void MembershipCore::Impl::on(const ipc::WitnessSeen& seen, MonoTime now, Actions& out) {
    witness.heard(seen);
    settle(now, out);
    if (resource_there && seen.acknowledged_sent)
        out.emplace_back(ipc::WitnessLease{*seen.acknowledged_sent, seen.acknowledged_deadtime,
                                           witness.has_heard_both(now)});
}

void MembershipCore::Impl::on(const WitnessWordKept& kept, MonoTime now, Actions& out) {
    witness.kept(kept.word, now, events);
    settle(now, out);
}

// ---- configuration files for all nodes

// F5: it had a view with another node, or has a group that is not stopped.
bool MembershipCore::Impl::has_joined() {
    joined = joined || (views.accepted() && views.accepted()->members.size() > 1);
    const auto is_stopped = [](const auto& group) {
        return group.second.state == GroupState::kStopped ||
               group.second.state == GroupState::kUnknown;
    };
    const Report* const report = own.report() ? &*own.report() : nullptr;
    return joined || (report != nullptr && !std::ranges::all_of(report->groups, is_stopped));
}

void MembershipCore::Impl::add(std::vector<FilesAction>& from, Actions& to) {
    for (FilesAction& action : from)
        std::visit([&](auto& a) { to.emplace_back(std::move(a)); }, action);
}

void MembershipCore::Impl::on(const FilesRequest& request, MonoTime now, Actions& out) {
    std::vector<FilesAction> of_files;
    files.ask(request, of_files);
    add(of_files, out);
    settle(now, out);
}

void MembershipCore::Impl::on(const ipc::FilesDone& done, MonoTime now, Actions& out) {
    std::vector<FilesAction> of_files;
    files.done(done, now, of_files);
    add(of_files, out);
    settle(now, out);
}

// ---- hb-comm

void MembershipCore::Impl::on(const ipc::CommHello& hello, MonoTime now, Actions& out) {
    judging.start_listening(hello, now, events);
    views.listen_anew(now);
    told_witness.reset();
    own.changed_all();
    tell_peers(out);
    settle(now, out);
}

void MembershipCore::Impl::on(const CommGone&, MonoTime now, Actions& out) {
    judging.stop_listening();
    tell_peers(out);
    settle(now, out);
}

void MembershipCore::Impl::on(const ipc::CommGap& gap, MonoTime now, Actions& out) {
    judging.comm_gap(gap.gap, now);
    views.listen_anew(now);
    tell_peers(out);
    settle(now, out);
}

void MembershipCore::Impl::on(const ipc::LinkChanged& change, MonoTime, Actions& out) {
    if (rank(change.peer) >= peers.size() || change.peer == settings.self) return;
    judging.link_changed(change, events);
    say_events(out);
}

void MembershipCore::Impl::on(const ipc::LinkMeasured& measured, MonoTime, Actions&) {
    judging.link_measured(measured);
}

News MembershipCore::Impl::keep_topics(Peer& p, const PeerFrame& frame) {
    News news;
    for (const auto& [version, value] : frame.topics) {
        const auto* view = std::get_if<ViewTopic>(&value);
        if (view != nullptr && !plausible(p, version, *view)) continue;
        if (const auto* checks = std::get_if<ChecksTopic>(&value))
            news.files = news.files || checks->record.group_files != p.group_files();
        if (!keep_topic(p, version, value, settings.dropped.v1_newer)) continue;
        news.view = news.view || view != nullptr;
        news.report = news.report || std::holds_alternative<Report>(value);
        news.table = news.table || std::holds_alternative<Table>(value);
        news.ping = news.ping || std::holds_alternative<PingReport>(value);
        news.files = news.files || std::holds_alternative<FilesTopic>(value);
        if (view != nullptr && view->accepted) views.saw_number(view->accepted->id.number);
    }
    return news;
}

// What an authentic but broken peer may not do to us. Said once for each of its lives.
bool MembershipCore::Impl::plausible(Peer& p, const TopicVersion& version, const ViewTopic& view) {
    const char* wrong = nullptr;
    if (view.incarnation != version.incarnation)
        wrong = "a membership list with the wrong session ID";
    if (view.accepted && view.accepted->id.number > kLargestViewNumber)
        wrong = "a membership number that is out of range";
    if (view.accepted && !view.accepted->contains(view.accepted->id.coordinator))
        wrong = "a membership list that does not include its coordinator";
    if (view.accepted)
        for (const Member& m : view.accepted->members)
            if (rank(m.node) >= peers.size())
                wrong = "a membership list with a node that is not in ha.cf";
    if (wrong == nullptr) return true;
    if (!p.nonsense_said)
        events.push_back(facts::peer_nonsense(settings.node_names[rank(p.node)], wrong));
    p.nonsense_said = true;
    return false;
}

// Said when a difference begins, becomes another, or ends. Nothing rests on it.
void MembershipCore::Impl::compare_config(Peer& p) {
    if (!p.published.view || p.published.view->value.config == ConfigDigests{}) return;
    const ConfigDifference now = difference(settings.config, p.published.view->value.config);
    if (now == p.config_told) return;
    p.config_told = now;
    events.push_back(now.any() ? facts::config_differs(settings.node_names[rank(p.node)], now)
                               : facts::config_agrees(settings.node_names[rank(p.node)]));
}

void MembershipCore::Impl::tell_topics(const Peer& p, News news, Actions& out) {
    if (!resource_there) return;
    // With the last report a table is made: what members are compared by comes before.
    if (news.ping) out.emplace_back(ipc::PeerPing{p.node, p.published.ping->value});
    if (news.report) out.emplace_back(ipc::PeerReport{p.node, p.published.report->value});
    if (news.table) out.emplace_back(ipc::PeerTable{p.node, p.published.table->value});
}

void MembershipCore::Impl::on(const PeerFrame& frame, MonoTime now, Actions& out) {
    const ipc::FrameSeen& seen = frame.seen;
    if (rank(seen.peer) >= peers.size() || seen.peer == settings.self) return;
    Peer& p = peers[rank(seen.peer)];
    const bool leases_overtake = settings.dropped.t93_behind;
    if (leases_overtake && resource_there && seen.acknowledged_sent)
        out.emplace_back(ipc::Lease{p.node, *seen.acknowledged_sent, seen.acknowledged_deadtime});

    bool changed = judging.hear(p, seen, now, events);
    const bool believed = seen.fresh && judging.read_head(p, seen, changed);
    News news;
    bool complete = false;
    if (believed) {
        news = keep_topics(p, frame);
        if (news.view) compare_config(p);
        complete = seen.head.incarnation != Incarnation{} &&
                   seen.head.incarnation == p.incarnation && has_all(p, seen.head);
        if (complete != p.head.complete) changed = true;
        p.head.complete = complete;
    }
    judging.update_status(p, events);
    if (changed || news.any()) {
        tell_status(p, news.any(), out);
        tell_topics(p, news, out);
        tell_status(p, false, out);
    }
    if (seen.acknowledged_sent) witness.acknowledged(*seen.acknowledged_sent);
    if (changed || news.any() || witness.waits_for_other()) settle(now, out);
    say_events(out);
    // T9.3: behind everything that its sender had when it sent it, and what came of that here.
    if (complete && !leases_overtake && resource_there && seen.acknowledged_sent)
        out.emplace_back(ipc::Lease{p.node, *seen.acknowledged_sent, seen.acknowledged_deadtime});
}

// ---- hb-resource, hb-ipfail

void MembershipCore::Impl::on(const ipc::ResourceHello& hello, MonoTime now, Actions& out) {
    resource_there = false;
    ledger.take_wishes({});
    told_data.reset();
    if (hello.report) own.publish_report(*hello.report);
    if (hello.table) own.publish_table(*hello.table);
    settle(now, out);

    resource_there = true;
    told_view.reset();
    for (auto& t : told)
        t.reset();
    out.emplace_back(ipc::MembershipReady{settings.incarnation, own.report(), own.table()});
    told_standing.reset();
    tell_of_witness(now, out);
    tell_views(out);
    tell_peers(out);
    const auto each_topic = [&](News news, auto has) {
        for (const Peer& p : peers)
            if (has(p)) tell_topics(p, news, out);
    };
    if (own.ping() != nullptr) out.emplace_back(ipc::PeerPing{settings.self, *own.ping()});
    each_topic({.ping = true}, [](const Peer& p) { return p.published.ping.has_value(); });
    each_topic({.report = true}, [](const Peer& p) { return p.published.report.has_value(); });
    each_topic({.table = true}, [](const Peer& p) { return p.published.table.has_value(); });
}

void MembershipCore::Impl::on(const ipc::Publish& publish, MonoTime now, Actions& out) {
    if (publish.report) {
        own.publish_report(*publish.report, publish.may_wait, publish.only_starts);
        own.answers_gap(publish.answers_gap);
    }
    if (publish.table) own.publish_table(*publish.table);
    settle(now, out);
}

void MembershipCore::Impl::on(const ResourceGone&, MonoTime now, Actions& out) {
    resource_there = false;
    ledger.take_wishes({});
    own.publish_unknown_states();
    settle(now, out);
}

void MembershipCore::Impl::on(const IpfailSays& says, MonoTime now, Actions& out) {
    own.publish_ping(says.ping);
    if (resource_there) out.emplace_back(ipc::PeerPing{settings.self, says.ping});
    settle(now, out);
}

void MembershipCore::Impl::on(const NewConfig& c, MonoTime now, Actions& out) {
    settings.config = c.config;
    settings.data_nodes = c.data_nodes;
    for (Peer& p : peers)
        if (p.node != settings.self) compare_config(p);
    settle(now, out);
}

// L8: what we do after our own deadtime because a peer has judged us by then, waits for the longer
// of both while that peer may not know.
void MembershipCore::Impl::on(const NewTimings& to, MonoTime now, Actions& out) {
    const Duration before = settings.deadtime;
    if (before != to.deadtime) {
        const Duration longest =
            now < settings.before_until ? std::max(before, settings.deadtime_before) : before;
        settings.deadtime_before = longest;
        settings.before_until = old_deadtime_until(now, longest);
    }
    settings.keepalive = to.keepalive;
    settings.warntime = to.warntime;
    settings.deadtime = to.deadtime;
    settings.initdead = to.initdead;
    settings.witness = to.witness;
    settings.watchdog_evidence = to.watchdog_evidence;
    judging.new_deadtime();
    tell_peers(out);
    settle(now, out);
}

// ---- the core

void MembershipCore::Impl::awake(MonoTime now, Actions& out) {
    if (!judging.awake(now, events)) return;
    views.listen_anew(now);
    tell_peers(out);
    say_events(out);
}

void MembershipCore::Impl::deadline(MonoTime now, Actions& out) {
    if (!judging.listening()) return;
    judging.on_deadline(now, events);
    tell_peers(out);
    settle(now, out);
}

MembershipCore::MembershipCore(MembershipSettings settings, MonoTime now)
    : impl_(std::make_unique<Impl>(std::move(settings), now)) {}
MembershipCore::~MembershipCore() = default;
MembershipCore::MembershipCore(MembershipCore&&) noexcept = default;
MembershipCore& MembershipCore::operator=(MembershipCore&&) noexcept = default;

void MembershipCore::handle(const MembershipInput& input, MonoTime now,
                            std::vector<MembershipAction>& out) {
    impl_->awake(now, out);
    std::visit([&](const auto& i) { impl_->on(i, now, out); }, input);
}

void MembershipCore::on_deadline(MonoTime now, std::vector<MembershipAction>& out) {
    impl_->awake(now, out);
    impl_->deadline(now, out);
}

MonoTime MembershipCore::next_deadline() const {
    if (!impl_->judging.listening()) return kForever;
    const MonoTime of_views = impl_->views_wait ? kForever : impl_->views.next_deadline();
    return std::min({impl_->judging.next_deadline(), of_views, impl_->witness.next_deadline(),
                     impl_->files.next_deadline(), impl_->ledger.next_deadline()});
}

WitnessWord MembershipCore::witness_word() const {
    return impl_->witness.word();
}

StatusView MembershipCore::status() const {
    StatusView status =
        make_status(impl_->settings, impl_->peers, impl_->judging, impl_->views, impl_->own);
    status.witness = impl_->witness.view();
    return status;
}

std::vector<NodeStatus> MembershipCore::node_statuses() const {
    std::vector<NodeStatus> all;
    for (const Peer& p : impl_->peers)
        all.push_back(p.node == impl_->settings.self ? impl_->judging.local_status() : p.status);
    return all;
}

}  // namespace hb::membership
