#include "common/config/compose_files.hpp"

#include <gtest/gtest.h>

namespace hb::config {
namespace {

TEST(ComposeFiles, TheImagesOfServicesAreFoundAndNothingDeeper) {
    const std::vector<ComposeService> expected = {
        {"web", "nginx:1.27"}, {"app", "", true}, {"db", "registry:5000/postgres"}};
    EXPECT_EQ(services_in("name: shop\nservices:\n  web:\n    image: nginx:1.27 # pinned\r\n"
                          "  # old:\n  app:\n    build:\n      image: no\n    profiles: [a]\n\n"
                          "  db:\n     image: 'registry:5000/postgres'\nvolumes:\n  data:\n"),
              expected);
}

TEST(ComposeFiles, OnlyPoliciesThatStartAtBootCount) {
    EXPECT_EQ(boot_policy_in("services:\n  a:\n    restart: \"always\"\r\n"), "always");
    EXPECT_EQ(boot_policy_in("{a: {restart: 'no'}, b: {restart: unless-stopped, x: y}}"),
              "unless-stopped");
    EXPECT_EQ(boot_policy_in("restart: on-failure\n# restart: always\nrestart:"), "");
}

TEST(ComposeFiles, AUnitThatWrapsAStackNamesItsReplacement) {
    EXPECT_EQ(stack_of_unit("WorkingDirectory=/srv/app\nExecStart=/usr/bin/docker-compose up -d\n",
                            "app.service"),
              "Compose::/srv/app");
    EXPECT_EQ(stack_of_unit("ExecStart = docker compose -f \"/opt/%i/c.yml\" up", "c@shop.service"),
              "Compose::/opt/shop/c.yml");
    EXPECT_EQ(stack_of_unit("WorkingDirectory=/a\nExecStart=podman-compose --file b.yml up", "a"),
              "Compose::/a/b.yml::engine=podman");
    EXPECT_EQ(stack_of_unit("ExecStart=/usr/bin/docker compose run backup\n", "a.service"), "");
    EXPECT_EQ(stack_of_unit("ExecStart=/usr/bin/wg-quick up wg0\n", "a.service"), "");
}

}  // namespace
}  // namespace hb::config
