#include "common/model/condition.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/assert.hpp"
#include "common/model/cluster_state.hpp"

namespace hb {
namespace {

// clang-format off
constexpr auto kConditionTable = [] {
    using enum ConditionKind;
    using enum Outlook;
    using enum Impact;
    using C = CauseKind;
    return std::to_array<ConditionRow>({
        {kAway,          {kForbidden}, "is not available"},
        {kLeaving,       {kForbidden}, "is leaving", C::kOwnerLeaves},
        {kStandby,       {kForbidden}, "is on standby", C::kOwnerStandsBy},
        {kIsolated,      {kForbidden}, "is isolated", C::kOwnerIsolated},
        {kNoPing,        {kUnproven}, "cannot reach any ping node"},
        {kGivesAway,     {kForbidden}, "is giving the group away", C::kOwnerGivesAway},
        {kSteppedAside,  {kForbidden}, "has stepped aside until its host works again",
                         C::kOwnerSick},
        {kNoData,        {kForbidden}, "has no up-to-date copy of the data", C::kOwnerLacksData},
        {kCrashed,       {kForbidden, kDown}, "has a database that has crashed", C::kOwnerCrashed},
        {kStartFailed,   {kForbidden}, "could not start the group", C::kOwnerFailed},
        {kRegrouped,     {kForbidden},
                         "lists a resource in this group that a peer runs in another group",
                         C::kPreferredUnable},
        {kNoFiles,       {kForbidden}, "lacks the group's files", C::kPreferredUnable},
        {kFailedBefore,  {kUnproven}, "could not start the group"},
        {kNoSession,     {kWouldFail, kDown}, "has no BGP session", C::kNoSession},
        {kNoCarrier,     {kWouldFail, kDown}, "has no carrier on the group's network interface",
                         C::kNoCarrier},
        {kNoRoute,       {kWouldFail, kPartial}, "has no default route", C::kNoRoute},
        {kIll,           {kWouldFail, kDown}, "has a failing health check", C::kHealth},
        {kNoUnit,        {kWouldFail}, "cannot start a unit of the group"},
        {kNoDisk,        {kWouldFail}, "cannot read a disk of the group"},
        {kFailedTest,    {kWouldFail}, "fails the test of the group's files"},
        {kUnready,       {kDefective}, "has a database that is not ready"},
        {kPortNarrow,    {kDefective}, "would not listen at the group's address"},
        {kOldFiles,      {kRisky}, "has outdated files of the group"},
        {kSick,          {kMayHang}, "fails its self-test"},
        {kFullDisk,      {kRisky}, "has a full disk"},
        {kPortTaken,     {kUnproven}, "has another program on a port of the group"},
        {kNoProvider,    {kUnproven}, "gets no answer from the provider"},
        {kNoPath,        {kUnproven}, "lacks a path that a container mounts"},
        {kUnknown,       {kUnproven}, "has a problem that this version of ha-suite does not know"},
        {kUnchecked,     {kAwaited}, "has no health check result yet"},
        {kNotReported,   {kUnproven}, "has not reported that it is ready"},
        {kNeedsPowerOff, {kWorks, kDown}},
        {kStalled,       {kWorks, kDown}},
        {kConflict,      {kWorks, kPartial}},
        {kSlow,          {kWorks}},
        {kNotRouted,     {kWorks, kInterrupted}},
        {kRestarting,    {kWorks, kInterrupted}},
        {kFailed,        {kWorks, kDown}},
        {kCheckFails,    {kWorks, kInterrupted}},
        {kFull,          {kWorks, kInterrupted}},
        {kLacksUnit,     {kWorks, kPartial}},
        {kProviderFails, {kWorks}},
        {kPortClosed,    {kWorks, kPartial}},
        {kNotMonitored,  {kWorks}},
        {kCopyRuns,      {kWorks}},
        {kCopyStays,     {kWorks}},
        {kPartStays,     {kWorks}},
        {kUnanswered,    {kWorks}},
        {kPortBlocked,   {kWorks}},
        {kNewPath,       {kWorks}},
        {kOtherImage,    {kWorks}},
        {kUnlikeFiles,   {kWorks}},
        {kOtherAccount,  {kWorks}},
        {kUnconfirmed,   {kWorks}},
        {kUnguarded,     {kWorks}},
        {kRestarted,     {kWorks}},
        {kRemark,        {kWorks}},
        {kDraining,      {kWorks}},
        {kLettingGo,     {kWorks}},
        {kNotDrained,    {kWorks}},
        {kRetired,       {kWorks}},
    });
}();
// clang-format on
static_assert(kConditionTable.size() ==
              static_cast<std::size_t>(values_of(ConditionKind{}).last) + 1);

const Condition* first_condition(const Conditions& all, auto has_effect) {
    const auto found = std::ranges::find_if(all, has_effect, &Condition::effect);
    return found == all.end() ? nullptr : &*found;
}

}  // namespace

std::span<const ConditionRow> condition_table() {
    return kConditionTable;
}

const ConditionRow& condition_row(ConditionKind kind) {
    return *std::ranges::find(kConditionTable, kind, &ConditionRow::kind);
}

const char* to_string(ConditionKind kind) {
    return condition_row(kind).words;
}

std::string in_words(const Condition& condition) {
    const std::string words = to_string(condition.kind);
    if (words.empty() || condition.detail.empty()) return words + condition.detail;
    return words + " (" + condition.detail + ")";
}

Conditions::Conditions(std::initializer_list<Condition> all) {
    for (const Condition& one : all)
        add(one);
}

void Conditions::add(Condition condition) {
    if (condition.kind == ConditionKind::kRetired) return;
    // Unknown kinds can be told apart only by their effects, and each of those has to count.
    const auto place = [](const Condition& c) {
        return std::pair(&condition_row(c.kind), c.effect);
    };
    const auto at = std::ranges::lower_bound(all_, place(condition), {}, place);
    if (at == all_.end() || place(*at) != place(condition)) all_.insert(at, std::move(condition));
}

void Conditions::remove(ConditionKind kind) {
    std::erase_if(all_, [kind](const Condition& c) { return c.kind == kind; });
}

const Condition* Conditions::find(ConditionKind kind) const {
    const auto found = std::ranges::find(all_, kind, &Condition::kind);
    return found == all_.end() ? nullptr : &*found;
}

std::string Conditions::detail(ConditionKind kind) const {
    const Condition* const found = find(kind);
    return found == nullptr ? std::string() : found->detail;
}

const Condition* Conditions::first(Outlook least) const {
    return first_condition(*this, [least](Effect e) { return e.start >= least; });
}

const Condition* Conditions::first(Impact least) const {
    return first_condition(*this, [least](Effect e) { return e.service >= least; });
}

const Condition* Conditions::first_repelling() const {
    return first_condition(*this, &Effect::repels);
}

std::string Conditions::remarks() const {
    std::string text;
    for (const Condition& one : all_)
        if (one.effect.start == Outlook::kWorks) text += (text.empty() ? "" : "; ") + one.detail;
    return text;
}

Conditions conditions_in(const GroupReport& group) {
    Conditions all;
    for (const Condition& one : group.conditions)
        all.add(one.kind == ConditionKind::kStartFailed ? Condition{one.kind, group.reason} : one);
    all.add_if(group.move_away, ConditionKind::kGivesAway);
    return all;
}

Conditions conditions_in(const Report& node, const GroupName& group) {
    using enum ConditionKind;
    const auto said = node.groups.find(group);
    Conditions all = said == node.groups.end() ? Conditions() : conditions_in(said->second);
    all.add_if(said == node.groups.end(), kNotReported);
    all.add_if(node.leaving, kLeaving);
    all.add_if(node.standby, kStandby);
    all.add_if(node.isolated, kIsolated);
    all.add_if(node.no_ping_answers, kNoPing);
    return all;
}

const Condition* objection(const Conditions& owner, const Conditions& target, Motive motive) {
    using enum Outlook;
    const auto is_doubt = [](Effect e) { return e.start >= kRisky && e.start < kDefective; };
    // An owner that has doubts of its own, or loses clients, may be left for a doubtful node.
    const auto is_reason_to_go = [&](Effect e) { return is_doubt(e) || e.repels(); };
    switch (motive) {
        case Motive::kAdmin:
            if (owner.first(Impact::kDown) != nullptr) return target.first(kForbidden);
            return target.first(first_condition(owner, is_reason_to_go) != nullptr ? kDefective
                                                                                   : kRisky);
        case Motive::kRestart:  // a fault from which the service suffers already gets no worse
            return first_condition(target,
                                   [](Effect e) { return e.start >= kDefective && !e.repels(); });
        case Motive::kOptional:  // a doubtful host is still better than one that loses clients
            return target.first(owner.first_repelling() != nullptr ? kAwaited : kRisky);
        case Motive::kSickness:  // a defective service is still better than one that hangs
            return first_condition(
                target, [](Effect e) { return e.start >= kWouldFail || e.start == kMayHang; });
        case Motive::kSickSpare:  // nothing is stopped here, and the target may be serving already
            return first_condition(target, [](Effect e) {
                return e.start == kForbidden || e.start == kMayHang || e.repels();
            });
    }
    HB_UNREACHABLE();
}

}  // namespace hb
