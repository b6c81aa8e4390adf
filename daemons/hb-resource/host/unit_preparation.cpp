#include "daemons/hb-resource/host/unit_preparation.hpp"

#include <algorithm>
#include <utility>

#include "common/config/host/script_environment.hpp"
#include "common/config/services.hpp"

namespace hb::resource {

static constexpr Duration kBetweenPreparations = 10s;
static constexpr Duration kLongestPreparation = 5min;

UnitPreparation::UnitPreparation(runtime::EventLoop& loop, std::string config_dir, NodeId self,
                                 std::function<void(std::string_view)> say)
    : loop_(loop),
      config_dir_(std::move(config_dir)),
      self_(self),
      child_(loop, {.on_end =
                        [this](const runtime::ChildEnd& end) {
                            failure_ = end.ok() ? "" : end.why();
                            if (end.ok())
                                due_.clear();
                            else
                                run_after(kBetweenPreparations);
                        },
                    .on_line =
                        [this, say = std::move(say)](std::string_view line) {
                            if (failure_.empty()) say(line);
                        }}) {}

void UnitPreparation::configure(const config::Settings& settings) {
    peer_ = settings.nodes.at((rank(self_) + 1) % settings.nodes.size());
    const std::vector<std::string> units = config::units_on_all_hosts(settings);
    const auto has_left = [&](const std::string& unit) {
        return !std::ranges::contains(units, unit);
    };
    if (std::erase_if(due_, has_left) > 0) prepare({});
}

void UnitPreparation::prepare(const std::vector<std::string>& units) {
    due_.insert(units.begin(), units.end());
    failure_.clear();
    child_.stop();
    if (!due_.empty()) run_after({});
}

void UnitPreparation::run_after(Duration pause) {
    runtime::ChildSpec spec{
        .argv = {"/usr/bin/env", "hactl", "init", "--config-dir", config_dir_, "--peer", peer_},
        .environment = {std::string("PATH=") + config::kScriptPath, "HOME=/root"},
        .timeout = kLongestPreparation,
        .is_ordinary = true};
    for (const std::string& unit : due_)
        spec.argv.push_back("--on-both=" + unit);
    child_.start_at(loop_.now() + pause, std::move(spec));
}

std::optional<HostTrouble> UnitPreparation::trouble() const {
    if (failure_.empty()) return std::nullopt;
    return HostTrouble{HostTrouble::Kind::kProgramFails, "hactl init --on-both", failure_};
}

}  // namespace hb::resource
