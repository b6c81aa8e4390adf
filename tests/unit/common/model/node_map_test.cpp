#include "common/model/node_map.hpp"

#include <gtest/gtest.h>

#include <string>

namespace hb {
namespace {

TEST(NodeMap, KeepsNodesInTheOrderOfTheirRanks) {
    NodeMap<char> map;
    map[node_id(5)] = 'b';
    map[node_id(limits::kNodes - 1)] = 'c';
    map[node_id(0)] = 'a';
    std::string all;
    for (const auto& [node, letter] : map) {
        EXPECT_EQ(map.at(node), letter);
        all += letter;
    }
    EXPECT_EQ(all, "abc");
    EXPECT_EQ(map.find(node_id(5))->second, 'b');
    EXPECT_EQ(map.find(node_id(4)), map.end());
    EXPECT_FALSE(map.contains(node_id(limits::kNodes)));
}

}  // namespace
}  // namespace hb
