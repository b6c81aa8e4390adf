#include "common/base/ip_address.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace hb {
namespace {

// The kernel's table finds the members of a subnet by this order.
TEST(IpAddress, IsOrderedByFamilyAndThenByBytes) {
    std::vector<IpAddress> rising;
    for (const char* text : {"0.0.0.0", "0.0.0.255", "0.0.1.0", "10.0.0.2", "10.0.0.10",
                             "127.255.255.255", "128.0.0.0", "::", "::ff", "::100", "::8000:0:0:0",
                             "0:0:0:1::", "2001:db8::1", "2001:db8::1:0", "fe80::"})
        rising.push_back(IpAddress::parse(text).value_or(IpAddress{}));
    for (std::size_t a = 0; a < rising.size(); a++)
        for (std::size_t b = 0; b < rising.size(); b++) {
            EXPECT_TRUE((rising[a] <=> rising[b]) == (a <=> b)) << a << " and " << b;
            EXPECT_EQ(rising[a] == rising[b], a == b) << a << " and " << b;
        }
}

}  // namespace
}  // namespace hb
