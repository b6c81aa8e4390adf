// docs/guide/recipes.md, as it stands there, with the lab's addresses in place of its own. The
// recipes that need systemd are played in tests/stories/web.
#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/lab/database_test.hpp"
#include "tests/lab/recipe.hpp"

namespace hb::lab {
namespace {

class Recipe : public ClusterTest {};

constexpr const char* kOther = "10.77.0.101";

TEST_F(Recipe, two_addresses_one_for_each_host) {
    EXPECT_THAT(recipe("Two addresses, one for each host", "hactl init"),
                testing::ElementsAre(HasSubstr("10.0.0.5/24"), HasSubstr("10.0.0.6/24")));
    ClusterConfig config;
    config.auto_failback = "on";
    config.groups = {{.preferred = 1, .resources = std::string(kVip) + "/24"},
                     {.preferred = 2, .resources = std::string(kOther) + "/24"}};
    run_cluster(config);
    const auto have = [&](unsigned first, unsigned second) {
        return [this, first, second] {
            return lab().addresses().holders(kVip) == std::set<unsigned>{first} &&
                   lab().addresses().holders(kOther) == std::set<unsigned>{second};
        };
    };
    cluster().wait("each has its own", have(1, 2));
    node(1).power_off();
    cluster().wait("node2 has both", have(2, 2));
    cluster().boot(1);
    cluster().wait("each has its own again", have(1, 2));
}

class DatabaseRecipe : public DatabaseTest {};

TEST_F(DatabaseRecipe, a_database_on_a_shared_disk) {
    const std::string line = recipe("A database on a shared disk", "node1").at(0);
    ASSERT_THAT(line, HasSubstr("::/srv::ext4 ocf::heartbeat:pgsql::"));
    std::vector<std::string> commands = recipe("A database on a shared disk", "mkfs");
    ASSERT_EQ(commands.back(), "umount /srv");
    commands.pop_back();  // run_database() unmounts after it has let the client in
    std::string creation;
    for (std::string& command : commands) {
        constexpr std::string_view kDisk = "/dev/disk/by-id/DISK";
        if (const std::size_t at = command.find(kDisk); at != std::string::npos)
            command.replace(at, kDisk.size(), "/var/lib/lab/shared");
        creation += command + "\n";
    }
    const auto with_own_version = [](std::string text) {
        constexpr std::string_view kOfRecipe = "/usr/lib/postgresql/15/bin";
        for (auto at = text.find(kOfRecipe); at != text.npos; at = text.find(kOfRecipe, at + 1))
            text.replace(at, kOfRecipe.size(), ReplicatedPostgresql::programs());
        return text;
    };
    run_database(with_own_version(line.substr(line.rfind(' ') + 1)), with_own_version(creation));
    node(1).power_off();
    wait_served_by(2);
}

}  // namespace
}  // namespace hb::lab
