// The rules of a drain, in the language of nftables. Pure.
//
// Each host records the SYN of every new connection. The new host passes all other TCP packets on
// to the old one, and the old host passes the recorded connections on to the new one. The socket
// table would not do instead, because it does not know of DNAT and SYN cookies.
//
// All tables have the flag `owner`: they end with this process, and outlast `nft flush ruleset`.
#pragma once

#include <string>
#include <string_view>

#include "daemons/helpers/hb-drain/plan.hpp"

namespace hb::drain {

// On the new host these rules work at once. On the old host they only take the probes back.
[[nodiscard]] std::string first_rules(const Plan& plan);
// With these, the old host names the addresses in no ARP packet. They are empty without IPv4.
[[nodiscard]] std::string rules_of_silence(const Plan& plan);
// With these, it accepts no new connection.
[[nodiscard]] std::string rules_to_hand_on(const Plan& plan);
// With these, the old host learns when the new one resets its own connections.
[[nodiscard]] std::string rules_for_own_resets(const Plan& plan);
// The answer to this command says whether a new connection could not be recorded.
[[nodiscard]] std::string question_whether_full(const Plan& plan);
[[nodiscard]] bool says_full(std::string_view answer);

}  // namespace hb::drain
