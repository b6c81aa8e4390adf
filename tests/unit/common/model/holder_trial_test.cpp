#include "common/model/holder_trial.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <optional>

#include "common/wire/arp_packet.hpp"

namespace hb {
namespace {

using enum HolderAnswer;
using Form = HolderQuestion::Form;
using Network = std::function<std::optional<HolderAnswer>(const HolderQuestion&)>;

constexpr Duration kWindow = 200ms;
constexpr MacAddress kNamed{{2, 0, 0, 0, 0, 9}};

bool is_ip(const HolderQuestion& q) {
    return q.form == Form::kPing || q.form == Form::kSyn;
}

std::optional<HolderAnswer> arp_if(bool answers, const HolderQuestion& q) {
    if (!answers || is_ip(q)) return std::nullopt;
    return q.form == Form::kFromNobody ? kToNobody : kToHost;
}

// The answer to the question number `lost` never comes.
bool is_in_use(const Network& network, Duration delay, int lost) {
    HolderTrial trial(kNamed, kToHost, kWindow, MonoTime{100s});
    std::multimap<MonoTime, HolderAnswer> answers;
    int asked = 0;
    while (!trial.is_over()) {
        if (!answers.empty() && answers.begin()->first <= trial.next_deadline()) {
            trial.heard(kNamed, answers.begin()->second, answers.begin()->first);
            answers.erase(answers.begin());
            continue;
        }
        const MonoTime now = trial.next_deadline();
        for (const HolderQuestion& question : trial.step(now))
            if (const auto answer = network(question); asked++ != lost && answer)
                answers.emplace(now + delay, *answer);
    }
    return trial.is_in_use();
}

TEST(HolderTrial, JudgesEachNetworkInSpiteOfDelaysAndALostPacket) {
    struct Row {
        const char* name;
        bool is_in_use;
        Network network;
    };
    const auto replies_to = [](Form form) {
        return [form](const HolderQuestion& q) {
            return q.form == form ? std::optional(kProof) : arp_if(true, q);
        };
    };
    const std::vector<Row> rows = {
        {"a host behind a firewall", true,
         [](const auto& q) { return arp_if(q.to != kDecoyMac, q); }},
        {"a host that has just vanished", true, [](const auto& q) { return arp_if(false, q); }},
        {"a table for broadcasts", false,
         [](const auto& q) { return arp_if(q.to == wire::kBroadcastMac, q); }},
        {"a table for any MAC", false, [](const auto& q) { return arp_if(true, q); }},
        {"behind it, a host that answers pings", true, replies_to(Form::kPing)},
        {"behind it, a host that answers SYNs", true, replies_to(Form::kSyn)},
        {"a table for ordinary questions", false,
         [](const auto& q) { return arp_if(q.form == Form::kFromHost, q); }},
        {"behind that one, a host with a firewall", true,
         [](const auto& q) { return arp_if(q.form == Form::kFromHost || q.to == kNamed, q); }},
        {"a gateway with proxy ARP", false,
         [](const auto& q) {
             return q.form == Form::kFromHost && q.to != kDecoyMac ? std::optional(kOfProxy)
                                                                   : std::nullopt;
         }},
        {"a gateway that has the address", true, [](const auto& q) {
             return q.form == Form::kFromHost ? std::optional(kOfProxy) : arp_if(q.to == kNamed, q);
         }}};
    for (const Row& row : rows)
        for (const Duration delay : {0ms, 1ms, 60ms, 149ms})
            for (int lost = -1; lost < 12; ++lost)
                EXPECT_EQ(is_in_use(row.network, delay, lost), row.is_in_use)
                    << row.name << ", after " << to_string(delay) << ", without answer " << lost;
}

TEST(HolderTrial, OnlyAProofCountsAfterItsEnd) {
    HolderTrial trial(kNamed, kOfProxy, kWindow, MonoTime{100s});
    while (!trial.is_over())
        std::ignore = trial.step(trial.next_deadline());
    trial.heard(kNamed, kToNobody, MonoTime{101s});
    EXPECT_FALSE(trial.is_in_use());
    trial.heard(kNamed, kProof, MonoTime{101s});
    EXPECT_TRUE(trial.is_in_use());
}

}  // namespace
}  // namespace hb
