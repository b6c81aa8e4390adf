#include "tests/sim/sim_kernel.hpp"

namespace hb::sim {

using resource::Operation;
using resource::OperationDone;

SimKernel::SimKernel(World& world, const ClusterConfig& config, std::string who, Changed changed,
                     LeftAlone left_alone)
    : world_(world),
      config_(config),
      who_(std::move(who)),
      changed_(std::move(changed)),
      left_alone_(std::move(left_alone)),
      address_changed_(config.groups.size()),
      address_call_ends_(config.groups.size(), WorldTime(-24h)),
      faults_(config.groups.size()),
      bad_call_(config.groups.size(), WorldTime(-24h)),
      bad_status_(config.groups.size(), WorldTime(-24h)) {
    for (const GroupSpec& group : config.groups) {
        up_.emplace_back(group.resources, false);
        deaths_.emplace_back(group.resources, WorldTime(-24h));
    }
}

bool SimKernel::any_up(std::size_t group) const {
    return std::ranges::any_of(up_.at(group), [](bool up) { return up; });
}
bool SimKernel::all_up(std::size_t group) const {
    return std::ranges::all_of(up_.at(group), [](bool up) { return up; });
}
bool SimKernel::address_up(std::size_t group) const {
    return config_.groups.at(group).has_address && up_.at(group).front();
}
bool SimKernel::answers_for(const IpAddress& address) const {
    for (std::size_t g = 0; g < up_.size(); g++)
        if (address_up(g) && config_.groups[g].address == address) return true;
    return false;
}
bool SimKernel::start_under_way(std::size_t group) const {
    return std::ranges::any_of(calls_, [&](const Call& c) {
        return c.group == group && c.operation == Operation::kStart && c.effective;
    });
}
bool SimKernel::change_under_way(std::size_t group) const {
    return std::ranges::any_of(calls_, [&](const Call& c) {
        return c.group == group && c.operation != Operation::kStatus && !c.is_early &&
               !c.is_abandoned;
    });
}
bool SimKernel::any_fault() const {
    return std::ranges::any_of(faults_, [](const AgentFaults& f) { return f.any(); });
}

void SimKernel::set(std::size_t group, std::size_t resource, bool up) {
    if (up_.at(group).at(resource) == up) return;
    up_[group][resource] = up;
    if (!up) adopted_.erase({group, resource});
    const bool address = config_.groups[group].has_address && resource == 0;
    if (address) address_changed_[group] = world_.now();
    world_.say(who_, "{} of group {} is {}", address ? "address" : "service",
               config_.groups[group].name, up ? "up" : "down");
    changed_(group);
}

SimKernel::Call* SimKernel::find(std::uint64_t number) {
    for (Call& c : calls_)
        if (c.number == number) return &c;
    return nullptr;
}

void SimKernel::run(const resource::RunOperation& operation, Done done) {
    const std::size_t group = config_.group_index(operation.group);
    Prng& prng = world_.prng();
    const AgentTimes& times = config_.agents;
    Call call{.number = next_call_++,
              .group = group,
              .resource = operation.resource,
              .operation = operation.operation,
              .effective = true,
              .result = {.id = operation.id, .outcome = OperationDone::Outcome::kOk},
              .done = std::move(done),
              .is_early = operation.is_early,
              .is_retry = operation.is_retry};
    if (operation.is_early) {  // one request to the kernel, whatever ails the agents
        plan(call.number, 100us, 200us);
        return calls_.push_back(std::move(call));
    }
    // A new hb-resource takes a stray copy for its predecessor's, and holds it from then on.
    if (operation.operation == Operation::kStatus && !operation.of_copy &&
        copies_.erase({group, operation.resource}) > 0) {
        adopted_.emplace(group, operation.resource);
        set(group, operation.resource, true);
    }
    const AgentFaults faults = take_faults(call);
    const Delay& length = operation.operation == Operation::kStart  ? times.start
                          : operation.operation == Operation::kStop ? times.stop
                                                                    : times.status;
    Duration end = length.draw(prng);
    if (operation.operation == Operation::kStatus) {
        call.effective = false;
        if (faults.status_fails) call.result.outcome = OperationDone::Outcome::kFailed;
        if (faults.status_hangs) end = operation.timeout + 1ms;
    } else if ((illness_ == Illness::kAllDisks ||
                (shared_disks_hang() && config_.groups[group].disk)) &&
               operation.resource >= config_.groups[group].first_service()) {
        call.effective = false;
        end = operation.timeout + 1ms;
    } else if (faults.hangs) {
        call.effective = prng.chance(300);
        end = operation.timeout + 1ms;
    } else if (operation.operation == Operation::kStart && faults.start_fails) {
        call.effective = prng.chance(300);
        call.result.outcome = OperationDone::Outcome::kFailed;
    } else if (operation.operation == Operation::kStop && faults.stop_fails &&
               seems_to_run(group, operation.resource)) {
        call.effective = false;
        call.result.outcome = OperationDone::Outcome::kFailed;
    }
    if (end > operation.timeout) {
        end = operation.timeout;
        call.result.outcome = OperationDone::Outcome::kTimeout;
    }
    const bool is_refused_stop = operation.operation == Operation::kStop &&
                                 call.result.outcome != OperationDone::Outcome::kOk;
    // A removal that the kernel refuses is unfinished until a later one succeeds.
    if (operation.resource == 0 && operation.operation != Operation::kStatus)
        address_call_ends_[group] = world_.now() + (is_refused_stop ? 24h : end);
    const Duration effect = prng.between(Duration::zero(), end);
    const std::uint64_t number = call.number;
    if (call.result.outcome != OperationDone::Outcome::kOk) {
        bad_call_[group] = world_.now() + end;
        failed_since_boot_.insert(group);
        if (operation.operation == Operation::kStatus) bad_status_[group] = world_.now() + end;
    }
    calls_.push_back(std::move(call));
    if (operation.operation == Operation::kStart) changed_(group);
    plan(number, effect, end);
}

bool SimKernel::seems_to_run(std::size_t group, std::size_t resource) const {
    return up_[group][resource] || copies_.contains({group, resource}) ||
           (service_hangs(group) && resource == config_.groups[group].first_service());
}

// What is wrong with this call; a fault that repairs itself is used up.
AgentFaults SimKernel::take_faults(const Call& call) {
    AgentFaults& all = faults_[call.group];
    if (all.only && *all.only != call.resource) return {};
    const bool status = call.operation == Operation::kStatus;
    const bool hit = status
                         ? all.status_fails || all.status_hangs
                         : all.hangs || (call.operation == Operation::kStart && all.start_fails) ||
                               (call.operation == Operation::kStop && all.stop_fails);
    const AgentFaults now = all;
    if (hit && all.times && --*all.times == 0) all = {};
    return hit ? now : AgentFaults{};
}

// Time goes on while a host is frozen; its agents do not.
void SimKernel::later(Duration delay, std::function<void()> what) {
    world_.after(delay, [this, boot = boot_, what = std::move(what)]() mutable {
        if (boot != boot_) return;
        if (frozen_)
            when_thawed_.push_back(std::move(what));
        else
            what();
    });
}

void SimKernel::plan(std::uint64_t number, Duration effect, Duration end) {
    later(effect, [this, number] { take_effect(number); });
    later(end, [this, number] { finish(number); });
}

void SimKernel::take_effect(std::uint64_t number) {
    Call* call = find(number);
    if (call == nullptr || !call->effective) return;
    call->effective = false;
    copies_.erase({call->group, call->resource});
    if (call->resource == config_.groups[call->group].first_service()) hanging_.erase(call->group);
    set(call->group, call->resource, call->operation == Operation::kStart);
}

void SimKernel::finish(std::uint64_t number) {
    Call* found = find(number);
    if (found == nullptr) return;
    take_effect(number);
    Call call = std::move(*found);
    std::erase_if(calls_, [&](const Call& c) { return c.number == number; });
    const bool says_nothing = config_.agents.have_no_status &&
                              call.resource >= config_.groups[call.group].first_service();
    if (call.operation == Operation::kStatus && call.result.outcome == OperationDone::Outcome::kOk)
        call.result.outcome = seems_to_run(call.group, call.resource) && !says_nothing
                                  ? OperationDone::Outcome::kRunning
                                  : OperationDone::Outcome::kNotRunning;
    if (call.result.outcome == OperationDone::Outcome::kNotRunning && !says_nothing &&
        !config_.drop_world.t10_shows)
        call.result.hint = OperationDone::Hint::kSaidStopped;
    if (call.operation == Operation::kStart && faults_[call.group].ends_at_once &&
        call.resource + 1 == up_[call.group].size())
        dies(call.group, call.resource);
    changed_(call.group);
    call.done(call.result);
}

void SimKernel::end_start(std::uint64_t id) {
    for (Call& call : calls_) {
        if (call.result.id != id || call.operation != Operation::kStart) continue;
        world_.say(who_, "the start of resource {} of group {} is killed", call.resource,
                   config_.groups[call.group].name);
        call.effective = false;
        // systemd itself puts the unit's stop behind the cancelled retry.
        call.is_abandoned = call.is_retry;
        call.result.outcome = OperationDone::Outcome::kTimeout;
        later(Duration::zero(), [this, number = call.number] { finish(number); });
    }
}

void SimKernel::kill_calls() {
    if (!calls_.empty()) world_.say(who_, "{} unfinished agent calls killed", calls_.size());
    calls_.clear();
    for (std::size_t g = 0; g < up_.size(); g++)
        changed_(g);
}

void SimKernel::set_frozen(bool frozen) {
    frozen_ = frozen;
    if (frozen) return;
    std::vector<std::function<void()>> due;
    due.swap(when_thawed_);
    for (auto& what : due)
        later(world_.prng().between(0us, 300us), std::move(what));
}

void SimKernel::clear_faults(bool keep_start_failures) {
    for (AgentFaults& f : faults_)
        f = AgentFaults{.start_fails = f.start_fails && keep_start_failures};
}

void SimKernel::dies(std::size_t group, std::size_t resource) {
    if (frozen_ || !up_.at(group).at(resource)) return;
    world_.say(who_, "resource {} of group {} DIES", resource, config_.groups[group].name);
    deaths_[group][resource] = world_.now();
    set(group, resource, false);
}

void SimKernel::hang_service(std::size_t group) {
    const std::size_t service = config_.groups[group].first_service();
    if (frozen_ || !up_.at(group).at(service)) return;
    hanging_.insert(group);
    dies(group, service);
}

void SimKernel::kill_service(std::size_t group, std::size_t resource) {
    for (Call& call : calls_) {
        if (call.group != group || call.resource != resource) continue;
        call.effective = false;
        call.is_early = true;
    }
    set(group, resource, false);
}

void SimKernel::start_copy(std::size_t group, std::size_t resource) {
    world_.say(who_, "another program STARTS resource {} of group {}", resource,
               config_.groups[group].name);
    copies_.emplace(group, resource);
}

void SimKernel::power_off() {
    copies_.clear();
    hanging_.clear();
    failed_since_boot_.clear();
    boot_++;
    frozen_ = false;
    when_thawed_.clear();
    calls_.clear();
    for (std::size_t g = 0; g < up_.size(); g++)
        for (std::size_t r = 0; r < up_[g].size(); r++)
            if (up_[g][r]) {
                up_[g][r] = false;
                address_changed_[g] = world_.now();
            }
}

void SimKernel::clean_up(std::function<void()> then) {
    kill_calls();
    clean_up_next(0, up_.empty() ? 0 : up_.front().size(), ++clean_ups_, then);
}

void SimKernel::clean_up_next(std::size_t group, std::size_t resources_left, std::uint64_t number,
                              const std::function<void()>& then) {
    if (group >= up_.size()) {
        then();
        return;
    }
    // What cannot be stopped keeps its address: the group is left as it is.
    const bool stuck = faults_[group].stop_fails || faults_[group].hangs;
    if (resources_left == 0 || (stuck && any_up(group)) || (left_alone_ && left_alone_(group))) {
        const std::size_t next = group + 1;
        clean_up_next(next, next < up_.size() ? up_[next].size() : 0, number, then);
        return;
    }
    later(config_.agents.stop.draw(world_.prng()), [this, group, resources_left, number, then] {
        if (number != clean_ups_) return;
        set(group, resources_left - 1, false);
        clean_up_next(group, resources_left - 1, number, then);
    });
}

}  // namespace hb::sim
