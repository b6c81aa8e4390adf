// The list of obstacles: every reason why a node cannot, or should not, run a group. Placement,
// refusals, leaving, the verdict, the status page and the rehearsal all read it. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/model/cluster_state.hpp"

namespace hb {

// The numbers reach tools, so a new one goes to the end. The table says which is named first.
enum class Obstacle : std::uint8_t {
    kUnknown,  // a later version knows it
    kAway,
    kLeaving,
    kStandby,
    kIsolated,
    kNoPing,
    kGivesAway,
    kNoData,
    kStartFailed,
    kFailedBefore,
    kNoSession,
    kNoCarrier,
    kIll,
    kUnchecked,
    kNotReported,
    kRegrouped,
    kSteppedAside,
    kSick,
    kFullDisk,
    kNoRoute,
    kNoFiles,
    kFailedTest,
    kOldFiles,
    kNoUnit,
    kUnready,
};
HB_VALUES(Obstacle, kUnknown, kUnready)

// What an obstacle does to the placement (T3, T4). Each effect is stronger than the one before it.
enum class Hindrance : std::uint8_t {
    kIsShown,    // only in the status
    kRanksLast,  // the node gets the group last, but does not lose it
    kRepels,     // the group leaves for a node without such an obstacle
    kForbids,
};

struct ObstacleRow {
    Obstacle kind{};
    Hindrance effect{};
    const char* words = "";  // they follow the name of the node
    CauseKind cause{};       // of a move away from it
    // How a node reports it: as a flag on itself, or as a flag or a text on the group.
    bool Report::* of_node = nullptr;
    bool GroupReport::* of_group = nullptr;
    std::string GroupReport::* detail = nullptr;
};

[[nodiscard]] std::span<const ObstacleRow> obstacle_table();
[[nodiscard]] const char* to_string(Obstacle obstacle);

class Obstacles {
  public:
    constexpr Obstacles() = default;
    constexpr explicit Obstacles(Obstacle one, bool is_there = true)
        : bits_(is_there ? bit(one) : 0) {}
    explicit Obstacles(const Report& node);
    explicit Obstacles(const GroupReport& group);

    [[nodiscard]] bool has(Obstacle one) const { return (bits_ & bit(one)) != 0; }
    // Returns the first in the table that has at least this effect, or null.
    [[nodiscard]] const ObstacleRow* first(Hindrance least = Hindrance::kIsShown) const;
    [[nodiscard]] bool forbid() const { return first(Hindrance::kForbids) != nullptr; }

    [[nodiscard]] Obstacles without(Obstacle one) const;
    [[nodiscard]] Obstacles without(Hindrance effect) const;
    Obstacles& operator|=(Obstacles more) {
        bits_ |= more.bits_;
        return *this;
    }
    friend Obstacles operator|(Obstacles some, Obstacles more) { return some |= more; }
    bool operator==(const Obstacles&) const = default;

  private:
    static constexpr std::uint32_t bit(Obstacle one) { return 1U << static_cast<unsigned>(one); }
    std::uint32_t bits_ = 0;
};

// A service that runs on such a node may be healthy all the same.
[[nodiscard]] inline bool would_fail_to_start(Obstacles found) {
    return found.has(Obstacle::kFailedTest) || found.has(Obstacle::kNoUnit) ||
           found.has(Obstacle::kUnready);
}

// "has a failing health check (no answer)"
[[nodiscard]] std::string in_words(const ObstacleRow& row, const std::string& detail);
[[nodiscard]] std::string detail_of(const ObstacleRow& row, const GroupReport& group);

}  // namespace hb
