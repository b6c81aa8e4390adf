// HolderTrial: does a host have the address, or does the network answer for it from a table (G8)?
// Pure.
//
// An answer to a broadcast only names a MAC address, and the trial then asks that one. The answer
// stands, unless the network is caught: it answers a broadcast although that MAC address is silent,
// or it answers for a made-up MAC address as well. A lost or late packet therefore errs towards "in
// use". An ARP answer does not say which question it belongs to, so the questions take turns.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"

namespace hb {

enum class HolderAnswer : std::uint8_t {
    kProof,     // an announcement, a node's marked answer, or the reply to a ping or SYN
    kToNobody,  // to a question without a sender address
    kToHost,    // to a question from an address of this host
    kOfProxy,   // from a device that is known to answer for others
};

struct HolderQuestion {
    enum class Form : std::uint8_t { kFromNobody, kFromHost, kPing, kSyn };
    Form form{};
    MacAddress to;
    bool operator==(const HolderQuestion&) const = default;
};

// No card has it, because it is locally administered.
inline constexpr MacAddress kDecoyMac{{0x0a, 'h', 0, 0, 0, 1}};

class HolderTrial {
  public:
    // No other question for the address may be sent until the trial is over.
    HolderTrial(const MacAddress& named, HolderAnswer first, Duration window, MonoTime now);

    void heard(const MacAddress& by, HolderAnswer answer, MonoTime now);
    // Returns the questions that are due.
    [[nodiscard]] std::vector<HolderQuestion> step(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const { return next_; }

    [[nodiscard]] const MacAddress& named() const { return named_; }
    [[nodiscard]] MonoTime answered() const { return answered_; }
    [[nodiscard]] bool is_over() const { return turn_ == Turn::kOver; }
    [[nodiscard]] bool is_proved() const { return is_proved_; }

    // ---- when it is over
    [[nodiscard]] bool is_in_use() const { return is_proved_ || !is_caught(); }
    // ARP and NDP do not show whether a host is alive there.
    [[nodiscard]] bool is_caught() const;
    [[nodiscard]] bool is_decoy_answered() const { return is_caught() && !own_.empty(); }

  private:
    enum class Turn : std::uint8_t { kPause, kNamed, kControl, kOver };

    MacAddress named_;
    Duration window_;
    Turn turn_ = Turn::kPause;
    unsigned sent_ = 0;  // in this turn
    MonoTime next_;
    MonoTime answered_;
    bool is_proved_ = false;
    bool is_proxy_ = false;
    std::set<HolderAnswer> own_;      // in the turn of the named MAC address
    std::set<HolderAnswer> control_;  // in the turn after it
};

}  // namespace hb
