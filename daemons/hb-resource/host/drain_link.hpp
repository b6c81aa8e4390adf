// DrainLink: runs one hb-drain for each group that drains to or from this host, and perhaps one
// hb-graceful, and passes on what they say. The kernel removes the rules and the addresses of a
// drain when its process ends, so hb-resource ends a drain by killing that process, and never waits
// for it.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string_view>

#include "common/runtime/child.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

class DrainLink {
  public:
    DrainLink(runtime::EventLoop& loop, Sink sink);

    // With a reason against it, the drain fails at once.
    void start(const StartDrain& order, const std::string& why_not);
    void reload(const ReloadServers& order);
    void end(const EndDrain& order);

  private:
    struct Process {
        // It stays for the next drain, because the core may end this one inside a callback.
        std::unique_ptr<runtime::Child> child;
        std::unique_ptr<runtime::Child> reloader;
        std::set<IpAddress> addresses;
    };

    void read(const GroupName& group, std::string_view bytes);
    void start_reloader(const GroupName& group, const ReloadPlan& plan);
    void read_reloader(const GroupName& group, std::string_view bytes);

    runtime::EventLoop& loop_;
    Sink sink_;
    std::map<GroupName, Process> processes_;
    runtime::UniqueFd reload_lock_;
};

}  // namespace hb::resource
