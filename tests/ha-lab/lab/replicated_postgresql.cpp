#include "tests/ha-lab/lab/replicated_postgresql.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "tests/ha-lab/lab/sql_session.hpp"

namespace hb::lab {
namespace {

// Each look at a cluster asks several nodes for their status.
constexpr Duration kBetweenDataLooks = 100ms;

// A yield that a node has decided on is not in its status before it is on its disk.
constexpr Duration kQuietRecord = 1s;

// The disks of the lab are memory, so the database is small. Its commits are as careful as ever.
constexpr const char* kSmallDatabase = R"(
listen_addresses = '*'
max_connections = 30
shared_buffers = 4MB
huge_pages = off
min_wal_size = 4MB
max_wal_size = 16MB
wal_keep_size = 16MB
autovacuum = off
)";

bool has_fence_devices(Arbiter arbiter) {
    return arbiter == Arbiter::kFencing;
}

}  // namespace

std::string ReplicatedPostgresql::programs() {
    std::string newest;
    std::error_code none;
    for (const auto& each : std::filesystem::directory_iterator("/usr/lib/postgresql", none))
        if (std::filesystem::exists(each.path() / "bin/initdb"))
            newest = std::max(newest, (each.path() / "bin").string());
    return newest;
}

std::string ReplicatedPostgresql::cannot_run(Arbiter arbiter) {
    if (programs().empty()) return "PostgreSQL is not installed (tools/install-deps test)";
    return has_fence_devices(arbiter) ? Bmc::cannot_run() : "";
}

ClusterConfig ReplicatedPostgresql::config(Arbiter arbiter, const std::string& options) {
    ClusterConfig config;
    config.nodes = arbiter == Arbiter::kThirdNode ? 3 : 2;
    config.keepalive = "200ms";
    config.auto_failback = "off";
    config.authkeys = "auth 1\n1 hmac-sha256 6b1f0c9d4e7a2358b0d6c1e9f4a7325d81c3e07a95f2d64b\n";
    config.groups = {{.resources = fmt::format("{} = Replicated::postgresql::{}{} {}/24/eth0",
                                               kGroup, kData, options, kVip)}};
    for (unsigned n = 1; has_fence_devices(arbiter) && n <= config.nodes; ++n)
        config.more.push_back(
            fmt::format("stonith_host * fence_ipmilan nodes=node{} {}", n, Bmc::parameters_of(n)));
    // node2 waits twice this time before it fences a node1 that has power.
    if (has_fence_devices(arbiter)) config.more.emplace_back("fence_timeout 10s");
    return config;
}

ReplicatedPostgresql::ReplicatedPostgresql(Cluster& cluster, Arbiter arbiter)
    : cluster_(cluster), arbiter_(arbiter) {
    if (arbiter == Arbiter::kWitness) witness_ = std::make_unique<WitnessHost>(cluster.lab());
    for (unsigned n = 1; n <= cluster.config().nodes; ++n) {
        power_on(n);
        shell(n, fmt::format("install -d -o postgres {}", kDisk));
    }
}

void ReplicatedPostgresql::make_database(unsigned node, const std::string& sql,
                                         const std::string& settings) {
    cluster_.node(node).write_file("/run/database.conf", kSmallDatabase + settings);
    cluster_.node(node).write_file("/run/database.sql", sql + "\n");
    shell(node, fmt::format("runuser -u postgres -- {0}/initdb -D {1} -A trust --no-sync "
                            "--no-locale -E UTF8 --wal-segsize=1\n"
                            "cat /run/database.conf >> {1}/postgresql.conf\n"
                            "echo 'host all postgres 10.77.0.0/24 trust' >> {1}/pg_hba.conf\n"
                            "runuser -u postgres -- {0}/postgres --single -D {1} postgres "
                            "< /run/database.sql",
                            programs(), kData));
}

void ReplicatedPostgresql::start_writers(CommitWriters::Pace pace) {
    writers_ = std::make_unique<CommitWriters>(cluster_.lab(), kVip, pace);
}

void ReplicatedPostgresql::start(CommitWriters::Pace pace) {
    cluster_.start_all();
    for (unsigned n = 1; n <= cluster_.config().nodes; ++n)
        cluster_.wait_answer(n);
    cluster_.wait_all_active();
    if (witness_) witness_->serve(cluster_);
    start_writers(pace);
    wait_whole();
}

