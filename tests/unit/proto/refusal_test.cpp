// What decoders refuse, and how they say it.
#include <gtest/gtest.h>

#include <functional>

#include "common/ipc/comm_membership.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/control.hpp"
#include "common/ipc/fence_resource.hpp"
#include "common/ipc/hello.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/membership_ipfail.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/frame.hpp"
#include "proto/codec.hpp"
#include "tests/unit/proto/random.hpp"

namespace hb::proto {
namespace {

const Incarnation kLife{1'790'000'000, 1};

// What the receiver says: of bytes, and of a value that was sent.
template <typename Value>
std::string read(std::string_view bytes) {
    const Result<Value> result = decode<Value>(bytes);
    return result ? "accepted" : result.error().text;
}
template <typename Value>
std::string sent(const Value& value) {
    return read<Value>(encode(value));
}

// A good value, a change that spoils it, and what is said.
template <typename Value>
struct Case {
    std::function<void(Value&)> spoil;
    std::string expected;
};

template <typename Value>
void check(const Value& good, const std::vector<Case<Value>>& cases) {
    ASSERT_EQ(sent(good), "accepted");
    for (std::size_t i = 0; i < cases.size(); i++) {
        Value value = good;
        cases[i].spoil(value);
        EXPECT_EQ(sent(value), cases[i].expected) << "case " << i;
    }
}

// ---- raw protobuf, for what no value can hold

std::string varint(std::uint64_t n) {
    std::string out;
    for (; n >= 0x80; n >>= 7)
        out += static_cast<char>((n & 0x7F) | 0x80);
    return out + static_cast<char>(n);
}
std::string number(unsigned field, std::uint64_t n) {
    return varint(field << 3U) + varint(n);
}
std::string bytes(unsigned field, const std::string& content) {
    return varint(field << 3U | 2U) + varint(content.size()) + content;
}

View good_view() {
    return {{7, node_id(1), kLife}, {{node_id(0), kLife}, {node_id(1), kLife}}};
}

TEST(Refusal, Hello) {
    using C = Case<ipc::Hello>;
    check(ipc::Hello{"hb-comm", ipc::kProtocolVersion, 12},
          {
              C{[](auto& h) { h.program.clear(); }, "program: missing"},
              C{[](auto& h) { h.program = std::string(64, 'x'); }, "program: too long"},
              C{[](auto& h) { h.program = "hb\ncomm"; }, "program: holds control characters"},
              C{[](auto& h) { h.protocol = 2; },
                "protocol: hb-comm speaks version 2, this is version 1"},
          });
}

TEST(Refusal, FrameBody) {
    using C = Case<FrameBody>;
    const TopicVersion version{kLife, 3};
    const FrameBody good{{kLife,
                          1s,
                          {{Topic::kView, version}, {Topic::kReport, {}}},
                          {{node_id(1), 1, {1, 2}, 9, 1ms, {{Topic::kView, version}}}}},
                         {{Topic::kView, version, "bytes"}},
                         TopicSlice{Topic::kTable, version, 9, 4, "piece"}};
    check(
        good,
        {
            C{[](auto& b) { b.slice->version = {}; }, "a message fragment has no version number"},
            C{[](auto& b) { b.slice->whole = limits::kBodyBytes + 1; }, "topic: too long"},
            C{[](auto& b) { b.slice->whole = 8; },
              "a message fragment is empty, or lies beyond the end of its message"},
            C{[](auto& b) { b.slice->offset = 10; },
              "a message fragment is empty, or lies beyond the end of its message"},
            C{[](auto& b) { b.slice->bytes.clear(); },
              "a message fragment is empty, or lies beyond the end of its message"},
            C{[](auto& b) { b.head.deadtime = 0s; }, "deadtime: missing"},
            C{[](auto& b) { b.head.deadtime = 25h; }, "deadtime: too long"},
            C{[](auto& b) { b.head.deadtime = -1s; }, "deadtime: too long"},
            C{[](auto& b) { b.head.incarnation = {0, 1}; },
              "incarnation: has a respawn count but no generation number"},
            C{[](auto& b) { b.head.own.push_back(b.head.own[0]); }, "topic: twice"},
            C{[](auto& b) { b.head.own[0].version.incarnation = {0, 7}; }, "version: half of one"},
            C{[](auto& b) { b.head.heard.push_back(b.head.heard[0]); }, "heard peer: twice"},
            C{[](auto& b) { b.head.heard[0].peer = node_id(64); }, "peer: no such node"},
            C{[](auto& b) { b.head.heard[0].age = -1ns; }, "age: too long"},
            C{[](auto& b) { b.head.heard.resize(65); }, "heard: too many"},
            C{[](auto& b) { b.head.own.resize(kTopics + 1, b.head.own[0]); }, "own: too many"},
            C{[](auto& b) { b.topics.push_back(b.topics[0]); }, "topic: twice"},
            C{[](auto& b) { b.topics[0].version = {}; }, "topic: without a version"},
            C{[](auto& b) { b.topics.resize(kTopics + 1, b.topics[0]); }, "topics: too many"},
            C{[](auto& b) { b.topics[0].bytes.resize(limits::kBodyBytes); }, "message: too long"},
        });
    EXPECT_EQ(read<FrameBody>(""), "deadtime: missing");
    EXPECT_EQ(read<FrameBody>("\x0a"), "message: malformed");
    const std::string head = bytes(1, number(1, 5) + number(3, 1'000'000'000));
    EXPECT_EQ(read<FrameBody>(head), "accepted");
    EXPECT_EQ(read<FrameBody>(head + bytes(2, number(2, 1))), "topic: unknown");
    EXPECT_EQ(read<FrameBody>(head + bytes(2, number(1, 7) + number(2, 1))), "topic: unknown");
    const auto topic = [](Topic t) { return number(1, static_cast<unsigned>(t)) + number(2, 1); };
    const std::string piece = number(5, 1) + bytes(7, "x");
    for (const std::string& misplaced :
         {bytes(2, topic(Topic::kFiles)), bytes(4, topic(Topic::kView)),
          bytes(3, topic(Topic::kFiles) + piece), bytes(5, topic(Topic::kView) + piece)})
        EXPECT_EQ(read<FrameBody>(head + misplaced), "topic: the value is in the wrong field");
    // A version that leaves out its incarnation, in a frame that has none.
    EXPECT_EQ(
        read<FrameBody>(bytes(1, number(3, 1'000'000'000) + bytes(4, number(1, 1) + number(2, 1)))),
        "version: half of one");
}

TEST(Refusal, ViewTopic) {
    using C = Case<ViewTopic>;
    const ViewTopic good{kLife, node_id(0), good_view(), true, 1s, NodeStatus::kActive};
    const std::string order = "members: the list is not sorted, or has duplicates";
    const std::string coordinator = "view: the coordinator is not in the list of members";
    check(good,
          {
              C{[](auto& t) { t.incarnation = {}; }, "incarnation: missing"},
              C{[](auto& t) { t.follows = node_id(200); }, "follows: no such node"},
              C{[](auto& t) { t.deadtime = 0s; }, "deadtime: missing"},
              C{[](auto& t) { t.accepted.reset(); }, "installed: without a view"},
              C{[](auto& t) { t.accepted->id.number = 0; }, "number: missing"},
              C{[](auto& t) { t.accepted->members.clear(); }, coordinator},
              C{[](auto& t) { t.accepted->members.pop_back(); }, coordinator},
              C{[](auto& t) { t.accepted->members[1].incarnation.respawn++; }, coordinator},
              C{[](auto& t) { std::swap(t.accepted->members[0], t.accepted->members[1]); }, order},
              C{[](auto& t) { t.accepted->members.push_back(t.accepted->members[1]); }, order},
              C{[](auto& t) { t.accepted->members[0].incarnation = {}; }, "incarnation: missing"},
              C{[](auto& t) { t.accepted->members[1].node = node_id(64); }, "node: no such node"},
              C{[](auto& t) { t.accepted->id.coordinator_incarnation = {}; },
                "coordinator_incarnation: missing"},
          });
    const std::string body =
        number(1, 5) + number(3, 1) + number(6, 1'000'000'000);  // without a status
    EXPECT_EQ(read<ViewTopic>(body), "status: unknown");
    EXPECT_EQ(read<ViewTopic>(body + number(7, 5)), "status: unknown");
    EXPECT_EQ(read<ViewTopic>(body + number(7, 4)), "accepted");
    const auto with_version = [&](const std::string& version) {
        return read<ViewTopic>(body + number(7, 4) + bytes(44, version));
    };
    EXPECT_EQ(with_version(std::string(Release::kVersionBytes, '1')), "accepted");
    EXPECT_EQ(with_version(std::string(Release::kVersionBytes + 1, '1')), "version: too long");
    EXPECT_NE(with_version("0.2\033[2J"), "accepted");
}

TEST(Refusal, Report) {
    using C = Case<Report>;
    Report good;
    good.incarnation = kLife;
    good.view = good_view().id;
    good.groups["a"].reason = "because";
    good.groups["b"];
    check(good, {
                    C{[](auto& r) { r.incarnation = {}; }, "incarnation: missing"},
                    C{[](auto& r) { r.view->number = 0; }, "number: missing"},
                    C{[](auto& r) { r.groups[""]; }, "groups: missing"},
                    C{[](auto& r) { r.groups[std::string(256, 'g')]; }, "groups: too long"},
                    C{[](auto& r) { r.groups["new\nline"]; }, "groups: holds control characters"},
                    C{[](auto& r) {
                          for (int i = 0; i < 1000; i++)
                              r.groups[std::to_string(i)];
                      },
                      "groups: too many"},
                });
    const std::string life = number(1, 5);
    const auto group = [](const std::string& name, std::uint64_t state) {
        return bytes(7, bytes(1, name) + number(2, state));
    };
    EXPECT_EQ(read<Report>(life + group("a", 1) + group("b", 6)), "accepted");
    EXPECT_EQ(read<Report>(life + group("b", 1) + group("a", 1)),
              "groups: the list is not sorted, or has duplicates");
    EXPECT_EQ(read<Report>(life + group("a", 1) + group("a", 1)),
              "groups: the list is not sorted, or has duplicates");
    EXPECT_EQ(read<Report>(life + group("a", 0)), "state: unknown");
    EXPECT_EQ(read<Report>(life + group("a", 7)), "state: unknown");
    const auto reason = [](std::uint64_t place) {
        return bytes(7, bytes(1, "a") + number(2, 1) + number(9, place));
    };
    EXPECT_EQ(read<Report>(life + reason(1)), "reason: not there");
    EXPECT_EQ(read<Report>(life + reason(1) + bytes(8, "why")), "accepted");
    EXPECT_EQ(read<Report>(life + bytes(8, "")), "texts: one is empty");
    EXPECT_EQ(read<Report>(life + bytes(8, std::string(201, 'x'))), "texts: an entry is too long");
    EXPECT_EQ(read<Report>(life + bytes(8, "a\x1b[1m")),
              "texts: an entry contains control characters");
    EXPECT_EQ(read<Report>(life + bytes(8, "\xc2\x9b")),
              "texts: an entry contains control characters");
    EXPECT_EQ(read<Report>(life + bytes(8, "\xff")), "message: malformed");
}

TEST(Refusal, Table) {
    using C = Case<Table>;
    Table good{good_view().id, {}};
    good.rows["a"] = {2, node_id(0), 1, false, 0, "because"};
    check(good, {
                    C{[](auto& t) { t.view = {}; }, "number: missing"},
                    C{[](auto& t) { t.rows["a"].version = 0; }, "version: missing"},
                    C{[](auto& t) { t.rows["a"].pred = 2; },
                      "row: its version is not newer than the previous version"},
                    C{[](auto& t) { t.rows["a"].owner = node_id(64); }, "owner: no such node"},
                    C{[](auto& t) { t.rows[""].version = 1; }, "rows: missing"},
                });
}

TEST(Refusal, PingReport) {
    using C = Case<PingReport>;
    check(PingReport{{"10.0.0.1", "router"}, {"router"}},
          {
              C{[](auto& p) { p.reachable.push_back("router"); }, "reachable: one twice"},
              C{[](auto& p) { p.reachable.push_back(""); }, "reachable: missing"},
              C{[](auto& p) { p.reachable.assign(257, "x"); }, "reachable: too many"},
          });
}

TEST(Refusal, CommToMembership) {
    const auto say = [](const ipc::CommToMembership& m) { return sent<ipc::CommToMembership>(m); };
    EXPECT_EQ(read<ipc::CommToMembership>(""), "the message type is unknown");
    EXPECT_EQ(read<ipc::CommToMembership>(bytes(11, "")), "the message type is unknown");
    EXPECT_EQ(say(ipc::CommHello{{1, 2}, {""}}), "links: missing");
    EXPECT_EQ(say(ipc::CommHello{{1, 2}, std::vector<std::string>(33, "e")}), "links: too many");
    ipc::FrameSeen seen{node_id(1),          5,  {1, 2},      1, link_id(0), MonoTime(1s), true,
                        {kLife, 1s, {}, {}}, {}, MonoTime(0s)};
    EXPECT_EQ(say(seen), "accepted");
    const auto spoiled = [&](auto spoil) {
        ipc::FrameSeen other = seen;
        spoil(other);
        return say(other);
    };
    EXPECT_EQ(spoiled([](auto& s) { s.generation = 0; }), "generation: missing");
    EXPECT_EQ(spoiled([](auto& s) { s.sequence = 0; }), "sequence: missing");
    EXPECT_EQ(spoiled([](auto& s) { s.link = link_id(32); }), "link: no such link");
    EXPECT_EQ(spoiled([](auto& s) { s.received = kNever; }), "received: out of range");
    EXPECT_EQ(spoiled([](auto& s) { s.received = kForever; }), "received: out of range");
    EXPECT_EQ(spoiled([](auto& s) { s.acknowledged_sent = MonoTime(-1ns); }),
              "acknowledged_sent: out of range");
    EXPECT_EQ(spoiled([](auto& s) { s.head.deadtime = 0s; }), "deadtime: missing");
    // Of a frame that may be a recording nothing but its header counts.
    const std::string bare =
        number(1, 1) + number(2, 5) + number(5, 1) + number(6, 1) + number(7, 2);
    EXPECT_EQ(read<ipc::CommToMembership>(bytes(2, bare)), "accepted");
    EXPECT_EQ(read<ipc::CommToMembership>(bytes(2, bare + number(10, 2))), "head: missing");
    const std::string topic = number(1, 1) + number(2, 1) + number(3, 5);
    EXPECT_EQ(read<ipc::CommToMembership>(bytes(2, bare + bytes(9, topic))), "head: missing");
    EXPECT_EQ(read<ipc::CommToMembership>(bytes(3, number(1, 1) + number(2, 1))), "fault: unknown");
}

TEST(Refusal, MembershipToComm) {
    const auto say = [](const ipc::MembershipToComm& m) { return sent<ipc::MembershipToComm>(m); };
    EXPECT_EQ(read<ipc::MembershipToComm>(""), "the message type is unknown");
    EXPECT_EQ(say(ipc::MembershipHello{}), "incarnation: missing");
    EXPECT_EQ(say(ipc::PublishTopics{}), "incarnation: missing");
    EXPECT_EQ(say(ipc::PublishTopics{kLife, {{Topic::kView, {}, "x"}}}),
              "topic: without a version");
}

TEST(Refusal, CommAndResource) {
    const PlacedAddress place{IpAddress::v4(0x0a000005), "eth0"};
    const auto watch = [](const std::string& address, const std::string& interface) {
        return read<ipc::ResourceToComm>(
            bytes(1, bytes(1, bytes(1, bytes(1, address) + bytes(2, interface)).substr(2))));
    };
    EXPECT_EQ(sent<ipc::ResourceToComm>(ipc::Watch{{place}, {}}), "accepted");
    EXPECT_EQ(watch("1234", "eth0"), "accepted");
    EXPECT_EQ(watch("12345", "eth0"), "address: neither IPv4 nor IPv6");
    EXPECT_EQ(watch(std::string(17, 'x'), "eth0"), "address: neither IPv4 nor IPv6");
    EXPECT_EQ(watch("1234", ""), "interface: missing");
    EXPECT_EQ(watch("1234", "sixteen-letters-"), "interface: too long");
    EXPECT_EQ(sent<ipc::ResourceToComm>(ipc::Watch{std::vector(limits::kAddresses + 1, place), {}}),
              "claims: too many");
    EXPECT_EQ(read<ipc::ResourceToComm>(""), "the message type is unknown");

    const auto say = [](const ipc::CommToResource& m) { return sent<ipc::CommToResource>(m); };
    EXPECT_EQ(read<ipc::CommToResource>(""), "the message type is unknown");
    EXPECT_EQ(say(ipc::Acknowledged{node_id(1), kNever}), "sent: out of range");
    EXPECT_EQ(say(ipc::CommStoodStill{-1s}), "gap: too long");
    const std::string where = bytes(1, bytes(1, "1234") + bytes(2, "eth0"));
    EXPECT_EQ(read<ipc::CommToResource>(bytes(3, bytes(1, where + bytes(6, "12345")))),
              "by: not a MAC address");
    EXPECT_EQ(say(ipc::ProbeStatuses{}), "probes: none");
    ipc::ProbeStatus probe;
    probe.where = place;
    EXPECT_EQ(say(ipc::ProbeStatuses{std::vector(limits::kProbesPerMessage, probe)}), "accepted");
    EXPECT_EQ(say(ipc::ProbeStatuses{std::vector(limits::kProbesPerMessage + 1, probe)}),
              "probes: too many");
    EXPECT_EQ(read<ipc::CommToResource>(bytes(4, where)), "by: not a MAC address");
    EXPECT_EQ(read<ipc::CommToResource>(bytes(5, "")), "when: missing");
}

TEST(Refusal, MembershipAndResource) {
    const auto down = [](const ipc::MembershipToResource& m) {
        return sent<ipc::MembershipToResource>(m);
    };
    EXPECT_EQ(read<ipc::MembershipToResource>(""), "the message type is unknown");
    EXPECT_EQ(down(ipc::MembershipReady{}), "incarnation: missing");
    EXPECT_EQ(down(ipc::ViewChanged{}), "number: missing");
    EXPECT_EQ(down(ipc::PeerReport{node_id(64), {kLife}}), "peer: no such node");
    EXPECT_EQ(down(ipc::PeerReport{node_id(1), {}}), "incarnation: missing");
    EXPECT_EQ(down(ipc::PeerTable{node_id(1), {}}), "number: missing");
    EXPECT_EQ(down(ipc::Lease{node_id(1), kForever}), "sent: out of range");
    EXPECT_EQ(read<ipc::MembershipToResource>(bytes(3, number(1, 1))), "hearing: unknown");
    ipc::AdminRequest request{
        1, ipc::RequestKind::kStandby, ipc::Scope::kAll, {}, false, {}, false, "root"};
    EXPECT_EQ(down(request), "accepted");
    request.group = "g";
    EXPECT_EQ(down(request), "group: this type of request must not specify a group");
    request.scope = ipc::Scope::kGroup;
    EXPECT_EQ(down(request), "accepted");
    request.group.clear();
    EXPECT_EQ(down(request), "group: missing");
    request.id = 0;
    EXPECT_EQ(down(request), "id: missing");

    const auto up = [](const ipc::ResourceToMembership& m) {
        return sent<ipc::ResourceToMembership>(m);
    };
    EXPECT_EQ(read<ipc::ResourceToMembership>(""), "the message type is unknown");
    EXPECT_EQ(up(ipc::ResourceHello{}), "incarnation: missing");
    EXPECT_EQ(up(ipc::Publish{Report{}, {}}), "incarnation: missing");
    EXPECT_EQ(up(ipc::AdminAnswer{}), "id: missing");
}

TEST(Refusal, ResourceAndFence) {
    const auto down = [](const ipc::ResourceToFence& m) { return sent<ipc::ResourceToFence>(m); };
    EXPECT_EQ(read<ipc::ResourceToFence>(""), "the message type is unknown");
    EXPECT_EQ(down(ipc::FenceWishes{}), "accepted");
    EXPECT_EQ(down(ipc::FenceWishes{{{node_id(64), 1, {}, ""}}}), "peer: no such node");
    EXPECT_EQ(down(ipc::FenceWishes{{{node_id(1), 1, {}, ""}, {node_id(1), 1, {}, ""}}}),
              "the list of nodes to fence is not sorted, or has duplicates");
    ipc::FenceRequest request{1, ipc::FenceRequestKind::kTest, node_id(1), 7, "root"};
    EXPECT_EQ(down(request), "accepted");
    request.peer.reset();
    EXPECT_EQ(down(request), "peer: missing");
    request.kind = ipc::FenceRequestKind::kHistory;
    EXPECT_EQ(down(request), "accepted");
    request.peer = node_id(1);
    EXPECT_EQ(down(request), "peer: this type of request must not specify a node");
    request.id = 0;
    EXPECT_EQ(down(request), "id: missing");

    const auto up = [](const ipc::FenceToResource& m) { return sent<ipc::FenceToResource>(m); };
    EXPECT_EQ(read<ipc::FenceToResource>(""), "the message type is unknown");
    EXPECT_EQ(read<ipc::FenceToResource>(bytes(1, number(1, 1))), "phase: unknown");
    EXPECT_EQ(up(ipc::AdminAnswer{}), "id: missing");
    ipc::AdminAnswer answer{1, true, "", {{node_id(1), 1s, true, "ipmi", "off"}}};
    EXPECT_EQ(up(answer), "accepted");
    answer.history.resize(limits::kFenceRecords + 1, answer.history[0]);
    EXPECT_EQ(up(answer), "history: too many");
}

TEST(Refusal, MembershipAndIpfail) {
    EXPECT_EQ(read<ipc::MembershipToIpfail>(""), "the message type is unknown");
    EXPECT_EQ(read<ipc::IpfailToMembership>(""), "the message type is unknown");
    EXPECT_EQ(sent<ipc::MembershipToIpfail>(ipc::PeerPings{node_id(64), {}}), "peer: no such node");
    EXPECT_EQ(sent<ipc::IpfailToMembership>(ipc::IpfailPublish{{{""}}}), "reachable: missing");
}

TEST(Refusal, Control) {
    EXPECT_EQ(read<ipc::ToolToMembership>(""), "the message type is unknown");
    EXPECT_EQ(read<ipc::ToolToMembership>(std::string(limits::kChannelBytes + 1, 'x')),
              "message: too long");
    EXPECT_EQ(sent<ipc::ToolToMembership>(ipc::GetStatus{}), "id: missing");
    EXPECT_EQ(sent<ipc::ToolToMembership>(ipc::GetParameter{1, ""}), "name: missing");
    EXPECT_EQ(read<ipc::ToolToMembership>(bytes(3, number(1, 1) + number(3, 1))), "kind: unknown");
    EXPECT_EQ(read<ipc::ToolToMembership>(bytes(3, number(1, 1) + number(2, 1))), "scope: unknown");

    EXPECT_EQ(read<ipc::MembershipToTool>(""), "the message type is unknown");
    using C = Case<ipc::MembershipToTool>;
    ipc::Status good;
    good.status.nodes.resize(2);
    for (NodeSummary& node : good.status.nodes)
        node.name = "node";
    good.status.groups.emplace_back().name = "g";
    const auto status = [](ipc::MembershipToTool& m) -> ClusterStatus& {
        return std::get<ipc::Status>(m).status;
    };
    const std::string stranger = "group: refers to an unknown node";
    check(ipc::MembershipToTool(good),
          {
              C{[&](auto& m) { status(m).self = node_id(2); }, "self: refers to an unknown node"},
              C{[&](auto& m) { status(m).groups[0].owner = node_id(2); }, stranger},
              C{[&](auto& m) { status(m).quorum = QuorumSummary{3, 2, false}; },
                "quorum: the node count exceeds the cluster size"},
              C{[&](auto& m) { status(m).quorum = QuorumSummary{1, 3, false}; },
                "quorum: the node count exceeds the cluster size"},
              C{[&](auto& m) { status(m).quorum = QuorumSummary{1, 0, false}; }, "needed: missing"},
              C{[&](auto& m) { status(m).groups[0].preferred = node_id(2); }, stranger},
              C{[&](auto& m) { status(m).groups[0].by_node[node_id(2)]; }, stranger},
              C{[&](auto& m) { status(m).nodes[0].name.clear(); }, "name: missing"},
          });
}

TEST(Refusal, Master) {
    const auto say = [](const ipc::DaemonToMaster& message) { return sent(message); };
    EXPECT_EQ(say(ipc::RememberGeneration{node_id(0), 0}), "generation: missing");
    EXPECT_EQ(say(ipc::Fault{static_cast<ipc::Program>(9), "x"}), "neighbour: unknown");
    // Killing one of these groups would be our own end, or everybody's.
    for (const std::int32_t group : {1, 0, -1, -400}) {
        EXPECT_EQ(say(ipc::CallStarted{group}), "group: out of range");
        EXPECT_EQ(say(ipc::CallFinished{group}), "group: out of range");
    }
    EXPECT_EQ(say(ipc::OpenLine{std::string(64, 'x')}), "device: too long");
    EXPECT_EQ(say(ipc::OpenLine{}), "device: missing");
    EXPECT_EQ(read<ipc::DaemonToMaster>(""), "the message type is unknown");
    EXPECT_EQ(read<ipc::MasterToDaemon>("\xff"), "message: malformed");

    using C = Case<ipc::Setup>;
    test::Random random(1);
    check(random.make<ipc::Setup>(),
          {
              C{[](auto& s) { s.self = node_id(s.settings.nodes.size()); },
                "self: this node is not in the list of nodes"},
              C{[](auto& s) { s.keys = wire::FrameKeys{.sign_with = 3, .keys = {{1, {}}}}; },
                "sign_with: has no key"},
          });
}

}  // namespace
}  // namespace hb::proto
