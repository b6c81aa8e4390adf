// FileOrders: what hb-membership wants of the configuration files, for `hactl apply` and `hactl
// diff`. It tries files before it takes them, by a reload that changes nothing and by writing as
// much as they need, and answers when they are on disk.
//
// Files of other nodes come sealed: nothing else of them is looked at. hb-membership is not
// believed; file_rules.hpp decides what may be written. Another hb-master does the writing
// ("hb-master --keep-files"), so that the loop waits for no disk.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/base/ipc/files.hpp"
#include "common/config/file_set.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-master/file_rules.hpp"
#include "daemons/hb-master/reload.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class FileOrders {
  public:
    using Restart = std::move_only_function<void()>;
    // `program`: hb-master.
    FileOrders(Suite& suite, Reload& reload, std::string program, Restart restart);

    // The next one waits for the end of this.
    void carry_out(const ipc::FilesOrder& order);
    void check() noexcept;  // as BackgroundWriter
    // The files on disk may be of two different sets now.
    [[nodiscard]] bool is_writing() const {
        return is_busy_ && order_.task == ipc::FilesTask::kTake;
    }

  private:
    using Step = std::move_only_function<void()>;

    void begin();
    [[nodiscard]] Result<void> show();
    [[nodiscard]] Result<void> give();
    [[nodiscard]] Result<void> offer();
    [[nodiscard]] Result<void> open_sealed();
    [[nodiscard]] Result<void> seal(const config::FileSet& set);
    [[nodiscard]] Result<void> plan(const config::FileSet& offered, const config::FileSet& on_disk);
    [[nodiscard]] Result<void> stage() const;
    void reload_staged(bool dry_run, Reload::Then then);
    void tried(const ReloadOutcome& outcome);
    void remember_number();
    void take();
    void write(const char* option, const config::FileSet& set, Step then);
    void when_possible(Step what);
    void wait() noexcept;
    void refuse(std::string why);
    void answer(ReloadOutcome outcome);

    Suite& suite_;
    Reload& reload_;
    const std::string program_;
    Restart restart_;
    std::optional<ipc::FilesOrder> next_;
    ipc::FilesOrder order_;
    bool is_busy_ = false;  // with order_
    FilesPlan plan_;        // of order_
    ipc::FilesDone done_;   // the answer, as far as it is known
    Step waiting_;
    MonoTime waits_until_{};
    std::string said_;  // by the process that writes
    std::unique_ptr<runtime::ChildProcess> process_;
    runtime::Timer timer_;
};

}  // namespace hb::master
