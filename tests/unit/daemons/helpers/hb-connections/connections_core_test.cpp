// K1 to K3: three cores on a network that may lose pages.
#include "daemons/helpers/hb-connections/connections_core.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <utility>

#include "common/wire/page_seal.hpp"
#include "daemons/helpers/hb-connections/wake_failures.hpp"
#include "tests/ha-lab/lab/prng.hpp"

namespace hb::connections {
namespace {

using ::testing::IsEmpty;
using Connections = std::set<TcpConnection>;

const IpAddress kWebAddress = IpAddress::v4(0x0a000005);
const IpAddress kWebAddressV6 = IpAddress::parse("fd00::5").value_or(IpAddress());
const IpAddress kMailAddress = IpAddress::v4(0x0a000006);

Connections clients_of(const IpAddress& address, unsigned count, unsigned first = 0) {
    Connections all;
    for (unsigned n = first; n < first + count; n++) {
        IpAddress client = address;
        client.bytes[2] = static_cast<std::uint8_t>(1 + (n / 1000));
        all.insert({address, 443, client, static_cast<std::uint16_t>(32768 + (n % 1000))});
    }
    return all;
}

class SharedConnections : public ::testing::Test {
  protected:
    struct Host {
        ConnectionsCore core;
        Connections open;
        std::map<TcpConnection, unsigned> woken;  // so many times
        std::vector<std::string> events;
        std::size_t page_bytes = 0;
        bool is_on = true;
        Result<void> sending;
    };

    SharedConnections() {
        for (std::size_t n = 0; n < hosts_.size(); n++)
            boot(n);
    }
    void boot(std::size_t n) {
        hosts_.at(n) = {};
        act(n, [&](auto& core, auto& out) {
            core.configure(
                {node_id(n), {}, {{"web", {kWebAddress, kWebAddressV6}}, {"mail", {kMailAddress}}}},
                now_, out);
        });
    }
    void tell_holders(const std::map<GroupName, std::size_t>& where, bool is_draining = false) {
        ipc::GroupHolders holders;
        for (const auto& [group, n] : where)
            holders.holders.push_back({group, node_id(n), is_draining});
        for (std::size_t n = 0; n < hosts_.size(); n++)
            act(n, [&](auto& core, auto& out) { core.holders_are(holders, now_, out); });
    }
    void pass(Duration time) {
        for (const MonoTime end = now_ + time; now_ < end; now_ += 5ms) {
            for (const auto& [from, page] : std::exchange(under_way_, {}))
                deliver(from, page);
            for (std::size_t n = 0; n < hosts_.size(); n++)
                if (hosts_.at(n).core.next_deadline() <= now_)
                    act(n, [&](auto& core, auto& out) { core.on_deadline(now_, out); });
        }
    }
    [[nodiscard]] Connections woken_by(std::size_t n) const {
        Connections all;
        for (const auto& [connection, times] : hosts_.at(n).woken)
            all.insert(connection);
        return all;
    }

    std::array<Host, 3> hosts_;
    MonoTime now_{1000s};
    unsigned lost_per_mille_ = 0;
    Duration cost_of_look_{};

  private:
    void deliver(std::size_t from, const Page& page) {
        for (std::size_t n = 0; n < hosts_.size(); n++)
            if (n != from && !prng_.chance(lost_per_mille_))
                act(n, [&](auto& core, auto& out) { core.heard(node_id(from), page, now_, out); });
    }
    void act(std::size_t n, const std::function<void(ConnectionsCore&, ConnectionsCore::Out&)>& f) {
        Host& host = hosts_.at(n);
        ConnectionsCore::Out out;
        if (host.is_on) f(host.core, out);
        for (const ConnectionsAction& action : out) {
            if (const auto* event = std::get_if<Event>(&action)) host.events.push_back(event->id);
            if (const auto* batch = std::get_if<SendPages>(&action)) send(n, batch->pages);
            if (const auto* look = std::get_if<Look>(&action)) answer(n, *look);
            if (const auto* look = std::get_if<LastLook>(&action)) answer(n, *look);
            if (const auto* wake = std::get_if<Wake>(&action)) carry_out(host, *wake);
        }
    }
    void carry_out(Host& host, const Wake& wake) const {
        if (host.sending)
            for (const TcpConnection& connection : wake.clients)
                host.woken[connection]++;
        host.core.woke(wake.clients, host.sending, now_);
    }
    [[nodiscard]] std::vector<TcpConnection> open_on(std::size_t n,
                                                     const std::set<IpAddress>& addresses) const {
        std::vector<TcpConnection> seen;
        std::ranges::copy_if(hosts_.at(n).open, std::back_inserter(seen),
                             [&](const auto& c) { return addresses.contains(c.address); });
        return seen;
    }
    void answer(std::size_t n, const Look& look) {
        const auto seen = open_on(n, look.addresses);
        act(n, [&](auto& core, auto& out) { core.looked(seen, cost_of_look_, now_, out); });
    }
    void answer(std::size_t n, const LastLook& look) {
        const auto left = open_on(n, look.addresses);
        act(n, [&](auto& core, auto& out) { core.hand_over(left, now_, out); });
    }
    void send(std::size_t n, const std::vector<Page>& pages) {
        EXPECT_LE(pages.size(), limits::kPagesAtOnce);
        for (const Page& page : pages) {
            const std::string bytes = encode_page(page);
            EXPECT_LE(bytes.size(), 1000U);
            hosts_.at(n).page_bytes += bytes.size();
            under_way_.emplace_back(n, decode_page(bytes).value_or(Page{}));
            EXPECT_TRUE(under_way_.back().second == page);
        }
    }

