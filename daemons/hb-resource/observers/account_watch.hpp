// AccountWatch: the accounts of this host, and which of them the services of a group use on one of
// its disks. hb-agent looks at the disk, because that may hang. Only the status depends on it.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/runtime/child.hpp"
#include "daemons/hb-resource/groups/start_needs.hpp"

namespace hb::resource {

class AccountWatch {
  public:
    AccountWatch(runtime::EventLoop& loop, std::function<void()> on_change);

    // Accounts of a directory service have the same numbers everywhere, so the file is enough.
    void read_accounts();
    // Runs this command of hb-agent, unless it has done so a short while ago.
    void look_at_services(std::vector<std::string> command);
    // The group starts or stops. hb-agent must not keep the disk busy.
    void forget_services();

    [[nodiscard]] const std::map<std::string, HostAccount>& accounts() const { return accounts_; }

  private:
    void take_line(std::string_view line);

    runtime::EventLoop& loop_;
    std::function<void()> on_change_;
    std::map<std::string, HostAccount> accounts_;
    MonoTime next_look_ = kNever;
    Duration pause_{};
    runtime::Child child_;
};

}  // namespace hb::resource
