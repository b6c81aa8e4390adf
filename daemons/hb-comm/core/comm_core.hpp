// CommCore: what hb-comm decides. When a frame is sent and what it carries, which frames are new,
// who is heard on which link, which acknowledgements came, what is known of watched addresses.
//
// It owns no socket and no clock. Shells give it inputs with the present time and carry out its
// actions in order. Frames handed in are authentic (common/wire checked the bytes); everything else
// about them is checked here. What does not fit is counted in stats() and dropped.
//
// Rules: docs/internals/protocol.md, V1 (newer than every other seen), G8, G9, section 8 (sessions,
// replay).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/model/frame.hpp"
#include "common/model/holder_trial.hpp"
#include "common/model/ids.hpp"
#include "common/model/witness.hpp"
#include "daemons/hb-comm/compat/old_heartbeats.hpp"

namespace hb::comm {

struct PingNodeSettings {
    std::string name;
    std::size_t hosts = 1;
};

struct CommSettings {
    NodeId self{};
    std::size_t nodes = 2;
    std::vector<std::string> node_names;
    std::vector<std::string> link_interfaces;  // by LinkId; all `ucast` of one device are one link
    std::vector<std::uint16_t> link_ports;     // by LinkId, for people; shorter: 694; 0: a line
    // By LinkId; shorter: none. A paced link leaves frames out, and is slow: no loss is judged by
    // what does not come on it.
    std::vector<bool> link_paced = {};
    std::vector<std::vector<IpAddress>> link_destinations = {};  // see LinkWatchSettings
    Duration keepalive{};
    Duration deadtime{};
    Duration warntime{};
    std::uint32_t cluster = 0;  // expected in every frame header
    std::uint64_t generation = 0;
    Session session;  // new for each life of this core
    // Highest generation known of each peer (from disk); frames below it are refused unless fresh.
    std::map<NodeId, std::uint64_t> known_generations;
    std::vector<PingNodeSettings> ping_nodes;
    Duration deadping{};
    std::uint64_t random_seed = 0;  // for jitter
    bool witness = false;           // two nodes ask one
    // With a majority to lose, a witness, or ping nodes, hb-resource lets go by acknowledgements
    // (L2, L3).
    bool lets_go = true;
};

// ---- inputs

struct FrameArrived {  // authentic, decoded, whole
    LinkId link{};
    FrameHeader header;
    FrameBody body;
    std::optional<IpAddress> from;  // for people: where to look for who repeats frames
};
// An authentic part of a frame that is not whole (yet, or any more): it shows only that the link
// works.
struct PartHeard {
    LinkId link{};
    FrameHeader header;
};
struct CarrierChanged {
    std::string interface;
    bool carrier = false;
    bool missing = false;  // there is no such interface
};
// What the reply to a node's ping needs.
struct Pinged {
    std::uint32_t token = 0;
    IpAddress at;        // the address that is asked for, or one of this host
    MacAddress through;  // that node, or a proxy
};
// An ARP packet (or NDP, mapped onto the same fields: an advertisement is a reply whose sender is
// its target, a solicitation a request of its source) seen on an interface. The reply to a ping or
// SYN of a HolderTrial comes as a reply too.
struct ArpSeen {
    std::string interface;
    bool request = false;
    MacAddress sender_mac;
    IpAddress sender;  // 0.0.0.0 or :: in a probe
    IpAddress target;
    bool from_this_host = false;    // its MAC is one of ours
    bool asked_by_node = false;     // a node of this cluster asks who has `target`
    bool answered_by_node = false;  // ... or answers, and not just its kernel or a switch
    HolderAnswer counts_as = HolderAnswer::kProof;  // for the address `sender`
    bool is_ip_reply = false;                       // to a ping or SYN of a trial
    std::optional<Pinged> ping = {};                // if a node asks by a ping
};
// A ping node answered: a control for G8, as any packet from another host is.
struct ControlHeard {
    std::string interface;
};
// AskControl: this host has no gateway on the interface.
struct NoGateway {
    std::string interface;
};
// An answer to a SendPing, with our secret in it.
struct PingReply {
    std::uint32_t host = 0;
    std::uint64_t sequence = 0;
};
// A host to ping has an address now, or none any more.
struct PingHostKnown {
    std::uint32_t host = 0;
    bool known = false;
};
// The loop saw that this process handled nothing for so long (L5): finer than the core's own look
// at its deadlines.
struct StoodStill {
    Duration gap{};
};
struct ProbeFailed {  // the kernel refused to send it
    PlacedAddress where;
};
// ARP packets came that were not read (the kernel dropped them, or there were too many).
struct ArpMissed {};
// The configuration was read again.
struct NewTimings {
    Duration keepalive{};
    Duration deadtime{};
    Duration warntime{};
    Duration deadping{};
};
// A paced link has room for another frame, and not all topics are through.
struct LinkHasRoom {};
// Frames that came on this link were not taken; said at a bounded rate, while they come.
struct FramesRefused {
    LinkId link{};
    std::string from;
    std::string reason;
    std::uint64_t count = 0;  // since it was said last
};
// An authentic frame of Heartbeat itself came, of a node of ours (or of this one).
struct OldHeartbeatSeen {
    OldHeartbeat frame;
    LinkId link{};
    std::optional<IpAddress> from;
};
struct WitnessArrived {  // authentic
    FrameHeader header;
    WitnessFrame frame;
    bool is_by_group = false;  // as in ipc::WitnessSeen
};
struct MembershipGone {};  // channel closed and read to its end (X1)
// A fresh channel to hb-resource is there: answered by who runs Heartbeat itself, and
// CommReady, upon which it sends its Watch.
struct ResourceHere {};
struct ResourceGone {};

using CommInput =
    std::variant<StoodStill, FrameArrived, PartHeard, CarrierChanged, ArpSeen, ControlHeard,
                 NoGateway, ProbeFailed, ArpMissed, ipc::MembershipHello, ipc::PublishTopics,
                 MembershipGone, ResourceHere, ipc::Watch, ResourceGone, PingReply, PingHostKnown,
                 LinkHasRoom, FramesRefused, OldHeartbeatSeen, NewTimings, WitnessArrived,
                 ipc::AskWitness, ipc::WitnessSilent, ipc::SilenceLink, Parcel,
                 ipc::ConnectionPages>;

// ---- actions

struct SendFrame {  // on every link; the header's sequence is set, its parts are the shell's affair
    FrameHeader header;
    FrameBody body;
};
struct SendToWitness {  // beside every frame to the peers
    FrameHeader header;
    WitnessFrame frame;
};
// IPv6 addresses: by neighbour discovery. A solicitation, an advertisement to all nodes.
struct SendArpProbe {
    PlacedAddress where;
    // From an address of this host, as any host asks; else without a sender (RFC 5227).
    bool ordinary = false;
    // Straight to the gateway as well, whose proxy may answer a broadcast only after the window.
    bool asks_gateway = false;
};
struct SendHolderQuestion {
    PlacedAddress where;
    HolderQuestion question;
    // A ping that names the address goes to this node instead, by the kernel's way to it.
    std::optional<IpAddress> host = {};
};
struct SendArpAnswer {  // a claim: reply "address is at our MAC" to this target
    PlacedAddress where;
    MacAddress to;
    IpAddress to_ip;
    bool is_marked = false;  // G8, G14
    std::optional<Pinged> ping = {};
};
struct AskControl {  // ARP or NDP to the gateway (or a ping): anything that makes another host
                     // speak
    std::string interface;
};
struct SendPing {
    std::uint32_t host = 0;  // counted through all ping nodes, in the order of ha.cf
    std::uint64_t sequence = 0;
};
struct RememberGeneration {  // for the master to keep on disk
    NodeId peer{};
    std::uint64_t generation = 0;
};
struct RememberPing {  // the same: it has answered
    std::string name;
};
struct NameTaken {};  // another host is this node, and was it before: nothing may run here

using CommAction =
    std::variant<SendFrame, SendToWitness, SendArpProbe, SendHolderQuestion, SendArpAnswer,
                 AskControl, SendPing, RememberGeneration, NameTaken, RememberPing,
                 ipc::CommToMembership, ipc::CommToResource, Event, Parcel>;

struct CommStats {
    std::uint64_t sent = 0, received = 0, duplicates = 0, stale = 0, replayed = 0,
                  foreign_cluster = 0, own_echo = 0, malformed = 0, unproven = 0;
};

class CommCore {
  public:
    CommCore(CommSettings settings, MonoTime now);
    ~CommCore();
    CommCore(CommCore&&) noexcept;
    CommCore& operator=(CommCore&&) noexcept;

    void handle(const CommInput& input, MonoTime now, std::vector<CommAction>& out);
    // Is it about no address of ours? Then all that it says is noted (something is heard there),
    // and it need not be handled: most of what a busy network carries.
    [[nodiscard]] bool overhears(const ArpSeen& arp);
    // To be called at or after next_deadline(); early calls are harmless. Where concludes(now) is
    // true, everything that can be read has to be handed in before: an answer that waits in a
    // socket buffer is no silence.
    void on_deadline(MonoTime now, std::vector<CommAction>& out);
    [[nodiscard]] bool concludes(MonoTime now) const;
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none
    [[nodiscard]] const CommStats& stats() const;
    // Since when a peer that we hear lacks a topic of ours and gets none; kNever: none lacks any.
    [[nodiscard]] MonoTime lacking_since() const;

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace hb::comm
