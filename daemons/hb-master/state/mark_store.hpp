// MarkStore: keeps the file `data-marks` for hb-resource, beside the loop. Nothing waits for a
// write. If the file cannot be used, the copies are taken as they are, like those of release 0.2.0.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/ipc/master.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/background_writer.hpp"

namespace hb::master {

class MarkStore {
  public:
    // `program` is hb-master.
    MarkStore(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
              const std::string& state_dir);

    void remember(const DataMark& mark);
    [[nodiscard]] const std::vector<DataMark>& marks() const { return marks_; }
    [[nodiscard]] const std::optional<HostTrouble>& trouble() const { return trouble_; }
    void check() noexcept { writer_.check(); }

  private:
    void is_not_kept(const std::string& why) noexcept;

    std::string path_;
    std::vector<DataMark> marks_;  // the one that changed last is at the end
    std::optional<HostTrouble> trouble_;
    runtime::BackgroundWriter writer_;
    runtime::Timer retry_;
};

// Runs in the writer's process.
[[nodiscard]] Result<void> write_marks_file(const std::string& state_dir, const std::string& text);

}  // namespace hb::master
