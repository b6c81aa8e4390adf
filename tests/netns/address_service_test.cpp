// The address service against a real kernel.
#include "daemons/lib/shared/network/address_service.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>

#include "common/config/address_spec.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/ndp_packet.hpp"
#include "tests/netns/netns_test.hpp"

namespace hb::resource {
namespace {

using netns::must;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Outcome = OperationDone::Outcome;

class AddressServiceTest : public testing::Test {
  protected:
    AddressServiceTest() {
        netns::new_network(
            "ip addr add 10.0.0.1/16 brd + dev eth0; ip addr add 2001:db8::1/64 dev eth0 nodad");
        open();
    }

    void open() {
        service_.reset();
        auto opened = AddressService::open(
            loop_, {.on_done =
                        [this](const AddressDone& done) noexcept {
                            done_[done.id] = done;
                            follow_up_.schedule();
                        },
                    .on_event = [this](const Event& event) noexcept { events_.push_back(event); },
                    .on_change = []() noexcept {},
                    .on_synced = []() noexcept {}});
        ASSERT_TRUE(opened) << opened.error().text;
        service_ = std::move(*opened);
        until([this] { return service_->synced(); });
    }

    void until(const std::function<bool()>& holds) { netns::until(loop_, holds, log()); }

    std::uint64_t begin(Operation operation, const std::string& words) {
        const auto spec = config::parse_address_spec(words);
        EXPECT_TRUE(spec) << words;
        const std::uint64_t id = next_id_++;
        service_->run({id, operation, *spec, runtime::now() + 10s});
        return id;
    }
    AddressDone run(Operation operation, const std::string& words) {
        const std::uint64_t id = begin(operation, words);
        until([&] { return done_.contains(id); });
        return done_[id];
    }
    [[nodiscard]] static std::string addresses() { return must("ip -4 addr show dev eth0"); }
    [[nodiscard]] static std::string addresses_v6() { return must("ip -6 addr show dev eth0"); }
    [[nodiscard]] std::string log() const {
        std::string all;
        for (const Event& event : events_)
            all += event.text + "\n";
        return all;
    }