    std::vector<std::pair<std::size_t, Page>> under_way_;
    sim::Prng prng_{1};
};

TEST_F(SharedConnections, OnlyTheNewOwnerWakesAndOnlyWhenTheGroupRuns) {
    tell_holders({{"web", 0}, {"mail", 0}});
    Connections web = clients_of(kWebAddress, 300);
    web.merge(clients_of(kWebAddressV6, 300));
    hosts_[0].open = web;
    hosts_[0].open.merge(clients_of(kMailAddress, 10));
    pass(1s);
    hosts_[0].is_on = false;
    tell_holders({});
    pass(10min);
    EXPECT_THAT(woken_by(1), IsEmpty());
    tell_holders({{"web", 1}, {"mail", 2}});
    pass(100ms);
    EXPECT_TRUE(woken_by(1) == web);
    EXPECT_TRUE(woken_by(2) == clients_of(kMailAddress, 10));
    pass(1min);
    EXPECT_EQ(hosts_[1].woken.begin()->second, WakeSchedule::kRounds.size());
    EXPECT_EQ(hosts_[1].events, std::vector<std::string>{"clients-woken"});
}

TEST_F(SharedConnections, ClientsThatCameWhileTheGroupStoppedAreHandedOver) {
    tell_holders({{"web", 0}, {"mail", 0}});
    pass(1s);
    tell_holders({{"mail", 0}});
    pass(5s);
    Connections late = clients_of(kWebAddress, 300);
    late.merge(clients_of(kWebAddressV6, 3));
    hosts_[0].open = late;
    hosts_[0].open.merge(clients_of(kMailAddress, 10));
    tell_holders({{"web", 1}, {"mail", 0}});
    pass(1s);
    EXPECT_TRUE(woken_by(1) == late);
    EXPECT_THAT(woken_by(0), IsEmpty());
    EXPECT_THAT(woken_by(2), IsEmpty());
}

TEST_F(SharedConnections, LostPagesAreMadeUpForAndClosedConnectionsForgotten) {
    lost_per_mille_ = 300;
    tell_holders({{"web", 0}});
    for (unsigned first = 0; first <= 1000; first += 100) {
        hosts_[0].open = clients_of(kWebAddress, 1000, first);
        pass(1s);
    }
    lost_per_mille_ = 0;
    pass(OwnList::kRepeatAfter + 2s);
    hosts_[0].is_on = false;
    tell_holders({{"web", 1}});
    pass(1s);
    EXPECT_TRUE(woken_by(1) == hosts_[0].open);
}

TEST_F(SharedConnections, ARebootedStandbyAsksAndARebootedOwnerGetsItsListBack) {
    tell_holders({{"web", 0}});
    const Connections web = hosts_[0].open = clients_of(kWebAddress, 500);
    pass(2s);
    hosts_[2].is_on = false;
    boot(1);
    tell_holders({{"web", 0}});
    pass(2s);
    boot(0);
    tell_holders({});
    tell_holders({{"web", 0}});
    pass(1s);
    EXPECT_TRUE(woken_by(0) == web);
}

TEST_F(SharedConnections, LiveConnectionsGetNoPacketAndAFormerOwnerSendsNone) {
    tell_holders({{"web", 0}});
    hosts_[0].open = clients_of(kWebAddress, 50);
    pass(1s);
    tell_holders({});  // as while hb-resource asks again what runs
    tell_holders({{"web", 0}});
    pass(3s);
    EXPECT_THAT(woken_by(0), IsEmpty());
    tell_holders({{"web", 1}});
    pass(100ms);
    tell_holders({});
    pass(1min);
    EXPECT_EQ(hosts_[1].woken.size(), 50U);
    EXPECT_EQ(hosts_[1].woken.begin()->second, 1U);
}

TEST_F(SharedConnections, NothingIsSentWithoutConnections) {
    tell_holders({{"web", 0}});
    pass(1min);
    EXPECT_EQ(hosts_[0].page_bytes, 0U);
    hosts_[0].open = clients_of(kWebAddress, 1);
    pass(1s);
    hosts_[0].open.clear();
    pass(1min);
    hosts_[0].page_bytes = 0;
    pass(1min);
    EXPECT_EQ(hosts_[0].page_bytes, 0U);
    EXPECT_EQ(hosts_[1].core.next_deadline(), kForever);
}

TEST_F(SharedConnections, TheListAndTheRatesAreBounded) {
    hosts_[2].is_on = false;
    cost_of_look_ = 200ms;
    hosts_[0].open = clients_of(kWebAddress, limits::kConnections + 7);
    tell_holders({{"web", 0}});
    pass(1s);
    EXPECT_LT(hosts_[0].page_bytes, 350'000U);
    EXPECT_EQ(hosts_[0].events, std::vector<std::string>{"connections-unlisted"});
    pass(6s);
    hosts_[0].is_on = false;
    tell_holders({{"web", 1}});
    pass(1s);
    EXPECT_EQ(hosts_[1].woken.size(), 20'000U);
    pass(4s);
    EXPECT_EQ(hosts_[1].woken.size(), limits::kConnections);
}

class BlockedWakes : public SharedConnections {
  protected:
    BlockedWakes() {
        hosts_[0].open = clients_of(kWebAddress, 3);
        tell_holders({{"web", 0}});
        pass(2s);
        hosts_[0].is_on = false;
        hosts_[1].sending = failure("refused");
        tell_holders({{"web", 1}});
    }
};

TEST_F(BlockedWakes, AreATroubleFromTheRetryThatFailsToTheOneThatWorks) {
    EXPECT_EQ(hosts_[1].core.wake_trouble(), "");
    pass(60s);
    EXPECT_EQ(hosts_[1].core.wake_trouble(), "refused");
    hosts_[1].sending = {};
    pass(4s);
    EXPECT_EQ(hosts_[1].core.wake_trouble(), "");
    EXPECT_EQ(woken_by(1), hosts_[0].open);
}

TEST_F(BlockedWakes, AreNotRepeatedByAFormerOwner) {
    pass(60s);
    tell_holders({{"web", 2}});
    hosts_[1].sending = {};
    pass(4s);
    EXPECT_THAT(woken_by(1), IsEmpty());
    EXPECT_EQ(hosts_[1].core.wake_trouble(), "");
}

TEST_F(SharedConnections, AreWokenOnlyWhenTheirDrainHasEnded) {
    hosts_[0].open = clients_of(kWebAddress, 10);
    tell_holders({{"web", 0}});
    pass(2s);
    hosts_[0].open = clients_of(kWebAddress, 12);  // two of them are too young for the list
    tell_holders({{"web", 1}}, /*is_draining=*/true);
    pass(20s);
    EXPECT_THAT(woken_by(1), IsEmpty());
    hosts_[0].is_on = false;
    tell_holders({{"web", 1}});
    pass(1s);
    EXPECT_EQ(woken_by(1), hosts_[0].open);
}

TEST_F(SharedConnections, OfTheNewOwnerItselfDoNotWaitForTheDrain) {
    const Connections own = clients_of(kWebAddress, 2, 1000);
    hosts_[1].core.set_host_addresses({own.begin()->client});
    hosts_[0].open = clients_of(kWebAddress, 1001);
    tell_holders({{"web", 0}});
    pass(2s);
    hosts_[0].open = clients_of(kWebAddress, 1002);  // the last one is too young for the list
    tell_holders({{"web", 1}}, /*is_draining=*/true);
    pass(2s);
    EXPECT_EQ(woken_by(1), own);
}

TEST(PageSeal, HidesThePageAndOpensWithEveryListedKey) {
    using config::AuthMethod;
    config::AuthKeys keys{
        .sign_with = 1, .keys = {{1, {AuthMethod::kSha1, "one"}}, {2, {AuthMethod::kSha1, "two"}}}};
    const std::string sealed = wire::seal_page("a client", wire::page_keys(keys).at(0));
    EXPECT_FALSE(sealed.contains("client"));
    keys.sign_with = 2;
    EXPECT_EQ(wire::open_page(sealed, wire::page_keys(keys)), "a client");
    EXPECT_FALSE(wire::open_page(sealed + "x", wire::page_keys(keys)));
    keys.keys[1] = {AuthMethod::kCrc, ""};
    EXPECT_FALSE(wire::open_page(sealed, wire::page_keys(keys)));
    keys.sign_with = 1;
    EXPECT_THAT(wire::page_keys(keys), IsEmpty());
}

}  // namespace
}  // namespace hb::connections
