#include <gtest/gtest.h>

#include "tests/unit/tools/control/scene.hpp"
#include "tools/hactl/diagnose/net_filter.hpp"
#include "tools/hactl/diagnose/net_packets.hpp"
#include "tools/hactl/diagnose/net_report.hpp"

namespace hb::hactl {
namespace {

using Bytes = std::vector<std::uint8_t>;

// From 10.0.0.2 to port 694 with "hi"; padded by the network card.
const Bytes kV4 = {0x45, 0, 0,   30,   0,    0,    0x40, 0, 64, 17, 0, 0,   10,  0, 0, 2, 10,
                   0,    0, 255, 0x27, 0x10, 0x02, 0xb6, 0, 10, 0,  0, 'h', 'i', 0, 0, 0};
Bytes v6() {
    Bytes packet = {0x60, 0, 0, 0, 0, 10, 17, 1};
    for (const int last : {2, 3}) {
        packet.insert(packet.end(), {0xfe, 0x80});
        packet.insert(packet.end(), 13, 0);
        packet.push_back(static_cast<std::uint8_t>(last));
    }
    packet.insert(packet.end(), kV4.begin() + 20, kV4.begin() + 30);
    return packet;
}

TEST(NetPackets, HeartbeatsOfBothFamilies) {
    const auto v4 = udp_to(694, kV4);
    ASSERT_TRUE(v4);
    EXPECT_EQ(v4->from.to_string(), "10.0.0.2");
    EXPECT_EQ(Bytes(v4->payload.begin(), v4->payload.end()), (Bytes{'h', 'i'}));
    const Bytes six = v6();
    const auto found = udp_to(694, six);
    ASSERT_TRUE(found);
    EXPECT_EQ(found->from.to_string(), "fe80::2");
    EXPECT_EQ(Bytes(found->payload.begin(), found->payload.end()), (Bytes{'h', 'i'}));
}

TEST(NetPackets, NothingElse) {
    EXPECT_FALSE(udp_to(695, kV4));
    EXPECT_FALSE(udp_to(694, {}));
    for (std::size_t size = 0; size < 30; size++)
        EXPECT_FALSE(udp_to(694, std::span(kV4).first(size))) << size;
    const Bytes six = v6();
    for (std::size_t size = 0; size < six.size(); size++)
        EXPECT_FALSE(udp_to(694, std::span(six).first(size))) << size;
    struct Change {
        std::size_t at;
        std::uint8_t to;
    };
    for (const auto& [at, to] : {Change{0, 0x55}, Change{0, 0x44}, Change{0, 0x4f}, Change{9, 6},
                                 Change{6, 0x20}, Change{7, 1}, Change{25, 7}, Change{25, 11}}) {
        Bytes packet = kV4;
        packet[at] = to;
        EXPECT_FALSE(udp_to(694, packet)) << at << " " << int{to};
    }
}

TEST(NetFilter, WhatDropsOrNamesThePort) {
    const auto lines = filter_lines(R"(table ip nat {
	chain POSTROUTING {
		type nat hook postrouting priority srcnat; policy accept;
		udp dport 694 drop
	}
}
table inet filter {
	set blocked {
		type ipv4_addr
		elements = { 694 }
	}
	chain input {
		type filter hook input priority filter; policy drop;
		iifname "lo" accept
		ip saddr 10.0.0.2 udp dport { 694, 695 } accept
		iifname "eth1" udp dport 694 counter packets 12 bytes 3000 drop
		tcp dport 6942 drop
		counter packets 5 bytes 420 reject
	}
	chain output {
		type filter hook output priority filter; policy drop;
		udp dport 694 drop
	}
}
)",
                                    694);
    EXPECT_EQ(lines,
              (std::vector<FilterLine>{
                  {"inet filter input", "policy drop", true},
                  {"inet filter input", "ip saddr 10.0.0.2 udp dport { 694, 695 } accept", false},
                  {"inet filter input",
                   "iifname \"eth1\" udp dport 694 counter packets 12 bytes 3000 drop", true},
                  {"inet filter input", "counter packets 5 bytes 420 reject", true}}));
    EXPECT_TRUE(filter_lines("", 694).empty());
    EXPECT_TRUE(filter_lines("table inet x {\n\tchain y {\n\t\tudp dport 694 drop\n", 694).empty());
}

const MacAddress kMac = *MacAddress::parse("52:54:00:00:00:02");
const MacAddress kStranger = *MacAddress::parse("52:54:00:00:00:99");

// node1 runs 10.0.0.5, node2 runs 10.0.0.6, all is well.
NetFacts well() {
    NetFacts facts;
    facts.node = "node1";
    facts.seconds = 2;
    facts.status = control::two_nodes();
    GroupSummary& second = facts.status->groups[1];
    second.state = GroupState::kRunning;
    second.by_node[control::kB] = GroupState::kRunning;
    facts.status->nodes[1].links.resize(1);
    facts.addresses = {{"10.0.0.5", "10.0.0.5", {"eth0:0"}, "eth0", "", {}},
                       {"10.0.0.6", "10.0.0.6", {}, "eth0", "", {kMac}},
                       {"192.0.2.1",
                        "10.0.0.6",
                        {},
                        "",
                        "this host has no interface in the same subnet as the address",
                        {}}};
    facts.nodes_at = {{kMac, "node2"}};
    facts.media = {{.name = "eth0",
                    .interface = "eth0",
                    .port = 694,
                    .sent = 2,
                    .senders = {{"10.0.0.2", "node2", {{1, 2}}, {}}}}};
    return facts;
}

