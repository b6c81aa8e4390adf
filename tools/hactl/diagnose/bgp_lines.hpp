// The lines of bird.conf and frr.conf that export a cluster's routed addresses. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"

namespace hb::hactl {

struct BgpWishes {
    std::vector<IpAddress> addresses;
    // Without neighbours, a comment says what the admin's own sessions need.
    std::vector<IpAddress> neighbors = {};
    std::uint32_t own_as = 0;
    std::uint32_t neighbor_as = 0;
    std::optional<IpAddress> router_id = {};
    bool bfd = false;
    unsigned frr_version = 0;  // its first number
};

[[nodiscard]] std::string bird_lines(const BgpWishes& wishes);
[[nodiscard]] std::string frr_lines(const BgpWishes& wishes);

}  // namespace hb::hactl
