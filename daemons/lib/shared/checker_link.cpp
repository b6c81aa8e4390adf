#include "daemons/lib/shared/checker_link.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/ipc/health_checker.hpp"
#include "common/runtime/system_clock.hpp"
#include "proto/codec.hpp"

namespace hb::health {

namespace {

constexpr Duration kGrace = 1s;    // the checker ends a check at its timeout, and says so
constexpr Duration kSilence = 3s;  // a busy host is no reason to replace a checker

}  // namespace

// No number comes again in the next life of this process: answers to this one may still be on their
// way then.
CheckerLink::CheckerLink(runtime::EventLoop& loop, std::function<void()> on_silent)
    : loop_(loop),
      on_silent_(std::move(on_silent)),
      next_id_(static_cast<std::uint64_t>(runtime::now().time_since_epoch().count())),
      deadline_(loop, [this]() noexcept { look_at_time(); }) {}

void CheckerLink::start(const config::HealthCheck& check, Done done) {
    const std::uint64_t id = ++next_id_;
    Call& call = calls_[id];
    const Duration patience = check.timeout + kGrace;
    call = {line_of(check), patience, runtime::now() + patience, std::move(done)};
    deadline_.arm(std::min(deadline_.armed(), call.give_up_at));
    ask(id, call);
}

void CheckerLink::use(runtime::UniqueFd channel) {
    channel_ = std::make_unique<runtime::Channel>(
        loop_, std::move(channel),
        runtime::Channel::Callbacks{
            .on_message = [this](std::string_view bytes,
                                 const std::vector<runtime::UniqueFd>&) noexcept { hear(bytes); },
            .on_closed = [](runtime::CloseReason) noexcept {}});
    unanswered_since_ = kForever;
    for (auto& [id, call] : calls_) {
        call.give_up_at = runtime::now() + call.patience;  // the timeout restarts
        ask(id, call);
    }
}

void CheckerLink::ask(std::uint64_t id, const Call& call) {
    if (!channel_) return;
    unanswered_since_ = std::min(unanswered_since_, runtime::now());
    channel_->send(proto::encode(ipc::HealthToChecker(ipc::MakeCheck{id, call.line})));
}

// It runs as another user: what it says concerns its own checks only.
void CheckerLink::hear(std::string_view bytes) noexcept {
    const auto message = proto::decode<ipc::CheckerToHealth>(bytes);
    if (!message) return;
    unanswered_since_ = kForever;
    const auto& made = std::get<ipc::CheckMade>(*message);
    auto call = calls_.extract(made.id);
    if (call.empty()) return;
    call.mapped().done({made.problem, made.is_known, made.output, made.http_status, made.stall});
}

void CheckerLink::look_at_time() noexcept {
    if (channel_) channel_->drain();  // it may be this process that stood still
    const MonoTime now = runtime::now();
    std::vector<Done> late;
    MonoTime next = kForever;
    for (auto at = calls_.begin(); at != calls_.end();) {
        next = std::min(next, at->second.give_up_at > now ? at->second.give_up_at : kForever);
        if (at->second.give_up_at <= now) late.push_back(std::move(at->second.done));
        at = at->second.give_up_at <= now ? calls_.erase(at) : std::next(at);
    }
    deadline_.arm(next);
    if (!late.empty() && on_silent_ && unanswered_since_ <= now - kSilence) {
        unanswered_since_ = kForever;
        on_silent_();
    }
    for (const Done& done : late)
        done({"the checker process does not answer", false, {}});
}

}  // namespace hb::health
