#include "daemons/hb-resource/data/peer_ends.hpp"

#include <gmock/gmock.h>

namespace hb::resource {
namespace {

TEST(PeerEnds, TheDriverIsToldWhoMayLogIn) {
    const config::DataSpec spec;
    const DataRulesDropped dropped;
    DataReport report;
    DataFacts facts{
        .spec = spec, .dropped = dropped, .peers = {{.node = node_id(1), .report = &report}}};
    facts.entry.record.id = {1, 1};
    PeerEnds ends;
    const auto told = [&] {
        ends.learn(facts);
        auto all = driver_environment(spec, "a",
                                      {.verb = Verb::kWait, .admission = ends.admission(facts)});
        std::erase_if(all,
                      [](const std::string& one) { return !one.starts_with("HA_DATA_PEERS"); });
        return all;
    };
    EXPECT_THAT(told(), testing::ElementsAre("HA_DATA_PEERS=")) << "the peer has not looked yet";
    report.role = DataRole::kReplica;
    EXPECT_THAT(told(), testing::ElementsAre("HA_DATA_PEERS=")) << "it names no address";
    report.ends = {.hosts = {"fd00::2"}, .sources = {IpAddress::parse("fd00::2").value()}};
    const auto admits_it =
        testing::ElementsAre("HA_DATA_PEERS=fd00::2", "HA_DATA_PEERS_COMPLETE=yes");
    EXPECT_THAT(told(), admits_it);
    report = {};
    EXPECT_THAT(told(), admits_it) << "its suite restarts";
    facts.peers.clear();
    EXPECT_THAT(told(), testing::ElementsAre("HA_DATA_PEERS=", "HA_DATA_PEERS_COMPLETE=yes"));
}

}  // namespace
}  // namespace hb::resource
