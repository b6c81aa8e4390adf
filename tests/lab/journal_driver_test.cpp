// The example driver of docs/interfaces/drivers.md: a script in replication.d makes a database fail
// over.
#include <fmt/format.h>

#include <fstream>
#include <sstream>

#include "tests/ha-lab/lab/paths.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kJournal = "/var/lib/notes/journal";
constexpr Duration kJournalPatience = 120s;  // each action starts Python

class JournalDriver : public ClusterTest {
  protected:
    void SetUp() override {
        ClusterConfig config;
        config.auto_failback = "off";
        config.groups = {{.resources = fmt::format(
                              "notes = Replicated::journal::/var/lib/notes {}/24/eth0", kVip)}};
        prepare_cluster(config);
        std::ostringstream driver;
        driver << std::ifstream(source_path("tests/lab/drivers/journal")).rdbuf();
        cluster().write_script("/etc/ha.d/replication.d/journal", driver.str());
        node(1).write_file(kJournal, "the notes of the lab\nan older note\n");
    }
    void wait_two_copies(unsigned primary) {
        const auto says_so = [&](unsigned asked) {
            const auto status = cluster().status(asked);
            if (!status || status->at("data").empty()) return false;
            const nlohmann::json& data = status->at("data").front();
            return data.at("primary") == node(primary).name() && node(primary).holds(kVip) &&
                   std::ranges::all_of(data.at("copies"), [](const nlohmann::json& copy) {
                       return copy.at("in_sync") && !copy.at("yielded");
                   });
        };
        cluster().wait(
            "the journal has two copies in sync", [&] { return says_so(1) && says_so(2); },
            kJournalPatience);
    }
    // Returns when the primary has acknowledged the line.
    void append(const std::string& line) {
        const std::string client = fmt::format(
            R"(exec 3<>/dev/tcp/{}/7000; echo '["append", "{}"]' >&3; timeout 100 head -n 1 <&3)",
            kVip, line);
        EXPECT_EQ(lab().client().run({"bash", "-ec", client}).out, "\"ok\"\n");
    }
};

TEST_F(JournalDriver, fails_over_and_rejoins) {
    cluster().start_all();
    cluster().wait_all_active();
    WitnessHost witness(lab());
    witness.serve(cluster());
    WitnessHost::wait_counts(cluster());
    wait_two_copies(1);
    // A yield from before the witness counted may still be on its way to the disk.
    stays([] { return true; }, 1s);
    wait_two_copies(1);
    append("before the failure");
    EXPECT_THAT(node(2).read_file(kJournal), HasSubstr("before the failure"));

    node(1).power_off();
    node(1).write_file(kJournal, node(1).read_file(kJournal) + "never acknowledged\n");
    cluster().wait("node2 has the address", [&] { return node(2).holds(kVip); }, kJournalPatience);
    append("on one copy");

    cluster().boot(1);
    wait_two_copies(2);
    cluster().wait(
        "the replaced journal is discarded",
        [&] { return !node(1).run({"ls", "/var/lib/notes"}).out.contains("kept-"); },
        kJournalPatience);
    // node1 reports that it is eligible a moment after it has the record.
    cluster().wait("the move is accepted", [&] {
        return cluster().hactl(2, {"move", "notes", "node1", "--no-wait"}).exit_code == 0;
    });
    wait_two_copies(1);
    append("after the move");
    for (const unsigned n : {1U, 2U}) {
        const std::string journal = node(n).read_file(kJournal);
        for (const char* line :
             {"an older note", "before the failure", "on one copy", "after the move"})
            EXPECT_THAT(journal, HasSubstr(line)) << "node" << n;
        EXPECT_THAT(journal, Not(HasSubstr("never acknowledged"))) << "node" << n;
    }
}

}  // namespace
}  // namespace hb::lab
