// Outbox: what OwnershipCore has to say besides its publication. An action that rests on the
// publication stands behind it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/base/event.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// " [8.2-9c41e0]", behind a text; none: nothing.
[[nodiscard]] std::string in_brackets(const TransitionId& id);

class Outbox {
  public:
    using Fields = std::vector<std::pair<std::string, std::string>>;

    explicit Outbox(const Situation& known) : known_(known) {}

    void before_publish(OwnershipAction action) { before_.push_back(std::move(action)); }
    void after_publish(OwnershipAction action) { after_.push_back(std::move(action)); }
    void say(Level level, std::string id, std::string text, Fields fields = {});
    void say_group(Level level, std::string id, const Group& g, std::string text,
                   Fields fields = {});

    // What an earlier life has stored. A damaged file is logged, and counts as missing.
    template <typename Value>
    [[nodiscard]] Value recall(StateFile file, Result<Value> (*parse)(std::string_view)) {
        const auto log = [this](const Event& lost) { after_publish(lost); };
        return known_.s.stored.load(file, parse, log).value_or(Value{});
    }

    // To an admin, and into the log.
    void answer(const ipc::AdminRequest& r, bool ok, std::string text);
    // Takes back an answer that has just been given, because it is for a peer.
    [[nodiscard]] ipc::AdminAnswer take_answer(std::uint64_t id);

    [[nodiscard]] bool empty() const { return before_.empty() && after_.empty(); }
    void release_before(std::vector<OwnershipAction>& out) { move(before_, out); }
    void release_after(std::vector<OwnershipAction>& out) { move(after_, out); }

  private:
    static void move(std::vector<OwnershipAction>& from, std::vector<OwnershipAction>& to);

    const Situation& known_;
    std::vector<OwnershipAction> before_;
    std::vector<OwnershipAction> after_;
};

}  // namespace hb::resource
