// Shell: what every daemon does around its core. An input goes to the core with the present time
// (`handle`); what comes of it is carried out in order (`carry_out`), before the next input. What
// comes meanwhile waits its turn.
#pragma once

#include <concepts>
#include <deque>
#include <utility>
#include <variant>
#include <vector>

#include "common/runtime/clock.hpp"
#include "daemons/lib/skeleton/host.hpp"

namespace hb::skeleton {

template <typename Core, typename Input, typename Action>
class Shell : public Daemon {
  public:
    [[nodiscard]] const Core& core() const { return core_; }  // to look at

    // A message of hb-master goes to the core if it is among the core's inputs.
    void on_master(const ipc::MasterToDaemon& message) noexcept override {
        std::visit(
            [this]<typename Message>(const Message& m) {
                if constexpr (std::constructible_from<Input, std::in_place_type_t<Message>,
                                                      Message>)
                    this->handle(Input(m));
            },
            message);
    }

  protected:
    template <typename... Arguments>
    explicit Shell(Host& host, Arguments&&... of_core)
        : host_(host),
          core_(std::forward<Arguments>(of_core)...),
          timer_(host.clock(), [this]() noexcept { deadline(); }) {
        timer_.arm(core_.next_deadline());
    }

    void handle(Input input) {
        if (busy_) return waiting_.push_back(std::move(input));
        core_.handle(input, host_.now(), actions_);
        carry_out_all();
    }
    // Any of what a neighbour says.
    template <typename... Messages>
        requires(!std::same_as<std::variant<Messages...>, Input>)
    void handle(std::variant<Messages...> message) {
        std::visit([this](auto& m) { handle(Input(std::move(m))); }, message);
    }

    // May take the action apart.
    virtual void carry_out(Action& action) = 0;
    // Everything that came of one input was carried out.
    virtual void carried_out(const std::vector<Action>&) {}
    // The core is about to judge: what waits to be read comes first.
    virtual void before_deadline() {}

    // For an action that came of no input.
    void carry_out_all() {
        busy_ = true;
        while (true) {
            for (Action& action : actions_)
                carry_out(action);
            carried_out(actions_);
            actions_.clear();
            if (waiting_.empty()) break;
            const Input next = std::move(waiting_.front());
            waiting_.pop_front();
            core_.handle(next, host_.now(), actions_);
        }
        busy_ = false;
        timer_.arm(core_.next_deadline());
    }

    Host& host_;
    Core core_;
    std::vector<Action> actions_;  // not carried out yet

  private:
    void deadline() noexcept {
        before_deadline();
        core_.on_deadline(host_.now(), actions_);
        carry_out_all();
    }

    std::deque<Input> waiting_;
    bool busy_ = false;
    runtime::Timer timer_;
};

}  // namespace hb::skeleton
