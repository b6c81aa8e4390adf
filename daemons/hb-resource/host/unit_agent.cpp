#include "daemons/hb-resource/host/unit_agent.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <set>
#include <utility>

#include "common/base/assert.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/groups/unit_rules.hpp"
#include "daemons/hb-resource/host/shutdown_hold.hpp"

namespace hb::resource {

using Outcome = OperationDone::Outcome;

namespace {

constexpr const char* kSystemd = "org.freedesktop.systemd1";
constexpr const char* kManagerPath = "/org/freedesktop/systemd1";
constexpr const char* kManager = "org.freedesktop.systemd1.Manager";
constexpr const char* kUnit = "org.freedesktop.systemd1.Unit";
constexpr const char* kService = "org.freedesktop.systemd1.Service";
constexpr const char* kProperties = "org.freedesktop.DBus.Properties";

// systemctl of root uses it, too: it needs no dbus-daemon.
constexpr const char* kPrivateSocket = "/run/systemd/private";
constexpr Duration kConnectPause = 200ms;
constexpr Duration kIdlePause = 10s;  // the same, while no operation waits
constexpr Duration kLookAtStops = 250ms;

struct UnrefSlot {
    void operator()(sd_bus_slot* slot) const noexcept { sd_bus_slot_unref(slot); }
};
using Slot = std::unique_ptr<sd_bus_slot, UnrefSlot>;

std::string error_text(sd_bus_message* message) {
    const sd_bus_error* error = sd_bus_message_get_error(message);
    if (error == nullptr) return {};
    return error->message != nullptr ? error->message : error->name;
}

// Nothing was said of the unit: systemd is away, or is being started again.
bool is_away(sd_bus_message* message) {
    const sd_bus_error* error = sd_bus_message_get_error(message);
    return sd_bus_error_has_name(error, SD_BUS_ERROR_NO_REPLY) > 0 ||
           sd_bus_error_has_name(error, SD_BUS_ERROR_DISCONNECTED) > 0 ||
           sd_bus_error_has_name(error, SD_BUS_ERROR_SERVICE_UNKNOWN) > 0 ||
           sd_bus_error_has_name(error, SD_BUS_ERROR_NAME_HAS_NO_OWNER) > 0;
}

struct PropertyName {
    const char* interface;
    const char* name;  // null: all of them
};

PropertyName property_name(UnitProperty property) {
    switch (property) {
        case UnitProperty::kActive:
            return {kUnit, "ActiveState"};
        case UnitProperty::kSub:
            return {kUnit, "SubState"};
        case UnitProperty::kCondition:
            return {kUnit, "ConditionResult"};
        case UnitProperty::kRestarts:
            return {kService, "NRestarts"};
        case UnitProperty::kJob:
            return {kUnit, nullptr};
        case UnitProperty::kResult:
            return {kService, "Result"};
    }
    HB_UNREACHABLE();
}

// The state is read again with the job: a job that ends between two questions would leave the
// picture of an inactive unit that nobody is going to start.
void read_state_and_job(sd_bus_message* message, UnitFacts& facts) {
    facts.has_job = false;
    if (sd_bus_message_enter_container(message, 'a', "{sv}") <= 0) return;
    while (sd_bus_message_enter_container(message, 'e', "sv") > 0) {
        const char* name = nullptr;
        const char* text = nullptr;
        std::uint32_t job = 0;
        if (sd_bus_message_read(message, "s", &name) < 0) return;
        if (std::strcmp(name, "ActiveState") == 0) {
            if (sd_bus_message_read(message, "v", "s", &text) < 0) return;
            facts.active = text;
        } else if (std::strcmp(name, "LoadState") == 0) {
            if (sd_bus_message_read(message, "v", "s", &text) < 0) return;
            facts.load = text;
        } else if (std::strcmp(name, "Job") == 0) {
            if (sd_bus_message_read(message, "v", "(uo)", &job, &text) < 0) return;
            facts.has_job = job != 0;
        } else if (sd_bus_message_skip(message, "v") < 0) {
            return;
        }
        if (sd_bus_message_exit_container(message) < 0) return;
    }
}

// Returns the Result that a signal PropertiesChanged has for a service, or null.
const char* changed_result(sd_bus_message* signal) {
    const char* text = nullptr;
    if (sd_bus_message_read(signal, "s", &text) <= 0 || std::strcmp(text, kService) != 0 ||
        sd_bus_message_enter_container(signal, 'a', "{sv}") <= 0)
        return nullptr;
    while (sd_bus_message_enter_container(signal, 'e', "sv") > 0 &&
           sd_bus_message_read(signal, "s", &text) > 0) {
        if (std::strcmp(text, "Result") == 0)
            return sd_bus_message_read(signal, "v", "s", &text) > 0 ? text : nullptr;
        if (sd_bus_message_skip(signal, "v") < 0 || sd_bus_message_exit_container(signal) < 0)
            break;
    }
    return nullptr;
}

// What cannot be read is taken to be harmless, but for the state itself.
bool read_property(sd_bus_message* message, UnitProperty property, UnitFacts& facts) {
    const char* text = nullptr;
    int truth = 1;
    std::uint32_t number = 0;
    const bool is_error = sd_bus_message_is_method_error(message, nullptr) > 0;
    switch (property) {
        case UnitProperty::kActive:
            if (is_error || sd_bus_message_read(message, "v", "s", &text) < 0) return false;
            facts.active = text;
            return true;
        case UnitProperty::kSub:
            if (!is_error) (void)sd_bus_message_read(message, "v", "s", &text);
            facts.sub = text == nullptr ? "" : text;
            return true;
        case UnitProperty::kCondition:
            if (!is_error) (void)sd_bus_message_read(message, "v", "b", &truth);
            facts.condition = truth != 0;
            return true;
        case UnitProperty::kRestarts:
            if (!is_error) (void)sd_bus_message_read(message, "v", "u", &number);
            facts.restarts = number;
            return true;
        case UnitProperty::kJob:
            facts.has_job = false;
            if (!is_error) read_state_and_job(message, facts);
            return true;
        case UnitProperty::kResult:
            if (!is_error) (void)sd_bus_message_read(message, "v", "s", &text);
            facts.result = text == nullptr ? "" : text;
            return true;
    }
    HB_UNREACHABLE();
}

}  // namespace

struct UnitAgent::Call {
    UnitAgent* agent = nullptr;
    UnitOperation operation;
    MonoTime deadline{};
    std::string job;   // of systemd, once it has one
    std::string path;  // of the unit, once its state is asked
    UnitFacts facts;
    std::optional<UnitProperty> asked;
    std::uint32_t restarted = 0;  // by systemd after a failure, since it was last asked
    bool waits = false;           // for systemd, to begin again
    bool is_said = false;         // that it begins
    bool asks_for_jobs = false;
    Slot slot;  // of the question that is out

