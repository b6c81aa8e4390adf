// What a stack refers to, in the forms that the versions of compose print.
#include "daemons/agents/hb-agent/stack_references.hpp"

#include <gtest/gtest.h>

#include "daemons/agents/hb-agent/container_data.hpp"
#include "daemons/agents/hb-agent/engine.hpp"

namespace hb::agent {
namespace {

void expect_usual_references(const char* text) {
    using Words = std::set<std::string>;
    const StackServices active = {{"web", {"nginx:1"}}, {"app", {"own"}}};
    const StackReferences found = references_of(nlohmann::json::parse(text), active);
    EXPECT_EQ(found.images, (std::map<std::string, std::string>{{"web", "nginx:1"}}));
    EXPECT_EQ(found.networks, (Words{"lan", "proxy"}));
    EXPECT_EQ(found.volumes, Words{"uploads"});
    EXPECT_EQ(found.paths, (Words{"/srv/key", "/srv/nginx.conf", "/srv/site"}));
    EXPECT_EQ(found.writable_directories, Words{"/srv/logs"});
    EXPECT_EQ(found.ports, (decltype(found.ports){{"", 80}, {"::1", 8080}}));
}

TEST(StackReferences, AreReadFromTheLongFormsOfCompose2) {
    expect_usual_references(R"({"services": {
        "web": {"image": "nginx:1", "networks": {"front": null, "back": null},
                "volumes": [{"type": "bind", "source": "/srv/site", "read_only": true},
                            {"type": "bind", "source": "/srv/nginx.conf"},
                            {"type": "bind", "source": "/srv/logs", "target": "/logs"},
                            {"type": "volume", "source": "files", "target": "/files"},
                            {"type": "volume", "source": "cache", "target": "/cache"},
                            {"type": "tmpfs", "target": "/tmp"}],
                "ports": [{"target": 80, "published": "80", "protocol": "tcp"},
                          {"host_ip": "::1", "target": 80, "published": "8080"},
                          {"target": 53, "published": "53", "protocol": "udp"},
                          {"target": 81, "published": "9000-9010"}, {"target": 82}]},
        "app": {"image": "own", "build": {"context": "/srv"}, "networks": {"default": null},
                "secrets": [{"source": "key"}]},
        "off": {"image": "tool", "networks": {"unused": null}}},
      "networks": {"front": {"name": "proxy", "external": true}, "back": {"name": "app_back"},
                   "default": {"name": "lan", "external": true}, "unused": {"external": true}},
      "volumes": {"files": {"name": "uploads", "external": true}, "cache": {"external": false}},
      "secrets": {"key": {"file": "/srv/key"}}})");
}

TEST(StackReferences, AreReadFromTheShortFormsOfItsPredecessors) {
    expect_usual_references(R"({"services": {
        "web": {"image": "nginx:1", "networks": ["proxy", "back"],
                "volumes": ["/srv/site:/www:ro", "files:/files", "cache:/cache", "/tmp",
                            "$HOME/x:/x", "/srv/${SITE}:/y", "/srv/logs:/l:rw",
                            "/srv/nginx.conf:/c"],
                "ports": ["80:80/tcp", "[::1]:8080:80", "53:53/udp", "127.0.0.1::81", "82", 83]},
        "app": {"image": "own", "build": ".", "secrets": ["key"]}},
      "networks": {"proxy": {"external": true}, "back": null,
                   "default": {"external": {"name": "lan"}}},
      "volumes": {"files": {"external": {"name": "uploads"}}, "cache": null},
      "secrets": {"key": {"file": "/srv/key"}}})");
}

TEST(StackReferences, NameWhatAContainerMayWriteTo) {
    using Words = std::set<std::string>;
    const StackReferences found = references_of(nlohmann::json::parse(R"({"services": {"db": {
        "volumes": ["rows:/rows", "seed:/seed:ro", "./app.db:/app.db:rw", "/srv/site:/site:z,ro",
                    "/unnamed", {"type": "volume", "source": "mail", "target": "/mail"},
                    {"type": "bind", "source": "/srv/up", "bind": {"create_host_path": false}},
                    {"type": "bind", "source": "/srv/key", "read_only": true},
                    {"type": "tmpfs", "target": "/tmp"}]}}})"),
                                                {{"db", {"postgres"}}});
    EXPECT_EQ(found.written_volumes, (Words{"mail", "rows"}));
}

TEST(ContainerData, AVolumeIsLocalUnlessItsDriverOrDeviceSaysOtherwise) {
    const auto path = [](const char* text) {
        return local_path_of_volume(nlohmann::json::parse(text)).value_or("elsewhere");
    };
    EXPECT_EQ(path(R"({"Driver": "local", "Mountpoint": "/v/_data", "Options": null})"),
              "/v/_data");
    EXPECT_EQ(path(R"({"Mountpoint": "/v/_data", "Options": {"device": "/srv/db"}})"), "/srv/db");
    EXPECT_EQ(path(R"({"driver_opts": {"o": "bind", "device": "/srv/db"}})"), "/srv/db");
    EXPECT_EQ(path("null"), "");
    for (const char* device : {":/export", "//nas/share", "tmpfs"})
        EXPECT_EQ(local_path_of_volume({{"Options", {{"device", device}}}}), std::nullopt)
            << device;
    EXPECT_EQ(path(R"({"Driver": "rclone", "Mountpoint": "/v"})"), "elsewhere");
}

TEST(InspectedContainer, HasTheTcpPortsThatItPublishesByNumber) {
    const auto said = nlohmann::json::parse(R"({"HostConfig": {"PortBindings": {
        "8080/tcp": [{"HostIp": "", "HostPort": "80"}, {"HostPort": "81"}, {"HostPort": ""}],
        "53/udp": [{"HostPort": "53"}], "9/tcp": null}}})");
    EXPECT_EQ(inspected_container(said).tcp_ports, (std::set<unsigned>{80, 81}));
}

}  // namespace
}  // namespace hb::agent