    runtime::EventLoop loop_;
    std::unique_ptr<AddressService> service_;
    std::map<std::uint64_t, AddressDone> done_;
    std::vector<Event> events_;
    std::uint64_t next_id_ = 1;
    // Stands for the work that follows an answer; notes how many packets had been sent by then.
    std::vector<std::uint64_t> sent_before_follow_up_;
    runtime::Defer follow_up_{loop_, [this]() noexcept {
                                  sent_before_follow_up_.push_back(service_->announcer().sent());
                              }};
};

TEST_F(AddressServiceTest, AnAddressLooksAsHeartbeatUsersExpect) {
    EXPECT_EQ(run(Operation::kStatus, "10.0.0.5").outcome, Outcome::kNotRunning);
    EXPECT_EQ(run(Operation::kStart, "10.0.0.5").outcome, Outcome::kOk);
    EXPECT_THAT(addresses(),
                HasSubstr("inet 10.0.0.5/16 brd 10.0.255.255 scope global secondary eth0:0"));
    EXPECT_EQ(run(Operation::kStart, "10.0.0.6/24/eth0/10.0.0.127").outcome, Outcome::kOk);
    EXPECT_THAT(addresses(), HasSubstr("inet 10.0.0.6/24 brd 10.0.0.127 scope global eth0:1"));
    EXPECT_EQ(run(Operation::kStatus, "10.0.0.5").outcome, Outcome::kRunning);
    EXPECT_EQ(run(Operation::kStop, "10.0.0.5").outcome, Outcome::kOk);
    EXPECT_THAT(addresses(), Not(HasSubstr("10.0.0.5")));
    EXPECT_EQ(run(Operation::kStart, "10.0.0.7").outcome, Outcome::kOk);
    EXPECT_THAT(addresses(), HasSubstr("10.0.0.7/24 brd 10.0.0.255 scope global secondary eth0:0"))
        << "the route of 10.0.0.6/24 is the most specific one by now, and the label is free again";
    EXPECT_EQ(run(Operation::kStop, "10.0.0.5").outcome, Outcome::kOk) << "again";
}

TEST_F(AddressServiceTest, IsAnnouncedByRequestAndReplyAndAgain) {
    netns::Announcements cable;
    EXPECT_EQ(run(Operation::kStart, "10.0.0.5").outcome, Outcome::kOk);
    until([&] {
        cable.read();
        return cable.seen("10.0.0.5", false) >= 3 && cable.seen("10.0.0.5", true) >= 3;
    });
    EXPECT_EQ(service_->announcer().failed(), 0U);
}

TEST_F(AddressServiceTest, IsAnnouncedBeforeTheWorkThatFollowsItsStart) {
    for (const char* address : {"10.0.0.5", "2001:db8::5/64/eth0"}) {
        open();
        sent_before_follow_up_.clear();
        EXPECT_EQ(run(Operation::kStart, address).outcome, Outcome::kOk);
        until([&] { return !sent_before_follow_up_.empty(); });
        EXPECT_GT(sent_before_follow_up_.front(), 0U) << address;
    }
}

TEST_F(AddressServiceTest, ThousandAddressesComeAnnouncedAndGo) {
    netns::Announcements cable;
    std::vector<std::string> words;
    for (unsigned i = 0; i < 1000; i++)
        words.push_back(IpAddress::v4(0x0a000a00 + i).to_string() + "/16/eth0");
    const MonoTime begun = runtime::now();
    for (const std::string& each : words)
        begin(Operation::kStart, each);
    until([&] { return done_.size() == words.size(); });
    const MonoTime added = runtime::now();
    for (const auto& [id, done] : done_)
        EXPECT_EQ(done.outcome, Outcome::kOk) << done.detail;
    EXPECT_THAT(addresses(),
                HasSubstr("10.0.13.231/16 brd 10.0.255.255 scope global secondary eth0:999"));
    until([&] {
        cable.read();
        return std::ranges::all_of(words, [&](const std::string& each) {
            return cable.seen(each.substr(0, each.find('/')), true) > 0;
        });
    });
    const MonoTime announced = runtime::now();

    done_.clear();
    for (auto at = words.rbegin(); at != words.rend(); ++at)
        begin(Operation::kStop, *at);
    until([&] { return done_.size() == words.size(); });
    const MonoTime removed = runtime::now();
    for (const auto& [id, done] : done_)
        EXPECT_EQ(done.outcome, Outcome::kOk) << done.detail;
    EXPECT_THAT(addresses(), Not(HasSubstr("eth0:")));
    fmt::print("1000 addresses: added in {} ms, announced {} ms later, removed in {} ms\n",
               to_ms(added - begun), to_ms(announced - added), to_ms(removed - announced));
}

TEST_F(AddressServiceTest, ThousandAddressesOfASubnetOfTheirOwn) {
    for (const char* promote : {"0", "1"}) {
        SCOPED_TRACE(promote);
        must(fmt::format("echo {} > /proc/sys/net/ipv4/conf/eth0/promote_secondaries", promote));
        done_.clear();
        std::vector<std::string> words;
        for (unsigned i = 0; i < 1000; i++)
            words.push_back(IpAddress::v4(0xc0a80001 + i).to_string() + "/16/eth0");
        for (const std::string& each : words)
            begin(Operation::kStart, each);
        until([&] { return done_.size() == words.size(); });
        // The first is the primary of them all. It goes first, and the others must stay.
        EXPECT_EQ(run(Operation::kStop, words.front()).outcome, Outcome::kOk);
        for (const auto& [id, done] : done_)
            EXPECT_EQ(done.outcome, Outcome::kOk) << done.detail;
        for (std::size_t i = 1; i < words.size(); i++)
            EXPECT_EQ(run(Operation::kStatus, words[i]).outcome, Outcome::kRunning) << words[i];
        until([&] {
            const std::string now = addresses();
            return std::ranges::count(now, '\n') == 2 * 1000;
        });
        done_.clear();
        for (const std::string& each : words)
            begin(Operation::kStop, each);
        until([&] { return done_.size() == words.size(); });
        EXPECT_THAT(addresses(), Not(HasSubstr("192.168.")));
    }
}

TEST_F(AddressServiceTest, WhatIsTakenAlongComesBackWhosoeverItIs) {
    must("echo 0 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries");
    must("ip addr add 192.168.7.1/24 dev eth0");  // an admin's order
    must("ip addr add 192.168.7.77/24 dev eth0 label eth0:adm");
    open();
    EXPECT_EQ(run(Operation::kStart, "192.168.7.1/24/eth0").outcome, Outcome::kOk);
    EXPECT_EQ(run(Operation::kStop, "192.168.7.1/24/eth0").outcome, Outcome::kOk);
    until([&] { return log().find("promote_secondaries") != std::string::npos; });
    EXPECT_THAT(addresses(), HasSubstr("192.168.7.77/24 scope global eth0:adm"));
}

// Its subnet's route begins with it, also where the kernel does not promote addresses by itself.
TEST_F(AddressServiceTest, TheHostsOwnAddressComesFirstThoughItComesLate) {
    must("echo 0 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries");
    for (const char* own : {"192.168.7.1/24/eth0", "192.168.7.2/24/eth0"})
        EXPECT_EQ(run(Operation::kStart, own).outcome, Outcome::kOk);
    must("ip addr add 192.168.7.77/24 dev eth0; ip route add 192.168.9.0/24 via 192.168.7.254");
    until([] {
        return must("ip route show 192.168.7.0/24").find("src 192.168.7.77") != std::string::npos;
    });
    until([] { return addresses().find("/32") == std::string::npos; });
    EXPECT_THAT(addresses(), HasSubstr("192.168.7.1/24 brd 192.168.7.255 scope global secondary"));
    EXPECT_THAT(addresses(), HasSubstr("192.168.7.2/24 brd 192.168.7.255 scope global secondary"));
    EXPECT_THAT(must("ip route"), HasSubstr("192.168.9.0/24 via 192.168.7.254")) << "no route went";
}

TEST_F(AddressServiceTest, AnAdminsAddressComesBackAsItWas) {
    must("echo 0 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries");
    must("ip addr add 192.168.7.1/24 dev eth0");
    must("ip addr add 192.168.7.7/24 metric 50 dev eth0");
    must("ip addr add 192.168.7.8/24 peer 192.168.7.9/24 dev eth0");
    open();
    EXPECT_EQ(run(Operation::kStart, "192.168.7.1/24/eth0").outcome, Outcome::kOk);
    EXPECT_EQ(run(Operation::kStop, "192.168.7.1/24/eth0").outcome, Outcome::kOk);
    until([&] { return addresses().find("192.168.7.8") != std::string::npos; });
    EXPECT_THAT(addresses(), HasSubstr("192.168.7.7/24 metric 50 "));
    EXPECT_THAT(addresses(), HasSubstr("192.168.7.8 peer 192.168.7.9/24 "));
}

// The kernel takes one scope for a whole subnet.
TEST_F(AddressServiceTest, ASubnetOfThisLinkOnlyGetsAnAddressOfItsScope) {
    must("ip addr add 169.254.7.1/16 scope link dev eth0");
    const AddressDone started = run(Operation::kStart, "169.254.7.50/16/eth0");
    EXPECT_EQ(started.outcome, Outcome::kOk) << started.detail;
    EXPECT_THAT(addresses(), HasSubstr("169.254.7.50/16 brd 169.254.255.255 scope link"));
}

// A host that balances and serves (LVS) has the address on lo, hidden from ARP, and keeps it there.
TEST_F(AddressServiceTest, AnAddressOnAnotherInterfaceIsAnother) {
    for (const char* spec : {"10.0.0.5/16/eth0", "10.0.0.5"}) {
        must("ip addr replace 10.0.0.5/32 dev lo");
        EXPECT_EQ(run(Operation::kStatus, spec).outcome, Outcome::kNotRunning);
        EXPECT_EQ(run(Operation::kStart, spec).outcome, Outcome::kOk);
        EXPECT_THAT(addresses(), HasSubstr("10.0.0.5/16"));
        EXPECT_EQ(run(Operation::kStop, spec).outcome, Outcome::kOk);
        EXPECT_THAT(addresses(), Not(HasSubstr("10.0.0.5")));
        EXPECT_THAT(must("ip -4 addr show dev lo"), HasSubstr("10.0.0.5/32"));
    }
}

TEST_F(AddressServiceTest, AnInterfaceMayBeCalledByAnyOfItsNames) {
    must("ip link property add dev eth0 altname enp7s0");
    until([&] { return run(Operation::kStart, "10.0.0.5/16/enp7s0").outcome == Outcome::kOk; });
    EXPECT_THAT(addresses(), HasSubstr("10.0.0.5/16"));
}

TEST_F(AddressServiceTest, PutsBackWhatSomebodyElseRemoved) {
    EXPECT_EQ(run(Operation::kStart, "10.0.0.5").outcome, Outcome::kOk);
    must("ip addr del 10.0.0.5/16 dev eth0");
    until([&] { return addresses().find("10.0.0.5") != std::string::npos; });
    until([&] {
        return !log().empty() &&
               log().find("Restored the address 10.0.0.5 on eth0") != std::string::npos;
    });
}

TEST_F(AddressServiceTest, ANewcomerFindsWhatItsPredecessorLeft) {
    EXPECT_EQ(run(Operation::kStart, "10.0.0.5").outcome, Outcome::kOk);
    open();
    EXPECT_EQ(run(Operation::kStatus, "10.0.0.5").outcome, Outcome::kRunning);
    EXPECT_EQ(run(Operation::kStart, "10.0.0.5").outcome, Outcome::kOk);
    EXPECT_EQ(run(Operation::kStop, "10.0.0.5").outcome, Outcome::kOk);
    EXPECT_THAT(addresses(), Not(HasSubstr("10.0.0.5")));
}

TEST_F(AddressServiceTest, FollowsLinksAndRoutes) {
    const auto place = [&](const std::string& words) {
        const auto where = service_->place(*config::parse_address_spec(words));
        return where ? where->interface : where.error().text;
    };
    EXPECT_EQ(place("172.16.0.1"), "No route to 172.16.0.1");
    EXPECT_EQ(place("10.0.0.5/16/eth7"), "the interface eth7 does not exist");
    must("ip route add 172.16.0.0/24 dev eth0");
    until([&] { return place("172.16.0.1") == "eth0"; });
    must("ip link add eth7 type veth peer name peer7; ip link set eth7 up");
    until([&] { return place("10.0.0.5/16/eth7") == "eth7"; });
    must("ip route replace 172.16.0.0/24 dev eth7");
    until([&] { return place("172.16.0.1") == "eth7"; });
    must("ip link set eth7 down");
    until([&] { return place("172.16.0.1") == "No route to 172.16.0.1"; });
    EXPECT_EQ(place("10.0.0.5/16/eth7"), "eth7 is down");
    must("ip link del eth7");
    until([&] { return place("10.0.0.5/16/eth7") == "the interface eth7 does not exist"; });
    must("ip route add default dev eth0");
    until(
        [&] { return place("172.16.0.1") == "Cannot use default route w/o netmask [172.16.0.1]"; });
    EXPECT_EQ(place("172.16.0.1/24"), "eth0");
}

TEST_F(AddressServiceTest, AnIpv6AddressIsThereAtOnceAndNobodysSource) {
    EXPECT_EQ(run(Operation::kStatus, "2001:db8::5").outcome, Outcome::kNotRunning);
    EXPECT_EQ(run(Operation::kStart, "2001:db8::5").outcome, Outcome::kOk);
    // Deprecated, of the /64 of the route, and in use: neither tentative nor waiting.
    until([] { return addresses_v6().find("2001:db8::5/64") != std::string::npos; });
    EXPECT_THAT(addresses_v6(), HasSubstr("inet6 2001:db8::5/64 scope global nodad deprecated"));
    EXPECT_THAT(addresses_v6(), Not(HasSubstr("tentative 2001:db8::5")));
    EXPECT_THAT(must("ip -6 route get 2001:db8::77"), HasSubstr("src 2001:db8::1"));
    until([] {
        return must("ip -6 route show table local").find("2001:db8::5 ") != std::string::npos;
    });
    EXPECT_EQ(run(Operation::kStart, "2001:db8::5").outcome, Outcome::kOk) << "again";
    EXPECT_EQ(run(Operation::kStart, "2001:db8:7::5/56/eth0").outcome, Outcome::kOk);
    EXPECT_EQ(run(Operation::kStatus, "2001:db8::5").outcome, Outcome::kRunning);
    EXPECT_EQ(run(Operation::kStop, "2001:db8::5").outcome, Outcome::kOk);
    EXPECT_THAT(addresses_v6(), Not(HasSubstr("2001:db8::5/")));
    EXPECT_EQ(run(Operation::kStop, "2001:db8::5").outcome, Outcome::kOk) << "again";
}

TEST_F(AddressServiceTest, AnIpv6AddressStoppedAtOnceIsGone) {
    for (int i = 0; i < 50; i++) {
        const auto start = begin(Operation::kStart, "2001:db8::5");
        until([&] { return done_.contains(start); });
        EXPECT_EQ(run(Operation::kStop, "2001:db8::5").outcome, Outcome::kOk);
        EXPECT_THAT(addresses_v6(), Not(HasSubstr("2001:db8::5/")));
    }
}

TEST_F(AddressServiceTest, AnIpv6AddressIsAnnouncedByAdvertisements) {
    netns::Announcements cable;
    EXPECT_EQ(run(Operation::kStart, "2001:db8::5").outcome, Outcome::kOk);
    until([&] {
        cable.read();
        return cable.seen("2001:db8::5") >= 3;
    });
    EXPECT_EQ(service_->announcer().failed(), 0U);
}

TEST_F(AddressServiceTest, AnIpv6AddressComesBackWithItsLink) {
    EXPECT_EQ(run(Operation::kStart, "2001:db8::5/64/eth0").outcome, Outcome::kOk);
    for (int i = 0; i < 3; i++) {
        events_.clear();
        must("ip link set eth0 down");
        until([&] { return log().find("eth0 was brought down") != std::string::npos; });
        EXPECT_THAT(addresses_v6(), Not(HasSubstr("2001:db8::5/")));
        must("ip link set eth0 up");
        until(
            [&] { return log().find("the interface had been brought down") != std::string::npos; });
        until([] { return addresses_v6().find("2001:db8::5/64") != std::string::npos; });
        EXPECT_THAT(addresses_v6(), HasSubstr("nodad deprecated"));
    }
    must("ip addr del 2001:db8::5/64 dev eth0");
    until([&] { return log().find("another program had removed it") != std::string::npos; });
    EXPECT_EQ(run(Operation::kStatus, "2001:db8::5").outcome, Outcome::kRunning);
}

TEST_F(AddressServiceTest, AnIpv6AddressThatSomebodyElseClaimedIsReplaced) {
    netns::Announcements cable;
    must("ip addr add 2001:db8::5/64 dev eth0");
    const auto announcement = wire::encode_ndp(wire::ndp_announcement(
        *MacAddress::parse("52:54:00:aa:bb:cc"), *IpAddress::parse("2001:db8::5"), false));
    until([&] {
        cable.send(announcement);
        return addresses_v6().find("dadfailed") != std::string::npos;
    });
    until([&] { return run(Operation::kStatus, "2001:db8::5").outcome == Outcome::kNotRunning; });
    EXPECT_EQ(run(Operation::kStart, "2001:db8::5").outcome, Outcome::kOk);
    until([] {
        return addresses_v6().find("2001:db8::5/64 scope global nodad deprecated") !=
               std::string::npos;
    });
    EXPECT_THAT(addresses_v6(), Not(HasSubstr("dadfailed")));
}

TEST_F(AddressServiceTest, IsToldWhenIpv6IsOff) {
    must("echo 1 > /proc/sys/net/ipv6/conf/eth0/disable_ipv6");
    EXPECT_THAT(run(Operation::kStart, "2001:db8::5/64/eth0").detail, HasSubstr("disable_ipv6"));
}

TEST_F(AddressServiceTest, ThousandIpv6AddressesComeAnnouncedAndGo) {
    netns::Announcements cable;
    for (const char* prefix : {"64", "128"}) {
        std::vector<std::string> words;
        for (unsigned i = 0; i < 1000; i++)
            words.push_back(fmt::format("2001:db8::a:{:x}/{}/eth0", i + 1, prefix));
        done_.clear();
        const MonoTime begun = runtime::now();
        for (const std::string& each : words)
            begin(Operation::kStart, each);
        until([&] { return done_.size() == words.size(); });
        const MonoTime added = runtime::now();
        for (const auto& [id, done] : done_)
            EXPECT_EQ(done.outcome, Outcome::kOk) << done.detail;
        until([&] {
            cable.read();
            return std::ranges::all_of(words, [&](const std::string& each) {
                return cable.seen(each.substr(0, each.find('/'))) > 0;
            });
        });
        const MonoTime announced = runtime::now();
        done_.clear();
        for (auto at = words.rbegin(); at != words.rend(); ++at)
            begin(Operation::kStop, *at);
        until([&] { return done_.size() == words.size(); });
        const MonoTime removed = runtime::now();
        for (const auto& [id, done] : done_)
            EXPECT_EQ(done.outcome, Outcome::kOk) << done.detail;
        EXPECT_THAT(addresses_v6(), Not(HasSubstr("::a:")));
        fmt::print(
            "1000 addresses of /{}: added in {} ms, announced {} ms later, removed in {} ms\n",
            prefix, to_ms(added - begun), to_ms(announced - added), to_ms(removed - announced));
    }
}

// So many reports at once that the kernel has to drop some while nobody reads.
TEST_F(AddressServiceTest, SurvivesReportsThatAreLost) {
    EXPECT_EQ(run(Operation::kStart, "10.0.0.5").outcome, Outcome::kOk);
    must(
        "for i in $(seq 1 9000); do echo link set dev peer0 alias a$i; done | ip -batch -; "
        "ip addr add 10.1.0.1/32 dev peer0; ip addr del 10.0.0.5/16 dev eth0");
    until([&] { return addresses().find("10.0.0.5") != std::string::npos && service_->synced(); });
    EXPECT_EQ(run(Operation::kStatus, "10.1.0.1").outcome, Outcome::kRunning);
    EXPECT_GT(service_->netlink().overruns(), 0U) << "then this tests nothing";
}

}  // namespace
}  // namespace hb::resource
