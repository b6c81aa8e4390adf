// What a fault or an admin can do to a cluster. The table of kinds is written in these terms, so
// that it needs no lab; the Stage carries them out.
//
// Every call is allowed at any time. What is done to the cables, the firewall or the disk of a node
// that is off is in effect when it boots; anything else is not done to such a node.
#pragma once

#include <string>
#include <vector>

namespace hb::chaos {

// What can go back to an earlier state, as bits.
using Parts = unsigned;
inline constexpr Parts kConfiguration = 1U << 0;
inline constexpr Parts kState = 1U << 1;
inline constexpr Parts kData = 1U << 2;
inline constexpr Parts kVolume = 1U << 3;   // the data, and the driver's files beside it
inline constexpr Parts kBallots = 1U << 4;  // of the witness

// A node, all others, or both.
struct Hosts {
    unsigned node = 0;
    bool itself = true;
    bool others = true;

    [[nodiscard]] bool include(unsigned one) const { return one == node ? itself : others; }
};

// How the fence device of a node behaves.
struct Controller {
    enum class Manner {
        kHonest,
        kDead,
        kSaysOff,     // always, as the controller of another machine would
        kPlaysAlong,  // it says "off" once it was told so, and switches nothing
    };
    Manner manner = Manner::kHonest;
    int seconds = 0;  // until an order takes effect
};

class Hands {
  public:
    enum class Wire { kService, kHeartbeat };

    virtual ~Hands() = default;

    virtual void pull(unsigned node, Wire wire, bool keeps_carrier) = 0;
    virtual void plug(unsigned node, Wire wire) = 0;
    virtual void drop_heartbeats(unsigned node, bool inbound, bool outbound) = 0;
    // From those nodes; if the list is empty, from all others.
    virtual void split(unsigned node, std::vector<unsigned> from) = 0;
    virtual void heal() = 0;

    virtual void power_off(unsigned node) = 0;
    virtual void boot(unsigned node) = 0;
    // The suite is stopped in order, and the host then switches itself off.
    virtual void shut_down(unsigned node) = 0;
    virtual void boot_after_shutdown(unsigned node) = 0;
    // Stops or continues all its processes. A loss of power ends that.
    virtual void freeze(unsigned node, bool frozen) = 0;
    virtual void pause_watchdog(unsigned node, bool paused) = 0;
    virtual void set_controller(unsigned node, Controller behaviour) = 0;
    // The suite is stopped in order, and a host with empty disks takes the name and the cables.
    virtual void replace_host(unsigned node) = 0;

    // These are for kState, kVolume and kBallots. A disk hangs only as long as its node has power.
    virtual void fill_disk(unsigned node, Parts part, bool full) = 0;
    virtual void hang_disk(unsigned node, Parts part, bool hangs) = 0;
    // A path to the shared disk hangs after a boot too.
    virtual void hang_path(unsigned node, bool hangs) = 0;

    virtual void back_up(unsigned node, Parts parts, const std::string& backup) = 0;
    // The machine is off. A backup that was never made is empty.
    virtual void restore(unsigned node, Parts parts, const std::string& backup) = 0;
    // From the next boot on.
    virtual void attach_volume(unsigned node, bool attached) = 0;
    // The node reaches no other database, but clients and heartbeats reach it.
    virtual void block_replication(unsigned node, bool blocked) = 0;

    // Sends SIGKILL to one process that serves a client.
    virtual void kill_backend(unsigned node) = 0;

    // Writes a large table, and leaves its pages to the next checkpoint or recovery.
    virtual void load_database() = 0;
    // `work` is a word of slow_files.hpp.
    virtual void slow_down(Hosts hosts, const std::string& work, bool is_slow) = 0;
    // The table grows until the data volumes are full, those of the others first. The WAL has room
    // in its present file.
    virtual void fill_with_table(Hosts hosts) = 0;
    // The data volumes are full, and the WAL needs more.
    virtual void fill_with_wal(Hosts hosts) = 0;
    // A client tries until it succeeds. Nothing takes the table's room when that becomes free.
    virtual void drop_table() = 0;
    virtual void make_room_on_volumes() = 0;

    // If that was hb-master, the suite is cleaned up and started again, as systemd does it.
    virtual void kill(unsigned node, const std::string& daemon) = 0;
    // After these two the suite stays away until start_suite().
    virtual void kill_everything(unsigned node) = 0;
    virtual void stop_suite(unsigned node) = 0;
    virtual void start_suite(unsigned node) = 0;

    virtual void connect_witness(bool connected) = 0;
    virtual void run_witness(bool runs) = 0;

    virtual void allow_bgp(unsigned node, bool allowed) = 0;
    virtual void run_bird(unsigned node, bool runs) = 0;
    virtual void remove_routes(unsigned node) = 0;

    // The script of the services (service.hpp) reads such a condition. An empty value ends it.
    virtual void set_condition(unsigned node, const std::string& name,
                               const std::string& value) = 0;
    virtual void hang_stops(unsigned node, bool hang) = 0;
    // Calls that script behind the suite's back.
    virtual void call_service(unsigned node, const std::string& group, const std::string& verb) = 0;
    // Adds or removes the address of a group behind the suite's back.
    virtual void set_address(unsigned node, const std::string& group, bool present) = 0;

    // Replaces a spare group in haresources by a new one.
    virtual void edit_files(unsigned node) = 0;
    // Changes a setting of ha.cf that needs a restart.
    virtual void edit_setting(unsigned node) = 0;
    virtual void copy_files(unsigned from, unsigned to) = 0;
    // These two change the files of kFilesGroup.
    virtual void edit_site(unsigned node) = 0;
    virtual void break_site(unsigned node, bool broken) = 0;
    // Installs the same version again on all nodes, so that their restart is due.
    virtual void install_programs() = 0;
};

}  // namespace hb::chaos
