// What hb-comm knows of links and ping nodes. The status includes these values whole.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"

namespace hb::ipc {

enum class LinkFault : std::uint8_t {
    kNone,
    kSilent,     // nothing for the peer's deadtime
    kNoCarrier,  // our interface lost its carrier, or is down
    kOneWayOut,  // we hear the peer on this link, it does not hear this node on it
};
HB_VALUES(LinkFault, kNone, kOneWayOut)

// Of one link to one peer.
struct LinkState {
    bool up = false;
    LinkFault fault = LinkFault::kNone;
    std::string detail;       // for people, may be empty
    std::uint32_t flaps = 0;  // so often it died lately; from kLinkFlaps on it flaps
    HB_FIELDS(LinkState, HB_F(up), HB_F(fault), HB_F(detail), HB_F(flaps))
};
inline constexpr std::uint32_t kLinkFlaps = 3;

// How well one link to one peer works.
struct LinkQuality {
    std::optional<Duration> round_trip;       // smoothed
    std::uint32_t judged = 0;                 // of the peer's newest frames, so many are judged,
    std::uint32_t lost = 0;                   // and so many of them did not come on this link
    std::optional<std::uint32_t> lost_there;  // of ours, in percent, says the peer
    HB_FIELDS(LinkQuality, HB_F(round_trip), HB_F(judged), HB_F(lost),
              HB_F(lost_there, Within{0, 100}))
};
inline std::string_view fault(const LinkQuality& link) {
    return link.lost > link.judged ? "lost: more packets were lost than were counted in total" : "";
}

// About once a second.
struct LinkMeasured {
    NodeId peer{};
    LinkId link{};
    std::optional<MonoTime> heard;  // newest
    LinkQuality quality;
    std::string trouble;  // for people, may be empty
    // Frames come on the link and are not taken, and why; empty: there are none.
    std::string refused;
    HB_MESSAGE(LinkMeasured, link_measured, HB_F(peer), HB_F(link), HB_F(heard),
               HB_F(quality, Spread{}), HB_F(trouble), HB_F(refused))
};

// How well a ping node answers.
struct PingQuality {
    std::optional<Duration> round_trip;  // smoothed
    std::uint32_t asked = 0;             // of the newest requests, so many are judged,
    std::uint32_t lost = 0;              // and so many of them got no answer
    std::string detail;                  // for people, may be empty
    HB_FIELDS(PingQuality, HB_F(round_trip), HB_F(asked), HB_F(lost), HB_F(detail))
};
inline std::string_view fault(const PingQuality& ping) {
    return ping.lost > ping.asked ? "lost: more pings were lost than were sent" : "";
}

}  // namespace hb::ipc