void ReplicatedPostgresql::power_on(unsigned node) {
    if (has_fence_devices(arbiter_)) {
        fence_devices_.erase(node);  // the new one needs its port
        fence_devices_[node] = std::make_unique<Bmc>(cluster_.lab(), node);
    }
    if (!cluster_.node(node).is_on()) cluster_.node(node).boot();
    // The package's tmpfiles.d makes this at each boot.
    shell(node, "install -d -o postgres /run/postgresql");
}

std::string ReplicatedPostgresql::shell(unsigned node, const std::string& commands) {
    const CommandResult result =
        cluster_.node(node).run({"sh", "-ec", "cd /\n" + commands}, kGenerous);
    if (result.exit_code != 0)
        throw LabError(fmt::format("node{}: {}\n{}{}", node, commands, result.out, result.err));
    return result.out;
}

std::vector<std::string> ReplicatedPostgresql::sql(unsigned node, const std::string& text) {
    SqlAnswer answer;
    cluster_.node(node).network().inside([&] {
        const SqlSession::GivesUp is_late = SqlSession::after(kGenerous);
        answer = SqlSession("127.0.0.1", is_late).ask(text, is_late);
    });
    if (!answer.error.empty())
        throw LabError(fmt::format("node{}: {}: {}", node, text, answer.error));
    return std::move(answer.values);
}

// ---- the status

nlohmann::json ReplicatedPostgresql::data(unsigned asked) {
    const auto status = cluster_.status(asked);
    return status && !status->at("data").empty() ? status->at("data").front() : nullptr;
}

nlohmann::json ReplicatedPostgresql::copy(unsigned asked, unsigned about) {
    const nlohmann::json all = data(asked);
    return all.is_null() ? all : all.at("copies").at(about - 1);
}

std::optional<std::vector<unsigned>> ReplicatedPostgresql::replicas_of(unsigned primary) {
    const nlohmann::json all = data(primary);
    if (all.is_null() || all.at("primary") != cluster_.node(primary).name()) return std::nullopt;
    std::vector<unsigned> replicas;
    for (unsigned n = 1; n <= cluster_.config().nodes; ++n)
        if (n != primary && all.at("copies").at(n - 1).at("in_sync")) replicas.push_back(n);
    return replicas;
}

std::string ReplicatedPostgresql::complaints(unsigned asked) {
    const auto status = cluster_.status(asked);
    if (!status) return {};
    std::string all;
    for (const nlohmann::json& problem : status->at("problems"))
        all += fmt::format("{}: {}\n", problem.value("text", ""), problem.value("remedy", ""));
    for (const nlohmann::json& group : status->at("groups"))
        all += group.value("reason", "") + "\n";
    return all;
}

bool ReplicatedPostgresql::agrees(unsigned asked, Pair pair) {
    const auto status = cluster_.status(asked);
    if (!status || status->at("data").empty()) return false;
    const nlohmann::json& witness = status->at("witness");
    if (witness_ && (witness.is_null() || !witness.at("counts"))) return false;
    const nlohmann::json& all = status->at("data").front();
    if (all.at("primary") != cluster_.node(pair.primary).name() || all.at("writes_wait"))
        return false;
    for (unsigned n = 1; n <= cluster_.config().nodes; ++n) {
        const nlohmann::json& said = all.at("copies").at(n - 1);
        const bool yields_in_advance = arbiter_ == Arbiter::kNone && n == pair.replica;
        if (status->at("nodes").at(n - 1).at("status") != "active" || said.at("state") != "good" ||
            said.at("role") != (n == pair.primary ? "primary" : "replica") ||
            said.at("in_sync") != (n == pair.primary || n == pair.replica) ||
            said.at("yielded") != yields_in_advance ||
            (n != pair.primary && said.at("lag_bytes").is_null()))
            return false;
    }
    return status->at("in_progress").empty();
}

std::optional<ReplicatedPostgresql::Pair> ReplicatedPostgresql::whole() {
    const std::set<unsigned> holders = cluster_.lab().addresses().holders(kVip);
    if (holders.size() != 1) return std::nullopt;
    const auto replicas = replicas_of(*holders.begin());
    if (!replicas || replicas->size() != 1) return std::nullopt;
    const Pair pair{*holders.begin(), replicas->front()};
    for (unsigned n = 1; n <= cluster_.config().nodes; ++n)
        if (!agrees(n, pair)) return std::nullopt;
    return pair;
}

// ---- waits

void ReplicatedPostgresql::serve_fence_devices() {
    for (const auto& [node, device] : fence_devices_)
        device->serve();
}

void ReplicatedPostgresql::wait(const std::string& what, const std::function<bool()>& holds) {
    const auto look = [&] {
        serve_fence_devices();
        return holds();
    };
    if (!cluster_.lab().wakeup().wait(kGenerous, look, 1ms, kBetweenDataLooks))
        throw WaitError(fmt::format("not within {:.0f} s: {}", to_ms(kGenerous) / 1000, what));
}

