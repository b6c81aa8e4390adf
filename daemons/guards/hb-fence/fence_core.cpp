// FenceCore: wishes, tries, levels, confirmations. Requests and checks: fence_core_desk.cpp.
#include "daemons/guards/hb-fence/fence_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/doubling.hpp"
#include "common/base/words.hpp"

namespace hb::fence {

namespace {

Event event(Level level, std::string id, const std::string& node, std::string text,
            std::string reason = {}) {
    Event e{.id = std::move(id), .level = level, .text = std::move(text), .fields = {}};
    e.fields.emplace_back("HB_NODE", node);
    if (!reason.empty()) e.fields.emplace_back("HB_REASON", std::move(reason));
    return e;
}

}  // namespace

HB_VALUES(AgentAction, kOff, kList)
const char* to_string(AgentAction action) {
    using enum AgentAction;
    return word_of(
        action,
        {{kOff, "off"}, {kStatus, "status"}, {kOn, "on"}, {kMonitor, "monitor"}, {kList, "list"}});
}

FenceCore::FenceCore(FenceSettings settings, MonoTime now) : settings_(std::move(settings)) {
    devices_.resize(settings_.fencing.devices.size());
    for (std::size_t d = 0; d < devices_.size(); d++)
        check_soon(d, now + settings_.first_check);
}

void FenceCore::handle(const FenceInput& input, MonoTime now, Out& out) {
    notice_pause(now);
    std::visit([&](const auto& in) { on(in, now, out); }, input);
    step(now, out);
}

void FenceCore::on_deadline(MonoTime now, Out& out) {
    notice_pause(now);
    step(now, out);
}

bool FenceCore::watches_for_pauses() const {
    return settings_.deadtime > Duration::zero() && !settings_.drop_pause &&
           std::ranges::any_of(
               jobs_, [](const auto& job) { return job.second.stage != Stage::kConfirmed; });
}

// G5: the peer may have come back while this host was paused. hb-resource withdraws its wish when
// the peer is heard, and that takes up to a deadtime.
void FenceCore::notice_pause(MonoTime now) {
    if (watches_for_pauses() && now - ran_at_ > settings_.deadtime)
        no_off_until_ = now + settings_.deadtime;
    ran_at_ = now;
}

MonoTime FenceCore::next_deadline() const {
    MonoTime t = watches_for_pauses() ? ran_at_ + settings_.deadtime / 4 : kForever;
    for (const auto& [node, job] : jobs_) {
        if (job.stage != Stage::kPause) continue;
        t = std::min(t, due(job));
        if (const auto d = device_to_ask(job, job.asks_at); d && !devices_[*d].call)
            t = std::min(t, job.asks_at);
    }
    for (const Device& d : devices_)
        if (!d.call) t = std::min(t, d.check_at);
    return t;
}

void FenceCore::greet(Out& out) const {
    for (const auto& [node, job] : jobs_)
        out.emplace_back(state_of(job));
    out.emplace_back(trouble_);
}

ipc::FenceState FenceCore::state_of(const Job& job) const {
    ipc::FenceState state{.peer = job.wish.peer,
                          .generation = job.wish.generation,
                          .phase = ipc::FencePhase::kTrying,
                          .failed = job.failed,
                          .text = job.problem,
                          .needs_human = job.human_asked && job.problem.empty()};
    if (state.needs_human)
        state.text =
            fmt::format("waiting for an admin to switch the node off and run 'hactl lost {}'",
                        name_of(job.wish.peer));
    if (job.stage == Stage::kPause) state.phase = ipc::FencePhase::kWaiting;
    if (job.stage == Stage::kConfirmed) {
        state.phase = ipc::FencePhase::kConfirmed;
        state.text = job.confirmed_by;
        state.devices = job.witnesses;
    }
    return state;
}

// ---- wishes

void FenceCore::on(const ipc::FenceWishes& in, MonoTime now, Out& out) {
    for (auto it = jobs_.begin(); it != jobs_.end();) {
        Job& job = it->second;
        const auto wish = std::ranges::find(in.wishes, it->first, &ipc::FenceWish::peer);
        const bool goes_on = wish != in.wishes.end() && wish->generation == job.wish.generation;
        if (!goes_on) {
            if (job.stage != Stage::kConfirmed)
                out.emplace_back(
                    event(Level::kInfo, "fencing-ended", name_of(it->first),
                          fmt::format("{} no longer needs to be fenced", name_of(it->first))));
            abandon(job, out);
        }
        it = goes_on ? std::next(it) : jobs_.erase(it);
    }
    if (std::exchange(has_arbiter_, in.has_arbiter) != in.has_arbiter) tell_trouble(out);
    take_heard(in.heard, now);
    take_false_devices(in.false_devices, now, out);
    for (const ipc::FenceWish& wish : in.wishes)
        if (wish.peer != settings_.self && rank(wish.peer) < settings_.node_names.size())
            take_wish(wish, now, out);
}

void FenceCore::take_wish(const ipc::FenceWish& wish, MonoTime now, Out& out) {
    const auto [at, is_new] = jobs_.try_emplace(wish.peer);
    Job& job = at->second;
    if (is_new) job.wished_at = job.asks_at = now;
    job.wish = wish;
    Duration delay = wish.delay;
    for (std::size_t d = 0; d < devices_.size(); d++)
        if (device(d).serves(settings_.self, wish.peer)) delay = std::max(delay, device(d).delay);
    if (job.failed == 0) job.until = job.wished_at + delay;
    // Where only a human can fence, the time that the human needs is patience enough.
    if (wish.patience > Duration::zero() && !device_to_ask(job, kNever)) job.is_spared = true;
    if (is_new) {
        delay = due(job) - now;
        out.emplace_back(event(Level::kWarn, "fencing-wanted", name_of(wish.peer),
                               fmt::format("{} has to be fenced{}: {}", name_of(wish.peer),
                                           delay > Duration::zero()
                                               ? fmt::format(" after a delay of {}", rounded(delay))
                                               : std::string(),
                                           wish.why),
                               wish.why));
    }
    out.emplace_back(state_of(job));
}

// G14: whatever such a device has done for a job counts for nothing.
void FenceCore::take_false_devices(const std::vector<std::uint64_t>& marks, MonoTime now,
                                   Out& out) {
    const std::set<std::uint64_t> before =
        std::exchange(false_devices_, {marks.begin(), marks.end()});
    for (std::size_t d = 0; d < devices_.size(); d++)
        for (const config::FenceTarget& target : device(d).targets) {
            if (!is_false(d, target.node) || before.contains(mark_of(d, target.node))) continue;
            check_soon(d, now + settings_.longest_pause);
            const auto found = jobs_.find(target.node);
            if (found == jobs_.end()) continue;
            Job& job = found->second;
            const bool is_by_human = job.stage == Stage::kConfirmed && job.witnesses.empty();
            if (job.stage == Stage::kPause || is_by_human || job.level != device(d).level) continue;
            abandon(job, out);
            next_level(job, now, out);
        }
}

void FenceCore::abandon(Job& job, Out& out) {
    if (!job.call) return;
    calls_.at(*job.call).abandoned = true;
    out.emplace_back(KillAgent{*job.call});
    job.call.reset();
}

// ---- before a try

bool FenceCore::is_patient(const Job& job, MonoTime at) {
    return !job.is_spared && at < job.wished_at + job.wish.patience;
}

MonoTime FenceCore::due(const Job& job) {
    return is_patient(job, job.until) ? job.wished_at + job.wish.patience : job.until;
}

// Any device will do, because its "off" only ends the wait. The lowest level comes first.
std::vector<std::size_t> FenceCore::devices_to_ask(NodeId node) const {
    std::vector<std::size_t> all;
    for (std::size_t d = 0; d < devices_.size(); d++)
        if (device(d).serves(settings_.self, node) && !device(d).is_human() && !is_false(d, node))
            all.push_back(d);
    std::ranges::stable_sort(all, {}, [this](std::size_t d) { return device(d).level; });
    return all;
}

// A device may have lost its power with the host, so the next one is asked after a failure.
std::optional<std::size_t> FenceCore::device_to_ask(const Job& job, MonoTime at) const {
    if (!is_patient(job, at)) return std::nullopt;
    const std::vector<std::size_t> all = devices_to_ask(job.wish.peer);
    if (all.empty()) return std::nullopt;
    return all[job.passed_over % all.size()];
}

void FenceCore::pause(Job& job, MonoTime now, Out& out) {
    if (now >= due(job)) {
        abandon(job, out);
        return begin_try(job, now, out);
    }
    if (job.call || now < job.asks_at) return;
    if (const auto d = device_to_ask(job, job.asks_at); d && is_free(*d, out))
        run(*d, AgentAction::kStatus, job.wish.peer, std::nullopt, job.call, out);
}

void FenceCore::call_of_pause(Job& job, const Call& call, const CallDone& done, MonoTime now,
                              Out& out) {
    job.asks_at = now + settings_.first_pause;
    job.is_spared = done.outcome == Outcome::kOff;
    if (done.outcome != Outcome::kFailed) return;
    job.passed_over++;
    job.problem = fmt::format("fence device {} failed ({})", device(call.device).type, done.text);
    out.emplace_back(state_of(job));
}

// ---- one try: level by level

void FenceCore::begin_try(Job& job, MonoTime now, Out& out) {
    job.level = 0;
    job.devices.clear();
    next_level(job, now, out);
    out.emplace_back(state_of(job));
}

void FenceCore::next_level(Job& job, MonoTime now, Out& out) {
    job.witnesses.clear();
    while (true) {
        unsigned next = 0;
        for (const config::FenceDevice& d : settings_.fencing.devices)
            if (d.serves(settings_.self, job.wish.peer) && d.level > job.level &&
                (next == 0 || d.level < next))
                next = d.level;
        if (next == 0) return try_failed(job, now, out);
        job.level = next;
        job.devices.clear();
        bool human = false;
        for (std::size_t d = 0; d < devices_.size(); d++) {
            if (device(d).level != next || !device(d).serves(settings_.self, job.wish.peer))
                continue;
            human = human || device(d).is_human();
            job.devices.push_back(d);
        }
        if (human) {
            ask_human(job, out);
            continue;  // nothing waits here: a device may work again before the human comes
        }
        const auto liar = std::ranges::find_if(
            job.devices, [&](std::size_t d) { return is_false(d, job.wish.peer); });
        if (liar != job.devices.end()) {
            job.problem = fmt::format(
                "fence device {} is not believed, because it has called the running node off",
                device(*liar).type);
            continue;
        }
        job.stage = Stage::kOff;
        return;
    }
}

void FenceCore::ask_human(Job& job, Out& out) {
    const std::string& node = name_of(job.wish.peer);
    if (job.human_asked) return;
    job.human_asked = true;
    out.emplace_back(event(Level::kCrit, "operator-needed", node,
                           fmt::format("OPERATOR INTERVENTION REQUIRED to reset {}. Run \"hactl "
                                       "lost {}\" AFTER switching it off.",
                                       node, node)));
}

void FenceCore::try_failed(Job& job, MonoTime now, Out& out) {
    const std::string& node = name_of(job.wish.peer);
    const Duration pause =
        Doubling{settings_.first_pause, settings_.longest_pause}.doubled(job.failed);
    job.failed++;
    job.stage = Stage::kPause;
    job.until = now + pause;
    job.devices.clear();
    if (job.problem.empty() && !job.human_asked)
        job.problem = "no fence device is configured for the node";
    // With humans alone there is nothing that could fail.
    const bool only_humans =
        std::ranges::none_of(settings_.fencing.devices, [&](const config::FenceDevice& d) {
            return !d.is_human() && d.serves(settings_.self, job.wish.peer);
        });
    const ipc::FenceState state = state_of(job);
    if (!only_humans)
        out.emplace_back(
            event(Level::kError, "fencing-failed", node,
                  fmt::format(
                      "STONITH of {} failed.  Retrying in {}. Attempt {} ended with this error: {}",
                      node, hb::to_string(pause), job.failed, state.text),
                  state.text));
    out.emplace_back(state);
}

void FenceCore::call_of_job(Job& job, const Call& call, const CallDone& done, MonoTime now,
                            Out& out) {
    if (job.stage == Stage::kPause) return call_of_pause(job, call, done, now, out);
    if (job.stage == Stage::kOff) {
        // It may be off all the same: the status decides.
        job.off_said = done.outcome == Outcome::kDone ? std::string() : done.text;
        job.has_off_failed = done.outcome != Outcome::kDone;
        job.stage = Stage::kStatus;
        job.off_ended_at = now;
        return;
    }
    const std::string& type = device(call.device).type;
    // An interpreter that cannot start the agent exits with 2 as well, but its `off` fails.
    const bool is_off = done.outcome == Outcome::kOff && !(done.is_code_only && job.has_off_failed);
    if (!is_off && done.outcome != Outcome::kDone) job.ordered_at.erase(call.device);
    if (is_off) {
        note_duration(call.device, job.wish.peer, job.off_ended_at - job.ordered_at.at(call.device),
                      out);
        job.ordered_at.erase(call.device);
        std::erase(job.devices, call.device);
        job.witnesses.push_back(mark_of(call.device, job.wish.peer));
        job.stage = Stage::kOff;
        if (job.devices.empty()) {
            // All of one level, as two power supplies: the last one is named.
            if (settings_.fencing.action == config::FenceAction::kReboot)
                for (std::size_t d = 0; d < devices_.size(); d++)
                    if (device(d).level == job.level &&
                        device(d).serves(settings_.self, job.wish.peer))
                        power_on_.push_back({d, job.wish.peer});
            confirmed(job, type, now, out);
        }
        return;
    }
    std::string why =
        !job.off_said.empty() ? job.off_said
        : done.outcome == Outcome::kDone
            ? std::string("the node still has power after the command to switch it off")
            : done.text;
    device_failed(job, call.device, std::move(why), now, out);
}

void FenceCore::device_failed(Job& job, std::size_t d, std::string why, MonoTime now, Out& out) {
    const std::string& node = name_of(job.wish.peer);
    job.problem = fmt::format("fence device {} failed ({})", device(d).type, why);
    out.emplace_back(event(
        Level::kError, "device-failed", node,
        fmt::format("Host {} not reset! Fence device [{}] reports: {}", node, device(d).type, why),
        why));
    remember(job.wish.peer, false, device(d).type, std::move(why), now);
    next_level(job, now, out);
    if (job.stage != Stage::kPause) out.emplace_back(state_of(job));
}

void FenceCore::confirmed(Job& job, std::string by, MonoTime now, Out& out) {
    const std::string& node = name_of(job.wish.peer);
    abandon(job, out);
    job.stage = Stage::kConfirmed;
    job.confirmed_by = std::move(by);
    job.devices.clear();
    out.emplace_back(
        event(Level::kWarn, "fenced", node,
              fmt::format("node {} now reset. The node is powered off, as confirmed by {}", node,
                          job.confirmed_by)));
    remember(job.wish.peer, true, job.confirmed_by, "off", now);
    out.emplace_back(state_of(job));
}

// ---- calls

bool FenceCore::is_free(std::size_t d, Out& out) {
    if (!devices_[d].call) return true;
    // A check gives way to what matters.
    Call& call = calls_.at(*devices_[d].call);
    if (call.is_check && !call.abandoned) {
        call.abandoned = true;
        out.emplace_back(KillAgent{*devices_[d].call});
    }
    return false;
}

void FenceCore::run(std::size_t d, AgentAction action, std::optional<NodeId> target,
                    std::optional<std::uint64_t> test, std::optional<std::uint64_t>& slot,
                    Out& out) {
    const std::uint64_t id = next_call_++;
    Call& call = calls_[id] = {d, action, target, test};
    if (target && jobs_.contains(*target)) call.generation = jobs_.at(*target).wish.generation;
    if (target && heard_.contains(*target)) call.generation = heard_.at(*target);
    devices_[d].call = id;
    slot = id;
    out.emplace_back(RunAgent{id, d, action, target});
}

void FenceCore::on(const CallDone& in, MonoTime now, Out& out) {
    const auto it = calls_.find(in.call);
    if (it == calls_.end()) return;
    const Call call = it->second;
    calls_.erase(it);
    devices_.at(call.device).call.reset();
    if (call.action == AgentAction::kStatus && call.target && in.outcome != Outcome::kFailed)
        out.emplace_back(ipc::DeviceAnswer{.device = mark_of(call.device, *call.target),
                                           .peer = *call.target,
                                           .generation = call.generation,
                                           .is_off = in.outcome == Outcome::kOff});
    if (call.is_check) return call_of_check(call, in, now, out);
    if (call.test) return call_of_test(call, in, out);
    if (call.action == AgentAction::kOn) {
        const std::string& node = name_of(*call.target);
        const bool good = in.outcome == Outcome::kDone;
        out.emplace_back(event(
            good ? Level::kInfo : Level::kError, good ? "switched-on" : "not-switched-on", node,
            good ? fmt::format("{} was switched back on by fence device [{}]", node,
                               device(call.device).type)
                 : fmt::format("{} could not be switched on again; fence device [{}] reports: {}",
                               node, device(call.device).type, in.text)));
        return;
    }
    if (call.abandoned) return;
    const auto job = jobs_.find(*call.target);
    if (job == jobs_.end() || job->second.call != in.call) return;
    job->second.call.reset();
    call_of_job(job->second, call, in, now, out);
}

void FenceCore::step(MonoTime now, Out& out) {
    for (auto& [node, job] : jobs_) {
        if (job.stage == Stage::kPause) pause(job, now, out);
        if ((job.stage != Stage::kOff && job.stage != Stage::kStatus) || job.call) continue;
        const std::size_t d = job.devices.front();
        const bool off = job.stage == Stage::kOff;
        if ((off && now < no_off_until_) || !is_free(d, out)) continue;
        if (off) {
            job.ordered_at.try_emplace(d, now);
            out.emplace_back(
                event(Level::kInfo, "fencing", name_of(node),
                      fmt::format("Resetting node {} with [{}]", name_of(node), device(d).type)));
        }
        run(d, off ? AgentAction::kOff : AgentAction::kStatus, node, std::nullopt, job.call, out);
    }
    std::optional<std::uint64_t> no_request;
    for (Test& test : tests_) {
        if (test.under_way || test.devices.empty() || !is_free(test.devices.front(), out)) continue;
        test.under_way = true;
        run(test.devices.front(), AgentAction::kStatus, test.target, test.id, no_request, out);
    }
    std::erase_if(power_on_, [&](const PowerOn& p) {
        if (!is_free(p.device, out)) return false;
        run(p.device, AgentAction::kOn, p.target, std::nullopt, no_request, out);
        return true;
    });
    for (std::size_t d = 0; d < devices_.size(); d++)
        if (!devices_[d].call && now >= devices_[d].check_at) begin_check(d, out);
}

}  // namespace hb::fence
