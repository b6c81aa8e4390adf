// Watched addresses: claims are defended, probes ask whether a host has the address (G8, G9, L7).
//
// A claim answers every ARP (IPv6: NDP) probe for its address. A probed address is asked for in
// windows of kProbesPerWindow probes; a window is quiet when all of them left, the interface kept
// its carrier, all that came was read, and no host answered or probed too. An interface has carrier
// when that was told. An answer is a packet whose sender address is ours to take, from a MAC that
// is not this host's. One that a table could have sent counts only after its trial (NamedMacs), for
// which the probes pause. After an answer a node asks seldom for d.
//
// Every second probe is an ordinary question, from an address of this host: switches and fabrics
// drop questions from 0.0.0.0 or ::, and pass these. Each probe also goes to the other nodes in a
// ping, because a table or an isolated port keeps broadcasts from them.
//
// Two nodes may probe for one address at a time (G9). A node that only probes and hears the probe
// of a peer withdraws, and asks again after rank x (W + 2D); a claim never withdraws. The peer's
// probe is no answer that G8 remembers for d, and a node that only probes does not answer it: the
// two would keep each other waiting for ever. No probe of a peer is lost by that: each one makes us
// withdraw, or meets our claim; one that came just before the claim is answered when the claim
// comes. Probes of hosts that are no nodes delay nothing. A host that announces an address that we
// claim has answered, too, should we ask for the address within d.
//
// An unsure claim (L13) is asked for only after something was heard on its interface, because no
// window before that could prove more than the one on which the start rested.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-comm/core/comm_core.hpp"
#include "daemons/hb-comm/core/named_macs.hpp"

namespace hb::comm {

using AddressAction = std::variant<SendArpProbe, SendHolderQuestion, SendArpAnswer, AskControl,
                                   ipc::ProbeStatus, ipc::AddressConflict, ipc::SuiteSeen>;

class AddressWatch {
  public:
    AddressWatch(NodeId self, Duration deadtime);

    void watch(const ipc::Watch& wish, MonoTime now, std::vector<AddressAction>& out);
    // Windows begin anew, as long as it says; what was answered is remembered for the longest that
    // there was.
    void set_deadtime(Duration deadtime, MonoTime now, std::vector<AddressAction>& out);
    // hb-resource is gone: probes end, claims and what was answered stay.
    void resource_gone(MonoTime now);
    void arp(const ArpSeen& arp, MonoTime now, std::vector<AddressAction>& out);
    // Something was heard there.
    void control(const std::string& interface) { ++interfaces_[interface].controls; }
    void ping_node_answers(const std::string& interface) {
        control(interface);
        interfaces_[interface].has_ping_node = true;
    }
    void no_gateway(const std::string& interface) { interfaces_[interface].has_gateway = false; }
    // Is it claimed, or asked for?
    [[nodiscard]] bool knows(const PlacedAddress& where) const {
        return claims_.contains(where) || probes_.contains(where);
    }
    void carrier(const std::string& interface, bool carrier, MonoTime now,
                 std::vector<AddressAction>& out);
    void probe_failed(const PlacedAddress& where);
    // Packets came that were not read: one of them may have been an answer.
    void missed();
    // What was asked before may have been answered into nothing: windows begin anew.
    void stood_still(MonoTime now, std::vector<AddressAction>& out);

    void on_deadline(MonoTime now, std::vector<AddressAction>& out);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    // More distinct conflicts than this within d are one flood.
    static constexpr std::size_t kConflicts = 64;
    static constexpr std::size_t kAnswerers = 8;
    static constexpr Duration kBetweenDoubts = 250ms;

    enum class Phase : std::uint8_t {
        kForgetting,  // not asked for any more; remembers its answer for d
        kWaiting,     // for carrier, or (withdrawn) for its time
        kProbing,
    };
    struct Heard {
        MonoTime when{};
        MacAddress by;
    };
    struct Asked {
        MonoTime when{};
        SendArpAnswer answer;
    };
    struct Interface {
        bool has_carrier = false;
        bool has_gateway = true;     // by the newest question to it
        bool has_ping_node = false;  // one has answered there
        std::uint64_t controls = 0;  // heard
        MonoTime control_asked = kNever;
    };
    struct Probe {
        Phase phase = Phase::kWaiting;
        MonoTime next = kForever;  // when the next probe, window or try begins
        unsigned sent = 0;         // of this window
        bool calm = false;         // this is no window
        bool rests = false;        // after a quiet one
        bool ordinary = false;     // the form of the next probe
        bool answered = false;     // the newest probe was
        bool whole = true;         // all probes left, and all that came was read
        MonoTime last_sent = kNever;
        MonoTime decoy_answered = kNever;   // the newest answer of a table that takes any MAC
        std::uint64_t controls_before = 0;  // of its interface, when the window began
        ipc::ProbeStatus status;
        bool untold = false;  // changed since it was told
        MonoTime told = kNever;
        std::map<MacAddress, MonoTime> answers;  // newest of each MAC, of at most kAnswerers
        std::optional<MacAddress> node;          // the last one that has answered as a node
    };
    struct Doubt {  // of an unsure claim
        MonoTime next{};
        std::uint64_t controls_before = 0;  // of its interface
        unsigned sent = 0;                  // of this window
    };

