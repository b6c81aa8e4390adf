// The groups of a node with a real kernel and real agents, and all that they say.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "daemons/hb-resource/host_agents.hpp"

namespace hb::netns {

struct GroupsInTest {
    // A group of node1, besides those that `settings_` has.
    void open(const GroupName& name, const std::vector<config::Resource>& resources,
              const resource::HostAgents::Spec& spec);
    void until(const std::function<bool()>& holds);
    // What came of the oldest operation of which this was not asked yet.
    resource::GroupDone result();
    resource::GroupDone start();
    resource::GroupDone stop();
    resource::GroupDone ask();

    runtime::EventLoop loop_;
    config::Settings settings_;
    GroupName name_;
    std::unique_ptr<resource::HostAgents> agents_;
    std::vector<resource::GroupDone> done_;
    std::vector<resource::GroupPlaces> places_;
    resource::NoCarrier no_carrier_;
    std::string log_;
    std::string troubles_;
    std::set<pid_t> running_;
    bool allow_calls_ = true;
};

}  // namespace hb::netns
