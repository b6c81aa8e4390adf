// AddressClaims: what hb-comm is told to answer for, and to ask for.
#include "daemons/hb-resource/ownership/address_claims.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

std::optional<ipc::Watch> told(Parts& a, MonoTime now) {
    std::vector<OwnershipAction> out;
    a.claims.tell_comm(now, std::nullopt, out);
    return out.empty() ? std::nullopt : std::optional(std::get<ipc::Watch>(out.front()));
}

// Node b owns the group, and a could take it over.
struct Successor : Parts {
    static OwnershipSettings prefers_b() {
        OwnershipSettings s = settings(kA);
        s.groups.front().preferred = kB;
        return s;
    }
    Successor() : Parts(prefers_b()) {
        enter({kB, kA});
        hears(kB);
        reports(kB, GroupState::kRunning);
        claims.places_are({.group = "g", .places = {kVip}});
        becomes(GroupState::kStopped);
        accepts({.version = 1, .owner = kB});
        acknowledges(kB, kStart);
    }
};

TEST(AddressClaims, NothingIsClaimedBeforeItIsKnownWhatIsHere) {
    Parts a;
    EXPECT_FALSE(a.claims.are_known(kStart));
    EXPECT_EQ(told(a, kStart), std::nullopt);
    EXPECT_EQ(a.claims.next_deadline(kStart), kStart + kUnknownLimit);
    EXPECT_TRUE(a.claims.are_known(kStart + kUnknownLimit));
}

TEST(AddressClaims, WhatIsActiveHereIsClaimed) {
    Successor a;
    for (const GroupState state : {GroupState::kStarting, GroupState::kRunning,
                                   GroupState::kStopping, GroupState::kFailed}) {
        a.becomes(state);
        a.claims.comm_is_there();
        const auto watch = told(a, kStart);
        ASSERT_TRUE(watch);
        EXPECT_EQ(watch->claims, std::vector{kVip}) << to_string(state);
        EXPECT_TRUE(watch->probes.empty());
    }
}

TEST(PingTargets, APeersAddressesOutlastARestart) {
    const auto at = [](const char* address) {
        return PlacedAddress{IpAddress::parse(address).value(), "eth0"};
    };
    Report report;
    report.own_addresses = {at("172.17.0.1").address, at("fd00::2").address};
    Parts before;
    PingTargets first(before.known, before.outbox);
    first.learn(kB, report);
    first.learn(kB, report);
    first.learn(kB, Report{});
    const std::vector<OwnershipAction> stored = before.took();
    ASSERT_EQ(stored.size(), 1U) << "only a change is written";

    OwnershipSettings again = three_nodes();
    again.stored.files = {std::get<ipc::Store>(stored.front())};
    Parts after(again);
    after.known.networks = {{.place = at("fd00::1"), .prefix = 64}};
    EXPECT_EQ(PingTargets(after.known, after.outbox).of(kB), std::vector{at("fd00::2")});
    EXPECT_TRUE(own_places_of(after.known, kB).empty()) << "G18 does not go by old addresses";
}

TEST(PingTargets, AUcastLineStandsInOnlyUntilThePeerIsHeard) {
    const PlacedAddress peer{IpAddress::parse("10.0.0.2").value(), "eth0"};
    OwnershipSettings s = three_nodes();
    s.config.media = {
        {.kind = config::MediumKind::kUcast, .interface = "eth0", .peer = "10.0.0.2"}};
    Parts a(s);
    a.known.networks = {{.place = {IpAddress::parse("10.0.0.1").value(), "eth0"}, .prefix = 24}};
    const PingTargets targets(a.known, a.outbox);
    EXPECT_EQ(targets.of(kB), std::vector{peer});
    a.enter({kB, kA});
    a.reports(kB, GroupState::kRunning);
    EXPECT_TRUE(targets.of(kB).empty());
}

TEST(PingTargets, AUcastLineDoesNotStandInForAPeerThatWasMetBeforeARestart) {
    OwnershipSettings s = three_nodes();
    s.config.media = {
        {.kind = config::MediumKind::kUcast, .interface = "eth0", .peer = "10.0.0.2"}};
    s.generations.emplace()[kB] = 1;
    Parts a(s);
    a.known.networks = {{.place = {IpAddress::parse("10.0.0.1").value(), "eth0"}, .prefix = 24}};
    EXPECT_TRUE(PingTargets(a.known, a.outbox).of(kB).empty());
}

