// StopTimeStore: the longest stop of each group on this host (L12), on disk. The file has one line
// for each group: milliseconds, a space and the name. A line that cannot be understood is skipped.
#pragma once

#include <map>
#include <string>

#include "common/base/ipc/master.hpp"
#include "common/base/result.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/background_writer.hpp"

namespace hb::master {

class StopTimeStore {
  public:
    // `program`: hb-master.
    StopTimeStore(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
                  const std::string& state_dir);

    // Returns the times of the groups that these settings have.
    [[nodiscard]] std::map<GroupName, Duration> of(const config::Settings& settings) const;
    void remember(const ipc::RememberStopTime& news, const config::Settings& settings);
    void check() noexcept { writer_.check(); }
    // Waits up to a second for the disk, because the groups stop just before the suite ends.
    void finish();

  private:
    std::map<GroupName, Duration> times_;
    runtime::BackgroundWriter writer_;
};

// For "hb-master --keep-stop-times", which does the writing.
[[nodiscard]] Result<void> write_stop_times(const std::string& state_dir, const std::string& text);

}  // namespace hb::master
