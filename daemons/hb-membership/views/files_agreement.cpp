#include "daemons/hb-membership/views/files_agreement.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/doubling.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"

namespace hb::membership {

namespace {

using ipc::FilesTask;
using Kind = FilesRequest::Kind;

FilesNumber files_of(const Peer& p) {
    return p.published.view ? p.published.view->value.files : FilesNumber{};
}

// What the peer offers to all and has not decided yet.
FilesNumber offer_of(const Peer& p) {
    if (!p.connected() || !p.published.files || p.published.files->value.sealed.empty()) return {};
    const FilesNumber number = p.published.files->value.number;
    return number.by == p.node && number > files_of(p) ? number : FilesNumber{};
}

// The key for which files are sealed for that peer. None: its present one has not arrived yet.
std::optional<std::string> reader_of(const Peer& p) {
    if (!p.published.files || p.published.files->value.reader.empty()) return std::nullopt;
    const FilesTopic& topic = p.published.files->value;
    return topic.reader_with == files_of(p) ? std::optional(topic.reader) : std::nullopt;
}

bool is_for(const ReaderKeys& readers, const std::string& reader) {
    return std::ranges::contains(readers, reader);
}

bool includes(const ReaderKeys& readers, const ReaderKeys& wanted) {
    return std::ranges::all_of(
        wanted, [&](const std::string& reader) { return std::ranges::contains(readers, reader); });
}

std::vector<std::string> problems_in(const ReloadOutcome& outcome) {
    std::vector<std::string> problems;
    for (const ReloadFinding& f : outcome.findings)
        if (f.severity == Severity::kError) problems.push_back(fmt::format("{}: {}", f.at, f.text));
    for (const ReloadChange& change : outcome.changes)
        if (!change.refused.empty()) problems.push_back(in_words(change));
    if (problems.empty() && !outcome.ok) problems.push_back(outcome.text);
    problems.resize(std::min(problems.size(), limits::kFilesProblems));
    return problems;
}

// Returns all problems as one text if the frame would shorten one of them.
std::string whole_text_of(const std::vector<std::string>& problems) {
    const auto fits = [](const std::string& one) { return one.size() <= limits::kReasonBytes; };
    return std::ranges::all_of(problems, fits) ? "" : fmt::to_string(fmt::join(problems, "; "));
}

ReloadOutcome refusal(std::string text) {
    return {.text = std::move(text)};
}

const char* what_stays(bool is_of_group) {
    return is_of_group ? "Every node keeps the files that it had"
                       : "Nothing has changed on any node";
}

Event event(const char* id, Level level, std::string text) {
    return {id, level, std::move(text), {}};
}

}  // namespace

FilesAgreement::FilesAgreement(const MembershipSettings& settings, const std::vector<Peer>& peers)
    : settings_(settings), peers_(peers), memory_(settings.files) {
    update_topic();
}

MonoTime FilesAgreement::Offer::ends() const {
    return since + (is_taken ? kSpreadWithin : is_of_group() ? kGroupAnswerWithin : kAnswerWithin);
}

bool FilesAgreement::group_files_are(const GroupFilesReport& own) {
    // hb-master repeats a wish that an earlier process has not fulfilled.
    if (group_files_.groups.empty()) wishes_followed_ = own.wishes;
    return std::exchange(group_files_, own) != own;
}

void FilesAgreement::tell_of_peers(std::vector<FilesAction>& out) {
    ipc::PeersFiles now;
    if (!group_files_.groups.empty()) {
        now.is_applying = request_ && request_->kind != Kind::kShow;
        for (const Peer& p : peers_)
            if (p.heard()) now.peers.push_back({p.node, p.group_files()});
    }
    if (now == told_) return;
    told_ = now;
    out.emplace_back(std::move(now));
}

// ---- an admin

void FilesAgreement::ask(const FilesRequest& request, std::vector<FilesAction>& out) {
    if (request.kind == Kind::kLoad) return loads_.push_back(request);
    if (request_) {
        out.emplace_back(FilesAnswer{
            request.id,
            refusal("another configuration request is in progress on this node; try again"),
            std::nullopt});
        return;
    }
    request_ = request;
    requested_at_.reset();
    offer_.reset();
}

void FilesAgreement::answer(ReloadOutcome outcome, std::vector<FilesAction>& out) {
    // S6: the sender may have reloaded its service, and a refusal does not take that back.
    if (offer_ && offer_->is_of_group()) outcome.changes = offer_->made.outcome.changes;
    if (!request_->is_wished)
        out.emplace_back(FilesAnswer{request_->id, std::move(outcome), std::nullopt});
    else if (!outcome.ok)
        out.emplace_back(event("group-files-not-sent", Level::kWarn,
                               fmt::format("the changed files of a group were not sent: {}",
                                           fmt::join(problems_in(outcome), "; "))));
    request_.reset();
    offer_.reset();
}

void FilesAgreement::refuse(std::string why, std::vector<FilesAction>& out) {
    // Before the offer, it is not known whether the files are those of a group, for which a reload
    // may follow (S9).
    const char* const result = offer_ ? what_stays(offer_->is_of_group()) : "No file was sent";
    answer(refusal(std::move(why) + ". " + result), out);
}

// ---- hb-master

void FilesAgreement::order(ipc::FilesOrder order, std::vector<FilesAction>& out) {
    is_working_ = true;
    order_readers_ = order.readers;
    order.life = settings_.incarnation.respawn;
    out.emplace_back(std::move(order));
}

void FilesAgreement::done(const ipc::FilesDone& done, MonoTime now, std::vector<FilesAction>& out) {
    memory_ = done.memory;
    // An earlier life of this process asked: only what is on disk now is news.
    const bool is_answer =
        done.life == settings_.incarnation.respawn || done.life == 0 || settings_.dropped.f2_life;
    if (is_answer) is_working_ = false;
    if (!is_answer && done.task != FilesTask::kTake) return;
    switch (done.task) {
        case FilesTask::kOffer:
            // The files of a request that was refused meanwhile are not those of the next one.
            if (!request_ || request_->id != offer_wanted_by_) return;
            if (!done.outcome.ok) return answer(done.outcome, out);
            offer_ = Offer{.made = done, .since = now, .readers = order_readers_};
            offer_->made.outcome.findings.clear();  // warnings are for `hactl check`
            return;
        case FilesTask::kCheck:
            topic_.judged = done.number;
            topic_.problems = problems_in(done.outcome);
            topic_.group_problem =
                done.group.empty() ? whole_text_of(topic_.problems) : done.outcome.text;
            return;
        case FilesTask::kTake:
            return taken(done, now, out);
        case FilesTask::kShow:
            topic_.shown = done.sealed;
            topic_.shown_for = order_readers_;
            topic_.not_shown = done.outcome.ok ? std::string() : done.outcome.text;
            return;
        case FilesTask::kGive:
            if (!done.outcome.ok && gift_.again == kForever)
                out.emplace_back(event("files-not-given", Level::kError,
                                       "this node tried to update the outdated configuration files "
                                       "of a peer, but did not succeed. Reason: " +
                                           done.outcome.text));
            gift_ = {done.number, order_readers_, done.sealed,
                     done.outcome.ok ? kForever : now + kGiveAgain};
            return;
        case FilesTask::kLoad:
            if (loads_.empty()) return;
            out.emplace_back(FilesAnswer{loads_.front().id, done.outcome, std::nullopt});
            loads_.erase(loads_.begin());
            return;
    }
}

void FilesAgreement::taken(const ipc::FilesDone& done, MonoTime now,
                           std::vector<FilesAction>& out) {
    if (!done.group.empty()) {
        if (!offer_ || offer_->made.number != done.number) return;
        if (!done.outcome.ok) return answer(done.outcome, out);
        offer_->is_taken = true;
        offer_->since = now;
        return;
    }
    const std::string from = author_of(done.number);
    if (done.memory.in_force >= done.number) {
        failure_.reset();
        // Something has begun since the trial, such as maintenance. The admin has to hear of it.
        topic_.not_in_effect = done.outcome.ok ? std::string() : problems_in(done.outcome).front();
        if (!done.outcome.ok && topic_.not_in_effect.empty())
            topic_.not_in_effect = "no reason given";
        if (offer_ && offer_->made.number == done.number) {
            offer_->is_taken = true;
            offer_->since = now;
            gift_ = {done.number, offer_->readers, offer_->made.sealed};
        }
        out.emplace_back(
            done.outcome.ok ? event("files-taken", Level::kInfo,
                                    fmt::format("this node now uses configuration version {1}, "
                                                "which 'hactl apply' sent from {0}",
                                                from, done.number.count))
                            : event("files-need-restart", Level::kError,
                                    fmt::format("the configuration that 'hactl apply' sent from {} "
                                                "was saved, but is not in effect yet. Reason: {}",
                                                from, done.outcome.text)));
        return;
    }
    if (offer_ && offer_->made.number == done.number) return answer(done.outcome, out);
    const bool is_known = failure_ && failure_->number == done.number;
    const Duration pause =
        Doubling{kTakeAgain, kTakeAgainMost}.after(is_known ? failure_->pause : 0s);
    failure_ = Failure{done.number, pause, now + pause};
    if (!is_known)
        out.emplace_back(
            event("files-not-taken", Level::kError,
                  fmt::format("this node cannot use the configuration that 'hactl apply' sent from "
                              "{}, and keeps its current configuration. Reason: {}",
                              from, fmt::join(problems_in(done.outcome), "; "))));
}

// ---- what follows

std::string FilesAgreement::author_of(FilesNumber number) const {
    return rank(number.by) < settings_.node_names.size() ? settings_.node_names[rank(number.by)]
                                                         : "a former node";
}

const Peer* FilesAgreement::with_newest_files() const {
    const Peer* newest = nullptr;
    for (const Peer& p : peers_)
        if (p.connected() && files_of(p) > (newest != nullptr ? files_of(*newest) : in_force()))
            newest = &p;
    return newest;
}

// F1
FilesNumber FilesAgreement::next_number() const {
    std::uint64_t count = std::max(memory_.seen.count, memory_.in_force.count);
    if (settings_.dropped.f1_seen) count = memory_.in_force.count;
    for (const Peer& p : peers_) {
        count = std::max(count, files_of(p).count);
        // This node may have been away during offers that have not changed the files in force.
        if (p.published.files && !settings_.dropped.f1_seen)
            count = std::max(count, p.published.files->value.seen.count);
    }
    return {count + 1, settings_.self};
}

std::vector<std::string_view> FilesAgreement::names_of(bool (*is_meant)(const Peer&)) const {
    std::vector<std::string_view> names;
    for (const Peer& p : peers_)
        if (p.node != settings_.self && is_meant(p))
            names.emplace_back(settings_.node_names[rank(p.node)]);
    return names;
}

std::optional<ipc::FilesOrder> FilesAgreement::next_order(MonoTime now) {
    if (auto next = order_to_take(now)) return next;
    if (auto next = order_to_check()) return next;
    if (auto next = order_to_give(now)) return next;
    if (auto next = order_to_load()) return next;
    if (auto next = order_to_offer()) return next;
    return order_to_show();
}

// F4
std::optional<ipc::FilesOrder> FilesAgreement::order_to_take(MonoTime now) const {
    const Peer* newest = with_newest_files();
    if (newest == nullptr) return std::nullopt;
    const FilesNumber number = files_of(*newest);
    if (failure_ && failure_->number == number && now < failure_->again) return std::nullopt;
    const FilesTopic* given = nullptr;
    for (const Peer& p : peers_) {
        if (!p.connected() || !p.published.files) continue;
        const FilesTopic& topic = p.published.files->value;
        // The offer itself comes first: only it says whether the apply was forced.
        if (topic.number == number && !topic.sealed.empty() &&
            is_for(topic.sealed_for, memory_.reader) && (given == nullptr || p.node == number.by))
            given = &topic;
    }
    if (given == nullptr) return std::nullopt;
    return ipc::FilesOrder{.task = FilesTask::kTake,
                           .number = number,
                           .sealed = given->sealed,
                           .may_restart = takes_files_first(now),
                           .who = author_of(number)};
}

// F2: one at a time, on every node.
std::optional<ipc::FilesOrder> FilesAgreement::order_to_check() {
    const bool has_offer = offer_ && !offer_->is_taken;
    for (const Peer& p : peers_) {
        const FilesNumber number = offer_of(p);
        if (!number || number == topic_.judged) continue;
        const bool another = std::ranges::any_of(peers_, [&](const Peer& q) {
            return q.node != p.node && offer_of(q) && offer_of(q) == topic_.judged;
        });
        if (((has_offer || another) && !settings_.dropped.f2_one) || number <= memory_.seen) {
            topic_.judged = number;
            topic_.problems = {"another 'hactl apply' is under way; try again"};
            topic_.group_problem.clear();
            continue;
        }
        return ipc::FilesOrder{.task = FilesTask::kCheck,
                               .number = number,
                               .sealed = p.published.files->value.sealed,
                               .who = settings_.node_names.at(rank(p.node))};
    }
    return std::nullopt;
}

// S9. An open offer stands for the files as they were, so it has to end first.
std::optional<ipc::FilesOrder> FilesAgreement::order_to_load() const {
    if (loads_.empty() || offer_) return std::nullopt;
    return ipc::FilesOrder{.task = FilesTask::kLoad,
                           .number = {},
                           .who = loads_.front().who,
                           .proposal = loads_.front().proposal};
}

std::optional<ipc::FilesOrder> FilesAgreement::order_to_offer() {
    if (!request_ || !requested_at_ || request_->kind == Kind::kShow || offer_) return std::nullopt;
    ReaderKeys readers = {memory_.reader};
    for (const Peer& p : peers_) {
        if (p.node == settings_.self || !p.heard()) continue;
        std::optional<std::string> reader = reader_of(p);
        if (!reader) return std::nullopt;
        readers.push_back(std::move(*reader));
    }
    offer_wanted_by_ = request_->id;
    return ipc::FilesOrder{.task = FilesTask::kOffer,
                           .number = next_number(),
                           .names = request_->names,
                           .who = request_->who,
                           .readers = std::move(readers),
                           .proposal = request_->proposal,
                           .is_wished = request_->is_wished};
}

// A node gives the files to one that lacks them, unless a node before it does.
ReaderKeys FilesAgreement::readers_that_lack_files() const {
    ReaderKeys readers;
    if (!in_force()) return readers;
    for (const Peer& p : peers_) {
        if (p.node == settings_.self || !p.connected() || files_of(p) >= in_force()) continue;
        const bool is_served = std::ranges::any_of(peers_, [&](const Peer& other) {
            return other.node < settings_.self && other.connected() &&
                   p.head.hears.contains(other.node) && files_of(other) == in_force();
        });
        if (auto reader = reader_of(p); reader && !is_served) readers.push_back(std::move(*reader));
    }
    return readers;
}

std::optional<ipc::FilesOrder> FilesAgreement::order_to_give(MonoTime now) const {
    ReaderKeys readers = readers_that_lack_files();
    if (readers.empty() ||
        (gift_.number == in_force() && includes(gift_.readers, readers) && now < gift_.again))
        return std::nullopt;
    return ipc::FilesOrder{
        .task = FilesTask::kGive, .number = in_force(), .readers = std::move(readers)};
}

std::optional<ipc::FilesOrder> FilesAgreement::order_to_show() {
    ReaderKeys readers;
    for (const Peer& p : peers_)
        if (p.connected() && p.published.files && p.published.files->value.asks)
            readers.push_back(p.published.files->value.asks_for);
    if (readers.empty()) {
        topic_.shown.clear();
        topic_.shown_for.clear();
        topic_.not_shown.clear();
    }
    if (includes(topic_.shown_for, readers)) return std::nullopt;
    return ipc::FilesOrder{.task = FilesTask::kShow, .number = {}, .readers = std::move(readers)};
}

// Looked at until the offer is made: what others apply meanwhile comes first (F2).
void FilesAgreement::look_at_request(bool judged, MonoTime now, std::vector<FilesAction>& out) {
    if (!request_ && judged && wishes_followed_ < group_files_.wishes) {
        wishes_followed_ = group_files_.wishes;
        ask({.kind = Kind::kApply, .id = ~wishes_followed_, .who = "auto=on", .is_wished = true},
            out);
    }
    if (!request_ || offer_) return;
    if (!requested_at_) {
        requested_at_ = now;
        request_begun_with_ = in_force();
    }
    if (request_->kind == Kind::kShow) return;
    if (!judged) return refuse("the cluster is still starting; try again", out);
    if (in_force() != request_begun_with_ && !settings_.dropped.f2_one)
        return refuse(fmt::format("{} has just applied its own configuration files to the whole "
                                  "cluster, so your files might be out of date",
                                  author_of(in_force())),
                      out);
    for (const Peer& p : peers_) {
        if (p.node == settings_.self || !p.heard()) continue;
        const std::string& name = settings_.node_names[rank(p.node)];
        if (offer_of(p) && !settings_.dropped.f2_one)
            return refuse(fmt::format("'hactl apply' is already running on {}", name), out);
        // Files that this node has refused do not keep it from offering its own.
        if (files_of(p) > in_force() && !(failure_ && failure_->number == files_of(p)))
            return refuse(
                fmt::format(
                    "{} has newer configuration files, which will soon replace the local files",
                    name),
                out);
        if (!reader_of(p) && now >= *requested_at_ + kAnswerWithin)
            return refuse(fmt::format("{} does not answer", name), out);
    }
}

// F3
void FilesAgreement::look_at_offer(MonoTime now, std::vector<FilesAction>& out) {
    if (!offer_ || !request_ || is_working_) return;
    const FilesNumber number = offer_->made.number;
    if (offer_->is_taken) {
        const bool all_have = std::ranges::all_of(peers_, [&](const Peer& p) {
            // S8: it has let the offer pass, and a wait would hold up the admin's decision.
            const GroupFilesState* const state = p.group_files().find(offer_->made.group);
            if (request_->is_wished && state != nullptr && !state->is_on_trial &&
                !state->not_copied.empty())
                return true;
            // Its topic, which may come later than its view, says whether its reload has failed.
            return p.node == settings_.self || !p.heard() || (has_offered_files(p) && reader_of(p));
        });
        if (all_have || now >= offer_->ends()) answer(spread(), out);
        return;
    }
    const auto away = names_of([](const Peer& p) { return !p.heard(); });
    if (offer_->made.needs_all && !away.empty())
        return refuse(
            fmt::format("cannot reach {}. Wait until all nodes are back, because removing a key or "
                        "a heartbeat link would lock an unreachable node out of the cluster. To "
                        "apply only haresources, run 'hactl apply haresources'",
                        fmt::join(away, " and ")),
            out);
    std::vector<std::string_view> silent;
    ReloadOutcome refused = refusal({});
    std::vector<std::string_view> refusing;
    for (const Peer& p : peers_) {
        if (p.node == settings_.self || !p.heard() || settings_.dropped.f3_all) continue;
        const std::string& name = settings_.node_names[rank(p.node)];
        if (!p.published.files || p.published.files->value.judged != number) {
            silent.push_back(name);
            continue;
        }
        const FilesTopic& said = p.published.files->value;
        if (!said.problems.empty()) refusing.push_back(name);
        for (const std::string& problem :
             said.group_problem.empty() ? said.problems : std::vector{said.group_problem})
            refused.findings.push_back({.severity = Severity::kError, .at = name, .text = problem});
    }
    if (!refusing.empty()) {
        refused.text = fmt::format("{} did not accept these files. {}",
                                   fmt::join(refusing, " and "), what_stays(offer_->is_of_group()));
        return answer(std::move(refused), out);
    }
    if (!silent.empty()) {
        if (now >= offer_->ends())
            refuse(fmt::format("{} does not answer", fmt::join(silent, " and ")), out);
        return;
    }
    if (request_->kind == Kind::kDryRun) {
        ReloadOutcome outcome = offer_->made.outcome;
        outcome.text = "these files are valid on all nodes that are up";
        return answer(std::move(outcome), out);
    }
    order({.task = FilesTask::kTake,
           .number = number,
           .sealed = offer_->made.sealed,
           .who = request_->who},
          out);
}

bool FilesAgreement::has_offered_files(const Peer& p) const {
    if (!offer_->is_of_group()) return files_of(p) >= offer_->made.number;
    const GroupFilesState* const state = p.group_files().find(offer_->made.group);
    return state != nullptr && state->agreed == offer_->made.version;
}

// For each node that has taken the offered files and cannot run with them: its name and why.
std::vector<std::string> FilesAgreement::reloads_that_failed() const {
    std::vector<std::string> failed;
    const auto consider = [&](NodeId node, const FilesTopic& topic) {
        if (!topic.not_in_effect.empty())
            failed.push_back(
                fmt::format("{} ({})", settings_.node_names[rank(node)], topic.not_in_effect));
    };
    consider(settings_.self, topic_);
    for (const Peer& p : peers_)
        if (p.node != settings_.self && p.published.files && reader_of(p) &&
            files_of(p) == offer_->made.number)
            consider(p.node, p.published.files->value);
    return failed;
}

ReloadOutcome FilesAgreement::spread() const {
    if (const auto failed = reloads_that_failed(); !failed.empty() && !offer_->is_of_group())
        return refusal(fmt::format(
            "the files were saved, but are not in effect on {}. Run 'hactl apply' again",
            fmt::join(failed, ", ")));
    std::vector<std::string_view> have, lack, away;
    for (const Peer& p : peers_) {
        const std::string& name = settings_.node_names[rank(p.node)];
        if (p.node == settings_.self || (p.heard() && has_offered_files(p)))
            have.push_back(name);
        else
            (p.heard() ? lack : away).push_back(name);
    }
    ReloadOutcome outcome = offer_->made.outcome;
    outcome.text = fmt::format("in effect on {}", fmt::join(have, ", "));
    for (const std::string_view name : lack)
        outcome.findings.push_back(
            {.severity = Severity::kWarning,
             .at = std::string(name),
             .text = fmt::format(
                 "the new files are not in effect yet. See the log on {} for the reason", name)});
    for (const std::string_view name : away)
        outcome.findings.push_back(
            {.severity = Severity::kNote, .at = std::string(name), .text = "is unreachable"});
    if (!away.empty())
        outcome.text +=
            fmt::format("; {} {} unreachable, and will fetch these files {}", fmt::join(away, ", "),
                        away.size() == 1 ? "is" : "are",
                        offer_->is_of_group() ? "on return" : "before starting any group");
    return outcome;
}

void FilesAgreement::look_at_shown(MonoTime now, std::vector<FilesAction>& out) {
    const bool is_asking = request_ && request_->kind == Kind::kShow;
    topic_.asks = is_asking;
    topic_.asks_for = is_asking ? request_->reader : std::string();
    if (!is_asking) return;
    std::vector<ShownFiles> shown;
    bool is_complete = true;
    for (const Peer& p : peers_) {
        if (p.node == settings_.self || !p.heard()) continue;
        const FilesTopic* topic = p.published.files ? &p.published.files->value : nullptr;
        if (topic != nullptr && !(topic->shown.empty() && topic->not_shown.empty()) &&
            is_for(topic->shown_for, request_->reader))
            shown.push_back({p.node, topic->shown, topic->not_shown});
        else
            is_complete = false;
    }
    if (!is_complete && now < *requested_at_ + kShowWithin) return;
    out.emplace_back(FilesAnswer{request_->id, refusal({}), std::move(shown)});
    request_.reset();
    topic_.asks = false;
    topic_.asks_for.clear();
}

void FilesAgreement::update_topic() {
    topic_.reader = memory_.reader;
    topic_.seen = memory_.seen;
    topic_.reader_with = memory_.reader.empty() ? FilesNumber{} : in_force();
    const auto publish = [this](FilesNumber number, const ReaderKeys& readers,
                                const std::string& sealed) {
        if (number == topic_.number && readers == topic_.sealed_for &&
            sealed.empty() == topic_.sealed.empty())
            return;
        topic_.number = number;
        topic_.sealed_for = readers;
        topic_.sealed = sealed;
    };
    if (offer_ && !offer_->is_taken && request_)
        return publish(offer_->made.number, offer_->readers, offer_->made.sealed);
    if (gift_.number &&
        (gift_.number != in_force() || (!offer_ && readers_that_lack_files().empty())))
        gift_ = {};
    publish(gift_.number, gift_.readers, gift_.sealed);
}

void FilesAgreement::step(bool judged, bool joined, MonoTime now, std::vector<FilesAction>& out) {
    stepped_at_ = now;
    joined_ = joined;
    if (with_newest_files() == nullptr)
        behind_since_.reset();
    else if (!behind_since_)
        behind_since_ = now;
    look_at_request(judged, now, out);
    look_at_offer(now, out);
    if (!is_working_)
        if (auto next = next_order(now)) order(std::move(*next), out);
    look_at_shown(now, out);
    update_topic();
    tell_of_peers(out);
}

bool FilesAgreement::takes_files_first(MonoTime now) const {
    return !joined_ && !settings_.respawned && behind_since_ && !failure_ &&
           now < *behind_since_ + kTakeFirstWithin;
}

MonoTime FilesAgreement::next_deadline() const {
    MonoTime next = kForever;
    const auto consider = [&](MonoTime t) {
        if (t > stepped_at_) next = std::min(next, t);
    };
    if (request_ && requested_at_ && !offer_)
        consider(*requested_at_ + (request_->kind == Kind::kShow ? kShowWithin : kAnswerWithin));
    if (offer_) consider(offer_->ends());
    consider(gift_.again);
    if (failure_ && behind_since_) consider(failure_->again);
    if (behind_since_ && !joined_) consider(*behind_since_ + kTakeFirstWithin);
    return next;
}

}  // namespace hb::membership
