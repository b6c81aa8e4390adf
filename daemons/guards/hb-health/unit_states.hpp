// UnitStates: asks systemd over the system bus whether a unit is active. One connection for all
// questions, made by the first one; when it breaks, the next question makes another. That systemd
// is away or busy says nothing of a unit.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "daemons/guards/hb-health/health_core.hpp"

struct sd_bus;
struct sd_bus_message;
struct sd_bus_slot;

namespace hb::health {

class UnitStates {
  public:
    using Answer = std::function<void(CheckResult)>;

    explicit UnitStates(runtime::EventLoop& loop);
    ~UnitStates();

    // Answered once, unless it is forgotten before. With `may_rest`, a service also passes while it
    // waits for its restart after a successful exit, as a worker does between two batches of jobs.
    void ask(std::uint64_t id, const std::string& unit, Answer answer, bool may_rest = false);
    // It is not answered if systemd does not tell, and the path of a unit without a process may be
    // empty. It replaces an open question with this id.
    void ask_control_group(std::uint64_t id, const std::string& service,
                           std::function<void(std::string path)> answer);
    void forget(std::uint64_t id);

  private:
    struct Question;
    struct CloseBus {
        void operator()(sd_bus* bus) const noexcept;
    };
    static int on_answer(sd_bus_message* message, void* question, void* error) noexcept;
    static int on_result(sd_bus_message* message, void* question, void* error) noexcept;
    [[nodiscard]] bool ask_for_result(Question& question, sd_bus_message* rest_of_unit);
    [[nodiscard]] int connect();
    void process() noexcept;
    void watch();
    void disconnect(int error);

    std::unique_ptr<sd_bus, CloseBus> bus_;
    std::map<std::uint64_t, std::unique_ptr<Question>> questions_;
    runtime::FdEvent ready_;
    runtime::Timer timer_;
};

}  // namespace hb::health
