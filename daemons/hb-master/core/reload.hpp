// Reload: the shell around ReloadCore, for SIGHUP, `hactl reload` and `hactl apply`. It decides
// whether a reload may begin, has its host read the files, and logs the outcome. Afterwards all
// daemons have the new settings, or none. It makes no system call.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <string>
#include <vector>

#include "common/runtime/clock.hpp"
#include "daemons/hb-master/core/master_host.hpp"
#include "daemons/hb-master/core/reload_core.hpp"

namespace hb::master {

// Sets `ok` and `text` of an outcome by its changes: none of them may need a restart.
void judge_changes(ReloadOutcome& outcome);
// What an admin is told if the reading of new files has thrown.
[[nodiscard]] std::string refusal_for(const std::exception& bug);

class Reload {
  public:
    // Carries out what the supervisor decides about the programs of new lines of ha.cf.
    using CarryOut = std::move_only_function<void(const std::vector<SupervisorAction>&)>;
    Reload(runtime::Clock& clock, MasterHost& host, SettingsHost& settings,
           SupervisorCore& supervisor, CarryOut carry_out);

    // Told how it went, in the end or at once.
    using Then = std::function<void(const ReloadOutcome&)>;
    struct Wanted {
        bool dry_run = false;
        std::string who;           // empty: SIGHUP
        config::GivenTexts texts;  // they are read before ask() returns
        Then then;
    };
    void ask(const ipc::ReloadRequest& request);
    void ask(const Wanted& wanted);
    [[nodiscard]] bool is_under_way() const { return core_.busy(); }
    // A moment later it may be possible.
    [[nodiscard]] bool is_possible() const { return !core_.busy() && supervisor_.all_ready(); }
    void give_up();

    // ---- what daemons answer, and how they end
    void prepared(Program program, const ipc::SettingsPrepared& message);
    void adopted(Program program);
    void replaced(Program program);
    void ended(Program program);

    // Whether that daemon is started with the fresh settings although they are not in force yet.
    [[nodiscard]] bool starts_with_fresh(Program program) const {
        return core_.has_new_settings(program);
    }

  private:
    void deadline() noexcept;
    void act(const std::vector<ReloadAction>& actions);
    void put_in_force();
    void end();
    void say(const ReloadOutcome& outcome);

    runtime::Clock& clock_;
    MasterHost& host_;
    SettingsHost& settings_;
    SupervisorCore& supervisor_;
    CarryOut carry_out_;
    ReloadCore core_;
    SettingsHost::Fresh fresh_;     // while a reload is under way
    Then then_;                     // who asked is told
    std::uint64_t membership_ = 0;  // counts processes: an answer is for the one that asked
    bool is_dry_run_ = false;
    bool hangup_waits_ = false;  // it came while a reload was under way
    runtime::Timer again_;
    runtime::Timer deadline_;
};

}  // namespace hb::master
