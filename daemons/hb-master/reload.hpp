// Reload: reads the configuration again (SIGHUP, hactl reload), and carries out what ReloadCore
// decides: all daemons have the new settings afterwards, or none.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/events.hpp"
#include "daemons/hb-master/log_control.hpp"
#include "daemons/hb-master/reload_core.hpp"
#include "daemons/hb-master/reread.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class Reload {
  public:
    // Carries out what the supervisor decided about the programs of new respawn lines.
    using CarryOut = std::move_only_function<void(const std::vector<SupervisorAction>&)>;
    // Called after each reload that was taken, also if nothing had changed.
    using OnDone = std::move_only_function<void()>;
    Reload(Suite& suite, LogControl& logs, CarryOut carry_out, OnDone on_done);

    // Told how it went, in the end or at once.
    using Then = std::function<void(const ReloadOutcome&)>;
    struct Wanted {
        bool dry_run = false;
        std::string who;        // empty: SIGHUP
        std::string directory;  // of the three files; empty: that of the suite
        Then then;
    };
    void ask(const ipc::ReloadRequest& request);
    void ask(const Wanted& wanted);
    // A moment later it may be possible.
    [[nodiscard]] bool is_possible() const { return !core_.busy() && suite_.core.all_ready(); }
    void give_up();

    // ---- what daemons answer, and how they end
    void prepared(Program program, const ipc::SettingsPrepared& message);
    void adopted(Program program);
    void replaced(Program program);
    void ended(Program program);

    // The settings that a daemon is started with now.
    [[nodiscard]] const config::Loaded& settings_for(Program program) const {
        return core_.has_new_settings(program) ? fresh_->loaded : suite_.prepared.loaded;
    }

  private:
    void deadline() noexcept;
    void act(const std::vector<ReloadAction>& actions);
    void carry_out(const SendSettings& action);
    void carry_out(const SendCommit& action);
    void carry_out(const SendAbandon& action);
    void carry_out(const SettingsInForce& action);
    void carry_out(const KillSlow& action);
    void carry_out(const Replace& action);
    void carry_out(const ReloadEnded& action);
    void adopt_clients();
    void end();
    void say(const ReloadOutcome& outcome);

    Suite& suite_;
    LogControl& logs_;
    CarryOut carry_out_;
    OnDone on_done_;
    ReloadCore core_;
    std::optional<Reread> fresh_;   // while a reload is under way
    Then then_;                     // who asked is told
    std::uint64_t membership_ = 0;  // counts processes: an answer is for the one that asked
    bool is_dry_run_ = false;       // it is
    bool hangup_waits_ = false;     // it came while a reload was under way
    runtime::Defer again_;
    runtime::Timer deadline_;
    runtime::SignalEvent hangup_;
};

}  // namespace hb::master
