// Subscription: what the suite tells for as long as somebody listens; and a wait for what was asked
// to come true. Both outlive a respawn of hb-membership.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemons/lib/control/client.hpp"
#include "tools/control/wish.hpp"

namespace hb::control {

class Subscription {
  public:
    // What it was given: a message, or nothing because `until` passed. False: stop.
    using Handle = std::function<bool(const std::optional<ipc::MembershipToTool>&)>;

    Subscription(std::string run_dir, bool status, bool events)
        : run_dir_(std::move(run_dir)), status_(status), events_(events) {}

    // `until`: asked before each wait.
    [[nodiscard]] Outcome<void> run(const std::function<MonoTime()>& until, const Handle& handle);

  private:
    [[nodiscard]] Outcome<Client> subscribe() const;

    std::string run_dir_;
    bool status_;
    bool events_;
};

struct Waited {
    std::vector<std::string> missing;  // empty: it has come true
    std::string failed;                // why it will not; empty: time ran out
};
// It sees each status. The timeout begins again whenever it returns true.
using HasAdvanced = std::function<bool(const ClusterStatus&)>;
[[nodiscard]] Outcome<Waited> wait_for(const std::string& run_dir, const Wish& wish,
                                       Duration timeout, const HasAdvanced& has_advanced = {});

}  // namespace hb::control
