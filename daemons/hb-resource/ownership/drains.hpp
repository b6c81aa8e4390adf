// Drains: after a planned move, open TCP connections finish on the old host (K4 to K8). This part
// decides when the two hosts begin and end their sides, and when the old one reloads its web
// server. hb-drain and hb-graceful carry that out.
//
// It may delay a planned stop by kToPrepare, and a departure until the deadline. No other decision
// about a group rests on it. It keeps nothing over a respawn, because hb-drain ends with this
// process.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class Drains {
  public:
    static constexpr Duration kToPrepare = 5s;
    static constexpr std::size_t kMostAtOnce = limits::kDrainsAtOnce;
    static constexpr std::size_t kMostAddresses = limits::kDrainedAddresses;

    Drains(const Situation& known, Outbox& outbox, const Contact& contact,
           const NodeConditions& conditions)
        : known_(known), outbox_(outbox), contact_(contact), conditions_(conditions) {}

    // A move for which prepare() is not called between these two has been called off.
    void begin_pass();
    void follow(MonoTime now);
    // The group is to move to `to`, or to a node that is not known yet. Returns true while its stop
    // has to wait. `is_move`: an admin has asked for it, and does not wait for its drain (K8).
    [[nodiscard]] bool prepare(const Group& g, std::optional<NodeId> to, bool is_move,
                               MonoTime now);
    void shorten(const ipc::AdminRequest& standby, MonoTime now);

    void heard(const DrainNews& m);
    void heard(const ReloadNews& m);
    void end_all(const std::string& why);

    [[nodiscard]] bool are_on() const { return known_.s.config.drain != Duration{}; }
    [[nodiscard]] bool is_under_way(const Group& g) const;
    [[nodiscard]] bool hold_departure() const;
    void describe(const Group& g, GroupReport& report) const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    enum class Step : std::uint8_t {
        // ---- on the old host
        kAsking,
        kTrying,
        kReady,
        kDraining,
        // ---- on the new host
        kLoading,
        kForwarding,
        kRefusing,
    };
    struct Reload {
        enum class Step : std::uint8_t { kNone, kExamining, kPossible, kOrdered, kDone, kFailed };
        Step step = Step::kNone;  // also once its failure has been told
        Duration stop_timeout = Duration::max();
        std::string failure = {};

        [[nodiscard]] bool is_open() const { return step != Step::kNone && step != Step::kDone; }
    };
    struct Drain {
        Step step{};
        std::optional<NodeId> peer;
        ViewId view;
        MonoTime since;
        std::vector<PlacedAddress> places;
        MacAddress mac;  // of this host
        bool has_process = false;
        bool is_wanted = false;    // in this pass
        bool has_started = false;  // the group, on the new host
        bool is_finished = false;
        std::string failure = {};
        // ---- on the old host
        std::size_t open = 0;  // connections, as far as they have been counted
        Reload reload = {};
        bool is_move = false;
        MonoTime shortened = kForever;

        [[nodiscard]] bool is_of_old_host() const { return step <= Step::kDraining; }
    };

    [[nodiscard]] Drain begin(const Group& g, Step step, std::optional<NodeId> peer,
                              MonoTime now) const;
    [[nodiscard]] const DrainReport* said_to_us(NodeId peer, const GroupName& group) const;
    [[nodiscard]] std::string why_unfit(const Group& g) const;
    [[nodiscard]] std::string why_broken(const Group& g, const Drain& drain) const;
    [[nodiscard]] std::string why_not_prepared(const Group& g, const Drain& drain,
                                               std::optional<NodeId> to, MonoTime now) const;
    [[nodiscard]] std::string why_cut_short(const Group& g, const Drain& drain) const;
    [[nodiscard]] std::string why_no_reload(const Group& g, const Reload& reload) const;
    [[nodiscard]] ReloadPlan reload_plan(const Group& g) const;
    void follow_reload(const Group& g, Drain& drain);
    [[nodiscard]] MonoTime deadline_of(const GroupName& name, const Drain& drain) const;
    [[nodiscard]] std::string what_is_open(const GroupName& name, const Drain& drain) const;
    void start_process(const Group& g, Drain& drain, const MacAddress& peer);
    void end_process(const GroupName& name, Drain& drain, bool resets_clients = false);
    // These two return false when the drain is over.
    [[nodiscard]] bool follow_old_host(const Group& g, Drain& drain, MonoTime now);
    [[nodiscard]] bool follow_new_host(const Group& g, Drain& drain, MonoTime now);
    void answer_peers(MonoTime now);

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const NodeConditions& conditions_;
    std::map<GroupName, Drain> drains_;
    std::map<GroupName, std::string> skipped_;  // a sentence; until the group is back
};

}  // namespace hb::resource
