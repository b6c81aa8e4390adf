// Replicated PostgreSQL: the time without writes beside Patroni's, and the throughput beside
// synchronous replication that is set up by hand. With --beside, a release takes the place of both.
// Only a release is measured beside an idle database.
//
// The disks of the lab are memory in the rows that begin with "postgresql", and ext4 in the others.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <thread>
#include <utility>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/chaos/programs.hpp"
#include "tests/ha-lab/lab/backends.hpp"
#include "tests/ha-lab/lab/loop_device.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/lab/sql_session.hpp"
#include "tests/ha-lab/patroni.hpp"

namespace hb::lab {
namespace {

constexpr CommitWriters::Pace kBenchPace = {.between_commits = 10ms, .before_retry = 10ms};
// The clients need this time to connect to a host that has come back.
constexpr Duration kCalmBeforeFault = 3s;
constexpr Duration kWritesAfterFault = 1s;
constexpr Duration kLoadBeforeFault = 10s;
constexpr unsigned kPagesOfGigabyte = 131'072;
// The first timed checkpoint still finishes what the start has left. Then one whole interval
// between checkpoints is measured, so that no periodic work is missed.
constexpr std::chrono::minutes kIdleTime{5};
constexpr Duration kCalmBeforeIdle = kIdleTime + 30s;

enum class DatabaseEvent : std::uint8_t { kPrimaryDies, kReplicaDies, kPlannedMove, kBackendDies };
enum class DatabaseSize : std::uint8_t { kSmallInMemory, kIdleOnDisk, kLargeOnDisk, kChangedPages };

// The tests make their databases small. These are PostgreSQL's defaults, but for wal_keep_size.
Patroni::Settings settings_for(DatabaseSize size) {
    Patroni::Settings all = {{"max_connections", "100"}, {"shared_buffers", "128MB"},
                             {"min_wal_size", "80MB"},   {"max_wal_size", "1GB"},
                             {"wal_keep_size", "256MB"}, {"autovacuum", "on"}};
    if (size != DatabaseSize::kChangedPages) return all;
    // Nothing writes the changed pages before the event, and a rewind finds its WAL.
    all["shared_buffers"] = "1280MB";
    all["max_wal_size"] = "4GB";
    all["checkpoint_timeout"] = "30min";
    all["wal_keep_size"] = "1536MB";
    return all;
}

std::string settings_text_for(DatabaseSize size) {
    std::string text;
    for (const auto& [name, value] : settings_for(size))
        text += fmt::format("{} = {}\n", name, value);
    return text;
}

// Unless the database is in memory, each node gets an ext4 in a file on this machine's disk.
class DatabaseDisks {
  public:
    DatabaseDisks(DatabaseSize size, std::string mount_point)
        : size_(size), mount_point_(std::move(mount_point)) {}

    void mount(Node& node) {
        if (size_ == DatabaseSize::kSmallInMemory) return;
        auto& disk = disks_[node.number()];
        if (!disk) {
            const Fd image(
                must(::open("/var/tmp", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600), "a disk"));
            must(::ftruncate(image.get(), off_t{12} << 30U), "a disk of 12 GB");
            disk = std::make_unique<LoopDevice>(image);
            run_command({"mkfs.ext4", "-q", disk->path()});
        }
        const CommandResult mounted = node.run(
            {"sh", "-ec",
             fmt::format("mkdir -p {0} /run/disk; mount -t tmpfs none /run/disk; mknod /run/disk/d "
                         "b {1} {2}; mount -o noinit_itable /run/disk/d {0}; chown postgres {0}",
                         mount_point_, major(disk->number()), minor(disk->number()))},
            ReplicatedPostgresql::kGenerous);
        if (mounted.exit_code != 0) throw LabError("the disk cannot be mounted: " + mounted.err);
    }

    // The requests that the devices have completed, with those of ext4's journal.
    [[nodiscard]] double writes() const {
        constexpr int kFieldOfWrites = 5;
        double sum = 0;
        for (const auto& [node, disk] : disks_) {
            std::ifstream stat(fmt::format("/sys/dev/block/{}:{}/stat", major(disk->number()),
                                           minor(disk->number())));
            double field = 0;
            for (int n = 0; n < kFieldOfWrites; ++n)
                if (!(stat >> field)) throw LabError("no statistics of " + disk->path());
            sum += field;
        }
        return sum;
    }

