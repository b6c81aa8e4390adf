// The expected arguments are those of the tables of commands in drbdsetup.c of drbd-utils 9.22.
#include "daemons/agents/hb-drbd/orders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "tests/unit/daemons/agents/hb-drbd/recordings.hpp"

namespace hb::drbd {
namespace {

constexpr const char* kTwoVolumesOfDrbd9 =
    "exists resource name:r0 role:Secondary suspended:no\n"
    "exists connection name:r0 peer-node-id:1 conn-name:node2 connection:Connecting\n"
    "exists connection name:r0 peer-node-id:2 conn-name:third connection:Connected\n"
    "exists device name:r0 volume:0 minor:7 disk:UpToDate\n"
    "exists device name:r0 volume:1 minor:8 disk:UpToDate\n"
    "exists peer-device name:r0 peer-node-id:2 conn-name:third volume:0 peer-client:yes\n"
    "exists resource name:r1 role:Secondary suspended:no\n"
    "exists connection name:r1 peer-node-id:1 conn-name:node2 connection:StandAlone\n"
    "exists device name:r1 volume:0 minor:9 disk:UpToDate\n";

std::string arguments_for(const Words& order, const KernelResource& resource) {
    std::string text;
    for (const Words& command : kernel_commands(order, resource)) {
        EXPECT_EQ(command.front(), "drbdsetup");
        text += fmt::format("{};", fmt::join(command.begin() + 1, command.end(), " "));
    }
    return text;
}

TEST(DrbdOrders, Drbd9NamesResourcesDevicesAndPeers) {
    const KernelResource r0{"r0", state_of(kTwoVolumesOfDrbd9, {"r0"}), true};
    EXPECT_EQ(arguments_for({"down"}, r0), "down r0;");
    EXPECT_EQ(arguments_for({"primary"}, r0), "primary r0;");
    EXPECT_EQ(arguments_for({"secondary", "--force"}, r0), "secondary r0 --force;");
    EXPECT_EQ(arguments_for({"outdate"}, r0), "outdate 7;outdate 8;");
    EXPECT_EQ(arguments_for({"resume-io"}, r0), "resume-io 7;resume-io 8;");
    EXPECT_EQ(arguments_for({"disconnect", "--force"}, r0), "disconnect r0 1 --force;");
    EXPECT_EQ(arguments_for({"get-gi"}, r0), "get-gi r0 1 0;get-gi r0 1 1;");
    const KernelResource r1{"r1", state_of(kTwoVolumesOfDrbd9, {"r1"}), true};
    EXPECT_EQ(arguments_for({"connect"}, r1), "connect r1 1;");
}

TEST(DrbdOrders, Drbd84NamesDevicesAndAddresses) {
    KernelResource r0{"r0", state_of(recorded("secondary-in-sync.events"), {"r0"}), false,
                      recorded("safe.show")};
    EXPECT_EQ(arguments_for({"down"}, r0), "down r0;");
    EXPECT_EQ(arguments_for({"primary", "--force"}, r0), "primary 0 --force;");
    EXPECT_EQ(arguments_for({"outdate"}, r0), "outdate 0;");
    EXPECT_EQ(arguments_for({"get-gi"}, r0), "get-gi 0;");
    EXPECT_EQ(arguments_for({"disconnect", "--force"}, r0),
              "disconnect ipv4:10.0.1.1:7780 ipv4:10.0.1.2:7780 --force;");
    EXPECT_EQ(arguments_for({"connect"}, r0), "");
    r0.shown = "_remote_host { address ipv6 [fd::2]:7; } _this_host { address ipv6 [fd::1]:7; }";
    EXPECT_EQ(arguments_for({"disconnect"}, r0), "disconnect ipv6:[fd::1]:7 ipv6:[fd::2]:7;");
    r0.shown = "_this_host { volume 0 { } }";
    EXPECT_EQ(arguments_for({"disconnect"}, r0), "");
}

TEST(DrbdOrders, TheKernelKnowsWhatAnInstanceStandsFor) {
    EXPECT_EQ(resources_in(kTwoVolumesOfDrbd9, "all"), (Words{"r0", "r1"}));
    EXPECT_EQ(resources_in(kTwoVolumesOfDrbd9, "r1"), Words{"r1"});
    EXPECT_EQ(resources_in(kTwoVolumesOfDrbd9, "drbd8"), Words{"r0"});
    EXPECT_EQ(resources_in(kTwoVolumesOfDrbd9, "drbd1"), Words{});
}

}  // namespace
}  // namespace hb::drbd
