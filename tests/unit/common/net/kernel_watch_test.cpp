// A router of the internet's routes is a node, too: what a daemon did not ask for must not wake it.
// In a network namespace of its own.
#include "common/net/kernel_watch.hpp"

#include <gtest/gtest.h>
#include <sched.h>

#include <cstdlib>
#include <thread>

namespace hb {
namespace {

constexpr std::size_t kRoutes = 5000;

struct Watched {
    explicit Watched(runtime::EventLoop& loop, NetlinkWish wish)
        : watch(
              *KernelWatch::open(loop, {.what = wish}, [this](const KernelUpdate& update) noexcept {
                  table.apply(update);
                  ++updates;
              })) {
        while (!table.synced() && watch->wait(5s)) {
        }
        EXPECT_TRUE(table.synced());
        updates = 0;
    }
    KernelTable table;
    std::size_t updates = 0;
    std::unique_ptr<KernelWatch> watch;
};

std::size_t routes_of(const KernelTable& table) {
    std::size_t count = 0;
    table.for_each_route([&](const KernelRoute&) { ++count; });
    return count;
}

void watch_a_burst() {
    // NOLINTNEXTLINE(bugprone-command-processor)
    ASSERT_EQ(std::system("ip link set lo up && ip addr add 10.0.0.1/32 dev lo"), 0);
    runtime::EventLoop loop;
    Watched gateways(loop, NetlinkWish::kOwnAddressesAndGateways);
    Watched routes(loop, NetlinkWish::kAddressesAndRoutes);
    const std::size_t before = routes_of(routes.table);
    // NOLINTNEXTLINE(bugprone-command-processor)
    ASSERT_EQ(std::system("for i in $(seq 5000); do echo route add 10.1.$((i / 250)).$((i % 250))"
                          " dev lo; done | ip -batch -"),
              0);
    gateways.watch->read();
    EXPECT_EQ(gateways.updates, 0U);
    while (routes_of(routes.table) < before + kRoutes && routes.watch->wait(5s)) {
    }
    EXPECT_EQ(routes_of(routes.table), before + kRoutes);
    EXPECT_EQ(routes.updates, kRoutes);
    EXPECT_EQ(routes.watch->overruns(), 0U);

    // A dump has all of them, and still only what was asked for is told.
    gateways.watch->overrun();
    while (!gateways.table.synced() && gateways.watch->wait(5s)) {
    }
    EXPECT_TRUE(gateways.table.synced());
    EXPECT_EQ(routes_of(gateways.table), 0U);
}

TEST(KernelWatch, ABurstOfRoutesWakesOnlyADaemonThatAskedForRoutes) {
    bool is_alone = false;
    std::thread([&] {
        is_alone = ::unshare(CLONE_NEWNET) == 0;  // this thread's
        if (is_alone) watch_a_burst();
    }).join();
    if (!is_alone) GTEST_SKIP() << "no network namespace of our own";
}

}  // namespace
}  // namespace hb
