#include "tools/hactl/host/known_services.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "common/config/files_lines.hpp"
#include "common/config/host/bound_addresses.hpp"
#include "common/config/parser.hpp"
#include "tests/test_directory.hpp"

namespace hb::hactl {
namespace {

class KnownServices : public testing::Test {
  protected:
    void SetUp() override {
        places_.etc = root_;
        places_.agents.resource_d = root_ + "/resource.d";
        places_.agents.init_d = root_ + "/init.d";
        places_.agents.units = {root_ + "/units"};
        for (const char* name : {"units/nginx.service", "units/haproxy.service", "nginx/nginx.conf",
                                 "haproxy/haproxy.cfg"})
            put(name);
    }
    void put(const std::string& name, unsigned mode = 0644) const {
        const std::filesystem::path path = root_ + "/" + name;
        std::filesystem::create_directories(path.parent_path());
        std::filesystem::permissions(path.parent_path(), std::filesystem::perms{0755});
        std::ofstream(path) << "text\n";
        std::filesystem::permissions(path, static_cast<std::filesystem::perms>(mode));
    }
    static config::Settings settings_of(const std::string& resources,
                                        const std::string& more = {}) {
        config::Parsed parsed = config::parse_ha_cf("node a b\nbcast eth0\n" + more + "\n");
        config::parse_haresources("a web = 10.0.0.5/24 " + resources + "\n", parsed.settings,
                                  parsed.diagnostics);
        EXPECT_TRUE(parsed.ok()) << more;
        return parsed.settings;
    }
    // Without the directory of the test.
    [[nodiscard]] std::string missing(const std::string& resources,
                                      const std::string& more = {}) const {
        std::string text;
        for (const auto& line : missing_files_lines(settings_of(resources, more), places_))
            text += config::line_of(line) + ";";
        while (text.contains(root_))
            text.erase(text.find(root_), root_.size());
        return text;
    }
    [[nodiscard]] std::size_t first_lines_in_effect() const {
        const FirstFilesLines made = first_files_lines(settings_of("nginx"), places_);
        EXPECT_NE(made.said, "");
        return settings_of("nginx", made.ha_cf).files.size();
    }

