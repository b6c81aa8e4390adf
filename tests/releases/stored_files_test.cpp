// Today's readers open the files that the releases have stored, and lose nothing of them.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "common/change/cluster_change.hpp"
#include "common/config/container_groups.hpp"
#include "common/config/group_signs.hpp"
#include "common/config/groups_file.hpp"
#include "common/model/file_tree.hpp"
#include "common/model/orders.hpp"
#include "common/model/outage_record.hpp"
#include "common/status/incident.hpp"
#include "daemons/agents/hb-postgresql/config_text.hpp"
#include "daemons/guards/hb-witness/witness_store.hpp"
#include "daemons/hb-master/change/file_rules.hpp"
#include "daemons/hb-master/state/generation_store.hpp"
#include "daemons/hb-resource/data/marks_file.hpp"
#include "daemons/hb-resource/ownership/chosen_copies.hpp"
#include "daemons/hb-resource/ownership/device_trust.hpp"
#include "daemons/hb-resource/ownership/memory_file.hpp"
#include "daemons/hb-resource/ownership/pair_watchdog.hpp"
#include "daemons/hb-resource/ownership/peer_hosts.hpp"
#include "daemons/helpers/hb-connections/page.hpp"
#include "daemons/lib/shared/data/data_file.hpp"
#include "proto/codec.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb {
namespace {

struct StoredSample {
    std::filesystem::path path;
    std::string text;
};

// Returns the files of all releases that have this name or extension.
std::vector<StoredSample> stored_samples(const std::string& name) {
    std::vector<StoredSample> found;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(source_path("tests/releases"))) {
        if (entry.path().filename() != name && entry.path().extension() != name) continue;
        std::ifstream file(entry.path());
        found.push_back({entry.path(), {std::istreambuf_iterator<char>(file), {}}});
    }
    EXPECT_FALSE(found.empty()) << "there is no sample of " << name;
    return found;
}

// What was read is written again. That text may have more words, but has all old ones in order.
void expect_nothing_lost(const StoredSample& sample, const Result<std::string>& written) {
    ASSERT_TRUE(written) << sample.path << ": " << written.error().text;
    std::istringstream old_words(sample.text);
    std::istringstream new_words(*written);
    for (std::string word; old_words >> word;) {
        const std::istream_iterator<std::string> end;
        ASSERT_TRUE(std::find(std::istream_iterator<std::string>(new_words), end, word) != end)
            << sample.path << " has lost '" << word << "':\n"
            << *written;
    }
}

