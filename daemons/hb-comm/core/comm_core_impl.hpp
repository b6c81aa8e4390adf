// The state of CommCore and its parts; for comm_core*.cpp only.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/log/rate_limiter.hpp"
#include "common/model/node_map.hpp"
#include "common/model/node_set.hpp"
#include "common/wire/peer_order.hpp"
#include "common/wire/send_times.hpp"
#include "daemons/hb-comm/compat/old_heartbeats.hpp"
#include "daemons/hb-comm/core/address_watch.hpp"
#include "daemons/hb-comm/core/comm_core.hpp"
#include "daemons/hb-comm/core/ping_watch.hpp"
#include "daemons/hb-comm/links/announced_deadtimes.hpp"
#include "daemons/hb-comm/links/clock_gap.hpp"
#include "daemons/hb-comm/links/frame_news.hpp"
#include "daemons/hb-comm/links/link_figures.hpp"
#include "daemons/hb-comm/links/link_losses.hpp"
#include "daemons/hb-comm/links/link_silence.hpp"
#include "daemons/hb-comm/links/link_watch.hpp"
#include "daemons/hb-comm/links/own_topics.hpp"
#include "daemons/hb-comm/links/page_queue.hpp"
#include "daemons/hb-comm/links/peer_topics.hpp"
#include "daemons/hb-comm/links/transmit_timer.hpp"
#include "daemons/hb-comm/links/witness_link.hpp"

namespace hb::comm {

using wire::Life;
using wire::life_of;
using wire::PeerOrder;
using wire::SendTimes;

struct Peer {
    PeerOrder order;
    PeerTopics topics;
    FrameNews news;
    std::map<LinkId, IpAddress> sends_from;
    // Why frames that may be its own are refused, and when that was last.
    std::map<LinkId, std::pair<std::string, MonoTime>> refused;
    MonoTime received = kNever;   // newest good frame
    bool named_as_heard = false;  // in our newest frame
    // The first of its present life that came when we had been here for a while; 0: none yet.
    std::uint64_t heard_by_us_alone = 0;
    // Since when good frames come without ever echoing our session: a recording, or a peer that
    // does not hear us.
    std::optional<MonoTime> unproven_since;
    std::uint64_t acknowledged = 0;  // newest of our sequences in this session
    Duration round_trip{};
    MonoTime lacking_since = kForever;  // a topic of ours, and has got none of them since
};

struct CommCore::Impl {
    using Out = std::vector<CommAction>;

    Impl(CommSettings s, MonoTime now);

    // ---- inputs

    void take(const StoodStill& gap, MonoTime now, Out& out);
    void take(const FrameArrived& arrived, MonoTime now, Out& out);
    void take(const PartHeard& part, MonoTime now, Out& out);
    void take(const CarrierChanged& changed, MonoTime now, Out& out);
    void take(const ArpSeen& arp, MonoTime now, Out& out);
    void take(const ControlHeard& control, MonoTime now, Out& out);
    void take(const NoGateway& missing, MonoTime now, Out& out);
    void take(const ProbeFailed& failed, MonoTime now, Out& out);
    void take(const ArpMissed& missed, MonoTime now, Out& out);
    void take(const ipc::MembershipHello& hello, MonoTime now, Out& out);
    void take(const ipc::PublishTopics& topics, MonoTime now, Out& out);
    void take(const MembershipGone& gone, MonoTime now, Out& out);
    void take(const ResourceHere& here, MonoTime now, Out& out);
    void take(const ipc::Watch& watch, MonoTime now, Out& out);
    void take(const ResourceGone& gone, MonoTime now, Out& out);
    void take(const PingReply& reply, MonoTime now, Out& out);
    void take(const PingHostKnown& host, MonoTime now, Out& out);
    void take(const LinkHasRoom& room, MonoTime now, Out& out);
    void take(const OldHeartbeatSeen& seen, MonoTime now, Out& out);
    void take(const NewTimings& timings, MonoTime now, Out& out);
    void take(const FramesRefused& m, MonoTime now, Out& out);
    void take(const ipc::WitnessSilent& silent, MonoTime, Out& out) { to_membership(silent, out); }
    void take(const WitnessArrived& arrived, MonoTime now, Out& out);
    void take(const ipc::AskWitness& ask, MonoTime now, Out& out);
    void take(const ipc::SilenceLink& wanted, MonoTime now, Out& out);
    void take(const Parcel& parcel, MonoTime now, Out& out);
    void take(const ipc::ConnectionPages& fresh, MonoTime now, Out& out);

    // ---- frames in

