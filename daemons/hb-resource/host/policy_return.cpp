#include "daemons/hb-resource/host/policy_return.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "common/config/host/script_environment.hpp"
#include "daemons/lib/shared/container_findings.hpp"

namespace hb::resource {

static constexpr Duration kBetweenReturns = 10s;
static constexpr Duration kLongestReturn = 5min;

PolicyReturn::PolicyReturn(runtime::EventLoop& loop, std::string program,
                           std::function<void(std::string_view)> say)
    : loop_(loop),
      program_(std::move(program)),
      child_(loop, {.on_end =
                        [this](const runtime::ChildEnd& end) {
                            is_due_ = !end.ok();
                            failure_ = is_due_ ? end.why() : "";
                            if (is_due_) run_after(kBetweenReturns);
                        },
                    .on_line = std::move(say)}) {
    // haresources may have lost a resource while the suite was not running.
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(guarded_directory(), none))
        instances_.insert(entry.path().filename());
}

void PolicyReturn::keep_only(std::set<std::string> instances) {
    if (instances == instances_) return;
    is_due_ = is_due_ || !std::ranges::includes(instances, instances_);
    instances_ = std::move(instances);
    if (!is_due_) return;
    child_.stop();
    run_after({});
}

void PolicyReturn::run_after(Duration pause) {
    runtime::ChildSpec spec{
        .argv = {program_, "--give-back"},
        .environment = {std::string("PATH=") + config::kScriptPath, "HOME=/root"},
        .timeout = kLongestReturn,
        .is_ordinary = true};
    spec.argv.append_range(instances_);
    child_.start_at(loop_.now() + pause, std::move(spec));
}

std::optional<HostTrouble> PolicyReturn::trouble() const {
    if (failure_.empty()) return std::nullopt;
    return HostTrouble{HostTrouble::Kind::kProgramFails, "hb-agent --give-back", failure_};
}

}  // namespace hb::resource
