// FileOrders: what hb-membership wants of the configuration files, for `hactl apply` and `hactl
// diff`. It tries files before it takes them, by a reload that changes nothing and by writing as
// much as they need, and answers when they are on disk.
//
// Files of other nodes come sealed: nothing else of them is looked at. hb-membership is not
// believed; file_rules.hpp decides what may be written. FileOrders makes no system call: the disk
// and the seals are behind FilesHost.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "common/config/file_set.hpp"
#include "common/config/loaded.hpp"
#include "common/ipc/files.hpp"
#include "common/runtime/clock.hpp"
#include "daemons/hb-master/change/change_keeper.hpp"
#include "daemons/hb-master/change/file_rules.hpp"
#include "daemons/hb-master/core/supervisor.hpp"
#include "daemons/hb-master/group_files/group_orders.hpp"

namespace hb::master {

class FileOrders {
  public:
    // `stored` is the set in the state directory. FileOrders updates it after each write. Without
    // `groups` it refuses the files of groups.
    FileOrders(runtime::Clock& clock, MasterHost& host, FilesHost& files, Supervisor& supervisor,
               ChangeKeeper& keeper, config::FileSet& stored, GroupOrders* groups = nullptr);

    // The next one waits for the end of this.
    void carry_out(const ipc::FilesOrder& order);
    // The files on disk may be of two different sets now.
    [[nodiscard]] bool is_writing() const {
        return is_busy_ && order_.task == ipc::FilesTask::kTake;
    }

  private:
    using Step = std::move_only_function<void()>;

    void begin();
    [[nodiscard]] bool is_joining() const;
    [[nodiscard]] Result<void> read_order();
    [[nodiscard]] Result<void> show();
    [[nodiscard]] Result<void> give();
    [[nodiscard]] Result<void> offer();
    [[nodiscard]] Result<void> open_sealed();
    [[nodiscard]] Result<void> seal(const config::FileSet& set);
    [[nodiscard]] Result<void> plan(const config::FileSet& offered, const config::FileSet& on_disk);
    void reload_planned(bool dry_run, Reload::Then then);
    void tried(const ReloadOutcome& outcome);
    void remember_number(FilesNumber seen);
    void take();
    void offer_group();
    void load_group();
    void note_reload(const config::GroupOffer& offer);
    void follow_group_offer();
    void write(FilesHost::Write how, const config::FileSet& set, Step then);
    void when_possible(Step what);
    void wait() noexcept;
    void refuse(std::string why);
    void answer(ReloadOutcome outcome);

    runtime::Clock& clock_;
    MasterHost& host_;
    FilesHost& files_;
    Supervisor& supervisor_;
    ChangeKeeper& keeper_;
    config::FileSet& stored_;
    GroupOrders* groups_;
    std::optional<ipc::FilesOrder> next_;
    ipc::FilesOrder order_;
    bool is_busy_ = false;                     // with order_
    FilesPlan plan_;                           // of order_
    std::optional<config::GroupOffer> group_;  // what order_ has in place of files
    bool needs_restart_ = false;               // a reload cannot bring the plan into effect
    ipc::FilesDone done_;                      // the answer, as far as it is known
    Step waiting_;
    MonoTime waits_until_{};
    runtime::Timer timer_;
};

}  // namespace hb::master
