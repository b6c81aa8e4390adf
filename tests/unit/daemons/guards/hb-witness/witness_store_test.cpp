#include "daemons/guards/hb-witness/witness_store.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "common/wire/witness_key.hpp"

namespace hb::witness {
namespace {

namespace fs = std::filesystem;

class WitnessStoreTest : public testing::Test {
  protected:
    void SetUp() override {
        std::string name = (fs::temp_directory_path() / "store-XXXXXX").string();
        ASSERT_NE(::mkdtemp(name.data()), nullptr);
        directory_ = name;
    }
    void TearDown() override { fs::remove_all(directory_); }
    std::vector<ServedCluster> served(std::size_t bad = 0) {
        std::vector<std::string> problems;
        auto all = WitnessStore(directory_).clusters(problems);
        EXPECT_EQ(problems.size(), bad);
        return all.value_or(std::vector<ServedCluster>{});
    }
    std::string directory_;
};

TEST_F(WitnessStoreTest, AClusterIsThereUntilItIsRemoved) {
    const WitnessStore store(directory_);
    const std::string key = wire::new_witness_key();
    EXPECT_EQ(store.add("node1,node2", key).value(), true);
    EXPECT_EQ(store.add("node1,node2", key).value(), false) << "it was there";
    EXPECT_EQ(store.add("node1,node2", wire::new_witness_key()).value(), true) << "another pair";
    ASSERT_EQ(served().size(), 2U);
    for (const ServedCluster& cluster : served()) {
        EXPECT_TRUE(cluster.name.starts_with("node1+node2-"));
        EXPECT_TRUE(store.remove(cluster.name));
    }
    EXPECT_TRUE(served().empty());
    EXPECT_FALSE(store.remove("node1+node2"));
    EXPECT_FALSE(store.remove("../etc/passwd"));
}

TEST_F(WitnessStoreTest, ServesOnlyWhatHasNamesOfNodes) {
    const WitnessStore store(directory_ + "/made");
    const std::string key = wire::new_witness_key();
    for (const char* nodes : {"", "../a,b", "a/b", "a b", ".a"})
        EXPECT_FALSE(store.add(nodes, key)) << nodes;
    EXPECT_FALSE(fs::exists(directory_ + "/made"));
    EXPECT_EQ(store.add("a.example.org,b_2", key).value(), true) << "before the service ever ran";
}

TEST_F(WitnessStoreTest, ABallotOutlivesTheWitness) {
    const WitnessStore store(directory_);
    EXPECT_EQ(store.ballot("a").value(), Ballot{});
    for (const Ballot& ballot : {Ballot{{4}, std::nullopt}, Ballot{{7}, node_id(1)}}) {
        ASSERT_TRUE(store.keep("a", ballot));
        EXPECT_EQ(store.ballot("a").value(), ballot);
    }
}

TEST_F(WitnessStoreTest, WhatIsDamagedIsNamed) {
    const WitnessStore store(directory_);
    std::ofstream(directory_ + "/a.key") << "no key\n";
    EXPECT_TRUE(served(1).empty());
    for (const char* text :
         {"", "ha-suite ballot 1 x", "ha-suite ballot 1 4", "ha-suite ballot 1 4 3"})
        EXPECT_FALSE(parse_ballot(text)) << text;
}

}  // namespace
}  // namespace hb::witness
