#include "daemons/guards/hb-health/client_progress.hpp"

#include <gtest/gtest.h>

#include "daemons/guards/hb-health/refusals.hpp"

namespace hb::health {
namespace {

constexpr ClientSocket kIdleClient{.read = 80, .written = 500};
constexpr ClientSocket kWaitingClient{.read = 80, .written = 500, .has_unread = true};

ClientSockets with_clients(std::initializer_list<ClientSocket> sockets) {
    ClientSockets all;
    for (const ClientSocket& one : sockets)
        all.by_inode.emplace(all.by_inode.size() + 1, one);
    return all;
}

TEST(ClientProgress, OneClientThatIsServedShowsThatTheServerIsFull) {
    const ClientSockets before = with_clients({kWaitingClient, kIdleClient});
    EXPECT_EQ(stall_between(before, with_clients({kWaitingClient, {.read = 81, .written = 500}})),
              Stall::kServes);
    EXPECT_EQ(stall_between(before, with_clients({kWaitingClient, {.read = 80, .written = 501}})),
              Stall::kServes);
    EXPECT_EQ(stall_between(before, with_clients({kWaitingClient, kIdleClient, {}})),
              Stall::kServes);
}

TEST(ClientProgress, AServerWithoutClientsOrWithANeglectedOneHangs) {
    EXPECT_EQ(stall_between({}, {}), Stall::kHangs);
    EXPECT_EQ(stall_between(with_clients({kIdleClient}), {}), Stall::kHangs);
    for (const ClientSocket& neglected :
         {kWaitingClient, {.has_unread = true}, {.read = 80, .has_left = true}}) {
        const ClientSockets all = with_clients({kIdleClient, neglected});
        EXPECT_EQ(stall_between(all, all), Stall::kHangs);
    }
}

TEST(ClientProgress, IdleClientsAndSlowRequestsProveNothing) {
    const ClientSockets idle = with_clients({kIdleClient});
    EXPECT_EQ(stall_between(idle, idle), Stall::kQuiet);
    EXPECT_EQ(stall_between(idle, with_clients({kWaitingClient})), Stall::kQuiet)
        << "its bytes may have arrived just now";
    const ClientSockets slow = with_clients({{.read = 80, .has_unread = true}});
    EXPECT_EQ(stall_between(slow, slow), Stall::kQuiet);
}

TEST(ClientProgress, ASocketThatWasNotReadBeforeIsNoNewClient) {
    ClientSockets before = with_clients({kWaitingClient});
    before.is_whole = false;
    EXPECT_EQ(stall_between(before, with_clients({kWaitingClient, kIdleClient})), Stall::kHangs);
}

TEST(Refusals, FewChecksWaitUntilAServerWithClientsRefusesOne) {
    Refusals server;
    MonoTime now{100s};
    const auto waits_in = [&](Duration time) {
        int count = 0;
        for (const MonoTime end = now + time; now < end; now += 500ms)
            count += server.begin_check(now) ? 1 : 0;
        return count;
    };
    EXPECT_EQ(waits_in(1s), 0);
    EXPECT_EQ(waits_in(60s), 6);
    EXPECT_FALSE(server.note_closed(now, [] { return true; })) << "it has never admitted a check";
    server.note_kept();
    EXPECT_FALSE(server.note_closed(now, [] { return false; }));
    EXPECT_TRUE(server.note_closed(now, [] { return true; }));
    EXPECT_EQ(waits_in(30s), 60);
    EXPECT_EQ(waits_in(60s), 6);
}

}  // namespace
}  // namespace hb::health
