#include "daemons/hb-resource/ownership/stop_times.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "common/base/text.hpp"
#include "common/config/proofs.hpp"

namespace hb::resource {

StopTimes::StopTimes(const Situation& known, const Contact& contact)
    : known_(known), contact_(contact) {
    for (std::string_view line : split(known.s.stored.text(StateFile::kStopTimes), '\n'))
        if (const auto ms = whole_number<std::uint32_t>(take_until(line, ' '));
            ms && std::ranges::contains(known.s.groups, line, &GroupSettings::name))
            longest_[GroupName(line)] = std::chrono::milliseconds(*ms);
}

// A long text waits for the end of all stops, or a thousand groups would fill the channel.
void StopTimes::save_news(std::vector<OwnershipAction>& out) {
    constexpr std::size_t kFewTimes = 32;
    const auto is_stopping = [](const auto& g) {
        return g.second.state() == GroupState::kStopping;
    };
    if (!has_news_) return;
    if (longest_.size() > kFewTimes && std::ranges::any_of(known_.groups, is_stopping)) return;
    has_news_ = false;
    std::string text;
    for (const auto& [group, took] : longest_)
        if (known_.groups.contains(group)) text += fmt::format("{} {}\n", to_ms(took), group);
    out.emplace_back(ipc::Store{StateFile::kStopTimes, std::move(text)});
}

void StopTimes::note(const Group& g, Duration took, MonoTime now) {
    // A thousand addresses that move should not cause a thousand writes.
    constexpr Duration kWorthKeeping = 100ms;
    if (took <= std::min(kWorthKeeping, config::stop_allowance(known_.s.config))) return;
    // A pause of the host says nothing about its services.
    if (took <= longest(g) || contact_.has_paused_since(now - took)) return;
    longest_[g.settings.name] = std::chrono::ceil<std::chrono::milliseconds>(took);
    has_news_ = true;
}

bool StopTimes::forget(const Group& g) {
    if (longest_.erase(g.settings.name) == 0) return false;
    has_news_ = true;
    return true;
}

Duration StopTimes::longest(const Group& g) const {
    const auto found = longest_.find(g.settings.name);
    return found == longest_.end() ? Duration::zero() : found->second;
}

}  // namespace hb::resource