    // If that claim is unsure, its next window waits until then, and for a new control.
    void renew_doubt(const PlacedAddress& where, MonoTime until);
    void step_doubt(const PlacedAddress& where, Doubt& doubt, MonoTime now,
                    std::vector<AddressAction>& out);
    void begin_window(Probe& p, MonoTime now, std::vector<AddressAction>& out);
    // Nothing can be decided by this one for long: one probe now and then is enough, and no window.
    [[nodiscard]] MonoTime windows_from(const Probe& p) const;
    // Between two questions: while a holder answers, and while no host does.
    [[nodiscard]] Duration calm_interval() const;
    [[nodiscard]] Duration silent_interval() const;
    void set_decided_from(MonoTime when, MonoTime now);
    // As begin_window(), and what is known of quiet windows is void.
    void begin_anew(Probe& p, MonoTime now, std::vector<AddressAction>& out);
    void ask(SendArpProbe probe, MonoTime now, std::vector<AddressAction>& out) const;
    void send_probe(Probe& p, MonoTime now, std::vector<AddressAction>& out);
    void end_window(Probe& p, MonoTime now, std::vector<AddressAction>& out);
    void note_answer(Probe& p, const Heard& answer) const;
    // The newest answer that says something of the address.
    void judge_answers(Probe& p) const;
    void set_switched_off(const std::vector<MacAddress>& macs, MonoTime now,
                          std::vector<AddressAction>& out);
    // Asks again that long after the last probe.
    void withdraw(Probe& p, MonoTime until, MonoTime now, std::vector<AddressAction>& out);
    void step(Probe& p, MonoTime now, std::vector<AddressAction>& out);
    void tell(Probe& p, MonoTime now, std::vector<AddressAction>& out);
    void ask_control(const std::string& interface, MonoTime now, std::vector<AddressAction>& out);
    void note_life(const ArpSeen& arp, MonoTime now, std::vector<AddressAction>& out);
    void asked_for(const PlacedAddress& where, const ArpSeen& arp, MonoTime now,
                   std::vector<AddressAction>& out);
    void named(const PlacedAddress& where, const ArpSeen& arp, MonoTime now,
               std::vector<AddressAction>& out);
    void believe(const PlacedAddress& where, const Heard& answer, MonoTime now,
                 std::vector<AddressAction>& out);
    void note_conflict(const PlacedAddress& where, const Heard& answer, MonoTime now,
                       std::vector<AddressAction>& out);
    void go_on_with_trials(MonoTime now, std::vector<AddressAction>& out);
    [[nodiscard]] bool has_carrier(const std::string& interface) const {
        const auto found = interfaces_.find(interface);
        return found != interfaces_.end() && found->second.has_carrier;
    }
    [[nodiscard]] MonoTime due(const Probe& p) const;

    NodeId self_;
    Duration deadtime_;  // the longest that there was
    Duration window_;
    Duration interval_;
    std::set<PlacedAddress> claims_;
    MonoTime decided_from_ = kNever;
    std::set<MacAddress> switched_off_;
    std::vector<PlacedAddress> hosts_;
    NamedMacs named_;
    std::map<PlacedAddress, Probe> probes_;
    std::map<PlacedAddress, Doubt> doubts_;
    std::map<PlacedAddress, Asked> foreign_probes_;  // of probed addresses, newest
    std::map<PlacedAddress, Heard> announced_;       // of claimed addresses, newest, for d
    std::map<std::string, Interface> interfaces_;
    std::map<std::pair<PlacedAddress, MacAddress>, MonoTime> conflicts_;  // when told
    bool shows_life_ = false;
    std::map<std::pair<MacAddress, bool>, MonoTime> suites_;  // when told, by `is_only_kernel`
};

}  // namespace hb::comm