  private:
    DatabaseSize size_;
    std::string mount_point_;
    std::map<unsigned, std::unique_ptr<LoopDevice>> disks_;
};

std::vector<std::string> ask_database(Lab& lab, unsigned node, const std::string& sql) {
    SqlAnswer answer;
    lab.client().inside([&] {
        const SqlSession::GivesUp is_late = SqlSession::after(ReplicatedPostgresql::kGenerous);
        answer = SqlSession(lab.node(node).address(Cable::kService), is_late).ask(sql, is_late);
    });
    if (!answer.error.empty())
        throw LabError(fmt::format("node{}: {}: {}", node, sql, answer.error));
    return std::move(answer.values);
}

// A database on node1 and node2 with the clients that write to it, whichever program manages it.
class ManagedDatabase {
  public:
    virtual ~ManagedDatabase() = default;

    virtual Lab& lab() = 0;
    virtual CommitWriters& writers() = 0;
    virtual unsigned wait_two_copies() = 0;  // returns the primary
    virtual void boot(unsigned node) = 0;
    virtual void move(unsigned from, unsigned to) = 0;
    // Says whether an application would have found the node of this commit.
    virtual bool was_reachable(const AcknowledgedCommit& commit) = 0;
};

// An idle pair has the timers that `hactl init` writes.
ClusterConfig cluster_for(DatabaseSize size) {
    ClusterConfig config = ReplicatedPostgresql::config(Arbiter::kWitness);
    if (size != DatabaseSize::kIdleOnDisk) return config;
    config.keepalive = "1s";
    config.deadtime = "5s";
    config.initdead = "12s";
    return config;
}

class SuiteDatabase final : public ManagedDatabase {
  public:
    explicit SuiteDatabase(const LabOptions& options,
                           DatabaseSize size = DatabaseSize::kSmallInMemory)
        : disks_(size, ReplicatedPostgresql::kDisk),
          lab_(options),
          cluster_(lab_, cluster_for(size)),
          database_(cluster_, Arbiter::kWitness) {
        for (const unsigned n : {1U, 2U}) {
            disks_.mount(lab_.node(n));
            // The suite's own writes are counted too.
            if (size == DatabaseSize::kIdleOnDisk)
                database_.shell(
                    n, fmt::format("mkdir {0}/state; mount --bind {0}/state /var/lib/ha-suite",
                                   ReplicatedPostgresql::kDisk));
        }
        database_.make_database(1, CommitWriters::kTable, settings_text_for(size));
        database_.start(kBenchPace);
    }

    Lab& lab() override { return lab_; }
    CommitWriters& writers() override { return database_.writers(); }
    unsigned wait_two_copies() override { return database_.wait_whole().primary; }
    void boot(unsigned node) override {
        database_.power_on(node);
        disks_.mount(lab_.node(node));
        cluster_.start(node);
    }
    void move(unsigned from, unsigned to) override {
        cluster_.ask(from, {"move", ReplicatedPostgresql::kGroup, lab_.node(to).name()});
    }
    // The clients at the nodes' own addresses count too, while their node has the group's address.
    // With the others alone, TCP's wait of a second after a lost SYN would be measured.
    bool was_reachable(const AcknowledgedCommit& commit) override {
        return std::ranges::any_of(lab_.addresses().holdings(kVip), [&](const Holding& held) {
            return held.node == commit.node && held.from <= commit.acknowledged &&
                   commit.acknowledged <= held.until;
        });
    }

    // Returns the number that grows with each change of the in-sync set.
    nlohmann::json record() {
        const nlohmann::json data = database_.data(1);
        if (data.is_null()) throw LabError("the suite on node1 does not answer");
        return data.at("record");
    }

    // Leaves no client, and nothing to be written.
    void come_to_rest() {
        writers().stop();
        for (const unsigned n : {1U, 2U}) {
            database_.sql(n, "CHECKPOINT");
            database_.shell(n, fmt::format("sync -f {}", ReplicatedPostgresql::kDisk));
        }
    }
    [[nodiscard]] bool is_whole() { return database_.whole().has_value(); }
    [[nodiscard]] double disk_writes() const { return disks_.writes(); }
    // Of all processes that both nodes have or had.
    [[nodiscard]] double cpu_ms() {
        double sum = 0;
        for (const unsigned n : {1U, 2U}) {
            std::ifstream stat(lab_.node(n).cgroup() + "/cpu.stat");
            std::string name;
            double microseconds = 0;
            if (!(stat >> name >> microseconds) || name != "usage_usec")
                throw LabError("the nodes have no control groups that count their CPU time");
            sum += microseconds / 1000;
        }
        return sum;
    }

