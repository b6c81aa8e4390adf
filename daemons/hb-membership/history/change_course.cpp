#include "daemons/hb-membership/history/change_course.hpp"

#include <algorithm>
#include <utility>

#include "common/change/cluster_change.hpp"

namespace hb::membership {
namespace {

constexpr Duration kLookAtChange = 50ms;
constexpr std::uint64_t kRequestOfNoClient = UINT64_MAX;

}  // namespace

ChangeCourse::ChangeCourse(skeleton::Host& host, const ipc::Setup& setup, Compose compose,
                           AskResource ask)
    : host_(host),
      setup_(setup),
      compose_(std::move(compose)),
      ask_(std::move(ask)),
      timer_(host.clock(), [this]() noexcept { look(); }) {}

void ChangeCourse::follow(const ChangeNotice& notice, ChangePhase phase) {
    if (notice == notice_ && phase == phase_) return;
    notice_ = notice;
    phase_ = phase;
    since_ = host_.now();
    signalled_from_ = kForever;
    timer_.arm(since_);
}

// What is refused or lost is asked for again after the next look.
void ChangeCourse::look() noexcept {
    if (!is_open(phase_)) return;
    const MonoTime now = host_.now();
    timer_.arm(now + kLookAtChange);
    host_.drain(ipc::Program::kResource);  // N8: it has reported its stops before hb-master spoke
    const ClusterStatus status = compose_();
    if (phase_ == ChangePhase::kPrepared && config::is_making_way(status)) since_ = now;
    if (std::exchange(view_, status.view) != status.view) view_since_ = now;
    const config::ChangeStep step =
        config::next_change_step({.notice = notice_,
                                  .phase = phase_,
                                  .self = setup_.settings.node_name(setup_.self),
                                  .status = &status,
                                  .waited = now - since_,
                                  .patience = config::change_patience(setup_.settings.deadtime),
                                  .has_signalled = now >= signalled_from_,
                                  .view_age = view_ ? now - view_since_ : Duration{}});
    if (step.next) host_.tell_master(ipc::NextPhase{notice_.id, phase_, *step.next, step.why});
    if (!step.maintenance) return;
    signalled_from_ = std::min(signalled_from_, now + 10 * kLookAtChange);
    if (!status.groups.empty())
        ask_({.id = kRequestOfNoClient,
              .kind = *step.maintenance ? ipc::RequestKind::kMaintenanceOn
                                        : ipc::RequestKind::kMaintenanceOff,
              .target = {},
              .who = "a configuration change",
              .is_of_change = true});
}

}  // namespace hb::membership