    TestDirectory directory_;
    std::string root_ = directory_.string();
    ServicePlaces places_;
};

TEST_F(KnownServices, AUnitOrAnInitScriptReloadsTheService) {
    EXPECT_EQ(missing("nginx"), R"(web /nginx test="nginx -t" reload=nginx.service;)");
    put("init.d/nginx", 0755);
    EXPECT_EQ(missing("nginx"), R"(web /nginx test="nginx -t" reload="/init.d/nginx reload";)");
    EXPECT_EQ(missing("nginx.service"), R"(web /nginx test="nginx -t" reload=nginx.service;)");
    put("resource.d/nginx", 0755);
    EXPECT_EQ(missing("nginx"), "");
}

TEST_F(KnownServices, APathMustExistOnADiskOfTheHost) {
    put("units/httpd.service");
    EXPECT_EQ(missing("httpd.service"), "");
    EXPECT_EQ(missing("Filesystem::/dev/sdb::" + root_ + "/nginx::ext4 nginx"), "");
}

TEST_F(KnownServices, CertificatesAreNamedOnce) {
    put("letsencrypt/cli.ini");
    EXPECT_THAT(missing("nginx haproxy"),
                testing::MatchesRegex("web /nginx /letsencrypt test.*;web /haproxy test.*;"));
}

TEST_F(KnownServices, AHealthCheckShowsThatTheServiceRunsEverywhere) {
    const std::string http = "health all http http://127.0.0.1/";
    EXPECT_THAT(missing("", "health all unit haproxy"), testing::EndsWith(" on=all;"));
    EXPECT_EQ(missing("", http), "");
    put("units/multi-user.target.wants/haproxy.service");
    EXPECT_THAT(missing("", http), testing::MatchesRegex("web /haproxy .* on=all;"));
    put("units/multi-user.target.wants/nginx.service");
    EXPECT_EQ(missing("", http), "");
}

TEST_F(KnownServices, CheckNotesOnlyWhatIsNotCovered) {
    const auto notes = [&](const std::string& line) {
        config::Diagnostics found;
        suggest_files_lines(settings_of("nginx", line), places_, found);
        for (const config::Diagnostic& one : found.sorted())
            EXPECT_EQ(one.severity, config::Severity::kNote);
        return found.sorted().size();
    };
    const std::string line = "files web " + root_ + "/nginx ";
    EXPECT_EQ(notes(""), 1U);
    EXPECT_EQ(notes(line), 0U);
    put("letsencrypt/cli.ini");
    EXPECT_EQ(notes(line), 1U);
    EXPECT_EQ(notes(line + root_ + "/letsencrypt"), 0U);
}

TEST_F(KnownServices, InitLeavesOutALineThatWouldNotWork) {
    EXPECT_EQ(first_lines_in_effect(), 1U);
    put("nginx/sites/open.conf", 0666);
    EXPECT_EQ(first_lines_in_effect(), 0U);
    EXPECT_THAT(first_files_lines(settings_of("nginx"), places_).said,
                testing::HasSubstr("chmod o-w " + root_ + "/nginx/sites/open.conf"));
}

TEST_F(KnownServices, AServiceOnBothHostsIsReloadedOnBoth) {
    EXPECT_EQ(missing("", "health web service nginx 127.0.0.1:80"),
              R"(web /nginx test="nginx -t" reload=nginx.service on=all;)");
}

TEST(WebServers, ABindingIsFoundInEachSyntax) {
    const IpAddress v4 = *IpAddress::parse("10.0.0.5");
    for (const char* text :
         {"server { listen 10.0.0.5:80; }", "listen 10.0.0.5;",
          "Listen\t\"10.0.0.5:443\" https\r\n", "  bind :81,ipv4@10.0.0.5:80 ssl"})
        EXPECT_TRUE(config::binds_address(text, v4)) << text;
    for (const char* text :
         {"", "listen 80; # listen 10.0.0.5", "listen 10.0.0.50:80;", "allow 10.0.0.5;",
          "bind 10.0.0.5:80 transparent", "Listen 10.0.0.5:80 options=freebind"})
        EXPECT_FALSE(config::binds_address(text, v4)) << text;
    for (const char* text : {"listen [FD00:0::5]:80;", "bind fd00::5:80"})
        EXPECT_TRUE(config::binds_address(text, *IpAddress::parse("fd00::5"))) << text;
}

TEST_F(KnownServices, OnlyAFileThatTheServerReadsBindsAnAddress) {
    const auto found = [this] {
        return config::file_that_binds(*config::web_server_named("apache2"), root_ + "/apache2",
                                       *IpAddress::parse("10.0.0.5"));
    };
    put("apache2/sites-enabled/other.conf");
    for (const char* name : {"apache2/sites-available/a.conf", "apache2/ports.conf.bak"}) {
        put(name);
        std::ofstream(root_ + "/" + name) << "Listen 10.0.0.5:80\n";
    }
    EXPECT_EQ(found(), "");
    const std::string link = root_ + "/apache2/sites-enabled/a.conf";
    std::filesystem::create_symlink("../sites-available/a.conf", link);
    EXPECT_EQ(found(), link);
}

TEST(ServiceCheckLine, HasAUnitAndMayHaveAPort) {
    const auto target = [](const std::string& words) {
        const auto checks =
            config::parse_ha_cf("health all timeout=2s service " + words).settings.health;
        return checks.empty() ? "refused" : checks.front().target;
    };
    EXPECT_EQ(target("nginx"), "nginx.service");
    EXPECT_EQ(target("nginx \t '[::1]:80'"), "nginx.service [::1]:80");
    for (const char* words :
         {"", "nginx 80", "nginx example.org:80", "a/b 127.0.0.1:80", "nginx 127.0.0.1:80 more"})
        EXPECT_EQ(target(words), "refused") << words;
}

}  // namespace
}  // namespace hb::hactl
