#include "daemons/hb-resource/observers/account_watch.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/host/script_environment.hpp"

namespace hb::resource {

static constexpr std::size_t kMostAccounts = 2000;
// A service makes its first files soon after its start, so the early looks come more often.
static constexpr Duration kFirstAccountPause = 10s;
static constexpr Duration kLongestAccountPause = 10min;

AccountWatch::AccountWatch(runtime::EventLoop& loop, std::function<void()> on_change)
    : loop_(loop),
      on_change_(std::move(on_change)),
      child_(loop, {.on_end = [](const runtime::ChildEnd&) {},
                    .on_line = [this](std::string_view line) { take_line(line); }}) {}

void AccountWatch::read_accounts() {
    std::map<std::string, HostAccount> now;
    std::ifstream lines("/etc/passwd");
    for (std::string line; now.size() < kMostAccounts && std::getline(lines, line);) {
        const std::vector<std::string_view> fields = split(line, ':');
        const auto number =
            fields.size() > 2 ? whole_number<std::uint32_t>(fields[2]) : std::nullopt;
        if (!number) continue;
        const std::string name(fields[0]);
        const auto known = accounts_.find(name);
        const bool is_same = known != accounts_.end() && known->second.number == *number;
        now.emplace(name, is_same ? known->second : HostAccount{.number = *number});
    }
    if (now == accounts_) return;
    accounts_ = std::move(now);
    on_change_();
}

void AccountWatch::look_at_services(std::vector<std::string> command) {
    if (child_.runs() || loop_.now() < next_look_) return;
    pause_ = std::clamp(2 * pause_, kFirstAccountPause, kLongestAccountPause);
    next_look_ = loop_.now() + pause_;
    child_.start({.argv = std::move(command),
                  .environment = {std::string("PATH=") + config::kScriptPath},
                  .timeout = 1min,
                  .is_ordinary = true});
}

void AccountWatch::forget_services() {
    child_.stop();
    next_look_ = kNever;
    pause_ = {};
    bool has_changed = false;
    for (auto& [name, account] : accounts_)
        has_changed = std::exchange(account.is_of_service, false) || has_changed;
    if (has_changed) on_change_();
}

// A look only adds, because a server may have no workers while it is idle.
void AccountWatch::take_line(std::string_view line) {
    const auto number = whole_number<std::uint32_t>(take_until(line, ' '));
    for (auto& [name, account] : accounts_) {
        if (account.number != number) continue;
        const HostAccount seen{account.number, true, account.has_files || line == "files"};
        if (std::exchange(account, seen) != seen) on_change_();
    }
}

}  // namespace hb::resource
