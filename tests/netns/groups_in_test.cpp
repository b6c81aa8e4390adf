#include "tests/netns/groups_in_test.hpp"

#include <gtest/gtest.h>

#include "common/base/overloaded.hpp"
#include "tests/netns/netns_test.hpp"

namespace hb::netns {

using resource::GroupDone;
using resource::HostAgents;

void GroupsInTest::open(const GroupName& name, const std::vector<config::Resource>& resources,
                        const HostAgents::Spec& spec) {
    name_ = name;
    settings_.nodes = {"node1", "node2"};
    settings_.groups.push_back({.name = name, .preferred = node_id(0), .resources = resources});
    HostAgents::Spec watched = spec;
    watched.tell_master = [this](const ipc::DaemonToMaster& message) {
        if (const auto* call = std::get_if<ipc::CallStarted>(&message))
            running_.insert(call->group);
        if (const auto* call = std::get_if<ipc::CallFinished>(&message))
            running_.erase(call->group);
        return allow_calls_;
    };
    const Overloaded note{
        [this](const resource::GroupsDone& m) {
            done_.insert(done_.end(), m.groups.begin(), m.groups.end());
        },
        [this](const resource::GroupTrouble& trouble) { troubles_ += trouble.text + "\n"; },
        [this](const resource::GroupPlaces& places) { places_.push_back(places); },
        [this](const resource::NoCarrier& missing) { no_carrier_ = missing; }, [](const auto&) {}};
    auto opened =
        HostAgents::open(loop_, settings_, watched, [this, note](const resource::HostNews& news) {
            if (const auto* event = std::get_if<Event>(&news)) log_ += event->text + "\n";
            if (const auto* input = std::get_if<resource::OwnershipInput>(&news))
                std::visit(note, *input);
        });
    ASSERT_TRUE(opened) << opened.error().text;
    agents_ = std::move(*opened);
}

void GroupsInTest::until(const std::function<bool()>& holds) {
    netns::until(loop_, holds, log_);
}

GroupDone GroupsInTest::result() {
    until([&] { return !done_.empty(); });
    if (done_.empty()) return {};
    const GroupDone done = done_.front();
    done_.erase(done_.begin());
    return done;
}

GroupDone GroupsInTest::start() {
    agents_->start(name_);
    return result();
}

GroupDone GroupsInTest::stop() {
    agents_->stop(name_);
    return result();
}

GroupDone GroupsInTest::ask() {
    agents_->ask(name_);
    return result();
}

}  // namespace hb::netns