TEST(NetReport, CallsAGroupByItsLabel) {
    NetFacts facts = well();
    if (facts.status) facts.status->groups[0].label = "web";
    EXPECT_TRUE(report(facts).text.contains("  10.0.0.5: group web, running on node1\n"));
}

TEST(NetReport, AllIsWell) {
    const NetReport found = report(well());
    EXPECT_EQ(found.troubles, 0U);
    EXPECT_EQ(
        found.text,
        "This is node1.\n"
        "\n"
        "Addresses\n"
        "  10.0.0.5: group 10.0.0.5, running on node1\n"
        "    the address is configured on this node, on eth0:0\n"
        "    no other host on eth0 answers at this address\n"
        "  10.0.0.6: group 10.0.0.6, running on node2\n"
        "    the address is not configured on this node\n"
        "    the address is in use on eth0 by 52:54:00:00:00:02 (node2)\n"
        "  192.0.2.1: group 10.0.0.6, running on node2\n"
        "    the address is not configured on this node\n"
        "    other hosts were not probed: this host has no interface in the same subnet as the "
        "address\n"
        "\n"
        "Heartbeat packets captured in 2.0 s\n"
        "  eth0, udp/694\n"
        "    2 packets sent by this node\n"
        "    2 heartbeats received from 10.0.0.2 (node2), signed with key 1\n"
        "\n"
        "Packet filter of this host\n"
        "    found no nftables rule for the heartbeat port, and no rule that drops all packets\n"
        "    this check does not examine nftables sets, maps, or jumps to other chains\n");
}

TEST(NetReport, NamesEachTrouble) {
    struct Case {
        const char* what;
        void (*spoil)(NetFacts& facts);
        const char* line;
    };
    for (const auto& [what, spoil, line] : {
             Case{"the address was taken away", [](NetFacts& f) { f.addresses[0].here.clear(); },
                  "the address is missing from this node, although its group is running here"},
             Case{"the peer has ours, too", [](NetFacts& f) { f.addresses[0].answered = {kMac}; },
                  "another host on eth0 is also using this address: 52:54:00:00:00:02 (node2)"},
             Case{"we have the peer's",
                  [](NetFacts& f) {
                      f.addresses[1].here = {"eth0"};
                      f.addresses[1].answered.clear();
                  },
                  "the address is configured on this node, on eth0, although its group is running "
                  "on another node"},
             Case{"two others have it",
                  [](NetFacts& f) { f.addresses[1].answered = {kMac, kStranger}; },
                  "more than one host on eth0 is using this address: 52:54:00:00:00:02 (node2), "
                  "52:54:00:00:00:99"},
             Case{"nobody has it", [](NetFacts& f) { f.addresses[1].answered.clear(); },
                  "no host on eth0 answers at this address, although its group is running"},
             Case{"filtered here",
                  [](NetFacts& f) { f.status->nodes[1].links[0].state.up = false; },
                  "packets arrive on eth0 from node2, but do not reach the hb-comm daemon. "
                  "Something on this "
                  "host, probably a firewall, drops incoming udp/694"},
             Case{"filtered elsewhere",
                  [](NetFacts& f) {
                      f.status->nodes[1].links[0].state.up = false;
                      f.media[0].senders.clear();
                  },
                  "no valid heartbeat was received from node2: either the node is not sending, or "
                  "the network drops its packets"},
             Case{"it does not hear us",
                  [](NetFacts& f) {
                      f.status->nodes[1].links[0].state.up = false;
                      f.status->nodes[1].links[0].state.fault = ipc::LinkFault::kOneWayOut;
                      f.status->nodes[1].links[0].state.detail =
                          "node2 does not receive this node's heartbeats on eth0";
                  },
                  "node2 does not receive this node's heartbeats on eth0"},
             Case{"another key",
                  [](NetFacts& f) { f.media[0].senders[0].refused["wrong key 1 (sha1)"] = 4; },
                  "rejected 4 packets from 10.0.0.2: wrong key 1 (sha1)"},
             Case{"no cable", [](NetFacts& f) { f.media[0].trouble = "no carrier"; }, "no carrier"},
             Case{"mute", [](NetFacts& f) { f.media[0].sent = 0; },
                  "this node sent no heartbeats on this link"},
             Case{"not running",
                  [](NetFacts& f) {
                      f.status.reset();
                      f.no_status = "nobody listens";
                  },
                  "nobody listens"},
         }) {
        NetFacts facts = well();
        spoil(facts);
        const NetReport found = report(facts);
        EXPECT_EQ(found.troubles, 1U) << what << "\n" << found.text;
        EXPECT_NE(found.text.find(std::string("\n  ! ") + line + "\n"), std::string::npos)
            << what << "\n"
            << found.text;
    }
}

TEST(NetReport, SaysWhatItCannotKnow) {
    NetFacts facts = well();
    facts.media[0].senders.clear();
    facts.media.push_back({.name = "/dev/ttyS0",
                           .interface = "/dev/ttyS0",
                           .port = 0,
                           .note = "this command does not test serial links",
                           .sent = 0});
    facts.missed = 7;
    facts.no_filters = "'nft list ruleset' failed with the message \"not permitted\"";
    const NetReport found = report(facts);
    EXPECT_EQ(found.troubles, 0U) << found.text;
    for (const char* line : {"no valid heartbeat from node2 was captured, although the link is up. "
                             "Use --seconds to listen for longer",
                             "this command does not test serial links",
                             "7 packets were not captured, because they arrived too fast",
                             "the firewall rules could not be read: 'nft list ruleset' failed with "
                             "the message \"not permitted\""})
        EXPECT_NE(found.text.find(line), std::string::npos) << line << "\n" << found.text;
}

}  // namespace
}  // namespace hb::hactl
