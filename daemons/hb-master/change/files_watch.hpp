// FilesWatch: notices files on disk with which the suite would not start again.
//
// Another hb-master ("hb-master --judge-files") reads them as a start does. That child also sets
// the inotify watches, so the loop of hb-master never waits for the disk. At rest it runs every 5
// minutes, for what no watch sees, such as a script that was removed.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/base/host_trouble.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-master/change/file_orders.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class FilesWatch {
  public:
    using OnChange = std::move_only_function<void()>;
    FilesWatch(Suite& suite, const FileOrders& orders, OnChange on_change);

    [[nodiscard]] const std::optional<HostTrouble>& trouble() const { return trouble_; }
    void judge_soon();
    void check() noexcept;  // as BackgroundWriter

  private:
    void changed() noexcept;
    void judge() noexcept;
    void judged(const runtime::ExitStatus& status);
    void judge_in(Duration time);
    void set(std::optional<HostTrouble> trouble);

    Suite& suite_;
    const FileOrders& orders_;
    OnChange on_change_;
    const std::string program_;
    std::optional<HostTrouble> trouble_;
    bool was_bad_ = false;  // by the last verdict
    std::string place_;     // as the child printed it
    MonoTime due_ = kForever;
    runtime::UniqueFd changes_;
    runtime::FdEvent changed_;
    runtime::Timer timer_;
    runtime::Timer too_slow_;
    std::unique_ptr<runtime::ChildProcess> child_;
};

// The child. With kExitNotConfigured it has printed the place of the first error.
[[nodiscard]] int judge_files(const Options& options);

}  // namespace hb::master