TEST(PingTargets, TheAddressesOfAPeerThatHasGoneBackAreForgotten) {
    Parts a;
    PingTargets targets(a.known, a.outbox);
    Report report;
    report.macs = {MacAddress{{2, 0, 0, 0, 0, 2}}};
    report.own_addresses = {IpAddress::parse("10.0.0.2").value()};
    targets.learn(kB, report);
    EXPECT_TRUE(targets.has_told(kB));
    report.own_addresses.clear();
    targets.learn(kB, report);
    EXPECT_FALSE(targets.has_told(kB));

    OwnershipSettings again = three_nodes();
    again.stored.files = {std::get<ipc::Store>(a.took().back())};
    Parts after(again);
    EXPECT_FALSE(PingTargets(after.known, after.outbox).has_told(kB));
}

TEST(PingTargets, AnotherFormatIsRefused) {
    EXPECT_TRUE(parse_peer_addresses("ha-suite peer-addresses 1\nnode2 10.0.0.2\n"));
    EXPECT_FALSE(parse_peer_addresses("ha-suite peer-addresses 2\n"));
    EXPECT_FALSE(parse_peer_addresses("ha-suite peer-addresses 1\nnode2 10.0.\n"));
}

TEST(AddressClaims, OnlyWhatHasNoAddressStartsWithoutHbComm) {
    Successor a;
    EXPECT_FALSE(a.claims.can_claim(a.g())) << "there was none yet";
    a.claims.comm_is_there();
    EXPECT_TRUE(a.claims.can_claim(a.g()));
    a.claims.comm_is_gone();
    EXPECT_FALSE(a.claims.can_claim(a.g()));
    a.claims.places_are({.group = "g", .places = {}});
    EXPECT_TRUE(a.claims.can_claim(a.g()));
}

TEST(AddressClaims, TheAddressIsAskedForAsSoonAsItsOwnerIsLate) {
    Successor a;
    auto watch = told(a, kStart);
    ASSERT_TRUE(watch);
    EXPECT_TRUE(watch->probes.empty() && watch->claims.empty());
    EXPECT_EQ(told(a, kStart), std::nullopt) << "it is told once";
    const MonoTime late = a.claims.next_deadline(kStart);
    EXPECT_LT(late, kStart + a.known.s.config.deadtime);
    watch = told(a, late);
    ASSERT_TRUE(watch);
    EXPECT_EQ(watch->probes, std::vector{kVip});
    EXPECT_EQ(a.claims.questions().asked_since(kVip), late);
}

TEST(AddressClaims, AConflictIsNamedWhileTheGroupIsHere) {
    Successor a;
    a.becomes(GroupState::kRunning);
    const ipc::AddressConflict conflict{.where = kVip,
                                        .by = *MacAddress::parse("52:54:00:00:00:02")};
    a.claims.heard(conflict, kStart);
    a.claims.heard(conflict, kStart + 100ms);
    EXPECT_EQ(a.events(), std::vector<std::string>{"address-conflict"});
    EXPECT_TRUE(a.g().addresses.conflict.starts_with("address conflict: "));
    a.claims.forget_conflicts(kStart + 1s);
    EXPECT_FALSE(a.g().addresses.conflict.empty());
    a.claims.forget_conflicts(kStart + 2min);
    EXPECT_TRUE(a.g().addresses.conflict.empty());
}

TEST(AddressClaims, AConflictWithAPeerIsNamedOnlyWhileItLasts) {
    Successor a;
    a.becomes(GroupState::kRunning);
    const ipc::AddressConflict conflict{.where = kVip, .by = {{2, 0, 0, 0, 0, 2}}};
    a.known.peers.at(kB).report->macs = {conflict.by};
    a.claims.heard(conflict, kStart + 1s);
    a.known.view_since = kStart + 2s;
    a.claims.heard(conflict, kStart + 3s);
    a.claims.heard(conflict, kStart + 3001ms);  // as for a second address
    EXPECT_TRUE(a.events().empty()) << "each came with a return of the peer";
    a.claims.heard(conflict, kStart + 6s);
    EXPECT_EQ(a.events(), std::vector<std::string>{"address-conflict"});
    a.claims.forget_conflicts(kStart + 7s);
    EXPECT_FALSE(a.g().addresses.conflict.empty());
    a.known.view_since = kStart + 8s;
    a.claims.forget_conflicts(kStart + 8s);
    EXPECT_TRUE(a.g().addresses.conflict.empty());
}

}  // namespace
}  // namespace hb::resource::test
