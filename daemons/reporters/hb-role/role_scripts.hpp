// RoleScripts: which programs to call when the role of this node for a group changes, as keepalived
// does with notify_master and the others. Those of one group are called one after the other, in the
// order of the command line; the next one waits for a while, not for ever. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/config/role_words.hpp"

namespace hb::role {

struct Call {
    std::uint64_t id = 0;
    std::vector<std::string> argv;
    bool operator==(const Call&) const = default;
};

// The state that each script knows of, by a name for the script and its arguments. Empty: none.
using KnownStates = std::map<std::string, std::string>;

class RoleScripts {
  public:
    static constexpr Duration kPatience = 60s;
    static constexpr std::size_t kMostWaiting = 100;  // of a group; then the oldest is dropped

    // `words`: @GROUP:STATE[@NODE] PROGRAM [ARGUMENT...], as often as wanted. STATE is MASTER,
    // BACKUP, FAULT, STOP, or `any`: then the argument STATE becomes the one that it is.
    [[nodiscard]] static Result<RoleScripts> read(const std::vector<std::string>& words);

    // A script is not told again what a predecessor of this process has told it. While calls for
    // its group are under way it knows no state, so a successor repeats what was cut off.
    [[nodiscard]] KnownStates known_states() const;
    void recall(const KnownStates& states);

    void take(std::string_view line);  // what is no line of hb-notify is passed over
    [[nodiscard]] std::vector<Call> due(MonoTime now);
    void ended(std::uint64_t call);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: nothing waits
    [[nodiscard]] bool is_idle() const;            // nothing waits, and nothing runs

  private:
    struct Script : config::RoleScript {
        std::string key = {};         // in KnownStates
        std::string known = {};       // the last state of its group
        std::string group_name = {};  // `group` may be a label
    };
    struct Group {
        std::deque<std::vector<std::string>> waiting;
        std::optional<std::uint64_t> running;  // the newest call
        MonoTime waits_until{};
    };

    std::vector<Script> scripts_;
    std::map<std::string, Group> groups_;
    std::uint64_t calls_ = 0;
};

}  // namespace hb::role
