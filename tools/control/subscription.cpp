#include "tools/control/subscription.hpp"

#include <algorithm>
#include <thread>

#include "common/runtime/system_clock.hpp"

namespace hb::control {

namespace {

constexpr Duration kReconnectTime = 10s;  // hb-membership is respawned at once
constexpr Duration kReconnectPause = 100ms;

}  // namespace

Outcome<void> Subscription::run(const std::function<MonoTime()>& until, const Handle& handle) {
    Outcome<Client> client = subscribe();
    while (client) {
        const auto message = client->receive(until());
        if (message && !handle(*message)) return {};
        if (message) continue;
        if (!message.error().passing) return std::unexpected(message.error());
        std::this_thread::sleep_for(kReconnectPause);
        client = subscribe();
    }
    return std::unexpected(client.error());
}

Outcome<Client> Subscription::subscribe() const {
    for (const MonoTime end = runtime::now() + kReconnectTime;;
         std::this_thread::sleep_for(kReconnectPause)) {
        auto client = Client::connect(run_dir_);
        const auto asked =
            client ? client->subscribe(status_, events_) : std::unexpected(client.error());
        if (asked) return client;
        if (!asked.error().passing || runtime::now() >= end) return std::unexpected(asked.error());
    }
}

Outcome<Waited> wait_for(const std::string& run_dir, const Wish& wish, Duration timeout,
                         const HasAdvanced& has_advanced) {
    MonoTime deadline = runtime::now() + timeout;
    Waited waited;
    bool done = false;
    Subscription subscription(run_dir, true, false);
    const auto ended = subscription.run(
        [&] { return deadline; },
        [&](const std::optional<ipc::MembershipToTool>& message) {
            if (message) {
                if (const auto* status = std::get_if<ipc::Status>(&*message)) {
                    waited = {wish.missing(status->status), wish.failed(status->status)};
                    done = waited.missing.empty() || !waited.failed.empty();
                    const bool drains = std::ranges::any_of(
                        status->status.groups,
                        [&](const GroupSummary& group) { return wish.awaits_drain(group); });
                    if (has_advanced && has_advanced(status->status))
                        deadline = runtime::now() + timeout + (drains ? kLongestMoveDrain : 0s);
                }
            }
            return !done && runtime::now() < deadline;
        });
    if (!ended) return std::unexpected(ended.error());
    if (!done && waited.missing.empty())
        waited.missing.emplace_back("hb-membership has not reported the cluster's status");
    return waited;
}

}  // namespace hb::control
