// What is encoded is decoded to the same value; the same value gives the same bytes; and no prefix,
// no changed byte crashes a decoder or gives a value that does not survive its own round trip.
#include "proto/codec.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <regex>

#include "common/ipc/membership_resource.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/unit/proto/codecs.hpp"

namespace hb::proto {
namespace {

TEST(Codec, EveryMessageComesBack) {
    for (const test::Codec& codec : test::all_codecs())
        for (std::uint64_t seed = 0; seed < 500; ++seed) {
            SCOPED_TRACE(codec.message + ", seed " + std::to_string(seed));
            test::Random random(seed);
            const Result<std::string> bytes = codec.make(random);
            ASSERT_TRUE(bytes.has_value()) << bytes.error().text;
            if (bytes->empty()) continue;
            std::string damaged = *bytes;
            char& byte = damaged[random.below(damaged.size())];
            byte = static_cast<char>(byte ^ (1 << random.below(8)));
            if (random.coin()) damaged.resize(random.below(damaged.size()));
            ASSERT_EQ(codec.take(damaged), "");
        }
}

// ---- every field of the .proto files is written by some value

struct ProtoField {
    std::string name;
    std::string type;
    bool is_written = false;  // or only 0.5.0 writes it, and condition_fields_test.cpp reads it
};
using ProtoMessages = std::map<std::string, std::map<std::uint64_t, ProtoField>>;

ProtoMessages proto_messages() {
    static const std::regex kMessage(R"(message (\w+) \{.*)");
    static const std::regex kField(R"(\s+(?:optional |repeated )?(\w+) (\w+) = (\d+);.*)");
    ProtoMessages all;
    for (const auto& file : std::filesystem::directory_iterator(source_path("proto"))) {
        if (file.path().extension() != ".proto") continue;
        std::ifstream in(file.path());
        std::string message;
        std::smatch found;
        for (std::string line; std::getline(in, line);)
            if (std::regex_match(line, found, kMessage))
                message = found[1];
            else if (!message.empty() && std::regex_match(line, found, kField))
                all[message][std::stoull(found[3])] = {found[2], found[1],
                                                       line.contains("// only read")};
    }
    return all;
}

std::uint64_t take_varint(std::string_view& bytes) {
    std::uint64_t value = 0;
    for (unsigned shift = 0;; shift += 7) {
        const auto byte = static_cast<unsigned char>(bytes.at(0));
        bytes.remove_prefix(1);
        value |= std::uint64_t{byte & 0x7FU} << shift;
        if (byte < 0x80) return value;
    }
}

void note_fields(const std::string& message, std::string_view bytes, ProtoMessages& all) {
    while (!bytes.empty()) {
        const std::uint64_t tag = take_varint(bytes);
        ASSERT_TRUE(all[message].contains(tag >> 3U)) << message << " has no field " << (tag >> 3U);
        ProtoField& field = all[message][tag >> 3U];
        field.is_written = true;
        std::size_t size = (tag & 7U) == 1 ? 8 : (tag & 7U) == 5 ? 4 : 0;
        if ((tag & 7U) == 0) take_varint(bytes);
        if ((tag & 7U) == 2) size = take_varint(bytes);
        if (all.contains(field.type)) note_fields(field.type, bytes.substr(0, size), all);
        bytes.remove_prefix(size);
    }
}

TEST(Codec, EveryFieldOfTheProtoFilesIsCarried) {
    ProtoMessages all = proto_messages();
    ASSERT_GT(all.size(), 100U);
    const auto is_carried = [](const auto& message) {
        return std::ranges::all_of(message.second,
                                   [](const auto& field) { return field.second.is_written; });
    };
    for (std::uint64_t seed = 0; seed < 1000 && !std::ranges::all_of(all, is_carried); ++seed)
        for (const test::Codec& codec : test::all_codecs()) {
            test::Random random(seed);
            note_fields(codec.message, codec.make(random).value(), all);
        }
    for (const auto& [message, fields] : all)
        for (const auto& [number, field] : fields)
            EXPECT_TRUE(field.is_written)
                << message << "." << field.name << " is in no HB_FIELDS (common/base/fields.hpp)";
}

// ---- sizes: a heartbeat leaves every keepalive

FrameBody heartbeat(std::size_t nodes) {
    const Incarnation life{1'790'000'000, 1};
    std::vector<TopicAck> versions;
    for (Topic topic : kAllTopics)  // a later one is there for a moment only
        if (!is_later(topic)) versions.push_back({topic, {life, 1000}});
    FrameBody body{{life, 1s, versions, {}}, {}};
    for (std::size_t r = 1; r < nodes; r++)
        body.head.heard.push_back(
            {node_id(r), 3, {1, 0x89abcdef}, 1'000'000, 250ms - 1ns, versions});
    return body;
}

TEST(Codec, AHeartbeatIsOneSmallDatagram) {
    EXPECT_LE(encode(heartbeat(2)).size(), 110U);
    EXPECT_LE(encode(heartbeat(5)).size(), 320U);
}

TEST(Codec, AReportOfManyGroupsSharesItsSentences) {
    Report report;
    report.incarnation = {1'790'000'000, 1};
    report.view = ViewId{7, node_id(0), report.incarnation};
    for (int i = 0; i < 200; i++) {
        GroupReport g;
        g.state = GroupState::kRunning;
        g.bar = 3;
        g.reason = "preferred node";
        report.groups["10.0.0." + std::to_string(i)] = g;
    }
    EXPECT_LE(encode(report).size(), 4500U);
}

// ---- hb-membership hands on the reports of peers

TEST(Codec, ARelayedReportArrivesUnchanged) {
    Report report{.incarnation = {1, 1}};
    report.groups["web"].state = GroupState::kRunning;
    const ipc::MembershipToResource message = ipc::PeerReport{node_id(1), report};
    EXPECT_TRUE(encode(message).ends_with(encode(report)));
    EXPECT_EQ(decode<ipc::MembershipToResource>(encode(message)), message);
}

TEST(Codec, ARelayedReportIsCheckedLikeAnyOther) {
    const ipc::MembershipToResource message = ipc::PeerReport{node_id(1), Report{}};
    const auto read = decode<ipc::MembershipToResource>(encode(message));
    ASSERT_FALSE(read.has_value());
    EXPECT_EQ(read.error().text, "incarnation: missing");
}

// ---- sentences are made fit to be shown, not refused

TEST(Codec, SentencesAreCutAndCleaned) {
    Report report;
    report.incarnation = {1, 1};
    report.groups["g"].reason = "line one\nline two\x1b[31m\xff" + std::string(300, 'x');
    report.groups["h"].reason = std::string(limits::kReasonBytes - 1, 'x') + "\xc3\xa4";
    const Result<Report> back = decode<Report>(encode(report));
    ASSERT_TRUE(back.has_value()) << back.error().text;
    EXPECT_TRUE(back->groups.at("g").reason.starts_with("line one line two [31m?xxx"));
    EXPECT_EQ(back->groups.at("g").reason.size(), limits::kReasonBytes);
    EXPECT_EQ(back->groups.at("h").reason, std::string(limits::kReasonBytes - 4, 'x') + " ...");
}

TEST(Codec, WhatIsTooMuchOfAReloadIsCounted) {
    ipc::ReloadDone done{.id = 1, .outcome = {.ok = true, .text = "x", .more = 2}};
    done.outcome.changes.resize(100, {.at = std::string(1500, 'x')});
    done.outcome.findings.resize(3, {Severity::kNote, "ha.cf", "x"});
    const std::string bytes = encode(ipc::MembershipToTool(done));
    EXPECT_LE(bytes.size(), limits::kReloadBytes + 100);
    const auto back = std::get<ipc::ReloadDone>(decode<ipc::MembershipToTool>(bytes).value());
    EXPECT_GT(back.outcome.changes.size(), 50U);
    EXPECT_EQ(back.outcome.changes.size() + back.outcome.findings.size() + back.outcome.more, 105U);
}

}  // namespace
}  // namespace hb::proto
