// AnnounceSchedule: when which address is announced. Pure.
//
// An address is announced at once and again at kAnnounceTimes: switches and hosts miss the first
// while they learn, and a port behind a spanning tree passes nothing for half a minute. IPv4 has
// two forms of it, and some hosts believe only one of them. The first form of every address goes
// before the second form of any, and both before repetitions; while more addresses are on their way
// (more_to_come), second forms wait for them. The first repetition has the first form only, since
// switches with ARP inspection shut a port at 15 packets a second.
//
// Some networks drop gratuitous ARP, so an ordinary question from the address takes the place of
// one packet of each repetition. A router learns from a question for its own address. A fabric that
// answers from a table floods one for the subnet's broadcast address, which no host has.
//
// No turn has more than kPacketsPerTurn small packets, a third of what a link of 1 Gbit/s carries
// in kAnnounceTurn. Where a link is slower, the announcer's send buffer fills and says so: what did
// not leave is due again with the next turn (postpone).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "daemons/lib/shared/addresses/address_agent.hpp"

namespace hb::resource {

// Since the first one.
inline constexpr Duration kAnnounceTimes[] = {0ms, 200ms, 1200ms, 2s, 5s, 15s, 35s, 60s};
// Of a quiet address (L13). The second round is for a first packet that is lost.
inline constexpr std::size_t kBriefRounds = 2;
inline constexpr std::size_t kPacketsPerTurn = 256;
inline constexpr Duration kAnnounceTurn = 1ms;
// At most so long does a second form wait for other addresses: about twice what adding a thousand
// takes. With less, second forms would delay the first forms of the last addresses.
inline constexpr Duration kSecondFormWaits = 100ms;

enum class AnnounceForm : std::uint8_t { kFirst, kSecond, kBoth, kNeither };  // IPv6: only kFirst

struct DueAnnounce {
    Announce announce;
    AnnounceForm form{};
    std::optional<IpAddress> asked = {};  // by an ordinary question
};

class AnnounceSchedule {
  public:
    // Again: from the beginning.
    void start(const Announce& announce, MonoTime now);
    void stop(const IpAddress& address);
    void more_to_come(bool more) { more_to_come_ = more; }

    // What is to be announced now, at most kPacketsPerTurn.
    [[nodiscard]] std::vector<DueAnnounce> take_due(MonoTime now);
    // The last `count` of what take_due() gave just now could not leave: due again, before others.
    void postpone(std::size_t count);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none

  private:
    enum class Rank : std::uint8_t { kFirst, kSecond, kAgain };
    static constexpr Rank kRanks[] = {Rank::kFirst, Rank::kSecond, Rank::kAgain};
    struct Entry {
        Announce announce;
        MonoTime begun{};
        Rank rank{};
        std::size_t round = 0;  // next index of kAnnounceTimes
    };
    using Place = std::tuple<Rank, MonoTime, IpAddress, int>;
    using Key = std::pair<IpAddress, int>;  // on that link
    // To its next announcement. False: there is none.
    [[nodiscard]] static bool advance(Entry& entry);
    [[nodiscard]] static DueAnnounce packets_of(const Entry& entry);
    [[nodiscard]] const Place* next_of(Rank rank) const;
    [[nodiscard]] MonoTime due(const Place& place) const;
    [[nodiscard]] static Place place(const Entry& entry);
    void forget(std::map<Key, Entry>::iterator at);

    std::map<Key, Entry> entries_;
    std::set<Place> queue_;
    std::vector<Entry> taken_;  // by the newest take_due(), as they were
    MonoTime next_turn_ = kNever;
    bool more_to_come_ = false;
};

}  // namespace hb::resource
