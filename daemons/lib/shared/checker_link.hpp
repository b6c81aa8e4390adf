// CheckerLink: has the checks of a user made by the process that runs as that user (checker.hpp).
// While that process is not there, a request waits for it until the check's timeout. A process that
// is there and has stopped answering is reported, so that it can be replaced.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "common/runtime/channel.hpp"
#include "common/runtime/events.hpp"
#include "daemons/lib/shared/checks.hpp"

namespace hb::health {

class CheckerLink final : public Checks {
  public:
    explicit CheckerLink(runtime::EventLoop& loop, std::function<void()> on_silent = {});
    void start(const config::HealthCheck& check, Done done) override;
    // The channel to that process, instead of an older one.
    void use(runtime::UniqueFd channel);

  private:
    struct Call {
        std::string line;
        Duration patience{};
        MonoTime give_up_at{};
        Done done;
    };
    void ask(std::uint64_t id, const Call& call);
    void hear(std::string_view bytes) noexcept;
    void look_at_time() noexcept;

    runtime::EventLoop& loop_;
    std::function<void()> on_silent_;
    MonoTime unanswered_since_ = kForever;  // the first question after its last answer
    std::uint64_t next_id_;
    std::map<std::uint64_t, Call> calls_;
    std::unique_ptr<runtime::Channel> channel_;
    runtime::Timer deadline_;
};

}  // namespace hb::health
