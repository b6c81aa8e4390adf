// UnitAgent against a bus of the test's own, with a systemd that the test plays.
#include "daemons/hb-resource/host/unit_agent.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include <atomic>
#include <thread>

#include "common/runtime/system_clock.hpp"
#include "tests/test_directory.hpp"

namespace hb::resource {
namespace {

using testing::HasSubstr;
using Outcome = OperationDone::Outcome;

constexpr const char* kBusPolicy = R"(<!DOCTYPE busconfig PUBLIC
 "-//freedesktop//DTD D-Bus Bus Configuration 1.0//EN"
 "http://www.freedesktop.org/standards/dbus/1.0/busconfig.dtd">
<busconfig><type>session</type><listen>unix:dir=@DIR@</listen><policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*" eavesdrop="true"/>
<allow receive_sender="*" eavesdrop="true"/></policy></busconfig>)";

// good.service starts and stops; bad.service's jobs fail; slow.service's never end; missing.service
// is not there; the start of skipped.service is done, and nothing runs; alias.service is another
// name of good.service. A thread of its own.
class FakeSystemd {
  public:
    explicit FakeSystemd(const std::string& address) {
        EXPECT_GE(sd_bus_new(&bus_), 0);
        sd_bus_set_address(bus_, address.c_str());
        sd_bus_set_bus_client(bus_, 1);
        EXPECT_GE(sd_bus_start(bus_), 0);
        static const sd_bus_vtable manager[] = {
            SD_BUS_VTABLE_START(0),
            SD_BUS_METHOD("Subscribe", "", "", &FakeSystemd::nothing, 0),
            SD_BUS_METHOD("ResetFailedUnit", "s", "", &FakeSystemd::nothing, 0),
            SD_BUS_METHOD("LoadUnit", "s", "o", &FakeSystemd::load, 0),
            SD_BUS_METHOD("StartUnit", "ss", "o", &FakeSystemd::start, 0),
            SD_BUS_METHOD("StopUnit", "ss", "o", &FakeSystemd::stop, 0),
            SD_BUS_SIGNAL("JobRemoved", "uoss", 0),
            SD_BUS_VTABLE_END};
        static const sd_bus_vtable unit[] = {
            SD_BUS_VTABLE_START(0),
            SD_BUS_PROPERTY("ActiveState", "s", &FakeSystemd::state, 0,
                            SD_BUS_VTABLE_PROPERTY_EMITS_CHANGE),
            SD_BUS_PROPERTY("ConditionResult", "b", &FakeSystemd::condition, 0, 0),
            SD_BUS_VTABLE_END};
        static const sd_bus_vtable service[] = {
            SD_BUS_VTABLE_START(0), SD_BUS_PROPERTY("NRestarts", "u", &FakeSystemd::restarts, 0, 0),
            SD_BUS_PROPERTY("Result", "s", &FakeSystemd::result, 0,
                            SD_BUS_VTABLE_PROPERTY_EMITS_CHANGE),
            SD_BUS_VTABLE_END};
        EXPECT_GE(sd_bus_add_object_vtable(bus_, nullptr, kPath, "org.freedesktop.systemd1.Manager",
                                           manager, this),
                  0);
        EXPECT_GE(sd_bus_add_object_vtable(bus_, nullptr, "/org/freedesktop/systemd1/unit/good",
                                           "org.freedesktop.systemd1.Unit", unit, this),
                  0);
        EXPECT_GE(sd_bus_add_object_vtable(bus_, nullptr, "/org/freedesktop/systemd1/unit/good",
                                           "org.freedesktop.systemd1.Service", service, this),
                  0);
        static const sd_bus_vtable alias[] = {SD_BUS_VTABLE_START(0),
                                              SD_BUS_PROPERTY("Id", "s", &FakeSystemd::id, 0, 0),
                                              SD_BUS_VTABLE_END};
        EXPECT_GE(sd_bus_add_object_vtable(bus_, nullptr,
                                           "/org/freedesktop/systemd1/unit/alias_2eservice",
                                           "org.freedesktop.systemd1.Unit", alias, this),
                  0);
        EXPECT_GE(sd_bus_request_name(bus_, "org.freedesktop.systemd1", 0), 0);
        thread_ = std::thread([this] {
            while (!end_) {
                while (!is_busy && sd_bus_process(bus_, nullptr) > 0) {
                }
                if (kills_.exchange(false))
                    sd_bus_emit_properties_changed(bus_, "/org/freedesktop/systemd1/unit/good",
                                                   "org.freedesktop.systemd1.Unit", "ActiveState",
                                                   nullptr);
                if (const char* const ending = ending_.load()) {
                    for (const char* const result : {ending, "success"}) {
                        result_ = result;
                        sd_bus_emit_properties_changed(bus_, "/org/freedesktop/systemd1/unit/good",
                                                       "org.freedesktop.systemd1.Service", "Result",
                                                       nullptr);
                    }
                    good_restarts++;
                    ending_ = nullptr;
                }
                if (reloads_.exchange(false))
                    sd_bus_emit_signal(bus_, kPath, "org.freedesktop.systemd1.Manager",
                                       "JobRemoved", "uoss", 0, "/org/freedesktop/systemd1/job/0",
                                       "good.service", "done");
                sd_bus_wait(bus_, 20000);
            }
        });
    }
    ~FakeSystemd() {
        end_ = true;
        thread_.join();
        sd_bus_flush_close_unref(bus_);
    }
    // It is killed: systemd says so, of itself.
    void kill_good() {
        good_runs = false;
        kills_ = true;
    }
    // Its run ends with this result, and it is running again before anybody can ask.
    void restart_good(const char* result) {
        ending_ = result;
        while (ending_ != nullptr)
            std::this_thread::yield();
    }
    // An admin has reloaded it.
    void reload_good() { reloads_ = true; }
    std::atomic<bool> is_busy = false;
    std::atomic<bool> good_runs = false;
    std::atomic<std::uint32_t> good_restarts = 0;

