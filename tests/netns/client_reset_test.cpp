// Connections and their reset, against a real kernel in a network namespace of its own.
#include "daemons/lib/shared/network/client_reset.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <optional>
#include <string>

#include "common/runtime/unique_fd.hpp"
#include "tests/netns/netns_test.hpp"

namespace hb::resource {
namespace {

using runtime::UniqueFd;

// An address as sockets of IPv6 have it: ::ffff:a.b.c.d for IPv4.
sockaddr_in6 at(const std::string& address, std::uint16_t port) {
    sockaddr_in6 place{};
    place.sin6_family = AF_INET6;
    place.sin6_port = htons(port);
    EXPECT_EQ(::inet_pton(AF_INET6, address.c_str(), &place.sin6_addr), 1) << address;
    return place;
}

// A server on one address, one client, and the connection that they have.
class Service {
  public:
    explicit Service(const std::string& address, std::uint16_t port)
        : listener_(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)),
          client_(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
        const sockaddr_in6 place = at(address, port);
        const void* const where = &place;
        const auto* const name = static_cast<const sockaddr*>(where);
        EXPECT_EQ(::bind(listener_.get(), name, sizeof place), 0) << std::strerror(errno);
        EXPECT_EQ(::listen(listener_.get(), 1), 0);
        // Not from the address itself, which the kernel may choose: it would leave the client, too.
        const sockaddr_in6 own =
            at(address.starts_with("::ffff:") ? "::ffff:127.0.0.1" : "2001:db8::9", 0);
        const void* const from = &own;
        EXPECT_EQ(::bind(client_.get(), static_cast<const sockaddr*>(from), sizeof own), 0);
        EXPECT_EQ(::connect(client_.get(), name, sizeof place), 0) << std::strerror(errno);
        server_.reset(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
        EXPECT_TRUE(server_);
    }
    // What a client that waits for an answer is told; 0: nothing yet.
    [[nodiscard]] int client_hears() const {
        char byte = 0;
        if (::recv(client_.get(), &byte, 1, MSG_DONTWAIT) >= 0) return -1;
        return errno == EAGAIN ? 0 : errno;
    }
    [[nodiscard]] bool still_listens() const {
        int listens = 0;
        socklen_t size = sizeof listens;
        ::getsockopt(listener_.get(), SOL_SOCKET, SO_ACCEPTCONN, &listens, &size);
        return listens == 1;
    }

  private:
    UniqueFd listener_;
    UniqueFd client_;
    UniqueFd server_;
};

// Another program tries it, so that a fault of ours cannot turn the tests off.
bool kernel_closes_sockets() {
    const Service trial("::ffff:127.0.0.1", 9);
    netns::must("ss --tcp --kill dport = :9");
    return trial.client_hears() != 0;
}

class Clients : public testing::Test {
  protected:
    Clients() {
        // nodad: the kernel refuses to bind an address that it still checks for duplicates.
        netns::new_network(
            "ip addr add 10.0.0.5/32 dev lo; ip addr add 10.0.0.6/32 dev lo; "
            "ip addr add 2001:db8::5 dev lo nodad; ip addr add 2001:db8::9 dev lo nodad");
    }
    // Long after the call before.
    auto reset_clients(const std::set<IpAddress>& leaving) {
        now_ += 1s;
        return clients_.reset(leaving, now_, [] {});
    }

