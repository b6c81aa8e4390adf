// One OwnershipCore of node a or b, and everything that its neighbours could tell it, by hand.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource::test {

inline constexpr NodeId kA = node_id(0), kB = node_id(1);
inline const PlacedAddress kVip{*IpAddress::parse("10.77.0.100"), "eth0"};

inline OwnershipSettings settings(NodeId self) {
    OwnershipSettings s;
    s.self = self;
    s.config.nodes = {"a", "b"};
    s.incarnation = {7, 1};
    s.groups = {{.name = "g", .preferred = kA}};
    s.config.keepalive = 250ms;
    s.config.warntime = 500ms;
    s.config.deadtime = 1s;
    s.config.deadping = 0s;
    s.config.quorum = false;
    s.config.auto_failback = config::AutoFailback::kOn;
    s.dropped.g8_strangers = true;  // most scenes begin with a first start: it shall be at once
    return s;
}

// The world around one core: tells it things, remembers what it did.
class Scene {
  public:
    explicit Scene(NodeId self, OwnershipSettings s) : self_(self), core_(std::move(s), now_) {
        core_.on_deadline(now_, out_);
        tell(MembershipHere{});
        tell(ipc::CommReady{});
        tell(GroupPlaces{.group = "g", .places = {kVip}});
    }
    explicit Scene(NodeId self) : Scene(self, settings(self)) {}

    // What it gathers is judged at the end of a turn of its loop: here after each input.
    void tell(const OwnershipInput& in) { tell_at_once({in}); }
    // What waits to be read together.
    void tell_at_once(const std::vector<OwnershipInput>& all) {
        for (const OwnershipInput& in : all)
            core_.handle(in, now_, out_);
        while (core_.next_deadline() <= now_)
            core_.on_deadline(now_, out_);
    }
    void run(Duration d) {
        const MonoTime end = now_ + d;
        while (core_.next_deadline() <= end) {
            now_ = std::max(now_, core_.next_deadline());
            core_.on_deadline(now_, out_);
        }
        now_ = end;
    }
    [[nodiscard]] NodeId peer() const { return self_ == kA ? kB : kA; }

    // ---- what the neighbours say
    void kernel_says(GroupAnswer a, bool after_start = false) {
        tell(GroupDone{.group = "g", .answer = a, .after_start = after_start, .detail = "test"});
    }
    void ready(std::optional<Report> own = {}, std::optional<Table> table = {}) {
        tell(ipc::MembershipReady{.incarnation = {7, 1}, .own_report = own, .own_table = table});
    }
    View view_of(std::uint64_t number, NodeId coordinator, std::vector<NodeId> nodes) {
        View v{.id = {.number = number,
                      .coordinator = coordinator,
                      .coordinator_incarnation = {7, 1}}};
        for (NodeId n : nodes)
            v.members.push_back({n, {7, 1}});
        return v;
    }
    void enter(const View& v) {
        view_ = v;
        tell(ipc::ViewChanged{.view = v, .installed = false});
        if (v.id.coordinator == self_) tell(ipc::ViewChanged{.view = v, .installed = true});
    }
    void peer_is(ipc::Hearing h, bool connected = false) {
        status_.peer = peer();
        status_.hearing = h;
        status_.since = now_;
        status_.last_heard = now_;
        status_.judged = h != ipc::Hearing::kNever;
        status_.connected = connected;
        status_.hears_us = connected;
        status_.generation = 7;
        tell(status_);
    }
    void peer_reports(GroupState state, std::uint64_t bar = 0, void (*change)(Report&) = nullptr) {
        Report r;
        r.incarnation = {7, 1};
        r.view = view_.id;
        r.groups["g"].state = state;
        r.groups["g"].bar = bar;
        if (change != nullptr) change(r);
        tell(ipc::PeerReport{.peer = peer(), .report = r});
    }
    void peer_rows(Row row) {
        tell(ipc::PeerTable{.peer = peer(), .table = {.view = view_.id, .rows = {{"g", row}}}});
    }
    // By root, once; of a scope kGroup it is g.
    ipc::AdminAnswer ask(ipc::AdminRequest r) {
        r.id = 9;
        r.who = "root";
        if (r.scope == ipc::Scope::kGroup) r.group = "g";
        tell(r);
        return newest<ipc::AdminAnswer>();
    }
    ipc::AdminAnswer ask(ipc::RequestKind kind, ipc::Scope scope = ipc::Scope::kAll) {
        return ask({.kind = kind, .scope = scope});
    }
    void acknowledged() {
        tell(ipc::Acknowledged{.peer = peer(), .sent = now_});
        tell(ipc::Lease{.peer = peer(), .sent = now_});
    }
    [[nodiscard]] ipc::ProbeStatuses quiet(Duration ago) const {
        return {{ipc::ProbeStatus{.where = kVip,
                                  .carrier = true,
                                  .window_complete = now_ - ago,
                                  .control_heard = true,
                                  .by = {},
                                  .crossed = false}}};
    }
    void address_quiet(Duration ago = Duration(0)) { tell(quiet(ago)); }
    void address_answered() {
        tell(ipc::ProbeStatuses{{ipc::ProbeStatus{.where = kVip,
                                                  .carrier = true,
                                                  .control_heard = true,
                                                  .answered = now_,
                                                  .by = MacAddress::parse("52:54:00:00:00:02"),
                                                  .crossed = false}}});
    }

