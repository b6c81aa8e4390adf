// The socket to the witness, on a host whose own address changes.
#include "daemons/hb-comm/media/witness_socket.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <sys/socket.h>

#include <array>
#include <cstring>
#include <string>

#include "common/net/next_hop.hpp"
#include "common/wire/witness_key.hpp"
#include "tests/netns/netns_test.hpp"

// A test ends while a name is being looked up. libevent frees a lookup only from a running loop.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming,cert-*)
extern "C" const char* __lsan_default_suppressions() {
    return "leak:libevent_extra";
}

namespace hb::comm {
namespace {

class SilentHost final : public skeleton::Process {
  public:
    runtime::EventLoop& loop() override { return loop_; }
    log::Logger& logger() override { return log_; }
    runtime::Clock& clock() override { return loop_; }
    void log(const Event& event) override { log_.log(event); }
    runtime::SendResult send(ipc::Program, ipc::Message) override {
        return runtime::SendResult::kSent;
    }
    [[nodiscard]] std::size_t queued_bytes(ipc::Program) const override { return 0; }
    void drain(ipc::Program) override {}
    [[nodiscard]] bool has(ipc::Program) const override { return true; }
    void fault(ipc::Program, std::string_view) override {}
    runtime::SendResult tell_master(const ipc::DaemonToMaster&) override {
        return runtime::SendResult::kSent;
    }
    void exit(int) override {}

  private:
    runtime::EventLoop loop_;
    log::Logger log_{{.daemon = "test", .least = Level::kCrit}};
};

// Where the next datagram that reaches the other end of the cable comes from.
class Cable {
  public:
    Cable() : socket_(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, htons(ETH_P_IP))) {
        sockaddr_ll at{};
        at.sll_family = AF_PACKET;
        at.sll_protocol = htons(ETH_P_IP);
        at.sll_ifindex = static_cast<int>(::if_nametoindex("peer0"));
        const void* const address = &at;
        EXPECT_EQ(::bind(socket_.get(), static_cast<const sockaddr*>(address), sizeof at), 0);
    }
    [[nodiscard]] std::string next_sender() const {
        std::array<char, 2048> packet;
        if (::recv(socket_.get(), packet.data(), packet.size(), 0) < ssize_t{sizeof(iphdr)})
            return "no packet";
        iphdr header{};
        std::memcpy(&header, packet.data(), sizeof header);
        return IpAddress::v4(ntohl(header.saddr)).to_string();
    }

  private:
    runtime::UniqueFd socket_;
};

TEST(WitnessSocketTest, AsksFromTheAddressThatTheHostHasNow) {
    const std::string neighbour = "ip neigh replace 10.0.0.9 lladdr 02:00:00:00:00:09 dev eth0";
    netns::new_network("ip addr add 10.0.0.1/24 dev eth0; " + neighbour);
    const Cable cable;
    SilentHost host;
    ipc::Setup setup;
    setup.settings.witness = {.host = "10.0.0.9"};
    WitnessSocket socket(
        host, setup, wire::new_witness_key(), [](const FrameHeader&, const WitnessFrame&, bool) {},
        [](WitnessSilence) {});
    auto beat = [&socket, sequence = std::uint64_t{0}]() mutable {
        socket.send({.generation = 1, .session = {1, 1}, .sequence = ++sequence}, {});
    };
    beat();
    EXPECT_EQ(cable.next_sender(), "10.0.0.1");

    netns::must("ip addr del 10.0.0.1/24 dev eth0; ip addr add 10.0.0.2/24 dev eth0; " + neighbour);
    beat();  // finds that its address is gone
    beat();
    EXPECT_EQ(cable.next_sender(), "10.0.0.2");
}

// The name server may be a group, which starts only after the witness has answered.
TEST(WitnessSocketTest, AsksWhereTheWitnessAnsweredLastIfItsNameIsNotResolved) {
    netns::new_network(
        "ip addr add 10.0.0.1/24 dev eth0; "
        "ip neigh replace 10.0.0.9 lladdr 02:00:00:00:00:09 dev eth0");
    const Cable cable;
    SilentHost host;
    ipc::Setup setup;
    setup.settings.witness = {.host = "witness.invalid"};
    setup.stored.files = {{StateFile::kWitnessAddress, "witness.invalid 10.0.0.9\n"}};
    WitnessSocket socket(
        host, setup, wire::new_witness_key(), [](const FrameHeader&, const WitnessFrame&, bool) {},
        [](WitnessSilence) {});
    socket.send({.generation = 1, .session = {1, 1}, .sequence = 1}, {});
    EXPECT_EQ(cable.next_sender(), "10.0.0.1");
}

TEST(NextHopTest, IsTheRouterOfEitherFamily) {
    netns::new_network(
        "ip addr add 10.0.0.1/24 dev eth0; ip route add 10.9.0.0/16 via 10.0.0.100; "
        "ip addr add fd00::1/64 dev eth0 nodad; ip route add fd09::/64 via fd00::100");
    const auto hop_to = [](const char* address) {
        const auto hop = next_hop(IpAddress::parse(address).value_or(IpAddress{}));
        return hop ? hop->to_string() : "none";
    };
    EXPECT_EQ(hop_to("10.9.0.1"), "10.0.0.100");
    EXPECT_EQ(hop_to("fd09::1"), "fd00::100");
    EXPECT_EQ(hop_to("10.0.0.9"), "none") << "a neighbour";
    EXPECT_EQ(hop_to("10.8.0.1"), "none") << "no route";
}

}  // namespace
}  // namespace hb::comm
