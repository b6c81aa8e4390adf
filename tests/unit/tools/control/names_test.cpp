#include "tools/control/names.hpp"

#include <gtest/gtest.h>

#include "tests/unit/tools/control/scene.hpp"

namespace hb::control {
namespace {

std::string found(const ClusterStatus& status, const std::string& text) {
    const auto group = find_group(status, text);
    return group ? (*group)->name : "? " + group.error();
}

TEST(Names, OfGroups) {
    ClusterStatus status = two_nodes();
    status.groups[0].name = "10.0.0.5/24/eth0";
    status.groups[0].label = "web";
    status.groups[1].name = "IPaddr2::10.0.0.50/24";
    EXPECT_EQ(found(status, "web"), "10.0.0.5/24/eth0");
    EXPECT_EQ(found(status, "w"), "10.0.0.5/24/eth0");
    EXPECT_EQ(found(status, "10.0.0.5/24/eth0"), "10.0.0.5/24/eth0");
    EXPECT_EQ(found(status, "10.0.0.5"), "10.0.0.5/24/eth0") << "not the one that begins so";
    EXPECT_EQ(found(status, "10.0.0.50"), "IPaddr2::10.0.0.50/24");
    EXPECT_EQ(found(status, "10.0."),
              "? the group name '10.0.' is ambiguous: it could mean web or IPaddr2::10.0.0.50/24");
    EXPECT_EQ(found(status, "wbe"),
              "? there is no group named wbe; did you mean 'web'? Choose from: web, "
              "IPaddr2::10.0.0.50/24");
    EXPECT_EQ(found(status, ""),
              "? you must specify a group; choose from: web, IPaddr2::10.0.0.50/24");
    status.groups.clear();
    EXPECT_EQ(found(status, ""), "? there is no group");
    EXPECT_EQ(found(status, "web"), "? cannot find web, because no group is configured");
}

TEST(Names, OfNodes) {
    const ClusterStatus status = two_nodes();
    EXPECT_EQ(find_node(status, "Node2"), kB);
    EXPECT_EQ(find_node(status, "node3").error(),
              "there is no node named node3; did you mean 'node1'? Choose from: node1, node2");
}

}  // namespace
}  // namespace hb::control
