#include "daemons/lib/shared/data/data_file.hpp"

#include <gtest/gtest.h>

namespace hb::master {
namespace {

// As 0.2.0 writes it. Every later release has to open this text.
const std::string kDataOfVersion1 =
    "ha-suite data 1\n"
    "witness 4\n"
    "data postgresql::15/main 7321 6400 7 128 3 1001 0 1 node1 1001 0 node2 2003 1\n"
    "end\n";

TEST(DataFile, Version1OpensWhole) {
    const auto file = parse_data_text(kDataOfVersion1, {"node1", "node2"});
    ASSERT_TRUE(file);
    const DataEntry entry{.name = "postgresql::15/main",
                          .record = {.id = {6400, 7},
                                     .set = {{node_id(0), 1001}, {node_id(1), 2003}},
                                     .yielded = {node_id(1)},
                                     .lineage = "7321",
                                     .forced_over = {128, 3}},
                          .copy = 1001,
                          .is_preserved = true};
    EXPECT_EQ(*file, (ipc::DataFile{{entry}, {4}}));
    EXPECT_EQ(data_text(*file, {"node1", "node2"}), kDataOfVersion1);
}

TEST(DataFile, NodesAreFoundByName) {
    const auto file = parse_data_text(kDataOfVersion1, {"node2", "new", "node1"});
    ASSERT_TRUE(file);
    const DataRecord& record = file->entries.at(0).record;
    EXPECT_EQ(record.set, (std::vector<DataMember>{{node_id(0), 2003}, {node_id(2), 1001}}));
    EXPECT_EQ(record.yielded, NodeSet{node_id(0)});
}

TEST(DataFile, ARecordOfAnUnknownNodeIsLearnedAgain) {
    const auto file = parse_data_text(kDataOfVersion1, {"node1", "other"});
    ASSERT_TRUE(file);
    EXPECT_TRUE(file->entries.empty());
    EXPECT_EQ(file->word.number, 4U);
}

TEST(DataFile, NoBeginningOfItIsTakenForTheWhole) {
    for (std::size_t size = 0; size + 1 < kDataOfVersion1.size(); ++size)
        EXPECT_FALSE(parse_data_text(kDataOfVersion1.substr(0, size), {"node1", "node2"})) << size;
}

}  // namespace
}  // namespace hb::master
