// Group: its transitions, and the data that the parts keep for it through reloads.
#include "daemons/hb-resource/ownership/group.hpp"

#include <array>
#include <type_traits>

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

using enum GroupState;
constexpr std::array kEveryState{kUnknown, kStopped, kStarting, kRunning, kStopping, kFailed};

static_assert(!std::is_assignable_v<decltype((std::declval<Group&>().wishes.wanted)), bool>,
              "a writable group gives no access to the data of a part");

TEST(GroupTransitions, OnlyARowStartsAGroupAndOnlyAStoppedOne) {
    for (int n = 0; n <= std::to_underlying(StateCause::kBlockedByPart); n++) {
        const auto why = static_cast<StateCause>(n);
        for (const GroupState from : kEveryState)
            EXPECT_EQ(transition_exists(from, kStarting, why),
                      from == kStopped && why == StateCause::kRow);
    }
}

TEST(GroupTransitions, ADecisionNeedsItsState) {
    for (const GroupState from : kEveryState) {
        for (const StateCause why :
             {StateCause::kMustStop, StateCause::kGiveAway, StateCause::kLeave}) {
            EXPECT_EQ(transition_exists(from, kStopping, why),
                      from == kStarting || from == kRunning);
            EXPECT_FALSE(transition_exists(from, kStopped, why)) << "only the agents know that";
        }
        EXPECT_EQ(transition_exists(from, kUnknown, StateCause::kCleanup), from == kFailed);
    }
}

TEST(GroupTransitionsDeathTest, ATransitionThatDoesNotExistIsAMistake) {
    Parts a;
    EXPECT_DEATH(a.groups.edit(a.g()).enter(kStarting, StateCause::kRow), "transition_exists");
}

enum class LostPart : std::uint8_t { kNone, kStopping, kFailed };

GroupState state_after(GroupState from, const GroupDone& done, LostPart lost, bool in_maintenance) {
    OwnershipSettings s = settings(kA);
    if (lost != LostPart::kNone) s.retired = {{.name = removed_part("g")}};
    s.memory["g"].maintenance = {.counter = 1, .on = in_maintenance};
    Parts a(s);
    if (lost == LostPart::kFailed)
        a.on(GroupDone{.group = removed_part("g"), .answer = GroupAnswer::kFailed}, kStart);
    if (from != kUnknown) a.becomes(from);
    a.on(done, kStart);
    a.on(GroupDone{.group = removed_part("g"), .answer = GroupAnswer::kStopped}, kStart);
    return a.g().state();
}

TEST(GroupTransitions, EveryAnswerOfTheAgentsIsTakenInEveryState) {
    for (const GroupState from : kEveryState) {
        for (const LostPart lost : {LostPart::kNone, LostPart::kStopping, LostPart::kFailed}) {
            for (const int flags : {0, 1, 2, 3}) {
                const bool after_start = (flags & 1) != 0, in_maintenance = (flags & 2) != 0;
                const auto after = [&](GroupAnswer answer) {
                    return state_after(from, {"g", answer, after_start}, lost, in_maintenance);
                };
                const bool is_blocked = lost == LostPart::kFailed;
                EXPECT_EQ(after(GroupAnswer::kRunning), from == kStopping ? kStopping : kRunning);
                EXPECT_EQ(after(GroupAnswer::kStopped), is_blocked ? kFailed : kStopped);
                EXPECT_EQ(after(GroupAnswer::kFailed), kFailed);
                EXPECT_EQ(after(GroupAnswer::kPartial), in_maintenance ? kRunning
                                                        : is_blocked   ? kFailed
                                                                       : kStopping);
            }
        }
    }
}

TEST(GroupTransitions, TheCauseGivesTheReason) {
    Parts a;
    Group& g = a.groups.edit(a.g());
    g.enter(kRunning, StateCause::kAnswer);
    EXPECT_EQ(g.status().reason, "found running");
    g.enter(kStopping, StateCause::kGiveAway, "b takes it");
    EXPECT_EQ(g.status().reason, "b takes it");
    g.enter(kStopped, StateCause::kAnswer);
    EXPECT_EQ(g.status().reason, "released because an admin asked this node to go on standby");
    g.enter(kFailed, StateCause::kStopFailed, "fs failed to stop (busy)");
    EXPECT_EQ(g.status().reason, "fs failed to stop (busy)");
}

TEST(GroupList, DataStaysWithItsGroupAndANewGroupInheritsNone) {
    OwnershipSettings s = settings(kA);
    s.groups = {{.name = "old"}, {.name = "g"}};
    Parts a(s);
    a.becomes(kStopped, "old");
    a.claims.places_are({.group = "old", .problem = "no interface"});
    a.claims.places_are({.group = "g", .places = {kVip}});
    const GroupSlot freed = a.known.groups.at("old").slot();

    s.groups = {{.name = "g"}, {.name = "new"}};
    for (int n = 0; n < 200; n++)
        s.groups.push_back({.name = std::to_string(n)});
    a.on(NewSettings{s}, kStart);
    EXPECT_EQ(a.g().addresses.places, std::vector{kVip});
    const Group& added = a.known.groups.at("new");
    EXPECT_EQ(added.slot(), freed);
    EXPECT_EQ(added.addresses.problem, "");

    s.groups.erase(s.groups.begin());
    a.on(NewSettings{s}, kStart);
    EXPECT_EQ(a.known.retired.at("g").addresses.places, std::vector{kVip});
}

}  // namespace
}  // namespace hb::resource::test