  private:
    DatabaseDisks disks_;
    Lab lab_;
    Cluster cluster_;
    ReplicatedPostgresql database_;
};

class PatroniDatabase final : public ManagedDatabase {
  public:
    PatroniDatabase(const LabOptions& options, DatabaseSize size)
        : disks_(size, Patroni::kHome),
          lab_(options),
          patroni_(lab_, ReplicatedPostgresql::programs(), settings_for(size),
                   [this](Node& node) { disks_.mount(node); }) {
        ask_database(lab_, patroni_.wait_two_copies(), CommitWriters::kTable);
        writers_ = std::make_unique<CommitWriters>(lab_, kVip, kBenchPace);
    }

    Lab& lab() override { return lab_; }
    CommitWriters& writers() override { return *writers_; }
    unsigned wait_two_copies() override { return patroni_.wait_two_copies(); }
    void boot(unsigned node) override { patroni_.boot(node); }
    void move(unsigned from, unsigned to) override { patroni_.switch_over(from, to); }
    // Patroni has no address. It is not charged for the proxy that leads clients to its primary.
    bool was_reachable(const AcknowledgedCommit& /*commit*/) override { return true; }

  private:
    DatabaseDisks disks_;
    Lab lab_;
    Patroni patroni_;
    std::unique_ptr<CommitWriters> writers_;
};

// Measures one event after the other in one database.
class WriteGaps {
  public:
    WriteGaps(ManagedDatabase& database, unsigned runs, DatabaseSize size)
        : database_(database), runs_(runs), size_(size) {
        if (size_ != DatabaseSize::kLargeOnDisk) return;
        Node& primary = database_.lab().node(database_.wait_two_copies());
        // This scale makes 2 GB.
        const CommandResult made =
            primary.run(client_on(primary, "pgbench", {"--initialize", "--scale=137"}), 20min);
        if (made.exit_code != 0) throw LabError("pgbench cannot fill the database: " + made.err);
    }

    void measure(DatabaseEvent event, Comparison::Side& side) {
        database_.wait_two_copies();
        // The runs are spread over a second, which holds whole periods of both managers' timers.
        std::this_thread::sleep_for(kCalmBeforeFault + 1000ms * side.runs.values.size() / runs_);
        const unsigned primary = database_.wait_two_copies();
        const unsigned replica = 3 - primary;
        unsigned next = event == DatabaseEvent::kReplicaDies ? primary : replica;
        const auto report =
            size_ == DatabaseSize::kLargeOnDisk ? begin_load(primary, replica) : nullptr;
        if (size_ == DatabaseSize::kChangedPages) change_pages(primary, replica);
        const LabTime begin = wait_commit(primary).acknowledged;
        const bool host_dies =
            event == DatabaseEvent::kPrimaryDies || event == DatabaseEvent::kReplicaDies;
        if (host_dies) database_.lab().node(3 - next).power_off();
        if (event == DatabaseEvent::kPlannedMove) database_.move(primary, replica);
        if (event == DatabaseEvent::kBackendDies) next = crash(primary);
        wait_commit(next);
        // A manager that interrupts the writes a second time is charged for the longer pause.
        std::this_thread::sleep_for(kWritesAfterFault);
        side.runs.values.push_back(to_ms(longest_gap(begin, wait_commit(next).acknowledged)));
        count_commits(next, side);
        if (report) database_.lab().node(replica).signal(*report, SIGINT);
        if (host_dies) database_.boot(3 - next);
    }

  private:
    static Argv client_on(const Node& node, const char* program, Argv words) {
        words.insert(words.begin(),
                     fmt::format("{}/{}", ReplicatedPostgresql::programs(), program));
        words.push_back(fmt::format("hostaddr={} user=postgres dbname=postgres",
                                    node.address(Cable::kService)));
        return words;
    }

    // pgbench ends with its primary. Returns the client of the long query.
    std::shared_ptr<Process> begin_load(unsigned primary, unsigned replica) {
        Node& writes = database_.lab().node(primary);
        Node& reads = database_.lab().node(replica);
        writes.spawn(client_on(writes, "pgbench", {"--client=4", "--time=120"}), "pgbench");
        std::this_thread::sleep_for(kLoadBeforeFault / 2);
        auto report = reads.spawn(
            client_on(reads, "psql", {"-c", "SELECT count(*), pg_sleep(120) FROM pgbench_tellers"}),
            "report");
        std::this_thread::sleep_for(kLoadBeforeFault / 2);
        return report;
    }

