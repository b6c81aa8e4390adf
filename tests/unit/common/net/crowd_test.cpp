#include "common/net/crowd.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace hb::net {
namespace {

auto place_to_go(const std::vector<std::uint32_t>& hosts) {
    return first_to_go(hosts, &IpAddress::v4) - hosts.begin();
}

TEST(Crowd, LosesTheOldestConnectionOfTheHostWithTheMost) {
    EXPECT_EQ(place_to_go({1, 2, 3, 2, 2, 3}), 1);
    EXPECT_EQ(place_to_go({3, 2, 1}), 0);
}

}  // namespace
}  // namespace hb::net
