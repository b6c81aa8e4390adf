#include "daemons/helpers/hb-graceful/loaded_files.hpp"

#include <gmock/gmock.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "tests/test_directory.hpp"

namespace hb::graceful {
namespace {

class LoadedFiles : public testing::Test {
  protected:
    void put(const std::string& name, const std::string& text = "text\n") const {
        std::filesystem::create_directories((root_ / name).parent_path());
        std::ofstream(root_ / name) << text;
    }
    // The file system's clock has moved on when this returns.
    void load() {
        const auto stamp = [this] {
            put("clock");
            struct stat file{};
            ::stat((root_ / "clock").c_str(), &file);
            return std::chrono::seconds(file.st_ctim.tv_sec) + Duration(file.st_ctim.tv_nsec);
        };
        loaded_ = stamp();
        while (stamp() == loaded_) {
        }
    }
    [[nodiscard]] Result<Duration> examine(Directories directories = Directories::kIgnored) const {
        return examine_files({{.paths = {root_ / "nginx", root_ / "letsencrypt"}}},
                             *config::web_server_named("nginx"), loaded_, directories);
    }

    TestDirectory directory_;
    std::filesystem::path root_ = directory_.string();
    Duration loaded_{};
};

TEST_F(LoadedFiles, AnEditCountsAlsoBehindALink) {
    put("nginx/nginx.conf", "worker_shutdown_timeout 1m;\n");
    put("elsewhere/site");
    std::filesystem::create_symlink(root_ / "elsewhere/site", root_ / "nginx/site");
    for (const char* name : {"nginx/nginx.conf", "elsewhere/site", "letsencrypt/archive/cert"}) {
        load();
        EXPECT_TRUE(examine().has_value()) << name;
        put(name);
        EXPECT_FALSE(examine().has_value()) << name;
    }
}

TEST_F(LoadedFiles, WhatNoReloadReadsDoesNotCount) {
    put("nginx/nginx.conf", "worker_shutdown_timeout 1m;\n");
    load();
    for (const char* name : {"nginx/.htpasswd", "nginx/nginx.conf~", "letsencrypt/renewal/x.conf",
                             "letsencrypt/renewal-hooks/deploy/ha-suite"})
        put(name, "worker_shutdown_timeout 1s;\n");
    EXPECT_EQ(examine().value(), 1min);
}

TEST_F(LoadedFiles, OnlyItsDirectoryShowsADeletedFile) {
    put("nginx/site");
    load();
    EXPECT_TRUE(examine(Directories::kCounted).has_value());
    std::filesystem::remove(root_ / "nginx/site");
    EXPECT_TRUE(examine().has_value());
    EXPECT_FALSE(examine(Directories::kCounted).has_value());
}

}  // namespace
}  // namespace hb::graceful