  private:
    static constexpr const char* kPath = "/org/freedesktop/systemd1";
    static int nothing(sd_bus_message* m, void*, sd_bus_error*) {
        return sd_bus_reply_method_return(m, "");
    }
    static int load(sd_bus_message* m, void*, sd_bus_error*) {
        return sd_bus_reply_method_return(m, "o", "/org/freedesktop/systemd1/unit/good");
    }
    static int start(sd_bus_message* m, void* self, sd_bus_error* error) {
        return job(m, *static_cast<FakeSystemd*>(self), true, error);
    }
    static int stop(sd_bus_message* m, void* self, sd_bus_error* error) {
        return job(m, *static_cast<FakeSystemd*>(self), false, error);
    }
    static int job(sd_bus_message* m, FakeSystemd& self, bool start, sd_bus_error* error) {
        const char* name = nullptr;
        const char* mode = nullptr;
        sd_bus_message_read(m, "ss", &name, &mode);
        const std::string unit = name;
        if (unit == "missing.service")
            return sd_bus_error_set(error, "org.freedesktop.systemd1.NoSuchUnit",
                                    "Unit missing.service not found.");
        const std::string path = "/org/freedesktop/systemd1/job/" + std::to_string(++self.jobs_);
        sd_bus_reply_method_return(m, "o", path.c_str());
        if (unit == "slow.service") return 1;
        if (unit == "good.service") self.good_runs = start;
        sd_bus_emit_signal(self.bus_, kPath, "org.freedesktop.systemd1.Manager", "JobRemoved",
                           "uoss", self.jobs_, path.c_str(), name,
                           unit == "bad.service" ? "failed" : "done");
        return 1;
    }
    static int state(sd_bus*, const char*, const char*, const char*, sd_bus_message* reply,
                     void* self, sd_bus_error*) {
        return sd_bus_message_append(
            reply, "s", static_cast<FakeSystemd*>(self)->good_runs ? "active" : "inactive");
    }
    static int id(sd_bus*, const char*, const char*, const char*, sd_bus_message* reply, void*,
                  sd_bus_error*) {
        return sd_bus_message_append(reply, "s", "good.service");
    }
    static int condition(sd_bus*, const char*, const char*, const char*, sd_bus_message* reply,
                         void*, sd_bus_error*) {
        return sd_bus_message_append(reply, "b", 0);
    }
    static int restarts(sd_bus*, const char*, const char*, const char*, sd_bus_message* reply,
                        void* self, sd_bus_error*) {
        return sd_bus_message_append(reply, "u",
                                     static_cast<FakeSystemd*>(self)->good_restarts.load());
    }
    static int result(sd_bus*, const char*, const char*, const char*, sd_bus_message* reply,
                      void* self, sd_bus_error*) {
        return sd_bus_message_append(reply, "s", static_cast<FakeSystemd*>(self)->result_);
    }
    const char* result_ = "success";
    std::atomic<const char*> ending_ = nullptr;
    sd_bus* bus_ = nullptr;
    unsigned jobs_ = 0;
    std::atomic<bool> end_ = false;
    std::atomic<bool> kills_ = false;
    std::atomic<bool> reloads_ = false;
    std::thread thread_;
};

class UnitAgentTest : public testing::Test {
  protected:
    void SetUp() override {
        if (access("/usr/bin/dbus-daemon", X_OK) != 0) GTEST_SKIP() << "no dbus-daemon here";
        std::string policy = kBusPolicy;
        policy.replace(policy.find("@DIR@"), 5, dir_.string());
        dir_.write("bus.conf", policy);
        int ends[2];
        ASSERT_EQ(pipe(ends), 0);
        daemon_ = fork();
        if (daemon_ == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            dup2(ends[1], 1);
            execl("/usr/bin/dbus-daemon", "dbus-daemon", "--nofork", "--nopidfile",
                  "--print-address=1", ("--config-file=" + (dir_ / "bus.conf").string()).c_str(),
                  nullptr);
            _exit(127);
        }
        close(ends[1]);
        for (char c = 0; read(ends[0], &c, 1) == 1 && c != '\n';)
            address_ += c;
        close(ends[0]);
        ASSERT_FALSE(address_.empty());
        setenv("DBUS_SYSTEM_BUS_ADDRESS", address_.c_str(), 1);
        systemd_ = std::make_unique<FakeSystemd>(address_);
        open();
    }
    void TearDown() override {
        agent_.reset();
        systemd_.reset();
        end_bus();
        unsetenv("DBUS_SYSTEM_BUS_ADDRESS");
    }
    void open() {
        agent_ = std::make_unique<UnitAgent>(
            loop_,
            UnitAgent::Callbacks{
                .on_done = [this](const OperationDone& d) noexcept { done_.push_back(d); },
                .on_event = [this](const Event& e) noexcept { log_ += e.text + "\n"; },
                .on_change =
                    [this](const GroupName& group, const std::string& word) noexcept {
                        changed_.push_back(group + " " + word);
                    },
                .on_foreign_job =
                    [this](const GroupName& group) noexcept { reloaded_.push_back(group); }});
    }
    void end_bus() {
        if (daemon_ <= 0) return;
        kill(daemon_, SIGKILL);
        waitpid(daemon_, nullptr, 0);
        daemon_ = -1;
    }
    OperationDone call(Operation operation, const std::string& unit, Duration timeout = 20s,
                       Duration interval = {}) {
        agent_->run({.id = ++id_,
                     .operation = operation,
                     .unit = unit,
                     .word = unit,
                     .group = "g",
                     .timeout = timeout,
                     .interval = interval});
        EXPECT_TRUE(done_.empty()) << "answered inside run()";
        const MonoTime limit = runtime::now() + 30s;
        while (done_.empty() && runtime::now() < limit)
            loop_.poll();
        if (done_.empty()) {
            ADD_FAILURE() << "never answered";
            return {};
        }
        const OperationDone d = done_.front();
        done_.erase(done_.begin());
        EXPECT_EQ(d.id, id_);
        return d;
    }

