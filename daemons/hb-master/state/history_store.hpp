// HistoryStore: keeps the FileHistory of this node on disk, beside the loop. If the file is lost,
// `hactl apply` has only the clocks to tell an older text from a newer one.
#pragma once

#include <string>

#include "common/config/file_set.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/background_writer.hpp"
#include "daemons/hb-master/change/file_rules.hpp"

namespace hb::master {

class HistoryStore {
  public:
    // `program`: hb-master. `last_applied` begins the history of a node that has none yet.
    HistoryStore(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
                 const std::string& state_dir, const config::FileSet& last_applied);

    // This node has these texts now.
    void note(const config::FileSet& files);
    [[nodiscard]] const FileHistory& history() const { return history_; }
    void check() noexcept { writer_.check(); }

  private:
    FileHistory history_;
    runtime::BackgroundWriter writer_;
};

// For "hb-master --keep-history", which does the writing.
[[nodiscard]] Result<void> write_history(const std::string& state_dir, const std::string& text);

}  // namespace hb::master
