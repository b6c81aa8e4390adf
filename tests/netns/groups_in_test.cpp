#include "tests/netns/groups_in_test.hpp"

#include <gtest/gtest.h>

#include "tests/netns/netns_test.hpp"

namespace hb::netns {

using resource::GroupDone;
using resource::HostAgents;

void GroupsInTest::open(const GroupName& name, const std::vector<config::Resource>& resources,
                        const HostAgents::Spec& spec) {
    name_ = name;
    settings_.nodes = {"node1", "node2"};
    settings_.groups.push_back({.name = name, .preferred = node_id(0), .resources = resources});
    auto opened = HostAgents::open(
        loop_, settings_, spec,
        {.on_done =
             [this](const std::vector<GroupDone>& results) noexcept {
                 done_.insert(done_.end(), results.begin(), results.end());
             },
         .on_trouble =
             [this](const resource::GroupTrouble& trouble) noexcept {
                 troubles_ += trouble.text + "\n";
             },
         .on_event = [this](const Event& event) noexcept { log_ += event.text + "\n"; },
         .on_places =
             [this](const resource::GroupPlaces& places) noexcept { places_.push_back(places); },
         .on_no_carrier =
             [this](const resource::NoCarrier& missing) noexcept { no_carrier_ = missing; },
         .call_started =
             [this](pid_t pid, std::uint32_t) noexcept {
                 running_.insert(pid);
                 return allow_calls_;
             },
         .call_finished = [this](pid_t pid) noexcept { running_.erase(pid); }});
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