    const TestDirectory dir_;
    std::string address_;
    pid_t daemon_ = -1;
    runtime::EventLoop loop_;
    std::unique_ptr<FakeSystemd> systemd_;
    std::unique_ptr<UnitAgent> agent_;
    std::vector<OperationDone> done_;
    std::vector<GroupName> reloaded_;
    std::string log_;
    std::vector<std::string> changed_;
    std::uint64_t id_ = 0;
};

TEST_F(UnitAgentTest, HearsAtOnceThatAUnitWasKilled) {
    EXPECT_EQ(call(Operation::kStart, "good.service").outcome, Outcome::kOk);
    changed_.clear();
    systemd_->kill_good();
    const MonoTime limit = runtime::now() + 30s;
    while (changed_.empty() && runtime::now() < limit)
        loop_.poll();
    ASSERT_FALSE(changed_.empty());
    EXPECT_EQ(changed_[0], "g good.service");
    EXPECT_EQ(call(Operation::kStatus, "good.service", 20s, 10s).outcome, Outcome::kNotRunning);
}

TEST_F(UnitAgentTest, StartsAsksAndStopsAUnit) {
    EXPECT_EQ(call(Operation::kStatus, "good.service").outcome, Outcome::kNotRunning);
    EXPECT_EQ(call(Operation::kStart, "good.service").outcome, Outcome::kOk);
    EXPECT_TRUE(systemd_->good_runs);
    EXPECT_EQ(call(Operation::kStatus, "good.service").outcome, Outcome::kRunning);
    EXPECT_EQ(call(Operation::kStop, "good.service").outcome, Outcome::kOk);
    EXPECT_FALSE(systemd_->good_runs);
    EXPECT_THAT(log_, HasSubstr("Starting unit good.service\n"));
}

TEST_F(UnitAgentTest, SaysWhySystemdDidNotDoIt) {
    const OperationDone bad = call(Operation::kStart, "bad.service");
    EXPECT_EQ(bad.outcome, Outcome::kFailed);
    EXPECT_EQ(bad.detail,
              "the systemd job ended with the result 'failed' (see 'journalctl -u bad.service')");
    EXPECT_THAT(
        log_,
        HasSubstr(
            "cannot start the unit bad.service: the systemd job ended with the result 'failed'"));
    const OperationDone missing = call(Operation::kStart, "missing.service");
    EXPECT_EQ(missing.outcome, Outcome::kFailed);
    EXPECT_EQ(missing.detail, "Unit missing.service not found.");
    EXPECT_EQ(call(Operation::kStop, "missing.service").outcome, Outcome::kNotRunning);
}

TEST_F(UnitAgentTest, DoesNotWaitLongerThanItsDeadline) {
    EXPECT_EQ(call(Operation::kStart, "slow.service", 50ms).outcome, Outcome::kTimeout);
    EXPECT_EQ(call(Operation::kStart, "good.service").outcome, Outcome::kOk) << "and goes on";
}

TEST_F(UnitAgentTest, ABusySystemdSaysNothingAboutAUnit) {
    EXPECT_EQ(call(Operation::kStart, "good.service").outcome, Outcome::kOk);
    systemd_->is_busy = true;
    EXPECT_EQ(call(Operation::kStatus, "good.service", 50ms).outcome, Outcome::kUnknown);
    systemd_->is_busy = false;
    EXPECT_EQ(call(Operation::kStatus, "good.service").outcome, Outcome::kRunning);
}

TEST_F(UnitAgentTest, AStartThatIsCancelledDoesNotWaitForItsJob) {
    agent_->run({.id = ++id_,
                 .operation = Operation::kStart,
                 .unit = "slow.service",
                 .word = "slow.service",
                 .group = "g",
                 .timeout = 30s});
    agent_->cancel(id_);
    while (done_.empty())
        loop_.poll();
    EXPECT_EQ(done_.front().outcome, Outcome::kUnknown);
}

TEST_F(UnitAgentTest, AStartThatWasSkippedHasFailed) {
    const OperationDone skipped = call(Operation::kStart, "skipped.service");
    EXPECT_EQ(skipped.outcome, Outcome::kFailed);
    EXPECT_THAT(skipped.detail, HasSubstr("unit skipped.service because a condition check failed"));
}

TEST_F(UnitAgentTest, CountsOnlyTheRestartsAfterAFailure) {
    systemd_->good_restarts = 4;
    EXPECT_EQ(call(Operation::kStart, "good.service").outcome, Outcome::kOk);
    EXPECT_EQ(call(Operation::kStatus, "good.service", 20s, 1s).restarted, 0U);
    for (const char* result : {"success", "signal", "success", "exit-code", "success"})
        systemd_->restart_good(result);
    EXPECT_EQ(call(Operation::kStatus, "good.service", 20s, 1s).restarted, 2U);
    EXPECT_EQ(call(Operation::kStatus, "good.service", 20s, 1s).restarted, 0U);
    systemd_->good_restarts = 0;  // an admin has started it
    EXPECT_EQ(call(Operation::kStatus, "good.service", 20s, 1s).restarted, 0U);
}

TEST_F(UnitAgentTest, WhatCannotBeAskedIsUnknownAndNotFailed) {
    EXPECT_EQ(call(Operation::kStart, "good.service").outcome, Outcome::kOk);
    systemd_.reset();
    const OperationDone gone = call(Operation::kStatus, "good.service", 50ms);
    EXPECT_EQ(gone.outcome, Outcome::kUnknown);
    EXPECT_THAT(gone.detail, HasSubstr("cannot reach systemd: "));
    end_bus();
    EXPECT_EQ(call(Operation::kStatus, "good.service", 50ms).outcome, Outcome::kUnknown);
    const OperationDone none = call(Operation::kStart, "good.service", 50ms);
    EXPECT_EQ(none.outcome, Outcome::kTimeout);
    EXPECT_THAT(none.detail, HasSubstr("cannot reach systemd: "));
}

TEST_F(UnitAgentTest, PassesOnTheJobsThatAreDoneForAFollowedUnit) {
    agent_->follow_jobs({{"good.service", "web"}, {"bad.service", "mail"}});
    EXPECT_EQ(call(Operation::kStart, "bad.service").outcome, Outcome::kFailed);
    EXPECT_EQ(call(Operation::kStop, "good.service").outcome, Outcome::kOk);
    agent_->follow_jobs({});
    EXPECT_EQ(call(Operation::kStop, "good.service").outcome, Outcome::kOk);
    EXPECT_THAT(reloaded_, testing::ElementsAre("web"));
}

TEST_F(UnitAgentTest, KnowsTheJobsOfAUnitThatIsNamedByAnAlias) {
    agent_->follow_jobs({{"alias.service", "web"}});
    EXPECT_EQ(call(Operation::kStatus, "alias.service").outcome, Outcome::kNotRunning);
    EXPECT_EQ(call(Operation::kStop, "skipped.service").outcome, Outcome::kOk);
    EXPECT_THAT(reloaded_, testing::IsEmpty());
    systemd_->reload_good();
    const MonoTime limit = runtime::now() + 30s;
    while (reloaded_.empty() && runtime::now() < limit)
        loop_.poll();
    EXPECT_THAT(reloaded_, testing::UnorderedElementsAre("g", "web"));
}

// systemd is started again (daemon-reexec), or its bus is.
TEST_F(UnitAgentTest, WhatWaitsForSystemdBeginsWhenItIsBack) {
    systemd_.reset();
    agent_->run({.id = ++id_,
                 .operation = Operation::kStart,
                 .unit = "good.service",
                 .word = "good.service",
                 .group = "g",
                 .timeout = 30s});
    for (int i = 0; i < 3; i++)
        loop_.poll();
    EXPECT_TRUE(done_.empty());
    systemd_ = std::make_unique<FakeSystemd>(address_);
    while (done_.empty())
        loop_.poll();
    EXPECT_EQ(done_.front().outcome, Outcome::kOk);
    EXPECT_TRUE(systemd_->good_runs);
}

}  // namespace
}  // namespace hb::resource
