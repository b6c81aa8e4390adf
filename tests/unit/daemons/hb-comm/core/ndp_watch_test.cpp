// The address watch over IPv6: what counts as an answer and as a probe, by the packets themselves.
#include <gtest/gtest.h>

#include "common/model/probe_window.hpp"
#include "common/wire/arp_packet.hpp"
#include "daemons/hb-comm/core/address_watch.hpp"
#include "daemons/hb-comm/core/ndp_seen.hpp"

namespace hb::comm {
namespace {

IpAddress ip(const char* text) {
    return *IpAddress::parse(text);
}
const PlacedAddress kVip{ip("2001:db8::5"), "eth0"};
const MacAddress kTheirs{{2, 0, 0, 0, 0, 9}}, kVirtual{{2, 0, 0, 0, 0, 8}};
const MacAddress kMark = wire::askers_mark(1);

wire::NdpPacket advertisement(const char* of, std::optional<MacAddress> names = kTheirs) {
    wire::NdpPacket packet = wire::ndp_announcement(kTheirs, ip(of), false);
    packet.link_address = names;
    return packet;
}

struct Row {
    const char* name;
    wire::NdpPacket packet;
    bool answer;  // G8: remembered for d
    bool probe;   // G9: makes who probes withdraw
    MacAddress by = kTheirs;
    bool stranger = false;  // who may want it, too: a claim answers him
};

const Row kRows[] = {
    {"advertised", advertisement("2001:db8::5"), true, false},
    {"advertised, at another MAC", advertisement("2001:db8::5", kVirtual), true, false, kVirtual},
    {"advertised without a MAC", advertisement("2001:db8::5", std::nullopt), true, false},
    {"another one advertised", advertisement("2001:db8::6"), false, false},
    {"a node's probe", wire::ndp_probe(ip("2001:db8::5"), kMark), false, true},
    {"a node's probe for another one", wire::ndp_probe(ip("2001:db8::6"), kMark), false, false},
    {"a node's question", wire::ndp_question(kTheirs, ip("fe80::9"), ip("2001:db8::5"), kMark),
     false, true},
    {"a stranger's probe", wire::ndp_probe(ip("2001:db8::5")), false, false, kTheirs, true},
    {"somebody looks for it", wire::ndp_question(kTheirs, ip("fe80::9"), ip("2001:db8::5")), false,
     false},
    {"somebody asks from it", wire::ndp_question(kTheirs, ip("2001:db8::5"), ip("2001:db8::1")),
     true, false},
};

TEST(NdpWatch, WhatCountsAsAnAnswer) {
    for (const Row& row : kRows) {
        SCOPED_TRACE(row.name);
        std::vector<AddressAction> out;
        MonoTime now{100s};
        AddressWatch watch(node_id(1), 1s);
        watch.carrier("eth0", true, now, out);
        watch.watch({.claims = {}, .probes = {kVip}}, now, out);
        ArpSeen seen = arp_of(row.packet, kTheirs, "eth0");
        seen.asked_by_node = row.packet.mark == kMark;
        watch.arp(seen, now, out);
        now += probe_interval(1s);
        watch.on_deadline(now, out);
        std::optional<ipc::ProbeStatus> last;
        for (const AddressAction& action : out)
            if (const auto* status = std::get_if<ipc::ProbeStatus>(&action)) last = *status;
        ASSERT_TRUE(last);
        EXPECT_EQ(last->answered.has_value(), row.answer);
        if (row.answer) {
            EXPECT_EQ(last->by, row.by);
        }
        EXPECT_EQ(last->crossed, row.probe);
    }
}

TEST(NdpWatch, AClaimAnswersProbesAndNothingElse) {
    for (const Row& row : kRows) {
        SCOPED_TRACE(row.name);
        std::vector<AddressAction> out;
        const MonoTime now{100s};
        AddressWatch watch(node_id(1), 1s);
        watch.carrier("eth0", true, now, out);
        watch.watch({.claims = {kVip}}, now, out);
        out.clear();
        ArpSeen seen = arp_of(row.packet, kTheirs, "eth0");
        seen.asked_by_node = row.packet.mark == kMark;
        watch.arp(seen, now, out);
        const bool wants = row.probe || row.stranger;
        ASSERT_EQ(out.size(), wants || row.answer ? 1U : 0U);
        if (wants) {
            EXPECT_EQ(std::get<SendArpAnswer>(out[0]).where, kVip);
        }
        if (row.answer) {
            EXPECT_EQ(std::get<ipc::AddressConflict>(out[0]).by, row.by);
        }
    }
}

}  // namespace
}  // namespace hb::comm
