// The cluster of one history, in a lab of its own. It carries out what the steps do, and stands in
// for systemd, which cleans up after a suite that was killed and starts it again.
//
// It judges nothing. What the lab cannot do throws LabError.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/controllers.hpp"
#include "tests/ha-lab/chaos/database.hpp"
#include "tests/ha-lab/chaos/pager.hpp"
#include "tests/ha-lab/chaos/plan.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/chaos/set_up.hpp"
#include "tests/ha-lab/chaos/storage.hpp"
#include "tests/ha-lab/chaos/traffic.hpp"
#include "tests/ha-lab/lab/bgp_network.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/watchdog_stand_in.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"

namespace hb::chaos {

class Stage final : public Hands {
  public:
    Stage(const Plan& plan, const Clock& clock, const Programs& programs);

    // Configures the cluster, and starts the suite on all nodes.
    void open(const Plan& plan, const Programs& programs);
    // To be called often. Returns the programs that have ended by themselves since the last call.
    [[nodiscard]] std::vector<Death> supervise();

    [[nodiscard]] lab::Lab& lab() { return lab_; }
    [[nodiscard]] lab::Node& node(unsigned number) { return lab_.node(number); }
    // The number of its hb-master; none while that does not run.
    [[nodiscard]] std::optional<int> master(unsigned node) const;
    [[nodiscard]] unsigned starts(unsigned node) const { return hosts_.at(node).starts; }
    // The nodes from node1 to this one are the cluster, by the ha.cf of node1.
    [[nodiscard]] unsigned members();
    // It has power, and is not frozen.
    [[nodiscard]] bool is_awake(unsigned node);
    // Its suite runs, and the lab is neither ending nor freezing it.
    [[nodiscard]] bool is_in_service(unsigned node);
    // Whether a fault has found nothing to break since the last call.
    bool take_miss() { return std::exchange(has_missed_, false); }
    // A file of a node, also while that is off. It is empty if it does not exist.
    [[nodiscard]] std::string read(unsigned node, const std::string& path);
    // Runs the newest `hactl join` on that host, unless its suite or a join runs.
    void accept_invitation(unsigned node);
    // Does what the manual asks for a removed host: its suite ends, and never starts with its
    // files.
    void dismiss_guest();
    [[nodiscard]] std::string address(const Group& group) const {
        return std::string(address_of(group, profile_));
    }
    // The node to which the router sends the routed address, or 0. None if there is no BGP.
    [[nodiscard]] std::optional<unsigned> next_hop() const;
    // The line that was written into haresources last.
    [[nodiscard]] const std::string& last_edit() const { return last_edit_; }
    [[nodiscard]] const std::string& last_page() const { return last_page_; }
    [[nodiscard]] std::vector<Alarm> alarms() const { return pager_.alarms(); }
    // Null if the workload has none.
    [[nodiscard]] Database* database() { return database_.get(); }
    [[nodiscard]] Traffic* traffic() { return traffic_.get(); }
    [[nodiscard]] const std::vector<Erasure>& erasures() const { return erasures_; }
    [[nodiscard]] Storage* storage() { return storage_.get(); }
    [[nodiscard]] const std::vector<Outage>& outages() const { return outages_; }
    [[nodiscard]] std::vector<Lie> lies() const {
        return controllers_ ? controllers_->lies() : std::vector<Lie>();
    }
    // A fence device has yet to carry out an order.
    [[nodiscard]] bool awaits_outage() const { return controllers_ && controllers_->have_orders(); }
    // Boots the hosts that were switched off some time ago, as an admin would.
    void switch_on();