    ClientReset clients_;
    MonoTime now_{};
};

// The kernel refuses an ordinary user, as it refuses root without CONFIG_INET_DIAG_DESTROY.
TEST_F(Clients, ARefusalOfTheKernelIsReported) {
    const Service leaves("::ffff:10.0.0.5", 80);
    const IpAddress address = *IpAddress::parse("10.0.0.5");
    ASSERT_EQ(::seteuid(65534), 0);
    const auto closed = reset_clients({address});
    ASSERT_EQ(::seteuid(0), 0);
    EXPECT_EQ(leaves.client_hears(), 0);
    ASSERT_TRUE(closed.contains(address));
    EXPECT_EQ(clients_reset_event(address, closed.at(address)).id, "clients-not-reset");
}

TEST_F(Clients, OnlyClientsOfTheAddressThatLeavesAreTold) {
    if (!kernel_closes_sockets()) GTEST_SKIP() << "this kernel cannot close sockets";
    const Service leaves("::ffff:10.0.0.5", 80);
    const Service stays("::ffff:10.0.0.6", 80);
    const Service leaves_too("2001:db8::5", 80);
    const IpAddress v4 = *IpAddress::parse("10.0.0.5");
    const IpAddress v6 = *IpAddress::parse("2001:db8::5");

    const auto closed = reset_clients({v4, v6});
    EXPECT_EQ(closed.at(v4), 1U);
    EXPECT_EQ(leaves.client_hears(), ECONNRESET);
    EXPECT_EQ(leaves_too.client_hears(), ECONNRESET);
    EXPECT_EQ(stays.client_hears(), 0);
    EXPECT_TRUE(leaves.still_listens()) << "the address may come back";
    EXPECT_TRUE(reset_clients({v4, v6}).empty());
}

TEST_F(Clients, OfALaterBatchAreToldToo) {
    if (!kernel_closes_sockets()) GTEST_SKIP() << "this kernel cannot close sockets";
    const Service first("::ffff:10.0.0.5", 80);
    const Service second("::ffff:10.0.0.6", 80);
    ASSERT_FALSE(reset_clients({*IpAddress::parse("10.0.0.5")}).empty());
    EXPECT_EQ(clients_.reset({*IpAddress::parse("10.0.0.6")}, now_, [] {}).size(), 1U);
    EXPECT_EQ(second.client_hears(), ECONNRESET);
}

TEST_F(Clients, AnAddressWithoutAnyIsLookedAtAgainAMomentLater) {
    if (!kernel_closes_sockets()) GTEST_SKIP() << "this kernel cannot close sockets";
    const Service first("::ffff:10.0.0.5", 80);
    ASSERT_FALSE(reset_clients({*IpAddress::parse("10.0.0.5")}).empty());
    const Service late("::ffff:10.0.0.6", 80);
    const IpAddress address = *IpAddress::parse("10.0.0.6");
    EXPECT_TRUE(clients_.reset({address}, now_ + ClientReset::kLookHolds - 1ns, [] {}).empty());
    EXPECT_EQ(clients_.reset({address}, now_ + ClientReset::kLookHolds, [] {}).size(), 1U);
}

TEST_F(Clients, OnThisHostAreToldAlsoIfTheyConnectAgainAtOnce) {
    if (!kernel_closes_sockets()) GTEST_SKIP() << "this kernel cannot close sockets";
    const Service first("2001:db8::9", 80);
    std::optional<Service> again;
    const auto closed =
        clients_.reset({IpAddress::parse("2001:db8::9").value_or(IpAddress())}, now_, [&] {
            again.emplace("2001:db8::9", 81);
            netns::must("ip addr del 2001:db8::9 dev lo");
        });
    EXPECT_FALSE(closed.empty());
    EXPECT_TRUE(again && again->client_hears() > 0);
}

TEST_F(Clients, AreKeptOutOnlyUntilTheAddressIsGone) {
    if (netns::shell("ip xfrm policy").code != 0)
        GTEST_SKIP() << "this kernel has no IPsec policies";
    netns::must(
        "ip netns add far; ip link set peer0 netns far; ip -n far link set peer0 up; "
        "ip addr add 10.9.0.1/24 dev eth0; ip addr add fd09::1/64 dev eth0 nodad; "
        "ip -n far addr add 10.9.0.2/24 dev peer0; ip -n far addr add fd09::2/64 dev peer0 nodad");
    for (const std::string address : {"10.9.0.1", "fd09::1"}) {
        const Service service(address.contains(':') ? address : "::ffff:" + address, 80);
        const auto connects_within = [&](const std::string& seconds) {
            return netns::shell(
                       fmt::format("ip netns exec far timeout {} bash -c ': </dev/tcp/{}/80'",
                                   seconds, address))
                       .code == 0;
        };
        EXPECT_TRUE(connects_within("20"));
        now_ += 1s;
        clients_.reset({IpAddress::parse(address).value_or(IpAddress())}, now_,
                       [&] { EXPECT_FALSE(connects_within("0.3")); });
        EXPECT_EQ(netns::must("ip xfrm policy"), "");
    }
}

TEST_F(Clients, OfAFormerOwnerAreEndedWhenItsAddressArrives) {
    if (!kernel_closes_sockets()) GTEST_SKIP() << "this kernel cannot close sockets";
    const Service local("::ffff:10.0.0.5", 80);
    const Service orphan("::ffff:10.0.0.5", 81);
    const Service orphan_v6("2001:db8::5", 81);
    const Service other("::ffff:10.0.0.6", 81);
    // Three servers vanish without a word, as if they had been on a host that lost its power.
    netns::must(
        "nft add table inet t; nft 'add chain inet t out { type filter hook output priority 0; }'; "
        "nft add rule inet t out tcp sport 81 drop; ss --tcp --kill state established sport = :81");
    const IpAddress v4 = *IpAddress::parse("10.0.0.5");
    const IpAddress v6 = *IpAddress::parse("2001:db8::5");
    EXPECT_EQ(end_own_connections({v4, v6}), (std::map<IpAddress, std::size_t>{{v4, 1}, {v6, 1}}));
    EXPECT_EQ(orphan.client_hears(), ECONNABORTED);
    EXPECT_EQ(orphan_v6.client_hears(), ECONNABORTED);
    EXPECT_EQ(local.client_hears(), 0);
    EXPECT_EQ(other.client_hears(), 0);
}

TEST_F(Clients, NothingLeavesNothingHappens) {
    const Service stays("::ffff:10.0.0.5", 80);
    EXPECT_TRUE(reset_clients({}).empty());
    EXPECT_TRUE(reset_clients({*IpAddress::parse("10.0.0.7")}).empty());
    EXPECT_EQ(stays.client_hears(), 0);
}

}  // namespace
}  // namespace hb::resource
