// FenceCore: what admins ask, checks of devices, history.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/base/limits.hpp"
#include "daemons/guards/hb-fence/fence_core.hpp"

namespace hb::fence {

namespace {

constexpr std::size_t kTestsAtOnce = 16;

}  // namespace

void FenceCore::remember(NodeId target, bool ok, std::string by, std::string text, MonoTime now) {
    past_.push_front(
        {now, {.target = target, .ok = ok, .by = std::move(by), .text = std::move(text)}});
    if (past_.size() > limits::kFenceRecords) past_.pop_back();
}

void FenceCore::on(const ipc::FenceRequest& in, MonoTime now, Out& out) {
    if (in.kind == ipc::FenceRequestKind::kHistory) {
        ipc::AdminAnswer answer{.id = in.id, .ok = true};
        for (const Past& p : past_) {
            answer.history.push_back(p.record);
            answer.history.back().ago = std::max(now - p.when, Duration::zero());
        }
        out.emplace_back(std::move(answer));
        return;
    }
    if (!in.peer || rank(*in.peer) >= settings_.node_names.size()) {
        out.emplace_back(ipc::AdminAnswer{in.id, false, "no such node", {}});
        return;
    }
    if (*in.peer == settings_.self) {
        out.emplace_back(ipc::AdminAnswer{
            in.id, false, "this node cannot fence itself: run the command on another node", {}});
        return;
    }
    if (in.kind == ipc::FenceRequestKind::kConfirm) return confirm_by_human(in, now, out);

    Test test{.id = in.id, .target = *in.peer};
    for (std::size_t d = 0; d < devices_.size(); d++)
        if (device(d).serves(settings_.self, *in.peer) && !device(d).is_human())
            test.devices.push_back(d);
    if (test.devices.empty() || tests_.size() >= kTestsAtOnce) {
        const std::string why =
            test.devices.empty()
                ? fmt::format("{} has no fence device that can be tested", name_of(*in.peer))
                : std::string("too many fence tests are already running");
        out.emplace_back(ipc::AdminAnswer{in.id, false, why, {}});
        return;
    }
    tests_.push_back(std::move(test));
}

// hb-resource has made sure that the node is not heard.
void FenceCore::confirm_by_human(const ipc::FenceRequest& in, MonoTime now, Out& out) {
    const std::string& node = name_of(*in.peer);
    const auto job = jobs_.find(*in.peer);
    if (job == jobs_.end() || job->second.wish.generation != in.generation) {
        out.emplace_back(ipc::AdminAnswer{
            in.id, false, fmt::format("this node is not waiting for {} to be fenced", node), {}});
        return;
    }
    if (job->second.stage != Stage::kConfirmed) {
        job->second.witnesses.clear();
        confirmed(job->second, fmt::format("a human, {}", in.who), now, out);
    }
    out.emplace_back(ipc::AdminAnswer{
        in.id, true, fmt::format("the cluster now treats {} as switched off", node), {}});
}

void FenceCore::call_of_test(const Call& call, const CallDone& done, Out& out) {
    const auto test = std::ranges::find(tests_, *call.test, &Test::id);
    if (test == tests_.end()) return;
    const bool is_off = done.outcome == Outcome::kOff;
    const auto heard = heard_.find(test->target);
    const bool is_lie = is_off && heard != heard_.end() && heard->second == call.generation;
    test->ok = test->ok && done.outcome != Outcome::kFailed && !is_lie;
    std::string said = done.outcome == Outcome::kFailed ? done.text : is_off ? "off" : "on";
    // The agent may not have run at all, and its last words then show why.
    if (is_off && done.is_code_only) said += fmt::format(" ({})", done.text);
    if (is_lie)
        said += fmt::format(
            ", although {} is sending heartbeats. Does its line in ha.cf name "
            "another machine?",
            name_of(test->target));
    test->text +=
        fmt::format("{}{}: {}", test->text.empty() ? "" : "; ", device(call.device).type, said);
    // The admin's word that the device was repaired, since only a real fencing could show it.
    if (done.outcome == Outcome::kDone) devices_[call.device].took = {};
    tell_trouble(out);
    test->devices.erase(test->devices.begin());
    test->under_way = false;
    if (!test->devices.empty()) return;
    out.emplace_back(ipc::AdminAnswer{test->id, test->ok, test->text, {}});
    tests_.erase(test);
}

// ---- checks

void FenceCore::check_soon(std::size_t d, MonoTime when) {
    const bool is_ours = std::ranges::any_of(device(d).targets, [&](const auto& target) {
        return device(d).serves(settings_.self, target.node);
    });
    if (settings_.fencing.check != Duration::zero() && is_ours && !device(d).is_human())
        devices_[d].check_at = std::min(devices_[d].check_at, when);
}

// A node that has started again may be another machine by now.
void FenceCore::take_heard(const std::vector<ipc::HeardNode>& heard, MonoTime now) {
    const std::map<NodeId, std::uint64_t> before = std::exchange(heard_, {});
    for (const ipc::HeardNode& node : heard) {
        heard_[node.peer] = node.generation;
        if (before.contains(node.peer) && before.at(node.peer) == node.generation) continue;
        for (std::size_t d = 0; d < devices_.size(); d++)
            if (device(d).serves(settings_.self, node.peer))
                check_soon(d, now + settings_.first_check);
    }
}

// G14. Without a node that is heard, the device only has to answer.
void FenceCore::begin_check(std::size_t index, Out& out) {
    Device& d = devices_[index];
    d.check_at = kForever;
    if (d.unchecked.empty()) {
        d.has_said_off = false;
        for (const auto& [node, generation] : heard_)
            if (device(index).serves(settings_.self, node)) d.unchecked.push_back(node);
    }
    const auto target = d.unchecked.empty() ? std::nullopt : std::optional(d.unchecked.back());
    std::optional<std::uint64_t> call;
    run(index, target ? AgentAction::kStatus : AgentAction::kMonitor, target, std::nullopt, call,
        out);
    calls_.at(call.value_or(0)).is_check = true;
}

void FenceCore::call_of_check(const Call& call, const CallDone& done, MonoTime now, Out& out) {
    Device& d = devices_[call.device];
    const Duration soon = std::min<Duration>(settings_.fencing.check, settings_.longest_pause);
    const bool good = done.outcome != Outcome::kFailed;
    if (call.abandoned || !good) d.unchecked.clear();
    if (call.abandoned) return check_soon(call.device, now + soon);
    if (!d.unchecked.empty()) d.unchecked.pop_back();
    d.has_said_off = d.has_said_off || done.outcome == Outcome::kOff;
    if (!d.unchecked.empty()) return check_soon(call.device, now);
    check_soon(call.device, now + (good && !d.has_said_off ? settings_.fencing.check : soon));
    const std::string& type = device(call.device).type;
    std::string nodes;
    for (const config::FenceTarget& t : device(call.device).targets)
        nodes += (nodes.empty() ? "" : ", ") + name_of(t.node);
    const std::string trouble =
        good ? std::string() : fmt::format("{} for {} ({})", type, nodes, done.text);
    const bool news = trouble.empty() != d.trouble.empty();
    if (news && !good)
        out.emplace_back(
            Event{"device-not-operational",
                  Level::kError,
                  fmt::format("STONITH device {} (for {}) not operational! Its check failed: {}",
                              type, nodes, done.text),
                  {{"HB_REASON", done.text}}});
    if (good && (news || !d.checked))
        out.emplace_back(Event{"device-operational",
                               Level::kInfo,
                               fmt::format("STONITH device {} (for {}) is responding", type, nodes),
                               {}});
    d.checked = true;
    d.trouble = trouble;
    tell_trouble(out);
}

bool FenceCore::may_race_with(NodeId peer) const {
    return !has_arbiter_ &&
           std::ranges::any_of(settings_.fencing.devices, [&](const config::FenceDevice& d) {
               return d.serves(peer, settings_.self) && !d.is_human();
           });
}

// G16: a node gives a silent peer `fence_delay`, and counts on `fence_timeout` for one that
// answers.
std::string FenceCore::slowness_of(std::size_t index) const {
    const Device& d = devices_[index];
    std::vector<std::string_view> exceeded;
    if (d.took >= settings_.fencing.timeout) exceeded.emplace_back("fence_timeout");
    if (d.took > settings_.fencing.delay && may_race_with(d.switched_off))
        exceeded.emplace_back("fence_delay");
    if (exceeded.empty()) return {};
    return fmt::format("{} needed about {} to switch {} off, which is longer than {}",
                       device(index).type,
                       hb::to_string(std::chrono::ceil<std::chrono::seconds>(d.took)),
                       name_of(d.switched_off), fmt::join(exceeded, " and "));
}

void FenceCore::note_duration(std::size_t d, NodeId target, Duration took, Out& out) {
    devices_[d].took = took;
    devices_[d].switched_off = target;
    if (const std::string slowness = slowness_of(d); !slowness.empty())
        out.emplace_back(Event{
            "device-slow",
            Level::kWarn,
            fmt::format("fence device {}. Raise that, or two nodes could switch each other off",
                        slowness),
            {{"HB_NODE", name_of(target)}}});
    tell_trouble(out);
}

void FenceCore::tell_trouble(Out& out) {
    ipc::FenceDeviceTrouble all;
    const auto add = [&all](const std::string& text) {
        if (!text.empty()) all.text += (all.text.empty() ? "" : "; ") + text;
    };
    for (const Device& d : devices_)
        add(d.trouble);
    const bool all_answer = all.text.empty();
    for (std::size_t d = 0; d < devices_.size(); d++)
        add(slowness_of(d));
    all.is_only_slow = all_answer && !all.text.empty();
    if (all == trouble_) return;
    trouble_ = std::move(all);
    out.emplace_back(trouble_);
}

}  // namespace hb::fence