    [[nodiscard]] bool is_answered() const { return deadline == kForever; }
    [[nodiscard]] UnitQuestion question() const {
        if (operation.operation == Operation::kStart) return UnitQuestion::kAfterStart;
        return operation.interval == Duration::zero() ? UnitQuestion::kProbe
                                                      : UnitQuestion::kMonitor;
    }
};

struct UnitAgent::Watched {
    UnitAgent* agent = nullptr;
    std::set<std::pair<GroupName, std::string>> resources;  // groups and their words for it
    Slot slot;
    CrashCount crashes = {};
    std::string path = {};
    Slot limit_slot = {};
    bool has_time_limit = false;  // RuntimeMaxSec=

    void ask_for_time_limit() {
        const auto on_limit = [](sd_bus_message* message, void* self, sd_bus_error*) {
            std::uint64_t limit = 0;
            if (sd_bus_message_get_error(message) == nullptr &&
                sd_bus_message_read(message, "v", "t", &limit) > 0)
                static_cast<Watched*>(self)->has_time_limit = limit != UINT64_MAX;
            return 1;
        };
        sd_bus_slot* asked = nullptr;
        sd_bus_call_method_async(agent->bus_.get(), &asked, kSystemd, path.c_str(), kProperties,
                                 "Get", on_limit, this, "ss", kService, "RuntimeMaxUSec");
        limit_slot.reset(asked);
    }

