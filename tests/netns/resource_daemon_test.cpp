// hb-resource's shell between a host that writes everything down and a real kernel.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "daemons/hb-resource/make_daemon.hpp"
#include "tests/netns/netns_test.hpp"
#include "tests/test_directory.hpp"

namespace hb::resource {
namespace {

using ipc::Program;
using netns::must;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

// Writes down what is sent, in words, each with whether the kernel had the address at that moment.
class FakeHost final : public skeleton::Process {
  public:
    runtime::EventLoop& loop() override { return loop_; }
    log::Logger& logger() override { return log_; }
    runtime::Clock& clock() override { return loop_; }
    void log(const Event& event) override { log_.log(event); }
    runtime::SendResult send(Program to, ipc::Message message) override {
        if (to == Program::kMembership)
            said(std::get<ipc::ResourceToMembership>(message));
        else
            said(std::get<ipc::ResourceToComm>(message));
        return runtime::SendResult::kSent;
    }
    [[nodiscard]] std::size_t queued_bytes(Program) const override { return 0; }
    void drain(Program) override {}
    [[nodiscard]] bool has(Program) const override { return true; }
    void fault(Program neighbour, std::string_view reason) override {
        add(fmt::format("fault {}: {}", to_string(neighbour), reason));
    }
    runtime::SendResult tell_master(const ipc::DaemonToMaster& message) override {
        if (std::holds_alternative<ipc::CallStarted>(message)) add("call started");
        if (std::holds_alternative<ipc::CallFinished>(message)) add("call finished");
        if (std::holds_alternative<ipc::LeaveDone>(message)) add("left");
        return master;
    }
    void exit(int code) override { add(fmt::format("exit {}", code)); }

    void add(const std::string& words) {
        const bool there = must("ip -4 addr show").find("10.0.0.5") != std::string::npos;
        story.push_back(words + (there ? " (address here)" : ""));
    }
    [[nodiscard]] bool heard(const std::string& words) const {
        return std::ranges::any_of(
            story, [&](const std::string& line) { return line.starts_with(words); });
    }

    std::vector<std::string> story;
    runtime::SendResult master = runtime::SendResult::kSent;

  private:
    void said(const ipc::ResourceToMembership& message) {
        if (std::holds_alternative<ipc::ResourceHello>(message)) add("hello");
        const auto* publish = std::get_if<ipc::Publish>(&message);
        if (publish == nullptr || !publish->report) return;
        for (const auto& [name, group] : publish->report->groups)
            if (std::exchange(last_, to_string(group.state)) != to_string(group.state))
                add(fmt::format("published {}", to_string(group.state)));
    }
    void said(const ipc::ResourceToComm& message) {
        if (!std::holds_alternative<ipc::Watch>(message)) return;
        const bool claims = !std::get<ipc::Watch>(message).claims.empty();
        if (std::exchange(claims_, claims) != claims) add(claims ? "claim" : "no claim");
    }

    runtime::EventLoop loop_;
    log::Logger log_{{.daemon = "test", .least = Level::kCrit}};
    std::string last_;
    bool claims_ = false;
};

class ResourceDaemonTest : public testing::Test {
  protected:
    ResourceDaemonTest() {
        netns::new_network("ip addr add 10.0.0.1/16 brd + dev eth0");
        dir_.write("resource.d/svc",
                   "#!/bin/sh\n"
                   "[ $1 = status ] && { [ -e $HA_DIR/up ] && echo running; exit; }\n"
                   "[ $1 = start ] && touch $HA_DIR/up || rm -f $HA_DIR/up\n",
                   0755);
        setup_.config_dir = dir_.string();
        setup_.settings.nodes = {"node1"};
        setup_.settings.deadtime = 1s;
        setup_.settings.groups = {
            {.name = "10.0.0.5",
             .preferred = node_id(0),
             .resources = {{.type = "IPaddr", .args = {"10.0.0.5"}, .word = "10.0.0.5"},
                           {.type = "svc", .word = "svc"}}}};
    }
    // A life of hb-resource, up to the view of this one node.
    void begin(std::uint32_t respawn) {
        setup_.incarnation = {1, respawn};
        daemon_ = make_daemon(host_, setup_);
        daemon_->on_neighbour(Program::kMembership);
        const Incarnation incarnation{1, 1};
        membership(ipc::MembershipReady{.incarnation = incarnation});
        daemon_->on_message(Program::kComm, ipc::CommToResource(ipc::CommReady{}));
        const View view{{1, node_id(0), incarnation}, {{node_id(0), incarnation}}};
        membership(ipc::ViewChanged{.view = view, .installed = true});
    }
    void membership(const ipc::MembershipToResource& message) {
        daemon_->on_message(Program::kMembership, message);
    }
    void until(const std::string& words) {
        netns::until(
            host_.loop(), [&] { return host_.heard(words); }, words);
    }

    const TestDirectory dir_;
    ipc::Setup setup_;
    FakeHost host_;
    std::unique_ptr<skeleton::Daemon> daemon_;
};

TEST_F(ResourceDaemonTest, PublishesAndClaimsBeforeItActsAndLeavesInOrder) {
    begin(1);
    until("published running");
    EXPECT_THAT(host_.story,
                ElementsAre("hello", "published unknown", "call started", "call finished",
                            "published stopped", "claim", "published starting",
                            "call started (address here)", "call finished (address here)",
                            "call started (address here)", "call finished (address here)",
                            "published running (address here)"));
    host_.story.clear();
    daemon_->on_stop(host_);
    until("exit 0");
    EXPECT_THAT(host_.story,
                ElementsAre("published stopping (address here)", "call started (address here)",
                            "call finished (address here)", "no claim", "published stopped", "left",
                            "exit 0"));
}

TEST_F(ResourceDaemonTest, ANewcomerFindsItRunningAndTouchesNothing) {
    begin(1);
    until("published running");
    daemon_.reset();
    host_.story.clear();
    begin(2);
    until("published running");
    // No claim: what hb-comm was told before still holds, and is never taken back.
    EXPECT_THAT(host_.story,
                ElementsAre("hello (address here)", "published unknown (address here)",
                            "call started (address here)", "call finished (address here)",
                            "published running (address here)"));
}

TEST_F(ResourceDaemonTest, WithoutAMasterItReleasesAll) {
    begin(1);
    until("published running");
    host_.master = runtime::SendResult::kClosed;
    daemon_->on_master_gone(host_);
    until("exit 0");
    EXPECT_THAT(must("ip -4 addr show"), testing::Not(HasSubstr("10.0.0.5")));
    EXPECT_FALSE(std::filesystem::exists(dir_ / "up"));
}

}  // namespace
}  // namespace hb::resource
