// The base of the lab's tests with the real programs: a lab, a cluster, and at the end of each test
// the promise that holds for all of them: never did two kernels have one address, never did two
// MACs answer for one. A test in which that is allowed says so.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "tests/ha-lab/lab/arp_watch.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/probe.hpp"
#include "tests/ha-lab/lab/watchdog_stand_in.hpp"

namespace hb::lab {

using ::testing::HasSubstr;
using ::testing::Not;

class ClusterTest : public ::testing::Test {
  protected:
    // Boots the nodes, starts the suite everywhere and waits until all is where it should be.
    void run_cluster(ClusterConfig config = {}) {
        prepare_cluster(std::move(config));
        start_cluster();
    }
    void start_cluster() {
        cluster_->run();
        begin();
    }
    // Boots the nodes, and starts nothing.
    void prepare_cluster(ClusterConfig config = {}) {
        if (fails_back_soon_) config.more.emplace_back("failback_delay 1s");
        lab_ = std::make_unique<Lab>(LabOptions{.nodes = config.nodes, .cgroups = config.cgroups});
        cluster_ = std::make_unique<Cluster>(*lab_, std::move(config));
        arp_ = std::make_unique<ArpWatch>(lab_->client(), cluster_->addresses(), kArpPeriod);
    }

    // says(), unsaid() and nothing_moved() are about what comes from here on.
    void begin() {
        log_ = lab_->log().mark();
        addresses_ = lab_->addresses().mark();
    }
    LogLine says(unsigned n, const std::string& text) { return cluster_->wait_log(n, text, log_); }
    void unsaid(std::initializer_list<const char*> texts) {
        for (const char* text : texts)
            EXPECT_EQ(lab_->log().count("node", text, log_), 0U) << "a node said: " << text;
    }
    void nothing_moved(const std::string& address = kVip) {
        EXPECT_TRUE(lab_->addresses().events_of(address, addresses_).empty())
            << lab_->addresses().text(address);
    }
    // What it printed, on either stream.
    std::string hactl(unsigned n, const Argv& words, int exit_code = 0) {
        const CommandResult result = cluster_->hactl(n, words);
        EXPECT_EQ(result.exit_code, exit_code)
            << "hactl " << join(words) << " on node" << n << ": " << result.out << result.err;
        return result.out + result.err;
    }

    bool has_problem(unsigned asked, const std::string& id) {
        return cluster_->has_problem(asked, id);
    }
    bool lacks_problem(unsigned asked, const std::string& id) {
        return cluster_->lacks_problem(asked, id);
    }
    void wait_problem(unsigned asked, const std::string& id) {
        cluster_->wait("the status names " + id, [&] { return has_problem(asked, id); });
    }

    // Each node gets a device that is set to that time (watchdog_stand_in.hpp).
    void give_watchdogs(Duration timeout) {
        for (unsigned n = 1; n <= lab_->size(); ++n)
            dogs_[n] = std::make_unique<WatchdogStandIn>(*lab_, n, timeout);
    }
    WatchdogStandIn& dog(unsigned n) { return *dogs_.at(n); }

    void two_owners_are_allowed() { two_owners_allowed_ = true; }

    void TearDown() override {
        if (!cluster_) return;
        if (!two_owners_allowed_) expect_one_owner();
        if (HasFailure()) std::printf("%s", cluster_->story().c_str());
        report_lone_time_out();
        arp_.reset();
        dogs_.clear();
        cluster_.reset();
        lab_.reset();
    }

    void expect_one_owner() {
        for (const std::string& address : cluster_->addresses()) {
            EXPECT_TRUE(lab_->addresses().overlaps(address).empty())
                << "two kernels had " << address << ":\n"
                << lab_->addresses().text(address);
        }
        for (const DoubleOwner& d : arp_->double_owners())
            ADD_FAILURE() << d.macs[0] << " and " << d.macs[1] << " both answered for " << d.address
                          << " at " << lab_->log().seconds(d.at) << " s";
    }

    // Each question wakes every node. What is shorter the kernels' own addresses show.
    static constexpr Duration kArpPeriod = 10ms;
    // What a wait that is not for an event, but for its absence, lasts: several deadtimes.
    static constexpr Duration kLongEnough = 3s;
    // Lets that time pass while `holds` holds; false as soon as it does not.
    bool stays(const std::function<bool()>& holds, Duration how_long = kLongEnough) {
        return !lab_->wakeup().wait(how_long, [&] { return !holds(); });
    }

    Lab& lab() { return *lab_; }
    Cluster& cluster() { return *cluster_; }
    Node& node(unsigned number) { return lab_->node(number); }
    ArpWatch& arp() { return *arp_; }

    std::size_t log_ = 0;
    std::size_t addresses_ = 0;
    // Otherwise each story would wait a minute after each cut.
    bool fails_back_soon_ = true;

  private:
    void report_lone_time_out() {
        const ::testing::TestInfo& test = *::testing::UnitTest::GetInstance()->current_test_info();
        const ::testing::TestResult& result = *test.result();
        const std::optional<TimeOut>& time_out = cluster_->time_out();
        if (time_out && result.total_part_count() == 1 &&
            std::string_view(result.GetTestPartResult(0).message()).contains(time_out->text))
            cluster_->report_time_out(std::string(test.test_suite_name()) + "." + test.name());
    }

    std::unique_ptr<Lab> lab_;
    std::unique_ptr<Cluster> cluster_;
    std::unique_ptr<ArpWatch> arp_;
    std::map<unsigned, std::unique_ptr<WatchdogStandIn>> dogs_;
    bool two_owners_allowed_ = false;
};

}  // namespace hb::lab
