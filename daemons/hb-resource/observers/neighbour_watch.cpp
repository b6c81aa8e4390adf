#include "daemons/hb-resource/observers/neighbour_watch.hpp"

#include <net/if.h>
#include <netlink/cache.h>
#include <netlink/route/neighbour.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#include "common/net/next_hop.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::resource {
namespace {

constexpr Duration kBetweenLooks = 10s;  // the kernel has given up asking by then

bool holds(nl_addr* address, const void* bytes, std::size_t size) {
    return address != nullptr && ::nl_addr_get_len(address) == size &&
           std::memcmp(::nl_addr_get_binary_addr(address), bytes, size) == 0;
}

// Returns whether the last question has failed, and lets the kernel ask again if it is in doubt.
bool is_missed(const NetlinkConnection& kernel, nl_cache* table, const NeighbourPlan& plan) {
    const IpAddress& address = plan.place.address;
    // A router may bring the address, as in a cloud. During a drain it is this host's own.
    const FoundRoute route = look_up_route(kernel, address, std::nullopt).value_or(FoundRoute{});
    if (!route.leads_out || route.gateway) return false;
    const auto link = static_cast<int>(::if_nametoindex(plan.place.interface.c_str()));
    const unsigned size = address.is_v4() ? 4 : 16;
    bool has_failed = false;
    bool sees_owner = false;
    for (nl_object* one = ::nl_cache_get_first(table); one != nullptr;
         one = ::nl_cache_get_next(one)) {
        auto* const entry = reinterpret_cast<rtnl_neigh*>(one);
        if (::rtnl_neigh_get_ifindex(entry) != link) continue;
        if (holds(::rtnl_neigh_get_dst(entry), address.bytes.data(), size)) {
            // The question would turn an admin's entry into an ordinary one.
            if (::rtnl_neigh_get_state(entry) == NUD_PERMANENT) return false;
            has_failed = ::rtnl_neigh_get_state(entry) == NUD_FAILED;
        }
        sees_owner =
            sees_owner || std::ranges::any_of(plan.owner, [&](const MacAddress& mac) {
                return holds(::rtnl_neigh_get_lladdr(entry), mac.bytes.data(), mac.bytes.size());
            });
    }
    const std::unique_ptr<rtnl_neigh, decltype(&::rtnl_neigh_put)> question(::rtnl_neigh_alloc(),
                                                                            &::rtnl_neigh_put);
    const std::unique_ptr<nl_addr, decltype(&::nl_addr_put)> target(
        ::nl_addr_build(address.is_v4() ? AF_INET : AF_INET6, address.bytes.data(), size),
        &::nl_addr_put);
    if (!sees_owner || !question || !target) return false;
    ::rtnl_neigh_set_ifindex(question.get(), link);
    ::rtnl_neigh_set_dst(question.get(), target.get());
    ::rtnl_neigh_set_flags(question.get(), NTF_USE);
    return ::rtnl_neigh_add(kernel.get(), question.get(), NLM_F_CREATE) == 0 && has_failed;
}

}  // namespace

NeighbourWatch::NeighbourWatch(runtime::EventLoop& loop, Sink sink)
    : sink_(std::move(sink)), timer_(loop, [this]() noexcept { look(); }) {}

void NeighbourWatch::plan(const std::vector<NeighbourPlan>& all) {
    plan_ = all;
    missed_.clear();
    timer_.arm(runtime::now() + (told_.empty() ? kBetweenLooks : Duration{}));
}

// One miss may only mean that the kernel has asked the previous owner.
void NeighbourWatch::look() noexcept {
    const std::set<IpAddress> before = std::exchange(missed_, {});
    std::map<GroupName, IpAddress> found;
    if (!plan_.empty()) timer_.arm(runtime::now() + kBetweenLooks);
    const Result<NetlinkConnection> kernel = connect_netlink();
    nl_cache* table = nullptr;
    if (kernel && ::rtnl_neigh_alloc_cache(kernel->get(), &table) == 0)
        for (const NeighbourPlan& one : plan_) {
            if (!is_missed(*kernel, table, one)) continue;
            missed_.insert(one.place.address);
            if (before.contains(one.place.address)) found.emplace(one.group, one.place.address);
        }
    ::nl_cache_free(table);
    if (std::exchange(told_, found) != found) sink_(AddressesUnanswered{found});
}

}  // namespace hb::resource