    // systemd calls it a timeout when it ends a worker at the age that its unit asks for.
    [[nodiscard]] std::string meaning_of(const std::string& result) const {
        return has_time_limit && result == "timeout" ? "success" : result;
    }

    void tell_of_change() const {
        if (!agent->callbacks_.on_change) return;
        for (const auto& [group, word] : resources)
            agent->callbacks_.on_change(group, word);
    }
};

struct UnitAgent::PrimaryName {
    std::string name;
    Slot slot;
};

UnitAgent::UnitAgent(runtime::EventLoop& loop, Callbacks callbacks)
    : loop_(loop),
      callbacks_(std::move(callbacks)),
      readable_(loop, [this](runtime::Readiness) noexcept { process(); }),
      bus_timer_(loop, [this]() noexcept { process(); }),
      connect_again_(loop, [this]() noexcept { begin_all(); }),
      deadline_(loop, [this]() noexcept { deadlines(); }),
      stops_timer_(loop, [this]() noexcept { look_at_stops(); }),
      deliver_(loop, [this]() noexcept { deliver(); }) {}

UnitAgent::~UnitAgent() {
    calls_.clear();
    watched_.clear();
}

void UnitAgent::CloseBus::operator()(sd_bus* bus) const noexcept {
    sd_bus_close(bus);
    sd_bus_unref(bus);
}

void UnitAgent::run(UnitOperation operation) {
    const std::uint64_t id = operation.id;
    auto made = std::make_unique<Call>();
    made->agent = this;
    made->deadline = runtime::now() + operation.timeout;
    made->operation = std::move(operation);
    const auto [at, fresh] = calls_.emplace(id, std::move(made));
    HB_ASSERT(fresh);
    arm_deadline();
    if (!bus_ && !connect()) {
        at->second->waits = true;
        return connect_again_.arm(runtime::now() + kConnectPause);
    }
    begin(*at->second);
    watch();
}

void UnitAgent::cancel(std::uint64_t id) {
    const auto found = calls_.find(id);
    if (found == calls_.end() || found->second->operation.operation != Operation::kStart) return;
    finish(id, Outcome::kUnknown, "the operation was cancelled");
}

void UnitAgent::follow_jobs(std::multimap<std::string, GroupName> units) {
    followed_ = std::move(units);
    if (!followed_.empty() && !bus_) connect_again_.arm(runtime::now());
    for (const auto& [unit, group] : followed_)
        if (!primary_names_.contains(unit)) ask_primary_name(unit);
    watch();
}

std::string UnitAgent::fault_of(const std::string& unit) const {
    const auto found = faults_.find(unit);
    return found == faults_.end() ? std::string() : found->second;
}

// ---- the bus

bool UnitAgent::connect() {
    sd_bus* bus = nullptr;
    int rc = -ENOENT;
    // Who names a bus means that one.
    if (::getenv("DBUS_SYSTEM_BUS_ADDRESS") == nullptr && ::access(kPrivateSocket, F_OK) == 0) {
        rc = sd_bus_new(&bus);
        if (rc >= 0)
            rc = sd_bus_set_address(bus, fmt::format("unix:path={}", kPrivateSocket).c_str());
        if (rc >= 0) rc = sd_bus_start(bus);
        if (rc < 0) bus = sd_bus_unref(bus);
    }
    if (rc < 0) rc = sd_bus_open_system(&bus);
    if (rc >= 0) {
        bus_.reset(bus);
        rc = sd_bus_match_signal_async(
            bus, nullptr, nullptr, kManagerPath, kManager, "JobRemoved",
            [](sd_bus_message* m, void* self, sd_bus_error* e) { return on_signal(m, self, e); },
            nullptr, this);
    }
    if (rc >= 0)
        rc = sd_bus_match_signal_async(
            bus, nullptr, nullptr, kManagerPath, kManager, "Reloading",
            [](sd_bus_message* m, void* self, sd_bus_error* e) { return on_reloading(m, self, e); },
            nullptr, this);
    // Without it systemd sends no signals to others than its own tools.
    if (rc >= 0)
        rc = sd_bus_call_method_async(bus, nullptr, kSystemd, kManagerPath, kManager, "Subscribe",
                                      nullptr, nullptr, "");
    if (rc < 0) {
        problem_ = std::strerror(-rc);
        bus_.reset();
        return false;
    }
    for (const auto& [unit, group] : followed_)
        ask_primary_name(unit);
    return true;
}

void UnitAgent::disconnect(const std::string& problem) {
    readable_.cancel();
    bus_timer_.disarm();
    for (auto& [id, call] : calls_) {
        call->slot.reset();
        call->waits = true;
    }
    watched_.clear();
    primary_names_.clear();
    bus_.reset();
    problem_ = problem;
    connect_again_.arm(runtime::now() + kConnectPause);
}

// What was under way begins again: to start or stop a unit twice is to do it once.
void UnitAgent::begin_all() noexcept {
    const auto begins = [](const auto& each) {
        return each.second->waits && !each.second->is_answered();
    };
    const bool is_urgent = std::ranges::any_of(calls_, begins);
    if (!is_urgent && followed_.empty()) return;
    if (!bus_ && !connect())
        return connect_again_.arm(runtime::now() + (is_urgent ? kConnectPause : kIdlePause));
    for (auto& each : calls_)
        if (begins(each)) begin(*each.second);
    watch();
}

void UnitAgent::process() noexcept {
    while (bus_) {
        const int rc = sd_bus_process(bus_.get(), nullptr);
        if (rc < 0) {
            disconnect(fmt::format("the connection to systemd was lost: {}", std::strerror(-rc)));
            return;
        }
        if (rc == 0) break;
    }
    watch();
}

void UnitAgent::watch() noexcept {
    if (!bus_) return;
    const int events = sd_bus_get_events(bus_.get());
    const int fd = sd_bus_get_fd(bus_.get());
    std::uint64_t wake = 0;
    if (events < 0 || fd < 0 || sd_bus_get_timeout(bus_.get(), &wake) < 0) {
        disconnect("the connection to systemd was lost");
        return;
    }
    readable_.watch(fd,
                    (events & POLLOUT) != 0 ? runtime::Interest::kBoth : runtime::Interest::kRead);
    // Its clock is not ours: ready now, at some time (look again in a while), or never.
    constexpr Duration kLook = 1s;
    if (wake == 0)
        bus_timer_.arm(runtime::now());
    else if (wake == UINT64_MAX)
        bus_timer_.disarm();
    else
        bus_timer_.arm(runtime::now() + kLook);
}

// ---- one operation

void UnitAgent::sent(Call& call, int result, sd_bus_slot* slot) {
    if (result >= 0)
        call.slot.reset(slot);
    else if (result == -ENOTCONN || result == -ECONNRESET || result == -EPIPE)
        disconnect(std::strerror(-result));
    else
        finish(call.operation.id, Outcome::kFailed, std::strerror(-result));
}

void UnitAgent::refused(Call& call, sd_bus_message* message) {
    if (!is_away(message)) return finish(call.operation.id, Outcome::kFailed, error_text(message));
    problem_ = error_text(message);
    call.waits = true;
    connect_again_.arm(std::min(connect_again_.armed(), runtime::now() + kConnectPause));
}

void UnitAgent::begin(Call& call) {
    if (!bus_) return;  // lost meanwhile: it waits
    call.waits = call.asks_for_jobs = false;
    call.job.clear();
    call.path.clear();
    call.facts = {};
    if (call.operation.operation == Operation::kStatus) return ask_state(call);
    const bool start = call.operation.operation == Operation::kStart;
    if (!std::exchange(call.is_said, true))
        say(call, Level::kInfo, "unit-job",
            fmt::format("{} {}", start ? "Starting unit" : "Stopping unit", call.operation.unit));
    if (start)
        sd_bus_call_method_async(bus_.get(), nullptr, kSystemd, kManagerPath, kManager,
                                 "ResetFailedUnit", nullptr, nullptr, "s",
                                 call.operation.unit.c_str());
    else
        release_hold(bus_.get(), call.operation.unit);
    if (!start && stops_timer_.armed() == kForever) stops_timer_.arm(runtime::now() + kLookAtStops);
    sd_bus_slot* slot = nullptr;
    const int rc = sd_bus_call_method_async(
        bus_.get(), &slot, kSystemd, kManagerPath, kManager, start ? "StartUnit" : "StopUnit",
        [](sd_bus_message* m, void* c, sd_bus_error* e) { return on_job(m, c, e); }, &call, "ss",
        call.operation.unit.c_str(), "replace");
    sent(call, rc, slot);
}

// At shutdown, a stop may wait for a hold, which waits for the suite.
void UnitAgent::look_at_stops() noexcept {
    for (auto& [id, call] : calls_) {
        if (!bus_ || call->operation.operation != Operation::kStop || call->is_answered()) continue;
        stops_timer_.arm(runtime::now() + kLookAtStops);
        if (call->job.empty() || call->asks_for_jobs) continue;
        const auto on_jobs = [](sd_bus_message* jobs, void* data, sd_bus_error*) {
            Call& stop = *static_cast<Call*>(data);
            stop.asks_for_jobs = false;
            clear_way_for_stop(jobs, stop.operation.unit);
            return 1;
        };
        sd_bus_slot* slot = nullptr;
        call->asks_for_jobs =
            sd_bus_call_method_async(bus_.get(), &slot, kSystemd, kManagerPath, kManager,
                                     "ListJobs", on_jobs, call.get(), "") >= 0;
        call->slot.reset(slot);
    }
    watch();
}

int UnitAgent::on_job(sd_bus_message* message, void* data, void*) noexcept {
    Call& call = *static_cast<Call*>(data);
    UnitAgent& self = *call.agent;
    const char* job = nullptr;
    if (sd_bus_message_is_method_error(message, nullptr) > 0) {
        // A unit that is not even loaded is stopped.
        const bool is_gone =
            sd_bus_message_is_method_error(message, "org.freedesktop.systemd1.NoSuchUnit") > 0;
        if (is_gone && call.operation.operation == Operation::kStop)
            self.finish(call.operation.id, Outcome::kNotRunning, "");
        else
            self.refused(call, message);
    } else if (sd_bus_message_read(message, "o", &job) < 0) {
        self.finish(call.operation.id, Outcome::kFailed,
                    "the reply from systemd does not contain a job ID");
    } else {
        self.problem_.clear();
        call.job = job;
    }
    return 1;
}

int UnitAgent::on_signal(sd_bus_message* message, void* data, void*) noexcept {
    std::uint32_t number = 0;
    const char* job = nullptr;
    const char* unit = nullptr;
    const char* result = nullptr;
    if (sd_bus_message_read(message, "uoss", &number, &job, &unit, &result) < 0) return 0;
    static_cast<UnitAgent*>(data)->job_removed(job, unit, result);
    return 0;
}

// systemd forgets an inactive unit, and so sends no signal when that unit is masked or removed.
int UnitAgent::on_reloading(sd_bus_message* message, void* data, void*) noexcept {
    int begins = 0;
    if (sd_bus_message_read(message, "b", &begins) < 0 || begins != 0) return 0;
    UnitAgent& self = *static_cast<UnitAgent*>(data);
    for (const auto& [unit, primary] : self.primary_names_)
        self.ask_primary_name(unit);
    for (const auto& [unit, watched] : self.watched_) {
        watched->ask_for_time_limit();
        watched->tell_of_change();
    }
    return 0;
}

// systemd reports a job under the unit's primary name, which an alias such as mysql.service is not.
void UnitAgent::ask_primary_name(const std::string& unit) {
    char* path = nullptr;
    if (!bus_ || sd_bus_path_encode("/org/freedesktop/systemd1/unit", unit.c_str(), &path) < 0)
        return;
    const std::unique_ptr<char, decltype(&std::free)> owned(path, &std::free);
    const auto on_name = [](sd_bus_message* message, void* data, sd_bus_error*) {
        const char* name = nullptr;
        if (sd_bus_message_get_error(message) == nullptr &&
            sd_bus_message_read(message, "v", "s", &name) > 0)
            static_cast<PrimaryName*>(data)->name = name;
        return 1;
    };
    auto& primary = primary_names_[unit];
    if (!primary) primary = std::make_unique<PrimaryName>();
    sd_bus_slot* slot = nullptr;
    sd_bus_call_method_async(bus_.get(), &slot, kSystemd, path, kProperties, "Get", on_name,
                             primary.get(), "ss", kUnit, "Id");
    primary->slot.reset(slot);
}

bool UnitAgent::is_name_of(const std::string& unit, const std::string& primary) const {
    const auto found = primary_names_.find(unit);
    return unit == primary || (found != primary_names_.end() && found->second->name == primary);
}

// Several operations may have been given the same job.
void UnitAgent::job_removed(const std::string& job, const std::string& unit,
                            const std::string& result) {
    std::vector<std::uint64_t> ids;
    for (const auto& [id, call] : calls_)
        if (call->job == job && !call->is_answered()) ids.push_back(id);
    std::vector<GroupName> groups;
    for (const auto& [name, watched] : watched_)
        if (ids.empty() && is_name_of(name, unit))
            for (const auto& [group, word] : watched->resources)
                groups.push_back(group);
    for (const auto& [name, group] : followed_)
        if (is_name_of(name, unit)) groups.push_back(group);
    if (result == "done" && callbacks_.on_foreign_job)
        for (const GroupName& group : groups)
            callbacks_.on_foreign_job(group);
    for (const std::uint64_t id : ids) {
        Call& call = *calls_.at(id);
        const bool is_stop = call.operation.operation == Operation::kStop;
        if (result == "done" && !is_stop)
            ask_state(call);  // "done" is also a start that was skipped
        else if (result == "done" || (result == "skipped" && is_stop))
            finish(id, Outcome::kOk, "");
        else
            finish(
                id, Outcome::kFailed,
                with_journal_of(call.operation.unit,
                                fmt::format("the systemd job ended with the result '{}'", result)));
    }
}

void UnitAgent::ask_state(Call& call) {
    if (!bus_) return;
    call.job.clear();
    sd_bus_slot* slot = nullptr;
    const int rc = sd_bus_call_method_async(
        bus_.get(), &slot, kSystemd, kManagerPath, kManager, "LoadUnit",
        [](sd_bus_message* m, void* c, sd_bus_error* e) { return on_unit(m, c, e); }, &call, "s",
        call.operation.unit.c_str());
    sent(call, rc, slot);
}

int UnitAgent::on_unit(sd_bus_message* message, void* data, void*) noexcept {
    Call& call = *static_cast<Call*>(data);
    const char* path = nullptr;
    if (sd_bus_message_is_method_error(message, nullptr) > 0 ||
        sd_bus_message_read(message, "o", &path) < 0) {
        call.agent->refused(call, message);
        return 1;
    }
    call.agent->problem_.clear();
    call.path = path;
    call.agent->watch_unit(call);
    call.agent->ask_property(call);
    return 1;
}

void UnitAgent::watch_unit(const Call& call) {
    auto& watched = watched_[call.operation.unit];
    if (!watched) watched = std::make_unique<Watched>(Watched{.agent = this});
    watched->resources.emplace(call.operation.group, call.operation.word);
    if (watched->slot) return;
    hold_at_shutdown(bus_.get(), call.operation.unit);
    ask_primary_name(call.operation.unit);
    watched->path = call.path;
    watched->ask_for_time_limit();
    sd_bus_slot* slot = nullptr;
    // Where that fails, its state is still asked from time to time.
    if (sd_bus_match_signal_async(
            bus_.get(), &slot, nullptr, call.path.c_str(), kProperties, "PropertiesChanged",
            [](sd_bus_message* m, void* w, sd_bus_error* e) { return on_changed(m, w, e); },
            nullptr, watched.get()) >= 0)
        watched->slot.reset(slot);
}

int UnitAgent::on_changed(sd_bus_message* message, void* data, void*) noexcept {
    Watched& watched = *static_cast<Watched*>(data);
    if (const char* const result = changed_result(message))
        watched.crashes.heard_result(watched.meaning_of(result));
    watched.tell_of_change();
    return 0;
}

void UnitAgent::ask_property(Call& call) {
    call.asked =
        next_property(call.question(), call.facts, call.operation.unit.ends_with(".service"));
    if (!call.asked) return answer(call);
    const PropertyName property = property_name(*call.asked);
    const bool all = property.name == nullptr;
    sd_bus_slot* slot = nullptr;
    const int rc = sd_bus_call_method_async(
        bus_.get(), &slot, kSystemd, call.path.c_str(), kProperties, all ? "GetAll" : "Get",
        [](sd_bus_message* m, void* c, sd_bus_error* e) { return on_property(m, c, e); }, &call,
        all ? "s" : "ss", property.interface, property.name);
    sent(call, rc, slot);
}

int UnitAgent::on_property(sd_bus_message* message, void* data, void*) noexcept {
    Call& call = *static_cast<Call*>(data);
    if (is_away(message) || !read_property(message, *call.asked, call.facts))
        call.agent->refused(call, message);
    else
        call.agent->ask_property(call);
    return 1;
}

void UnitAgent::answer(Call& call) {
    Watched& watched = *watched_.at(call.operation.unit);
    if (call.facts.result) call.facts.result = watched.meaning_of(*call.facts.result);
    UnitAnswer said = unit_answer(call.question(), call.operation.unit, call.facts);
    CrashCount& crashes = watched.crashes;
    if (call.question() != UnitQuestion::kMonitor)
        crashes.begin_at(call.facts.restarts);
    else if (call.facts.restarts)
        call.restarted = crashes.take(*call.facts.restarts);
    const std::string fault = load_fault(call.operation.unit, call.facts);
    if (std::exchange(faults_[call.operation.unit], fault) != fault && callbacks_.on_fault)
        callbacks_.on_fault();
    finish(call.operation.id, said.outcome, std::move(said.detail), said.hint);
}

// ---- ends

void UnitAgent::finish(std::uint64_t id, Outcome outcome, std::string detail,
                       OperationDone::Hint hint) {
    const auto found = calls_.find(id);
    if (found == calls_.end() || found->second->is_answered()) return;
    const bool asked = found->second->operation.operation == Operation::kStatus;
    if (!asked && (outcome == Outcome::kFailed || outcome == Outcome::kTimeout))
        say(*found->second, Level::kError, "unit-failed",
            fmt::format("cannot {} the unit {}: {}", to_string(found->second->operation.operation),
                        found->second->operation.unit, detail));
    finished_.push_back({.id = id,
                         .outcome = outcome,
                         .detail = std::move(detail),
                         .restarted = found->second->restarted,
                         .hint = hint});
    found->second->slot.reset();
    found->second->deadline = kForever;
    deliver_.schedule();
}

void UnitAgent::deadlines() noexcept {
    const MonoTime now = runtime::now();
    std::vector<std::uint64_t> late;
    for (const auto& [id, call] : calls_)
        if (call->deadline <= now) late.push_back(id);
    for (const std::uint64_t id : late) {
        const bool is_status = calls_.at(id)->operation.operation == Operation::kStatus;
        // A systemd that is busy, as in a long daemon-reload, says nothing about the unit.
        finish(id, is_status ? Outcome::kUnknown : Outcome::kTimeout,
               !problem_.empty() ? fmt::format("cannot reach systemd: {}", problem_)
               : is_status       ? "systemd did not answer in time"
                                 : "systemd did not finish the job in time");
    }
    arm_deadline();
}

void UnitAgent::arm_deadline() {
    MonoTime next = kForever;
    for (const auto& [id, call] : calls_)
        next = std::min(next, call->deadline);
    deadline_.arm(next);
}

// Not inside a callback of the bus: the receiver may call run(), and the call's slot goes.
void UnitAgent::deliver() noexcept {
    for (const OperationDone& done : std::exchange(finished_, {})) {
        calls_.erase(done.id);
        callbacks_.on_done(done);
    }
    arm_deadline();
    watch();
}

void UnitAgent::say(const Call& call, Level level, std::string id, std::string text) {
    callbacks_.on_event(
        {std::move(id),
         level,
         std::move(text),
         {{"HB_GROUP", call.operation.group}, {"HB_RESOURCE", call.operation.word}}});
}

}  // namespace hb::resource