    void pull(unsigned node, Wire wire, bool keeps_carrier) override;
    void plug(unsigned node, Wire wire) override;
    void drop_heartbeats(unsigned node, bool inbound, bool outbound) override;
    void split(unsigned node, std::vector<unsigned> from) override;
    void heal() override { lab_.heal(); }
    void power_off(unsigned node) override;
    void boot(unsigned node) override;
    void shut_down(unsigned node) override;
    void boot_after_shutdown(unsigned node) override;
    void freeze(unsigned node, bool frozen) override;
    void pause_watchdog(unsigned node, bool paused) override;
    void set_controller(unsigned node, Controller behaviour) override {
        controllers_->set(node, behaviour);
    }
    void replace_host(unsigned node) override;
    void fill_disk(unsigned node, Parts part, bool full) override {
        disks_.drive(node, part).fill(full);
    }
    void hang_disk(unsigned node, Parts part, bool hangs) override;
    void hang_path(unsigned node, bool hangs) override;
    void back_up(unsigned node, Parts parts, const std::string& backup) override;
    void restore(unsigned node, Parts parts, const std::string& backup) override;
    void attach_volume(unsigned node, bool attached) override {
        hosts_.at(node).has_volume = attached;
    }
    void block_replication(unsigned node, bool blocked) override;
    void kill_backend(unsigned node) override;
    void load_database() override { has_missed_ = !database_->load(); }
    void slow_down(Hosts hosts, const std::string& work, bool is_slow) override;
    void fill_with_table(Hosts hosts) override;
    void fill_with_wal(Hosts hosts) override;
    void drop_table() override;
    void make_room_on_volumes() override { fill_volumes({}, false); }
    void kill(unsigned node, const std::string& daemon) override;
    void kill_everything(unsigned node) override;
    void stop_suite(unsigned node) override;
    void start_suite(unsigned node) override { hosts_.at(node).is_wanted = true; }
    void connect_witness(bool connected) override { witness_->connect(connected); }
    void run_witness(bool runs) override;
    void allow_bgp(unsigned node, bool allowed) override;
    void run_bird(unsigned node, bool runs) override;
    void remove_routes(unsigned node) override;
    void set_condition(unsigned node, const std::string& name, const std::string& value) override;
    void hang_stops(unsigned node, bool hang) override;
    void call_service(unsigned node, const std::string& group, const std::string& verb) override;
    void set_address(unsigned node, const std::string& group, bool present) override;
    void edit_files(unsigned node) override;
    void edit_setting(unsigned n) override;
    void copy_files(unsigned from, unsigned to) override;
    void edit_site(unsigned node) override;
    void break_site(unsigned node, bool broken) override;
    void install_programs() override;

  private:
    struct Host {
        std::map<lab::Cable, lab::Carrier> pulled;
        std::optional<lab::Direction> dropped;
        bool is_wanted = true;     // the suite should run
        bool is_started = false;   // and the end of that hb-master was not seen yet
        bool is_stopping = false;  // in order
        bool shuts_down = false;   // the host goes off when the suite has ended
        bool boots_again = false;
        bool needs_cleaning = false;
        bool is_frozen = false;
        std::shared_ptr<lab::Process> cleaning;
        std::shared_ptr<lab::Process> joining;
        std::string invitation;  // the command of `joining`
        unsigned starts = 0;
        bool has_volume = true;
        bool replicates = true;
        bool has_sessions = true;
        bool wants_bird = true;
        std::optional<Time> bird_due;  // it does not run, and may be started then
        std::unique_ptr<lab::WatchdogStandIn> watchdog;
        bool path_hangs = false;
        bool stops_hang = false;
        bool may_fail_to_stop = false;  // they have hung since the suite started
    };

    void supervise(unsigned node, std::vector<Death>& deaths);
    void start(unsigned node);
    void equip(unsigned node);
    void cut_power();
    void start_routing();
    void fill_volumes(Hosts hosts, bool full);
    [[nodiscard]] bool is_configured(unsigned node);

    const Clock& clock_;
    Profile profile_;
    lab::Lab lab_;
    Disks disks_;  // before the cluster, which boots the nodes
    lab::Cluster cluster_;
    Pager pager_{lab_, clock_};
    std::unique_ptr<lab::WitnessHost> witness_;
    std::unique_ptr<lab::BgpNetwork> bgp_;
    std::unique_ptr<Database> database_;
    std::unique_ptr<Traffic> traffic_;
    std::unique_ptr<Storage> storage_;
    std::unique_ptr<Controllers> controllers_;
    std::vector<Outage> outages_;
    std::vector<Erasure> erasures_;
    std::map<unsigned, Host> hosts_;
    std::size_t invitations_from_ = 0;  // a mark of the log
    Time next_join_{};
    unsigned edits_ = 0;
    std::string first_groups_;
    std::string last_edit_;
    std::string last_page_ = "the first page\n";
    bool has_missed_ = false;
};

[[nodiscard]] std::string diary_path(std::string_view group);

}  // namespace hb::chaos
