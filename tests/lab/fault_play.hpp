// One fault against a replicated PostgreSQL: the deeds and checks that it is made of, and its
// repair. A check that fails throws LabError.
#pragma once

#include <set>
#include <string>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::lab {

class FaultPlay {
  public:
    FaultPlay(ReplicatedPostgresql& database, unsigned variant);

    ReplicatedPostgresql& db;
    const Arbiter arbiter;
    // The roles when the fault begins; `third` is 0 in a pair.
    unsigned primary = 0;
    unsigned replica = 0;
    unsigned third = 0;

    [[nodiscard]] Node& node(unsigned n) { return db.cluster().node(n); }
    // The next digit of the variant, from 0. So the variants take every way through a story.
    [[nodiscard]] unsigned pick(unsigned choices);
    [[nodiscard]] unsigned pick_member() { return pick(2) == 0 ? primary : replica; }
    // Adds to the log, and to the line that tells the fault.
    void note(const std::string& text);
    [[nodiscard]] const std::string& notes() const { return notes_; }

    // --- deeds
    void cut_off(unsigned n);
    // The kernel is silent too, as in a virtual machine that is paused.
    void pause(unsigned n);
    void power_off(unsigned n);
    void power_off_all();
    void boot(unsigned n);
    // The node reaches no other database, but clients and heartbeats reach it.
    void block_replication(unsigned n);
    // Boots a node that is off, removes a directory or a file, and does not start the suite.
    void boot_without(unsigned n, const std::string& path);
    void kill_database(unsigned n);
    // Repeats a command of hactl until it is accepted; on a busy machine an answer may be too late.
    void ask(unsigned n, const Argv& words);
    // Forces the copy of a node; the repair may then rebuild the others by command.
    void force(unsigned n);

    // --- checks
    // Waits until that node acknowledges new commits without `lost` in the in-sync set.
    void goes_on(unsigned n, unsigned lost);
    void waits(unsigned asked, const std::string& complaint);
    // Waits until the driver of a node has that file; returns false if `is_over` comes first.
    bool catch_driver(unsigned n, const std::string& file, const std::function<bool()>& is_over);
    [[nodiscard]] bool driver_has(unsigned n, const std::string& file);

    // Undoes every deed, waits until the database is whole, and judges it.
    void repair();

  private:
    void bring_back(unsigned n);
    void do_admins_part(unsigned n);

    unsigned variant_;
    std::string notes_;
    std::set<unsigned> paused_;
    bool has_killed_database_ = false;
    bool has_forced_ = false;
};

}  // namespace hb::lab
