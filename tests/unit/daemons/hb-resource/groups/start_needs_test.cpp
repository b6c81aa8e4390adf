// Which listeners and images of a spare node matter for a start.
#include "daemons/hb-resource/groups/start_needs.hpp"

#include <gtest/gtest.h>

#include "daemons/hb-resource/groups/port_record.hpp"

namespace hb::resource {
namespace {

TcpListener listener_at(const char* address) {
    const auto parsed = IpAddress::parse(address);
    return {.address = parsed, .families = family_bit(*parsed), .port = 80};
}

TcpListener listener_for(std::uint32_t families, std::uint32_t port = 80) {
    return {.address = {}, .families = families, .port = port};
}

TEST(StartNeeds, AServiceAtTheGroupsAddressMindsNoListenerAtAnotherOne) {
    const ServicePlan service{.addresses = {*IpAddress::parse("10.0.0.5")}, .ports = {80}};
    EXPECT_TRUE(is_in_the_way(listener_at("10.0.0.5"), service));
    EXPECT_TRUE(is_in_the_way(listener_for(kIpv4Bit), service));
    EXPECT_TRUE(is_in_the_way(listener_for(kIpv4Bit | kIpv6Bit), service));
    EXPECT_FALSE(is_in_the_way(listener_for(kIpv6Bit), service));
    EXPECT_FALSE(is_in_the_way(listener_at("127.0.0.1"), service));
    EXPECT_FALSE(is_in_the_way(listener_for(kIpv4Bit, 81), service));
}

TEST(StartNeeds, AServiceAtAllAddressesMindsEachListenerOfThatFamily) {
    const ServicePlan service{
        .addresses = {*IpAddress::parse("2001:db8::5")},
        .ports = {80, 443},
        .wide_ports = {wide_port(listener_for(kIpv6Bit)), wide_port(listener_for(kIpv4Bit, 443))}};
    EXPECT_TRUE(is_in_the_way(listener_at("::1"), service));
    EXPECT_TRUE(is_in_the_way(listener_for(kIpv6Bit), service));
    EXPECT_FALSE(is_in_the_way(listener_at("127.0.0.1"), service));
    EXPECT_FALSE(is_in_the_way(listener_for(kIpv4Bit), service));
}

TEST(StartNeeds, AUnitOnAllHostsMindsAnotherProgramUnlessAHelperHasItsPort) {
    const TcpListener other = listener_for(kIpv4Bit);
    const auto owner_has = [&](PortHolder holder) {
        return ServicePlan{.ports = {80}, .wide_ports = {wide_port(other, holder)}};
    };
    EXPECT_TRUE(is_in_the_way(other, owner_has(PortHolder::kUnitOnAllHosts)));
    EXPECT_FALSE(is_in_the_way(listener_for(kIpv6Bit), owner_has(PortHolder::kUnitOnAllHosts)));
    EXPECT_FALSE(is_in_the_way(other, owner_has(PortHolder::kHelper)));
    // These bits are part of the format.
    for (const PortHolder holder : {PortHolder::kUnitOnAllHosts, PortHolder::kHelper}) {
        EXPECT_NE(wide_port(other, holder) >> 16U, 0U);
        EXPECT_EQ(wide_port(other, holder) >> 16U & (kIpv4Bit | kIpv6Bit), 0U);
    }
}

TEST(StartNeeds, APortCountsAsTakenFromTheThirdLookUntilItIsFree) {
    LastingPorts taken;
    taken.see({80});
    taken.see({80, 443});
    EXPECT_EQ(taken.ports(), Ports{});
    taken.see({80, 443});
    EXPECT_EQ(taken.ports(), Ports{80});
    taken.see({});
    EXPECT_EQ(taken.ports(), Ports{});
}

TEST(StartNeeds, ASpareNodeHasToListenForClientsWhereTheOwnerListensAtAllAddresses) {
    ServicePlan service{.addresses = {*IpAddress::parse("10.0.0.5")}, .ports = {80}};
    const TcpListener local = listener_at("127.0.0.1");
    // BIND, for example, opens the address only when the host has it.
    EXPECT_EQ(narrow_ports({local}, service), Ports{});
    service.wide_ports = {wide_port(listener_for(kIpv4Bit), PortHolder::kUnitOnAllHosts)};
    EXPECT_EQ(narrow_ports({local}, service), Ports{80});
    EXPECT_EQ(narrow_ports({local, listener_for(kIpv4Bit, 81)}, service), Ports{});
    EXPECT_EQ(narrow_ports({local, listener_for(kIpv4Bit)}, service), Ports{});
    EXPECT_EQ(narrow_ports({local, listener_at("10.0.0.5")}, service), Ports{});
}

TEST(StartNeeds, AnImageDiffersOnlyIfOneOfTheTwoWasNotMadeOnItsHost) {
    const auto needs = [](std::uint64_t service, std::uint64_t content, bool is_pulled) {
        return StartNeeds{.images = {{service << 32U, {"web", content, is_pulled}}}};
    };
    EXPECT_EQ(other_image(needs(1, 2, true), image_marks(needs(1, 4, true))), "web");
    EXPECT_EQ(other_image(needs(1, 2, true), image_marks(needs(1, 4, false))), "web");
    EXPECT_EQ(other_image(needs(1, 2, false), image_marks(needs(1, 4, true))), "web");
    EXPECT_EQ(other_image(needs(1, 2, false), image_marks(needs(1, 4, false))), "");
    EXPECT_EQ(other_image(needs(1, 2, true), image_marks(needs(1, 2, false))), "");
    EXPECT_EQ(other_image(needs(1, 2, true), image_marks(needs(2, 4, true))), "");
    EXPECT_EQ(other_image(needs(1, 2, true), {}), "") << "an earlier release tells nothing";
}

TEST(StartNeeds, AnAccountDiffersOnlyIfItsServiceHasFilesOnTheDisk) {
    const auto differs = [](HostAccount here, HostAccount on_owner, const char* name = "app") {
        const auto marks = account_marks({.accounts = {{name, on_owner}}});
        return !other_account({.accounts = {{"app", here}}}, marks).empty();
    };
    const HostAccount writer{.number = 998, .is_of_service = true, .has_files = true};
    EXPECT_TRUE(differs({.number = 997}, writer));
    EXPECT_FALSE(differs({.number = 998}, writer));
    EXPECT_FALSE(differs({.number = 997}, writer, "other"));
    EXPECT_FALSE(differs({.number = 997}, {.number = 998, .is_of_service = true}));
    EXPECT_FALSE(differs({.number = 997}, {.number = 998, .has_files = true}));
    EXPECT_TRUE(differs({.number = 997, .has_files = true}, {.number = 998, .is_of_service = true}))
        << "the group has moved away from the node that has written the files";
    EXPECT_TRUE(differs({.number = 997}, {0xffff'fffe, true, true}));
}

}  // namespace
}  // namespace hb::resource
