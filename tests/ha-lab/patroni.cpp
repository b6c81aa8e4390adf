#include "tests/ha-lab/patroni.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>

namespace hb::lab {
namespace {

constexpr const char* kPatroniProgram = "/usr/bin/patroni";
constexpr const char* kEtcdProgram = "/usr/bin/etcd";
constexpr const char* kCurlProgram = "/usr/bin/curl";
constexpr const char* kPatroniFile = "/etc/patroni/bench.yml";
constexpr unsigned kPatroniDatabases = 2;
constexpr Duration kPatroniPatience = 180s;

std::string at_port(const Node& node, unsigned port) {
    return fmt::format("{}:{}", node.address(Cable::kService), port);
}

}  // namespace

bool Patroni::is_installed() {
    return std::ranges::all_of(std::array{kPatroniProgram, kEtcdProgram, kCurlProgram},
                               [](const char* path) { return std::filesystem::exists(path); });
}

Patroni::Patroni(Lab& lab, std::string programs, Settings settings,
                 std::function<void(Node&)> prepare)
    : lab_(lab),
      programs_(std::move(programs)),
      settings_(std::move(settings)),
      prepare_(std::move(prepare)) {
    for (unsigned n = 1; n <= kNodes; ++n)
        boot(n);
}

void Patroni::boot(unsigned n) {
    Node& node = lab_.node(n);
    node.boot();
    start_etcd(node);
    if (n > kPatroniDatabases) return;
    prepare_(node);
    node.write_file(kPatroniFile, configuration(node));
    node.run({"install", "-d", "-o", "postgres", kHome, "/run/postgresql"});
    // A node numbers its processes from 1 at each boot, so the old number may be in use again.
    node.run({"rm", "-f", fmt::format("{}/data/postmaster.pid", kHome)});
    node.spawn({"setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "-i",
                fmt::format("--chdir={}", kHome), fmt::format("HOME={}", kHome),
                "PATH=/usr/bin:/bin", kPatroniProgram, kPatroniFile},
               "patroni");
}

void Patroni::start_etcd(Node& node) {
    std::vector<std::string> members;
    for (unsigned n = 1; n <= kNodes; ++n)
        members.push_back(fmt::format("node{}=http://{}", n, at_port(lab_.node(n), 2380)));
    const std::string peers = "http://" + at_port(node, 2380);
    const std::string clients = "http://" + at_port(node, 2379);
    // Without the environment it uses no proxy of this machine.
    node.spawn(
        {"env", "-i", kEtcdProgram, "--name", node.name(), "--data-dir", "/var/lib/etcd-bench",
         "--initial-cluster", fmt::format("{}", fmt::join(members, ",")), "--listen-peer-urls",
         peers, "--initial-advertise-peer-urls", peers, "--listen-client-urls", clients,
         "--advertise-client-urls", clients},
        "etcd");
}

// JSON is YAML, too. The database is made like that of ReplicatedPostgresql.
std::string Patroni::configuration(const Node& node) const {
    using Json = nlohmann::json;
    Json all = {{"scope", "bench"}, {"name", node.name()}};
    all["restapi"] = {{"listen", at_port(node, 8008)}, {"connect_address", at_port(node, 8008)}};
    for (unsigned n = 1; n <= kNodes; ++n)
        all["etcd3"]["hosts"].push_back(at_port(lab_.node(n), 2379));
    all["watchdog"]["mode"] = "off";
    Json& shared = all["bootstrap"]["dcs"];
    shared = {{"ttl", 5}, {"loop_wait", 1}, {"retry_timeout", 2}, {"synchronous_mode", true}};
    shared["primary_start_timeout"] = 0;
    shared["postgresql"]["use_pg_rewind"] = true;
    shared["postgresql"]["parameters"] = settings_;
    all["bootstrap"]["initdb"] = Json::array(
        {"no-sync", "no-locale", Json{{"encoding", "UTF8"}}, Json{{"wal-segsize", "1"}}});
    Json& server = all["postgresql"];
    server = {{"listen", at_port(node, 5432)},
              {"connect_address", at_port(node, 5432)},
              {"data_dir", fmt::format("{}/data", kHome)},
              {"bin_dir", programs_}};
    server["pg_hba"] = Json::array({"local all all trust", "host all all 10.77.0.0/24 trust",
                                    "host replication all 10.77.0.0/24 trust"});
    for (const char* role : {"superuser", "replication"})
        server["authentication"][role]["username"] = "postgres";
    return all.dump(2);
}

std::string Patroni::ask(unsigned node, const std::string& path, const std::string& body) const {
    Argv words = {kCurlProgram, "--silent", "--show-error", "--noproxy", "*", "--max-time", "60"};
    if (!body.empty()) words.insert(words.end(), {"--data", body});
    words.push_back(fmt::format("http://{}/{}", at_port(lab_.node(node), 8008), path));
    return lab_.client().run(words).out;
}

// etcd has to name the synchronous replica, or Patroni would not promote it; and the primary has to
// wait for it.
std::optional<unsigned> Patroni::primary_with_replica() const {
    try {
        const auto cluster = nlohmann::json::parse(ask(1, "cluster"));
        std::optional<unsigned> primary;
        bool has_replica = false;
        for (const nlohmann::json& member : cluster.at("members")) {
            if (member.at("state") != "running" && member.at("state") != "streaming") continue;
            if (member.at("role") == "leader") primary = member.at("name") == "node1" ? 1 : 2;
            if (member.at("role") == "sync_standby") has_replica = true;
        }
        if (!primary || !has_replica) return std::nullopt;
        const auto said = nlohmann::json::parse(ask(*primary, "patroni"));
        return said.at("replication").at(0).at("sync_state") == "sync" ? primary : std::nullopt;
    } catch (const LabError&) {
        return std::nullopt;  // it does not listen yet
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;  // it leaves out what it does not know yet
    }
}

unsigned Patroni::wait_two_copies() {
    std::optional<unsigned> primary;
    const auto is_found = [&] {
        primary = primary_with_replica();
        return primary.has_value();
    };
    if (!lab_.wakeup().wait(kPatroniPatience, is_found, 1ms, 500ms))
        throw LabError("Patroni has no primary with a synchronous replica:\n" +
                       lab_.log().text(0, 30));
    return *primary;
}

void Patroni::switch_over(unsigned from, unsigned to) {
    const nlohmann::json wish = {{"leader", lab_.node(from).name()},
                                 {"candidate", lab_.node(to).name()}};
    // After two rounds of its loop it answers "unknown", and goes on.
    const std::string answer = ask(from, "switchover", wish.dump());
    if (!answer.contains("Successfully") && !answer.contains("status unknown"))
        throw LabError("Patroni refuses the switchover: " + answer);
}

}  // namespace hb::lab
