#include "daemons/hb-resource/host/shutdown_hold.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

TEST(ShutdownHold, TheOrderOfSystemdIsOverruledOnlyAtAStandstill) {
    std::vector<SystemdJob> jobs = {{"ha-suite.service", true}, {"app.service", false}};
    const auto after = [&](const SystemdJob& job) {
        jobs.push_back(job);
        return obstacle_to_stop("app.service", jobs);
    };
    EXPECT_EQ(after({"wg-quick@wg0.service", false}), StopObstacle::kNone);
    EXPECT_EQ(after({"ha-suite-hold@wg-quick@wg0.service.service", true}),
              StopObstacle::kOtherHold);
    EXPECT_EQ(after({"app-worker.service", true}), StopObstacle::kNone);
    EXPECT_EQ(after({"ha-suite-hold@app.service.service", true}), StopObstacle::kOwnHold);
}

}  // namespace
}  // namespace hb::resource
