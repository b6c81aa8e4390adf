// Each OCF agent of Debian's package resource-agents on a spare node where its software is missing:
// half of them answer a question with an error, and none of that may stop what runs elsewhere.
#include <filesystem>
#include <regex>
#include <sstream>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kAgents = "/usr/lib/ocf/resource.d/heartbeat";

// On the node that can run them all.
constexpr const char* kStandIn = R"(#!/bin/sh
state=/run/stand-in.${0##*/}
case $1 in
    start) : > $state ;;
    stop) rm -f $state ;;
    monitor) [ -e $state ] || exit 7 ;;
esac
)";

class EveryAgent : public ClusterTest {
  protected:
    // Those of clouds would ask services of a cloud.
    static std::vector<std::string> agents() {
        const std::regex of_clouds("(aliyun|aws|azure|gcp|oci|openstack).*|\\..*");
        std::vector<std::string> names;
        for (const auto& entry : std::filesystem::directory_iterator(kAgents))
            if (const std::string name = entry.path().filename();
                !std::regex_match(name, of_clouds))
                names.push_back(name);
        std::ranges::sort(names);
        return names;
    }
    void shell(unsigned number, const std::string& script) {
        const CommandResult done = node(number).run({"bash", "-ec", script});
        ASSERT_EQ(done.exit_code, 0) << done.out << done.err;
    }
    void write_haresources(const std::vector<std::string>& lines) {
        std::string text;
        for (const std::string& line : lines)
            text += line + "\n";
        for (const unsigned n : {1U, 2U})
            node(n).write_file("/etc/ha.d/haresources", text);
    }
    // Without what `hactl check` refuses: agents that no such cluster can run.
    std::vector<std::string> accepted(std::vector<std::string> lines) {
        write_haresources(lines);
        std::istringstream check(cluster().hactl(1, {"check"}).out);
        const std::regex refused("haresources:([0-9]+):[0-9]+: error: .*");
        std::smatch place;
        for (std::string line; std::getline(check, line);)
            if (std::regex_match(line, place, refused)) lines.at(std::stoul(place[1]) - 1).clear();
        std::erase(lines, "");
        return lines;
    }
    // Of all groups, by what node2 says.
    bool all_run_on_node1(std::size_t count) {
        const auto status = cluster().status(2);
        if (!status || status->at("groups").size() != count) return false;
        return std::ranges::all_of(status->at("groups"), [](const nlohmann::json& group) {
            return group.at("owner") == "node1" && group.at("state") == "running" &&
                   group.at("nodes").value("node2", "") == "stopped";
        });
    }
};

TEST_F(EveryAgent, may_fail_on_a_spare_node_and_stops_nothing) {
    if (!std::filesystem::exists(kAgents)) GTEST_SKIP() << "no package resource-agents";
    prepare_cluster();
    for (const unsigned n : {1U, 2U})
        shell(n, "cp -r /usr/lib/ocf /run/ocf; mount --bind /run/ocf /usr/lib/ocf");
    node(1).write_file("/run/stand-in", kStandIn, 0755);
    shell(1, "cd /usr/lib/ocf/resource.d/heartbeat; for a in *; do cp /run/stand-in $a; done");
    // Nothing of it is to reach the machine's kernel.
    shell(2,
          "for p in modprobe losetup dmsetup mdadm; do "
          "! f=$(type -P $p) || mount --bind /bin/false $(readlink -f $f); done");

    std::vector<std::string> lines;
    for (const std::string& agent : agents())
        lines.push_back("node1 ocf::heartbeat:" + agent);
    lines = accepted(std::move(lines));
    ASSERT_GT(lines.size(), 100U);
    write_haresources(lines);
    cluster().start_all();
    cluster().wait(
        "all run on node1, and node2 has asked", [&] { return all_run_on_node1(lines.size()); },
        120s);
    EXPECT_TRUE(stays([&] { return all_run_on_node1(lines.size()); }));
    EXPECT_FALSE(lab().log().find("node1", "releasing"));
    EXPECT_FALSE(lab().log().find("node1", "stopping its group"));
}

}  // namespace
}  // namespace hb::lab
