// Incidents: what hb-web remembers of what happened: the newest events for people, and counters for
// Prometheus, since it was started. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/model/cluster_status.hpp"
#include "common/status/incident.hpp"

namespace hb::web {

class Incidents {
  public:
    static constexpr std::size_t kRemembered = 500;
    // A shorter gap is a restart of this process, or of the suite.
    static constexpr std::int64_t kGapMs = 5000;

    // True: it is one to remember.
    bool see(const Event& event, std::int64_t now_ms);
    // Lists why clients are without a group. True: there is something to remember.
    bool look(const ClusterStatus& status, std::int64_t now_ms);
    // To be called every second while this node sees the cluster. Returns true if that ends a gap.
    bool watch(std::int64_t now_ms);
    // The control socket ended, and is there again.
    void membership_is_back() { ++started_again_["hb-membership"]; }
    // From a time before this process, the oldest first; before see().
    void recall(std::vector<Incident> incidents);

    // For recall(), as `hactl timeline --json` prints it, and reads it.
    [[nodiscard]] std::string text(std::int64_t now_ms) const;
    // Returns all(), and the gap that has not ended yet.
    [[nodiscard]] std::vector<Incident> until(std::int64_t now_ms) const;

    [[nodiscard]] const std::deque<Incident>& all() const { return all_; }  // the oldest first
    // How often groups were started here, and how long clients had been without them.
    struct Starts {
        std::uint64_t count = 0;
        double seconds_without = 0;
    };
    [[nodiscard]] const std::map<std::string, Starts>& starts() const { return starts_; }
    using Counts = std::map<std::string, std::uint64_t>;
    [[nodiscard]] const Counts& late_heartbeats() const { return late_; }         // by node
    [[nodiscard]] const Counts& bad_frames() const { return bad_frames_; }        // by reason
    [[nodiscard]] const Counts& started_again() const { return started_again_; }  // by program
    // Moves from node to node, by group and cause.
    [[nodiscard]] const std::map<std::pair<GroupName, CauseKind>, std::uint64_t>& moves() const {
        return moves_;
    }

  private:
    void add(Incident incident);
    void count_moves(const ClusterStatus& status);

    std::optional<std::int64_t> watched_ms_;
    // The newest that is listed, because each attempt to start a group may end with the same.
    std::map<GroupName, std::string> reasons_;
    std::deque<Incident> all_;
    std::map<std::string, Starts> starts_;
    Counts late_, bad_frames_, started_again_;
    std::map<GroupName, std::string> owners_;  // the newest that ran the group
    std::map<std::pair<GroupName, CauseKind>, std::uint64_t> moves_;
};

// A note of the page about its own record.
[[nodiscard]] Incident remark(std::int64_t at_ms, std::string text, std::int64_t gap_ms = 0);
// A gap in the record.
[[nodiscard]] Incident unwatched(std::int64_t from_ms, std::int64_t now_ms);

}  // namespace hb::web