template <typename Parse>
void expect_all_open(const std::string& name, const Parse& parse) {
    for (const StoredSample& sample : stored_samples(name)) {
        const auto read = parse(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        expect_nothing_lost(sample, to_text(*read));
    }
}

TEST(ReleasedFiles, Generations) {
    expect_all_open("generations", master::parse_generations);
}

TEST(ReleasedFiles, AppliedFiles) {
    expect_all_open("files", config::parse_file_set);
}

TEST(ReleasedFiles, Change) {
    expect_all_open("change", config::parse_cluster_change);
}

TEST(ReleasedFiles, FileHistory) {
    for (const StoredSample& sample : stored_samples("file-history")) {
        const auto read = master::FileHistory::parse(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        expect_nothing_lost(sample, read->text());
    }
}

TEST(ReleasedFiles, DataRecords) {
    const std::vector<std::string> nodes = {"node1", "node2"};
    for (const StoredSample& sample : stored_samples("data")) {
        const auto read = master::parse_data_text(sample.text, nodes);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        expect_nothing_lost(sample, master::data_text(*read, nodes));
    }
}

TEST(ReleasedFiles, DataMarks) {
    for (const StoredSample& sample : stored_samples("data-marks")) {
        const auto read = resource::parse_marks_text(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        expect_nothing_lost(sample, resource::marks_text(*read));
    }
}

// The order of the keys of JSON has no meaning, so the values are compared.
template <typename Parse, typename Print>
void expect_same_json(const std::string& name, const Parse& parse, const Print& print) {
    const std::vector<std::string> nodes = {"node1", "node2"};
    for (const StoredSample& sample : stored_samples(name)) {
        const auto read = parse(sample.text, nodes);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        nlohmann::json after = nlohmann::json::parse(print(*read, nodes)).flatten();
        const nlohmann::json before = nlohmann::json::parse(sample.text).flatten();
        for (const auto& value : before.items())
            EXPECT_EQ(after[value.key()], value.value()) << sample.path << value.key();
    }
}

TEST(ReleasedFiles, Maintenance) {
    expect_same_json("maintenance", resource::parse_memory, resource::memory_text);
}

TEST(ReleasedFiles, Groups) {
    expect_same_json("groups", config::parse_groups, config::groups_text);
}

// The decoder skips a field that it does not know, so that field would be missing afterwards.
template <typename Message>
void expect_same_bytes(const std::string& name, const std::string& heading = "") {
    for (const StoredSample& sample : stored_samples(name)) {
        const auto read = proto::decode<Message>(sample.text.substr(heading.size()));
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        EXPECT_EQ(heading + proto::encode(*read), sample.text) << sample.path;
    }
}

TEST(ReleasedFiles, Orders) {
    expect_same_bytes<Orders>("orders", "ha-suite orders 1\n");
}

TEST(ReleasedFiles, Outages) {
    expect_same_bytes<OutageRecord>("outages");
}

TEST(ReleasedFiles, RecordOfGroupFiles) {
    expect_same_bytes<TreeRecord>("record");
}

// A peer also relies on the bucket into which a connection is sorted.
TEST(ReleasedFiles, PageOfConnections) {
    for (const StoredSample& sample : stored_samples("connections-page")) {
        const auto page = connections::decode_page(sample.text).value_or(connections::Page{});
        std::vector<std::string> clients;
        for (const auto& [bucket, connection] : page.entries) {
            EXPECT_EQ(connections::bucket_of(connection), bucket);
            clients.push_back(connection.client.to_string());
        }
        EXPECT_EQ(clients, (std::vector<std::string>{"10.0.0.7", "10.0.0.8", "fd00::7"}));
        EXPECT_EQ(connections::encode_page(page), sample.text);
    }
}

TEST(ReleasedFiles, PeerWatchdog) {
    for (const StoredSample& sample : stored_samples("peer-watchdog")) {
        const auto read = resource::parse_peer_watchdog(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        EXPECT_EQ(read->armed, "node2");
    }
}

TEST(ReleasedFiles, FalseDevices) {
    for (const StoredSample& sample : stored_samples("false-devices")) {
        const auto read = resource::parse_false_devices(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        ASSERT_EQ(read->size(), 1U);
        EXPECT_TRUE(sample.text.ends_with("\n" + std::to_string(*read->begin()) + "\n"));
    }
}

TEST(ReleasedFiles, ChosenCopies) {
    for (const StoredSample& sample : stored_samples("chosen-copies")) {
        const auto read = resource::parse_chosen_copies(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        ASSERT_EQ(read->size(), 1U);
        const auto& [name, choice] = *read->begin();
        EXPECT_TRUE(sample.text.contains(name + " " + std::to_string(choice.on.era) + " " +
                                         std::to_string(choice.on.number) + " "));
        EXPECT_EQ(choice.absent, NodeSet{node_id(1)});
    }
}

TEST(ReleasedFiles, Containers) {
    for (const StoredSample& sample : stored_samples("containers")) {
        const config::ContainerGroups read = config::parse_container_groups(sample.text);
        EXPECT_TRUE(read.is_in_force) << sample.path;
        ASSERT_EQ(read.groups.size(), 1U) << sample.path;
        EXPECT_EQ(read.groups.front().resources.size(), 1U);
    }
}

TEST(ReleasedFiles, Here) {
    for (const StoredSample& sample : stored_samples("here")) {
        const auto read = config::parse_signs(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        nlohmann::json after = nlohmann::json::parse(config::signs_text(*read)).flatten();
        const nlohmann::json before = nlohmann::json::parse(sample.text).flatten();
        for (const auto& value : before.items())
            EXPECT_EQ(after[value.key()], value.value()) << sample.path << value.key();
    }
}

TEST(ReleasedFiles, PeerAddresses) {
    for (const StoredSample& sample : stored_samples("peer-addresses")) {
        auto read = resource::parse_peer_addresses(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        std::string lines;
        for (const IpAddress& address : (*read)["node2"])
            lines += "node2 " + address.to_string() + "\n";
        EXPECT_EQ(lines, sample.text.substr(sample.text.find('\n') + 1)) << sample.path;
    }
}

TEST(ReleasedFiles, LastOwner) {
    for (const StoredSample& sample : stored_samples("last-owner")) {
        resource::OwnershipSettings settings = resource::test::settings(resource::test::kA);
        const GroupName name = sample.text.substr(0, sample.text.find('\n'));
        settings.groups.push_back({.name = name});
        settings.stored.files = {{StateFile::kLastOwner, sample.text}};
        const resource::test::Parts node(settings);
        EXPECT_TRUE(node.known.groups.at(name).last_owner.is_here) << sample.path;
        EXPECT_FALSE(node.g().last_owner.is_here) << sample.path;
    }
}

// Returns the keys in the storage's answer that lies beside this sample.
std::vector<std::uint64_t> keys_beside(const StoredSample& sample, const char* answer) {
    std::ifstream file(sample.path.parent_path() / answer);
    return keys_in(std::vector<std::uint8_t>(std::istreambuf_iterator<char>(file), {}));
}

// The first node has reserved the disk. Both have to know whose key that is, and trust the test.
TEST(ReleasedFiles, ReservationsAndTheKeysOnTheDisk) {
    for (const StoredSample& sample : stored_samples("reservations")) {
        SCOPED_TRACE(sample.path);
        const auto read = resource::parse_reservations(sample.text);
        ASSERT_TRUE(read && read->size() == 1);
        const auto& [path, id] = *read->begin();
        const DiskKeys disk{.id = id,
                            .holder = keys_beside(sample, "read-reservation").at(0),
                            .keys = keys_beside(sample, "read-keys")};
        for (const NodeId self : {resource::test::kA, resource::test::kB}) {
            resource::OwnershipSettings settings = resource::test::settings(self);
            settings.groups[0].disks = {{.name = path, .path = path}};
            settings.groups[0].reserves_disk = true;
            settings.stored.files = {{StateFile::kReservations, sample.text}};
            resource::test::Parts node(settings);
            node.reservations.judge();
            node.reservations.act(resource::test::kStart);
            node.reservations.heard({path, {.state = disk}}, resource::test::kStart);
            EXPECT_TRUE(node.reservations.is_proof(node.g()));
            EXPECT_EQ(node.reservations.is_lost(node.g()), self == resource::test::kB);
        }
    }
}

TEST(ReleasedFiles, WitnessKeyAndBallot) {
    for (const StoredSample& sample : stored_samples(".ballot")) {
        SCOPED_TRACE(sample.path);
        const witness::WitnessStore store(sample.path.parent_path());
        std::vector<std::string> problems;
        const auto clusters = store.clusters(problems);
        ASSERT_TRUE(clusters && clusters->size() == 1 && problems.empty());
        const auto ballot = store.ballot(clusters->front().name);
        ASSERT_TRUE(ballot) << ballot.error().text;
        expect_nothing_lost(sample, witness::to_text(*ballot));
    }
}

TEST(ReleasedFiles, PostgresqlDriver) {
    for (const char* name : {"settings.conf", "server", "ha-suite.stamp"})
        for (const StoredSample& sample : stored_samples(name)) {
            const auto read = postgresql::parse_settings(sample.text);
            const std::string without_comment = sample.text.substr(sample.text.find('\n'));
            expect_nothing_lost({sample.path, without_comment},
                                postgresql::settings_text({read.begin(), read.end()}));
        }
}

// Returns each value of each event under its JSON pointer.
nlohmann::json values_of_events(const std::string& text) {
    const nlohmann::json whole = nlohmann::json::parse(text);
    nlohmann::json events = nlohmann::json::array();
    for (const nlohmann::json& episode : whole.at("episodes"))
        events.insert(events.end(), episode.at("events").begin(), episode.at("events").end());
    return events.flatten();
}

TEST(ReleasedFiles, Incidents) {
    for (const StoredSample& sample : stored_samples("incidents.json")) {
        const auto read = parse_episodes(sample.text);
        ASSERT_TRUE(read) << sample.path << ": " << read.error().text;
        const nlohmann::json before = values_of_events(sample.text);
        nlohmann::json after = values_of_events(episodes_json({*read}));
        for (const auto& value : before.items())
            EXPECT_EQ(after[value.key()], value.value()) << sample.path << value.key();
    }
}

}  // namespace
}  // namespace hb
