#include "daemons/hb-membership/membership_daemon.hpp"

#include <gtest/gtest.h>

#include "tests/unit/daemons/fake_host.hpp"

namespace hb::membership {
namespace {

class NoClients final : public Clients {
    void listen(runtime::UniqueFd, Callbacks) override {}
    void send(ClientId, const ipc::MembershipToTool&) override {}
    void drop(ClientId, const std::string&) override {}
};

bool is_view(const ipc::Message& message) {
    const auto* to_resource = std::get_if<ipc::MembershipToResource>(&message);
    return to_resource != nullptr && std::holds_alternative<ipc::ViewChanged>(*to_resource);
}

// X1: hb-resource enters no view that could die with us.
TEST(MembershipDaemon, WhatRestsOnAPublicationWaitsUntilItHasLeft) {
    ipc::Setup setup;
    setup.self = node_id(0);
    setup.settings.nodes = {"node1"};
    setup.incarnation = {1, 1};
    hb::test::FakeHost host;
    auto& to_comm = host.sent[ipc::Program::kComm];
    auto& to_resource = host.sent[ipc::Program::kResource];
    MembershipDaemon daemon(host, setup, std::make_unique<NoClients>(), {});
    daemon.on_neighbour(ipc::Program::kComm);
    daemon.on_neighbour(ipc::Program::kResource);
    host.queued[ipc::Program::kComm] = 100;
    daemon.on_message(ipc::Program::kComm, ipc::CommToMembership(ipc::CommHello{{1, 1}, {"eth0"}}));
    daemon.on_message(ipc::Program::kResource,
                      ipc::ResourceToMembership(ipc::ResourceHello{{1, 1}, {}, {}}));
    host.time.go_on(setup.settings.initdead * 2);
    EXPECT_FALSE(to_comm.empty()) << "it publishes its view";
    EXPECT_TRUE(std::ranges::none_of(to_resource, is_view));
    host.queued.clear();
    host.time.go_on(1ms);
    EXPECT_TRUE(std::ranges::any_of(to_resource, is_view));
}

}  // namespace
}  // namespace hb::membership
