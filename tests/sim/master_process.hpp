// A simulated hb-master: the host of hb-master's own Supervisor, Reload and FileOrders, and of its
// cores for the watchdog and for silent daemons. It decides nothing, and carries out their actions
// on its node. One object is one life of hb-master: nothing that it has planned happens after its
// end.
//
// It hears a daemon at once, while each of its own actions takes some time.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "daemons/hb-master/change/file_orders.hpp"
#include "daemons/hb-master/core/silence_core.hpp"
#include "daemons/hb-master/core/supervisor.hpp"
#include "daemons/hb-master/core/watchdog_core.hpp"
#include "tests/sim/master_files.hpp"
#include "tests/sim/node.hpp"
#include "tests/sim/process.hpp"

namespace hb::sim {

class MasterProcess final : private master::MasterHost, private master::SettingsHost {
  public:
    // `after_a_death`: it finds the watchdog armed.
    MasterProcess(Node& node, bool after_a_death);

    // ---- for its node
    void start();
    void stop();  // SIGTERM
    void reload(master::Reload::Then then);
    void hear(Kind from, const ipc::DaemonToMaster& message);
    // The successor takes `away` longer to start than others do.
    void daemon_ended(Kind k, const master::Exit& exit, Duration away);
    void thaw();
    [[nodiscard]] bool feeds_watchdog();
    [[nodiscard]] bool is_reloading() { return supervisor_.reload().is_under_way(); }

    // ---- for its parts
    [[nodiscard]] const config::Loaded& running() const { return running_; }
    // Runs `work` in this process, as soon after the delay as the process is not frozen.
    void after(Duration delay, World::Action work);
    // The same, once the disk has taken its time for a write.
    void after_disk(Duration delay, World::Action work);

  private:
    struct Child {
        bool is_starting = false;        // it was started, and has not read its channel yet
        std::uint32_t starts = 0;        // as in StartProgram
        std::set<Kind> channels;         // to these neighbours
        std::vector<Node::Work> unread;  // while it is starting
        WorldTime last_arrival{};        // of a message to it
        WorldTime missed_since{};        // the time for a respawn counts from then
    };

    void carry_out(const master::SupervisorAction& action) override;
    void send(Kind to, const ipc::MasterToDaemon& message) override;
    [[nodiscard]] Fresh read_fresh(const config::GivenTexts& texts, bool dry_run) override;
    void send_fresh(Kind to) override;
    void put_fresh_in_force() override;
    void drop_fresh(bool) override {}

    [[nodiscard]] config::Loaded load(const Timings& files) const;
    [[nodiscard]] ipc::Setup setup_for(Kind k, const config::Loaded& loaded) const;
    void start_daemon(const master::StartProgram& action);
    void kill_daemon(Kind k);
    void kill_call(int group);
    void deliver(Kind to, Node::Work work);
    void write_word(WitnessWord word);
    void remember_witness(WitnessWord word);
    void write_text(Kind writer, StateFile file);
    void remember_data(const ipc::DataFile& file);
    void tell_of_change();
    void look_for_silence();
    void arm();
    [[nodiscard]] Duration channel_delay();

    Node& node_;
    World& world_;
    const bool after_a_death_;
    const std::shared_ptr<bool> life_ = std::make_shared<bool>();  // events hold it weakly
    ProcessClock clock_;
    MonoTime armed_for_ = kForever;
    std::vector<World::Action> when_thawed_;
    std::array<Child, kAllKinds.size()> children_;
    config::Loaded running_;
    config::Loaded fresh_;
    Timings fresh_files_;
    master::SupervisorCore core_;
    master::Supervisor supervisor_;
    std::map<StateFile, ipc::Store> unwritten_;
    std::optional<ipc::DataFile> unfinished_data_;
    MasterFiles files_;
    config::ClusterChange change_;
    master::ChangeKeeper keeper_;
    master::FileOrders orders_;
    master::SilenceCore silence_;
    runtime::Timer next_look_;
    std::optional<master::WatchdogCore> watchdog_;  // none: it is not fed
};

}  // namespace hb::sim