    // Leaves 1 GB of changed pages in the memory of the primary, and a replica that has replayed
    // them.
    void change_pages(unsigned primary, unsigned replica) {
        Lab& lab = database_.lab();
        ask_database(lab, primary,
                     "SET synchronous_commit = remote_apply; DROP TABLE IF EXISTS changed; "
                     "CREATE TABLE changed (x text) WITH (autovacuum_enabled = off); "
                     "CREATE EXTENSION IF NOT EXISTS pg_buffercache");
        for (const unsigned node : {primary, replica})
            ask_database(lab, node, "CHECKPOINT");
        // In pieces, so that the replica never falls so far behind that it is dropped.
        constexpr unsigned kPieces = 32;
        for (unsigned piece = 0; piece < kPieces; ++piece)
            ask_database(lab, primary,
                         fmt::format("SET synchronous_commit = remote_apply; INSERT INTO changed "
                                     "SELECT repeat('x', 1980) FROM generate_series(1, 4 * {})",
                                     kPagesOfGigabyte / kPieces));
        std::this_thread::sleep_for(kCalmBeforeFault);
        const std::string changed =
            ask_database(lab, primary, "SELECT count(*) FROM pg_buffercache WHERE isdirty").at(0);
        if (database_.wait_two_copies() != primary ||
            std::stoul(changed) < kPagesOfGigabyte * 99 / 100)
            throw LabError(
                fmt::format("the primary has moved, or has only {} changed pages", changed));
    }

    // Returns the node that serves afterwards, which is the manager's choice.
    unsigned crash(unsigned primary) {
        if (!kill_backend(database_.lab().node(primary))) throw LabError("there is no backend");
        std::this_thread::sleep_for(200ms);  // the other backends end within this time
        return wait_commit(std::nullopt).node;
    }

    // Returns a commit of the node, or of any, that began after this call.
    AcknowledgedCommit wait_commit(std::optional<unsigned> node) {
        const LabTime since = LabClock::now();
        std::optional<AcknowledgedCommit> commit;
        const auto has_come = [&] {
            commit = database_.writers().begun_after(since);
            return commit && commit->node == node.value_or(commit->node) &&
                   database_.was_reachable(*commit);
        };
        if (!database_.lab().wakeup().wait(ReplicatedPostgresql::kGenerous, has_come, 1ms, 20ms))
            throw LabError("no commit is acknowledged where it is due:\n" +
                           database_.lab().log().text(0, 30));
        return *commit;
    }

    Duration longest_gap(LabTime begin, LabTime end) {
        Duration longest{};
        LabTime last = begin;
        for (const AcknowledgedCommit& commit : database_.writers().acknowledged()) {
            if (commit.acknowledged <= begin || commit.acknowledged > end) continue;
            if (!database_.was_reachable(commit)) continue;
            longest = std::max(longest, commit.acknowledged - last);
            last = commit.acknowledged;
        }
        return longest;
    }

    // All commits are looked up each time, because an event may lose those of an earlier one.
    void count_commits(unsigned primary, Comparison::Side& side) {
        const AcknowledgedCommits commits = database_.writers().acknowledged();
        std::vector<long> present;
        for (const std::string& n : ask_database(database_.lab(), primary, "SELECT n FROM commits"))
            present.push_back(std::stol(n));
        for (const AcknowledgedCommit& commit : lost_commits(commits, std::move(present)))
            if (lost_.insert(commit.number).second) ++side.lost;
        side.acknowledged += commits.size() - std::exchange(acknowledged_, commits.size());
    }

