// FilesWatch: notices files on disk that are wrong, or that have an edit which was not applied.
//
// Another hb-master ("hb-master --judge-files") assesses them. That child also sets the inotify
// watches, so the loop of hb-master never waits for the disk. At rest it runs every 5 minutes, for
// what no watch sees, such as a script that was removed.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-master/change/file_orders.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class FilesWatch {
  public:
    using OnChange = std::move_only_function<void()>;
    // `on_edit` is called when a configuration file or /etc/fstab may have been touched.
    FilesWatch(Suite& suite, const FileOrders& orders, OnChange on_change, OnChange on_edit);

    [[nodiscard]] const std::optional<HostTrouble>& trouble() const { return trouble_; }
    [[nodiscard]] bool has_unapplied_edit() const { return edited_since_.has_value(); }
    void reloaded();

  private:
    void changed() noexcept;
    void judge_soon();
    void judge() noexcept;
    void judged(const runtime::ChildEnd& end);
    void judge_in(Duration time);
    void set(std::optional<HostTrouble> trouble);

    Suite& suite_;
    const FileOrders& orders_;
    OnChange on_change_;
    OnChange on_edit_;
    const std::string program_;
    std::optional<HostTrouble> trouble_;
    int last_verdict_ = 0;
    std::optional<MonoTime> edited_since_;
    MonoTime due_ = kForever;
    runtime::UniqueFd changes_;
    runtime::FdEvent changed_;
    runtime::Timer timer_;
    runtime::Timer too_slow_;
    runtime::Child child_;
};

// Another hb-master with the same directories, which does that one job.
[[nodiscard]] runtime::ChildSpec helper_of_master(const Options& options,
                                                  const std::string& program, const char* job);

// The child. It reads the texts in effect from its standard input, and prints the place of the
// first error or edit, or the program that is missing for alerts.
[[nodiscard]] int judge_files(const Options& options);

}  // namespace hb::master
