#include "common/config/host/compose_files.hpp"

#include <gtest/gtest.h>

namespace hb::config {
namespace {

TEST(ComposeFiles, TheReplacementKeepsTheOptionsOfCompose) {
    EXPECT_EQ(stack_of_unit("[Service]\nWorkingDirectory=/a\nExecStart=/usr/bin/docker compose -p "
                            "shop \\\n\t-f a.yml --file=b.yml --env-file prod --profile x "
                            "--profile y up -d\nExecStop=docker compose down\n",
                            "a.service"),
              "Compose::/a::env_file=prod::files=a.yml,b.yml::profiles=x,y::project=shop");
}

TEST(ComposeFiles, NoReplacementIsNamedUnlessItDoesTheSame) {
    for (const std::string rest :
         {"up web", "up --scale web=2", "up --build", "--project-directory /b up", "-p $NAME up",
          "-p Shop up", "-p up", "-f %h/a.yml up", "-f \"a b.yml\" up", "up\nUser=app",
          "up\nEnvironment=COMPOSE_PROJECT_NAME=b", "up\nEnvironmentFile=/b",
          "up\nExecStartPre=/bin/mount /b", "up\nRequires=b.mount",
          "up\nExecStart=docker-compose -p b up"})
        EXPECT_EQ(stack_of_unit("WorkingDirectory=/a\nExecStart=docker-compose " + rest, "a"), "")
            << rest;
    EXPECT_EQ(stack_of_unit("ExecStart=docker -H tcp://b compose up", "a"), "");
}

TEST(ComposeFiles, FilesAreRelativeToTheDirectoryOfTheStack) {
    const std::vector<std::string> expected = {"/nowhere/a.yml", "/nowhere/b.yml", "/else/env"};
    EXPECT_EQ(files_of_stack({.provider = "ha-suite",
                              .type = "Compose",
                              .parameters = {{"path", "/nowhere/a.yml"},
                                             {"files", "b.yml"},
                                             {"env_file", "/else/env"}},
                              .role = ResourceRole::kStack}),
              expected);
}

TEST(ComposeFiles, AUnitThatWrapsAStackNamesItsReplacement) {
    EXPECT_EQ(stack_of_unit("WorkingDirectory=/srv/app\nExecStart=/usr/bin/docker-compose up -d\n",
                            "app.service"),
              "Compose::/srv/app");
    EXPECT_EQ(stack_of_unit("ExecStart = docker compose -f \"/opt/%i/c.yml\" up", "c@shop.service"),
              "Compose::/opt/shop/c.yml");
    EXPECT_EQ(stack_of_unit("WorkingDirectory=/a\nExecStart=podman-compose --file b.yml up", "a"),
              "Compose::/a/b.yml::engine=podman");
    EXPECT_EQ(stack_of_unit("ExecStart=/usr/bin/docker compose run backup\n", "a.service"),
              std::nullopt);
    EXPECT_EQ(stack_of_unit("ExecStart=/usr/bin/wg-quick up wg0\n", "a.service"), std::nullopt);
}

}  // namespace
}  // namespace hb::config