    ManagedDatabase& database_;
    const unsigned runs_;
    const DatabaseSize size_;
    std::size_t acknowledged_ = 0;
    std::set<long> lost_;
};

// Returns the lab for the release of --beside, if that release can replicate PostgreSQL.
std::optional<LabOptions> lab_of_release(const BenchTable& table) {
    const std::string& release = table.beside();
    if (release.empty() || !std::filesystem::exists(release + "/usr/lib/ha-suite/hb-postgresql"))
        return std::nullopt;
    return LabOptions{.programs = release};
}

// The database is made within the first run, so that a failure of its start is kept in the row.
template <typename Database>
void measure_write_gaps(BenchTable& table, const LabOptions& lab, DatabaseEvent event,
                        DatabaseSize size, Comparison::Side& side) {
    std::optional<Database> database;
    std::optional<WriteGaps> gaps;
    table.repeat({&side.runs}, [&] {
        if (!gaps) gaps.emplace(database.emplace(lab, size), table.runs(), size);
        gaps->measure(event, side);
    });
}

void compare_write_gaps(BenchTable& table, const std::string& name, DatabaseEvent event,
                        double promised_ratio, DatabaseSize size = DatabaseSize::kSmallInMemory) {
    if (!table.wanted(name)) return;
    Comparison row{.name = name,
                   .unit = "ms without writes",
                   .other = "Patroni, ttl 5",
                   .promised_ratio = promised_ratio};
    row.ours.runs.name = name;
    measure_write_gaps<SuiteDatabase>(table, table.lab(), event, size, row.ours);
    if (const auto release = lab_of_release(table)) {
        row.other = release->programs;
        row.promised_ratio = 0;
        row.theirs = Comparison::Side{};
        row.theirs->runs.name = "the same with the release";
        measure_write_gaps<SuiteDatabase>(table, *release, event, size, *row.theirs);
    } else if (Patroni::is_installed()) {
        row.theirs = Comparison::Side{};
        row.theirs->runs.name = "the same with Patroni";
        measure_write_gaps<PatroniDatabase>(table, table.lab(Patroni::kNodes), event, size,
                                            *row.theirs);
    }
    table.keep(std::move(row));
}

// Returns the transactions per second.
double run_pgbench(Lab& lab, const std::string& address) {
    const std::string program = ReplicatedPostgresql::programs() + "/pgbench";
    const std::string server = fmt::format("hostaddr={} user=postgres dbname=postgres", address);
    lab.client().run({program, "--initialize", "--scale=4", "--quiet", server});
    lab.client().run({program, "--client=4", "--time=1", server});  // this fills the caches
    const std::string said = lab.client().run({program, "--client=4", "--time=5", server}).out;
    constexpr std::string_view kLabel = "tps = ";
    const std::size_t at = said.find(kLabel);
    if (at == std::string::npos) throw LabError("pgbench prints no result: " + said);
    return std::stod(said.substr(at + kLabel.size()));
}

double throughput_with_suite(const LabOptions& lab) {
    SuiteDatabase database(lab);
    database.writers().stop();
    const nlohmann::json record = database.record();
    const double result = run_pgbench(database.lab(), kVip);
    // A primary that has dropped its replica is faster, and must not count.
    if (database.record() != record) throw LabError("the in-sync set has changed during pgbench");
    return result;
}

double throughput_by_hand(const BenchTable& table) {
    Lab lab(table.lab());
    Cluster cluster(lab, ReplicatedPostgresql::config(Arbiter::kNone));  // it is never started
    ReplicatedPostgresql database(cluster, Arbiter::kNone);
    database.make_database(1, CommitWriters::kTable,
                           settings_text_for(DatabaseSize::kSmallInMemory));
    const std::string primary = lab.node(1).address(Cable::kService);
    const std::string as_postgres = "runuser -u postgres -- " + ReplicatedPostgresql::programs();
    const char* const data = ReplicatedPostgresql::kData;
    const std::string start = fmt::format("{0}/pg_ctl start -D {1} -l {1}.log", as_postgres, data);
    database.shell(1, fmt::format(R"(echo "listen_addresses = '*'" >> {0}/postgresql.conf
echo "synchronous_standby_names = '*'" >> {0}/postgresql.conf
echo "host replication postgres 10.77.0.0/24 trust" >> {0}/pg_hba.conf
{1})",
                                  data, start));
    database.shell(2, fmt::format("{}/pg_basebackup -h {} -D {} -R -c fast\n{}", as_postgres,
                                  primary, data, start));
    return run_pgbench(lab, primary);
}

// Each measurement has a lab of its own, so that the suite's daemons are no load on the other one.
// The two take turns at being first, because the speed of a machine drifts.
void compare_throughput(BenchTable& table) {
    Comparison row{.name = "postgresql: pgbench",
                   .unit = "transactions per second",
                   .other = "synchronous replication by hand",
                   .promised_ratio = 0.95,
                   .more_is_better = true,
                   .theirs = Comparison::Side{}};
    if (!table.wanted(row.name)) return;
    const auto release = lab_of_release(table);
    if (release) {
        row.other = release->programs;
        row.promised_ratio = 0;
    }
    Measurement& ours = row.ours.runs;
    Measurement& theirs = row.theirs->runs;
    ours.name = row.name;
    table.repeat({&ours}, [&] {
        const bool suite_is_first = ours.values.size() % 2 == 0;
        if (suite_is_first) ours.values.push_back(throughput_with_suite(table.lab()));
        theirs.values.push_back(release ? throughput_with_suite(*release)
                                        : throughput_by_hand(table));
        if (!suite_is_first) ours.values.push_back(throughput_with_suite(table.lab()));
    });
    table.keep(std::move(row));
}

// Both pairs rest at the same time, so whatever else the machine does weighs on both.
void compare_idle(BenchTable& table) {
    Comparison cpu{.name = "idle database: CPU time",
                   .unit = "ms per minute on both nodes",
                   .other = "a release",
                   .how_to_get_other = "--beside"};
    cpu.ours.runs.is_single = true;
    Comparison writes = cpu;
    writes.name = "idle database: disk writes";
    writes.unit = "writes per minute on both nodes";
    if (!table.wanted(cpu.name) && !table.wanted(writes.name)) return;
    std::vector<LabOptions> labs = {table.lab()};
    if (const auto release = lab_of_release(table)) {
        labs.push_back(*release);
        const chaos::Programs programs(release->programs);
        const bool is_yardstick = programs.are_at_least("0.3.0") && !programs.are_at_least("0.3.1");
        for (Comparison* row : {&cpu, &writes}) {
            row->other = release->programs;
            row->promised_ratio = is_yardstick ? 0.2 : 0;
            row->theirs = row->ours;
        }
    }
    const auto values_of = [](Comparison& row, std::size_t pair) -> std::vector<double>& {
        return (pair == 0 ? row.ours : *row.theirs).runs.values;
    };
    cpu.ours.runs.name = "idle database";
    table.repeat({&cpu.ours.runs, &writes.ours.runs}, [&] {
        std::vector<std::unique_ptr<SuiteDatabase>> pairs;
        pairs.reserve(labs.size());
        for (const LabOptions& lab : labs)
            pairs.emplace_back(std::make_unique<SuiteDatabase>(lab, DatabaseSize::kIdleOnDisk))
                ->come_to_rest();
        std::this_thread::sleep_for(kCalmBeforeIdle);
        std::vector<std::pair<double, double>> before;
        before.reserve(pairs.size());
        for (const auto& pair : pairs)
            before.emplace_back(pair->cpu_ms(), pair->disk_writes());
        std::this_thread::sleep_for(kIdleTime);
        for (std::size_t n = 0; n < pairs.size(); ++n) {
            const double used = pairs[n]->cpu_ms() - before[n].first;
            const double written = pairs[n]->disk_writes() - before[n].second;
            // A pair whose server has stopped is cheap, and must not count.
            if (!pairs[n]->is_whole()) throw LabError("an idle pair has lost a copy");
            values_of(cpu, n).push_back(used / kIdleTime.count());
            values_of(writes, n).push_back(written / kIdleTime.count());
        }
    });
    for (Comparison* row : {&cpu, &writes})
        if (table.wanted(row->name)) table.keep(std::move(*row));
}

}  // namespace

void measure_postgresql(BenchTable& table) {
    if (ReplicatedPostgresql::programs().empty()) {
        table.keep(Measurement{
            "postgresql", 0, {}, 0, "PostgreSQL is not installed (tools/install-deps bench)"});
        return;
    }
    using enum DatabaseEvent;
    compare_write_gaps(table, "postgresql: the primary's host dies", kPrimaryDies, 0.25);
    compare_write_gaps(table, "postgresql: the replica's host dies", kReplicaDies, 0.25);
    compare_write_gaps(table, "postgresql: a planned move", kPlannedMove, 0.5);
    compare_write_gaps(table, "busy database: the primary's host dies", kPrimaryDies, 0.25,
                       DatabaseSize::kLargeOnDisk);
    compare_write_gaps(table, "busy database: a planned move", kPlannedMove, 0.5,
                       DatabaseSize::kLargeOnDisk);
    compare_write_gaps(table, "1 GB of changed pages: a planned move", kPlannedMove, 0.5,
                       DatabaseSize::kChangedPages);
    compare_write_gaps(table, "1 GB of changed pages: a backend is killed", kBackendDies, 1,
                       DatabaseSize::kChangedPages);
    compare_throughput(table);
    compare_idle(table);
}

}  // namespace hb::lab