    // ---- what the core did since the last question
    template <typename T>
    std::vector<T> took() {
        std::vector<T> found;
        for (const OwnershipAction& a : out_)
            if (const T* t = std::get_if<T>(&a)) found.push_back(*t);
        return found;
    }
    template <typename T>
    std::ptrdiff_t place() const {
        const auto it = std::ranges::find_if(
            out_, [](const OwnershipAction& a) { return std::holds_alternative<T>(a); });
        return it == out_.end() ? -1 : it - out_.begin();
    }
    template <typename T>
    bool did() {
        return place<T>() >= 0;
    }
    template <typename T>
    const T& newest() {
        return std::get<T>(*std::find_if(out_.rbegin(), out_.rend(), [](const OwnershipAction& a) {
            return std::holds_alternative<T>(a);
        }));
    }
    // Where that file is first stored among the actions; -1: it is not.
    std::ptrdiff_t place(StateFile file) const {
        const auto it = std::ranges::find_if(out_, [file](const OwnershipAction& a) {
            return std::holds_alternative<ipc::Store>(a) && std::get<ipc::Store>(a).file == file;
        });
        return it == out_.end() ? -1 : it - out_.begin();
    }
    std::string stored(StateFile file) const {
        std::string text;
        for (const OwnershipAction& action : out_)
            if (const auto* m = std::get_if<ipc::Store>(&action); m != nullptr && m->file == file)
                text = m->text;
        return text;
    }
    void forget() { out_.clear(); }
    const GroupReport& mine() { return core_.report().groups.at("g"); }
    OwnershipCore& core() { return core_; }
    MonoTime now() const { return now_; }
    const View& view() const { return view_; }

    // Two members, nothing runs, we are asked and know the view.
    void both_up() {
        kernel_says(GroupAnswer::kStopped);
        ready();
        peer_is(ipc::Hearing::kHeard, true);
        enter(view_of(1, kA, {kA, kB}));
    }
    // Both up, and a, which coordinates, may start g.
    void starts() {
        both_up();
        peer_reports(GroupState::kStopped, 1);
        acknowledged();
    }
    void runs() {
        starts();
        kernel_says(GroupAnswer::kRunning, true);
    }
    // Both up; this is b, and a runs g.
    void peer_runs() {
        both_up();
        peer_rows({.version = 1, .owner = kA, .pred = 0});
        peer_reports(GroupState::kRunning);
        acknowledged();
    }

  private:
    NodeId self_;
    MonoTime now_ = MonoTime{} + 1000s;
    OwnershipCore core_;
    std::vector<OwnershipAction> out_;
    View view_;
    ipc::PeerStatus status_;
};

}  // namespace hb::resource::test
