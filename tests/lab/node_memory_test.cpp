// What a node remembers, and what it does if a file of the table of state is damaged.
#include <ctime>

#include "common/model/state_table.hpp"
#include "tests/lab/node_change.hpp"

namespace hb::lab {
namespace {

class StoredState : public NodeChange {
  protected:
    // Quick restarts run ahead of the clock, from which a lost generation is taken.
    void wait_for_clock(const std::string& generations) {
        const std::time_t own = std::stoll(generations.substr(generations.find("own ") + 4));
        cluster().wait("the clock has caught up", [=] { return std::time(nullptr) > own; });
    }
    void crash(unsigned n) {
        node(n).signal(cluster().master(n), SIGKILL);
        cluster().wait("the suite has ended", [&] { return !cluster().has_processes(n); });
    }
};

TEST_F(StoredState, every_file_may_be_damaged_in_every_way) {
    run_members(2);
    append(1, kChangedHaCf, "rtprio 5\n");
    hactl(1, {"apply", "--restart"});
    wait_well(2);
    for (const StateRow& row : kStateTable)
        for (const char* damage :
             {"head -c 20 $0 >/run/part; echo ha-s >>/run/part; cat /run/part >$0",
              "head -c 4096 /dev/zero >$0", "head -c 4096 /bin/sh >$0",
              "echo \"ha-suite ${0##*/} 99\" >$0", ": >$0", "rm -f $0"}) {
            const std::string path = state_path(
                row.survives == Survives::kPowerLoss ? "/var/lib/ha-suite" : "/run/ha-suite",
                row.file);
            SCOPED_TRACE(path + ": " + damage);
            ASSERT_EQ(cluster().stop(2), 0);
            if (row.file == StateFile::kGenerations) wait_for_clock(said_by(2, path));
            node(2).run({"sh", "-c", std::string("rm -f $0.unusable; ") + damage, path});
            const bool is_there = node(2).has_file(path);
            cluster().start(2);
            if (row.if_damaged == IfDamaged::kNoStart && is_there) {
                cluster().wait("node2 refuses",
                               [&] { return cluster().master(2).exit_code() == 6; });
                node(2).remove_file(path);
                cluster().start(2);
            }
            cluster().wait_settled();
            EXPECT_EQ(node(2).has_file(path + ".unusable"),
                      is_there && row.if_damaged == IfDamaged::kSetAside);
        }
    wait_well(1);
    service_was_left_alone();
    node(1).power_off();
    cluster().wait_owner(2);
}

TEST_F(StoredState, a_failed_write_is_a_problem_until_it_succeeds) {
    run_members(2);
    for (const char* path : {"/run/ha-suite/maintenance", "/var/lib/ha-suite/file-history"}) {
        node(2).run({"sh", "-c", "rm -f $0; mkdir -p $0/obstacle", path});
        append(2, kChangedHaCf, "# another version\n");
        hactl(2, {"reload"});
        hactl(1, {"maintenance", "on"});
        wait_problem(1, "state-not-saved");
        node(2).run({"rm", "-r", path});
        cluster().wait("it is saved", [&] { return lacks_problem(1, "state-not-saved"); });
        EXPECT_NE(said_by(2, path), "");
    }
}

TEST_F(StoredState, standby_survives_a_crash_and_a_change_but_not_a_restart) {
    run_members(2);
    hactl(1, {"standby", "--stay"});
    begin();
    crash(1);
    cluster().start(1);
    cluster().wait_all_active();
    wait_problem(1, "node-standby");
    append(1, kChangedHaCf, "rtprio 5\n");
    hactl(1, {"apply", "--restart"});
    wait_problem(2, "node-standby");
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
    nothing_moved();
    restart(1);
    wait_well(2);
    hactl(1, {"standby", "--stay"});
    hactl(1, {"active"});
    crash(1);
    cluster().start(1);
    cluster().wait_answer(1);
    wait_well(1);
}

}  // namespace
}  // namespace hb::lab
