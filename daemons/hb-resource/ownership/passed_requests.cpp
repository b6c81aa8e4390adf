#include "daemons/hb-resource/ownership/passed_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace hb::resource {
namespace {

// hb-membership never gives this id to a request.
constexpr std::uint64_t kIdOfPassed = 0;

// Returns the empty text if this node carries such a request out for a peer.
const char* why_not_for_peers(const PassedRequest& asked, bool has_weak_key) {
    using enum ipc::RequestKind;
    const auto is_asked = [&](auto kind) { return asked.kind == std::to_underlying(kind); };
    const bool is_harmless =
        std::ranges::any_of(std::array{kStandby, kActive, kCleanup, kRestart, kPrepare}, is_asked);
    const bool risks_data = std::ranges::any_of(std::array{kDataRebuild, kDataForce}, is_asked);
    const bool has_scope = asked.scope >= std::to_underlying(ipc::Scope::kAll) &&
                           asked.scope <= std::to_underlying(ipc::Scope::kGroup);
    if (!has_scope || !(is_harmless || risks_data || is_asked(kLost)))
        return "this command must be run on the node itself";
    return risks_data && has_weak_key
               ? "the key in authkeys is too weak to change data from another node. Run the "
                 "command on the node itself, or replace the key as 'man authkeys' says"
               : "";
}

}  // namespace

void PassedRequests::pass(const ipc::AdminRequest& r, NodeId to, MonoTime now) {
    if (rank(to) >= known_.s.config.nodes.size()) return outbox_.answer(r, false, "no such node");
    const std::string& name = known_.name_of(to);
    const Report* const report = known_.in_view(to) ? known_.report_of(to) : nullptr;
    if (report == nullptr) return outbox_.answer(r, false, name + " is not available");
    if (open_) return outbox_.answer(r, false, "another command is being passed on; try again");
    open_ = Open{.request = r,
                 .passed = {.to = to,
                            .incarnation = report->incarnation,
                            .serial = ++serial_,
                            .kind = std::to_underlying(r.kind),
                            .scope = std::to_underlying(r.scope),
                            .group = r.group,
                            .target = r.target.value_or(to),
                            .stay = r.stay,
                            .persist = r.persist,
                            .force = r.force,
                            .dry_run = r.dry_run,
                            .who = r.who,
                            .needs_effect = r.needs_effect},
                 .view = report->view,
                 .until = now + ipc::kPassedPatience};
}

void PassedRequests::follow(MonoTime now) {
    if (!open_) return;
    const Open open = *open_;
    const std::string& name = known_.name_of(open.passed.to);
    const Report* const report = known_.report_of(open.passed.to);
    if (report == nullptr || report->view != open.view ||
        report->incarnation != open.passed.incarnation || now >= open.until) {
        open_.reset();
        return outbox_.answer(open.request, false,
                              name +
                                  " has not answered. 'hactl status' shows whether it has "
                                  "carried the command out");
    }
    for (const PassedAnswer& answer : report->answers) {
        if (answer.to != known_.s.self || answer.incarnation != known_.s.incarnation ||
            answer.serial != open.passed.serial)
            continue;
        open_.reset();
        return outbox_.answer(open.request, answer.ok, name + ": " + answer.text);
    }
}

std::optional<ipc::AdminRequest> PassedRequests::take(NodeId from) {
    const Report* const report = known_.report_of(from);
    if (report == nullptr || !report->asks) return std::nullopt;
    const PassedRequest& asked = *report->asks;
    if (asked.to != known_.s.self || asked.incarnation != known_.s.incarnation) return std::nullopt;
    PassedAnswer& last = answers_[from];
    if (last.incarnation == report->incarnation && asked.serial <= last.serial &&
        !known_.s.dropped.o4_once)
        return std::nullopt;
    last = {.to = from,
            .incarnation = report->incarnation,
            .serial = asked.serial,
            .text = why_not_for_peers(asked, known_.s.has_weak_key)};
    if (!last.text.empty()) return std::nullopt;
    return ipc::AdminRequest{.id = kIdOfPassed,
                             .kind = static_cast<ipc::RequestKind>(asked.kind),
                             .scope = static_cast<ipc::Scope>(asked.scope),
                             .group = asked.group,
                             .stay = asked.stay,
                             .target = asked.target,
                             .force = asked.force,
                             .who = asked.who + " on " + known_.name_of(from),
                             .persist = asked.persist,
                             .dry_run = asked.dry_run,
                             .node = known_.s.self,
                             .needs_effect = asked.needs_effect};
}

void PassedRequests::send_answer(NodeId to) {
    ipc::AdminAnswer answer = outbox_.take_answer(kIdOfPassed);
    answers_.at(to).ok = answer.ok;
    answers_.at(to).text = std::move(answer.text);
}

void PassedRequests::describe(Report& report) const {
    if (open_) report.asks = open_->passed;
    for (const auto& [peer, answer] : answers_)
        if (const Report* const theirs = known_.report_of(peer); theirs != nullptr && theirs->asks)
            report.answers.push_back(answer);
}

}  // namespace hb::resource