void ReplicatedPostgresql::pass(Duration time) {
    const LabTime until = LabClock::now() + time;
    for (LabTime now = LabClock::now(); now < until; now = LabClock::now()) {
        std::this_thread::sleep_for(std::min<Duration>(until - now, kBetweenDataLooks));
        serve_fence_devices();
    }
}

unsigned ReplicatedPostgresql::wait_writes() {
    const LabTime since = LabClock::now();
    std::optional<AcknowledgedCommit> commit;
    wait("a new commit is acknowledged through the group's address", [&] {
        commit = writers_->begun_after(since, /*only_through_address=*/true);
        return commit.has_value();
    });
    return commit->node;
}

ReplicatedPostgresql::Pair ReplicatedPostgresql::wait_whole() {
    wait_writes();
    std::optional<Pair> pair;
    wait("all nodes agree on two copies in sync", [&] {
        pair = whole();
        const nlohmann::json all = pair ? data(pair->primary) : nullptr;
        const nlohmann::json record = all.is_object() ? all.at("record") : nullptr;
        if (std::exchange(whole_record_, record) != record) whole_since_ = LabClock::now();
        return !record.is_null() && LabClock::now() - whole_since_ >= kQuietRecord;
    });
    return *pair;
}

void ReplicatedPostgresql::wait_complaint(unsigned asked, const std::string& text) {
    wait(fmt::format("the status of node{} says \"{}\"", asked, text),
         [&] { return complaints(asked).contains(text); });
}

// ---- the judge

void ReplicatedPostgresql::give_up_commits_since(LabTime time) {
    given_up_.emplace_back(time, LabClock::now());
}

AcknowledgedCommits ReplicatedPostgresql::promised() const {
    AcknowledgedCommits all = writers_->acknowledged();
    for (const std::pair<LabTime, LabTime>& span : given_up_)
        std::erase_if(all, [&](const AcknowledgedCommit& commit) {
            return commit.acknowledged >= span.first && commit.acknowledged <= span.second;
        });
    return all;
}

std::vector<long> ReplicatedPostgresql::numbers_on(unsigned node) {
    std::vector<long> numbers;
    for (const std::string& value : sql(node, "SELECT n FROM commits"))
        numbers.push_back(std::stol(value));
    return numbers;
}

std::string ReplicatedPostgresql::told(const AcknowledgedCommit& commit) {
    const LogBook& log = cluster_.lab().log();
    return fmt::format("commit {} ({}; begun at {:.3f} s, acknowledged at {:.3f} s)", commit.number,
                       commit.promotion, log.seconds(commit.begun),
                       log.seconds(commit.acknowledged));
}

void ReplicatedPostgresql::judge(unsigned primary) {
    if (const auto both = find_two_primaries(writers_->acknowledged()); !both.empty())
        throw LabError(fmt::format("two primaries have acknowledged: {} came after {}",
                                   told(both.front().of_deposed), told(both.front().of_successor)));
    const AcknowledgedCommits commits = promised();  // before the table is read
    if (const auto lost = lost_commits(commits, numbers_on(primary)); !lost.empty())
        throw LabError(fmt::format("node{} has lost {} acknowledged commits, from {} to {}",
                                   primary, lost.size(), told(lost.front()), told(lost.back())));
}

ReplicatedPostgresql::Pair ReplicatedPostgresql::judge_whole() {
    const Pair pair = wait_whole();
    const AcknowledgedCommits commits = promised();
    judge(pair.primary);
    // A replica confirms a commit when it has stored it, and shows it a moment later.
    wait(fmt::format("the replica on node{} has every acknowledged commit", pair.replica),
         [&] { return lost_commits(commits, numbers_on(pair.replica)).empty(); });
    return pair;
}

std::string ReplicatedPostgresql::story() {
    std::string text = cluster_.story();
    for (unsigned n = 1; n <= cluster_.config().nodes; ++n) {
        if (!cluster_.node(n).is_on()) continue;
        text += fmt::format("--- the data on node{}\n", n);
        try {
            text += shell(n, fmt::format("exec 2>&1; set +e; timeout 10 hactl data\n"
                                         "cat /var/lib/ha-suite/data\n"
                                         "tail -n 40 {}/postgresql.log; true",
                                         kDriverFiles));
        } catch (const LabError& e) {
            text += fmt::format("{}\n", e.what());
        }
    }
    return text;
}

}  // namespace hb::lab
