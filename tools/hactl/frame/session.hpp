// Session: one run of a command. It is how commands talk to the suite, wait for it, and ask the
// admin. Whatever cannot be done ends the command (stop.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/hactl/frame/options.hpp"
#include "tools/hactl/frame/stop.hpp"

namespace hb::hactl {

enum class Consent : std::uint8_t {
    kNone,
    kOnTerminal,  // a script is neither told nor asked
    kNeeded,
    kDataAtStake,  // "y" is not enough
};

// What a command is about to do.
struct Plan {
    std::string consequences;  // whole lines
    Consent consent = Consent::kNone;
    std::string would = {};  // what a dry run adds, as in "the key would be replaced"
    // What must still be the same after the admin's answer, if that is not the consequences.
    std::optional<std::string> terms = {};
};

struct Session : Options {
    using Goal = std::function<bool(const ClusterStatus&)>;

    // `make_plan` makes every check of the command, and changes nothing. It runs again if the
    // admin was asked, because the answer may have taken long. Returns false in a dry run.
    [[nodiscard]] bool decide(const std::function<Plan()>& make_plan) const;
    // For a step that is only offered. A script is not asked, and so does not want it.
    [[nodiscard]] bool wants(const std::string& offer, Consent consent = Consent::kNeeded) const;
    [[nodiscard]] bool is_attended() const;
    // Refuses early if nobody could answer a later question.
    void expect_admin() const;

    // Each call connects anew, because the daemons may restart between two steps.
    [[nodiscard]] control::Client suite() const;
    [[nodiscard]] ClusterStatus status() const;
    // Returns nothing only if no suite runs here. One that is silent ends the command.
    [[nodiscard]] std::optional<ClusterStatus> status_if_running() const;
    // For a guard that would take "not reported yet" for "nothing there".
    [[nodiscard]] ClusterStatus reported_status() const;
    // Returns the suite's answer, if that is not a refusal.
    std::string request(const ipc::AdminRequest& wanted) const;

    [[nodiscard]] Duration patience() const { return std::chrono::seconds(timeout); }
    // Returns the first status that reaches the goal. The suite may be silent meanwhile.
    std::optional<ClusterStatus> await(Duration most, const Goal& goal) const;
    // It waits for the patience, which begins again whenever the work of a database advances.
    [[nodiscard]] bool await_database(const Goal& goal) const;
    // Waits until a request has come true that the suite has accepted just after `before`.
    void await_wish(const ipc::AdminRequest& wanted, const ClusterStatus& before,
                    Duration most) const;

    bool has_changed = false;  // for the JSON, also that of a failure
};

// Asks at least once, and then until `holds` returns true or the time is up.
bool poll_until(Duration most, const std::function<bool()>& holds, Duration pause = 50ms);

void expect_root();
// Returns a line for an admin whose SSH session is part of a drain of this host, or the empty text.
[[nodiscard]] std::string note_on_drained_login();
void expect_no_change(const ClusterStatus& status);
[[nodiscard]] bool is_consent(const std::string& answer, Consent consent);
// Whether this node knows which nodes are up, and all of these have looked at their data.
[[nodiscard]] bool has_all_reports(const ClusterStatus& status);

[[nodiscard]] inline const NodeSummary& own_node(const ClusterStatus& status) {
    return status.nodes.at(rank(status.self));
}

}  // namespace hb::hactl
