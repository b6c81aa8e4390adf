#include "daemons/guards/hb-health/unit_states.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <systemd/sd-bus.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::health {

namespace {

// The state of a unit that was found, and what is wrong with it.
std::string judge_unit(std::string_view loaded, std::string_view active, std::string_view sub) {
    if (loaded == "not-found") return "this host has no such unit";
    if (active == "active" || active == "reloading" || active == "refreshing") return {};
    return fmt::format("the unit is {} ({})", active, loaded == "masked" ? loaded : sub);
}

}  // namespace

struct UnitStates::Question {
    struct Unref {
        void operator()(sd_bus_slot* slot) const noexcept { sd_bus_slot_unref(slot); }
    };
    UnitStates& states;
    std::uint64_t id;
    Answer answer;
    std::unique_ptr<sd_bus_slot, Unref> slot;
    bool may_rest = false;
    std::function<void(std::string path)> take_control_group = {};
};

void UnitStates::CloseBus::operator()(sd_bus* bus) const noexcept {
    sd_bus_close(bus);
    sd_bus_unref(bus);
}

UnitStates::UnitStates(runtime::EventLoop& loop)
    : ready_(loop, [this](runtime::Readiness) noexcept { process(); }),
      timer_(loop, [this]() noexcept { process(); }) {}

UnitStates::~UnitStates() {
    questions_.clear();
}

int UnitStates::connect() {
    if (bus_) return 0;
    sd_bus* bus = nullptr;
    const int rc = sd_bus_open_system(&bus);
    if (rc >= 0) bus_.reset(bus);
    return rc;
}

void UnitStates::ask(std::uint64_t id, const std::string& unit, Answer answer, bool may_rest) {
    if (const int rc = connect(); rc < 0)
        return answer({fmt::format("cannot query systemd, because this host has no system bus: {}",
                                   std::strerror(-rc)),
                       false});
    auto question = std::make_unique<Question>(*this, id, std::move(answer), nullptr, may_rest);
    sd_bus_slot* slot = nullptr;
    const int rc = sd_bus_call_method_async(
        bus_.get(), &slot, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
        "org.freedesktop.systemd1.Manager", "ListUnitsByNames",
        [](sd_bus_message* m, void* q, sd_bus_error* e) { return on_answer(m, q, e); },
        question.get(), "as", 1, unit.c_str());
    question->slot.reset(slot);
    questions_[id] = std::move(question);
    if (rc < 0) return disconnect(-rc);
    watch();
}

void UnitStates::ask_control_group(std::uint64_t id, const std::string& service,
                                   std::function<void(std::string path)> answer) {
    char* object = nullptr;
    if (connect() < 0 ||
        sd_bus_path_encode("/org/freedesktop/systemd1/unit", service.c_str(), &object) < 0)
        return;
    const std::unique_ptr<char, decltype(&std::free)> owned(object, &std::free);
    const auto on_path = [](sd_bus_message* message, void* data, sd_bus_error*) {
        const Question& its = *static_cast<Question*>(data);
        const auto ended = its.states.questions_.extract(its.id);
        const char* path = nullptr;
        if (sd_bus_message_get_error(message) == nullptr &&
            sd_bus_message_read(message, "v", "s", &path) > 0)
            its.take_control_group(path);
        return 1;
    };
    auto question = std::make_unique<Question>(
        *this, id, [](const CheckResult&) {}, nullptr, false, std::move(answer));
    sd_bus_slot* slot = nullptr;
    const int rc = sd_bus_call_method_async(
        bus_.get(), &slot, "org.freedesktop.systemd1", object, "org.freedesktop.DBus.Properties",
        "Get", on_path, question.get(), "ss", "org.freedesktop.systemd1.Service", "ControlGroup");
    question->slot.reset(slot);
    questions_[id] = std::move(question);
    if (rc < 0) return disconnect(-rc);
    watch();
}

void UnitStates::forget(std::uint64_t id) {
    questions_.erase(id);
}

int UnitStates::on_answer(sd_bus_message* message, void* data, void*) noexcept {
    Question& its = *static_cast<Question*>(data);
    auto question = its.states.questions_.extract(its.id);
    const char *name = nullptr, *text = nullptr, *loaded = nullptr, *active = nullptr,
               *sub = nullptr;
    const sd_bus_error* const error = sd_bus_message_get_error(message);
    if (error != nullptr)
        its.answer({fmt::format("systemd does not report the unit's state: {}",
                                error->message != nullptr ? error->message : error->name),
                    false});
    else if (sd_bus_message_enter_container(message, 'a', "(ssssssouso)") <= 0 ||
             sd_bus_message_enter_container(message, 'r', "ssssssouso") <= 0 ||
             sd_bus_message_read(message, "sssss", &name, &text, &loaded, &active, &sub) <= 0)
        its.answer({"the reply from systemd does not contain a unit", false});
    else if (its.may_rest && std::string_view(sub).starts_with("auto-restart") &&
             its.states.ask_for_result(its, message))
        its.states.questions_.insert(std::move(question));
    else
        its.answer({judge_unit(loaded, active, sub)});
    return 1;
}

bool UnitStates::ask_for_result(Question& question, sd_bus_message* rest_of_unit) {
    const char* followed = nullptr;
    const char* path = nullptr;
    sd_bus_slot* slot = nullptr;
    if (sd_bus_message_read(rest_of_unit, "so", &followed, &path) <= 0 ||
        sd_bus_call_method_async(
            bus_.get(), &slot, "org.freedesktop.systemd1", path, "org.freedesktop.DBus.Properties",
            "Get", [](sd_bus_message* m, void* q, sd_bus_error* e) { return on_result(m, q, e); },
            &question, "ss", "org.freedesktop.systemd1.Service", "Result") < 0)
        return false;
    question.slot.reset(slot);
    return true;
}

int UnitStates::on_result(sd_bus_message* message, void* data, void*) noexcept {
    Question& its = *static_cast<Question*>(data);
    const auto question = its.states.questions_.extract(its.id);
    const char* result = "";
    const bool rests = sd_bus_message_get_error(message) == nullptr &&
                       sd_bus_message_read(message, "v", "s", &result) > 0 &&
                       std::string_view(result) == "success";
    its.answer({rests ? "" : judge_unit("loaded", "activating", "auto-restart")});
    return 1;
}

void UnitStates::process() noexcept {
    int rc = 1;
    while (bus_ && rc > 0)
        rc = sd_bus_process(bus_.get(), nullptr);
    if (rc < 0) return disconnect(-rc);
    watch();
}

void UnitStates::watch() {
    if (!bus_) return;
    std::uint64_t wake = UINT64_MAX;
    const int events = sd_bus_get_events(bus_.get());
    const int fd = sd_bus_get_fd(bus_.get());
    if (events < 0 || fd < 0 || sd_bus_get_timeout(bus_.get(), &wake) < 0)
        return disconnect(ENOTCONN);
    ready_.watch(fd, (events & POLLOUT) != 0 ? runtime::Interest::kBoth : runtime::Interest::kRead);
    // Zero: there is something to do now. All other times are longer than a check may take.
    if (wake == 0) timer_.arm(runtime::now());
}

void UnitStates::disconnect(int error) {
    ready_.cancel();
    timer_.disarm();
    auto questions = std::exchange(questions_, {});
    for (auto& [id, question] : questions) {
        question->slot.reset();
        question->answer(
            {fmt::format("lost the connection to the system bus (D-Bus): {}", std::strerror(error)),
             false});
    }
    bus_.reset();
}

}  // namespace hb::health