    Peer* sender_of(LinkId link, const FrameHeader& header, MonoTime now, Out& out);
    void complain_of_twin(MonoTime now, Out& out);
    [[nodiscard]] bool is_of_a_twin(const FrameArrived& arrived) const;
    [[nodiscard]] bool has_just_started(MonoTime now) const;
    void good_frame(NodeId node, const FrameArrived& arrived, const Heard* echo, MonoTime now,
                    Out& out);
    void link_heard(NodeId node, LinkId link, MonoTime now);
    static void prove(Peer& peer, bool fresh, MonoTime now);
    [[nodiscard]] bool may_count(const Peer& peer, MonoTime now) const;
    // The links on which it is heard, as far as what comes may count.
    [[nodiscard]] std::uint32_t heard_on(NodeId node, MonoTime now) const;
    bool keep_topics(Peer& peer, const std::vector<TopicUpdate>& topics);
    std::optional<MonoTime> acknowledge(Peer& peer, const Heard& echo, MonoTime now);
    void tell(std::vector<ipc::FrameSeen>& seen, Out& out) const;
    // What waits to be told, and has waited long enough.
    void tell_what_waited(MonoTime now, Out& out);
    void expect_answers(MonoTime now);
    [[nodiscard]] FrameNews::Pace pace() const;
    [[nodiscard]] bool tells_resource_itself() const;
    void complain(NodeId of, const char* id, std::string text, MonoTime now, Out& out);
    void count_refused(const FrameArrived& arrived, PeerOrder::Verdict verdict, MonoTime now,
                       Out& out);

    // ---- frames out

    void transmit(MonoTime now, Out& out);
    [[nodiscard]] FrameHead head(MonoTime now) const;
    [[nodiscard]] NodeSet heard_peers(MonoTime now) const;
    void update_lacking(const NodeSet& heard, MonoTime now);
    [[nodiscard]] bool may_send_pages(MonoTime now) const;

    // ---- frames of Heartbeat itself (G11)

    void old_heartbeats_due(MonoTime now, Out& out);

    // ---- neighbours

    void stood_still(Duration how_long, bool whole_host, MonoTime now, Out& out);
    void say_that_we_listen(MonoTime now, Out& out);
    [[nodiscard]] MonoTime say_due() const;
    void settle_links(MonoTime now, bool timed, Out& out);
    void measure_links(bool awake, MonoTime now, Out& out);
    void tell_refused(NodeId peer, MonoTime now, Out& out);
    [[nodiscard]] std::string refused_on(NodeId peer, LinkId link, MonoTime now) const;
    void to_membership(ipc::CommToMembership message, Out& out) const {
        if (membership_here) out.emplace_back(std::move(message));
    }
    void to_resource(ipc::CommToResource message, Out& out) const {
        if (resource_here) out.emplace_back(std::move(message));
    }
    void pass_on(std::vector<AddressAction>& actions, MonoTime now, Out& out);
    void pass_on(std::vector<PingAction>& actions, Out& out) const;
    [[nodiscard]] const std::string& name(NodeId n) const { return settings.node_names[rank(n)]; }

    void wake(MonoTime now, Out& out) {
        if (const auto missed = gap.woken(now)) stood_still(*missed, false, now, out);
        tell_what_waited(now, out);
    }
    void sleep(MonoTime now) { gap.sleeps(now, next_deadline()); }
    [[nodiscard]] MonoTime next_deadline() const {
        MonoTime next = std::min({timer.next_deadline(), silence_due(), say_due()});
        const FrameNews::Pace pace = this->pace();
        for (const auto& [node, peer] : peers)
            next = std::min(next, peer.news.next_deadline(pace));
        return next;
    }
    // When something may be concluded from what did not come.
    [[nodiscard]] MonoTime silence_due() const {
        return std::min({links.next_deadline(), addresses.next_deadline(), pings.next_deadline(),
                         old_heartbeats.next_deadline()});
    }

    CommSettings settings;
    CommStats stats;
    NodeMap<Peer> peers;
    OwnTopics own;
    SendTimes times;
    AnnouncedDeadtimes announced;
    LinkWatch links;
    std::optional<WitnessLink> witness;  // none is configured
    LinkFigures figures;
    LinkLosses losses;
    LinkSilence silence;
    MonoTime silent_until = kNever;  // D25
    std::vector<Parcel> parcels;     // they follow the next frame
    PageQueue pages;
    MonoTime measure_next{};
    AddressWatch addresses;
    PingWatch pings;
    OldHeartbeats old_heartbeats;
    MonoTime listens_since;
    TransmitTimer timer;
    ClockGap gap;
    std::optional<MonoTime> gap_noticed;  // newest
    MonoTime say_next{};                  // that we listen
    bool membership_here = false;
    bool resource_here = false;
    log::RateLimiter complaints{60s};  // by event, and by peer where it names one
};

}  // namespace hb::comm
