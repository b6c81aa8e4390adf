#include "daemons/hb-membership/control/control_desk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/limits.hpp"

namespace hb::membership {
namespace {

ToClient refusal(ClientId client, std::uint64_t id, std::string why) {
    return ToClient{client, ipc::AdminAnswer{id, false, std::move(why)}};
}

std::string log_level_text(const std::string& level) {
    return fmt::format("debug level {}: debug messages are {}logged", level,
                       level == "0" ? "not " : "");
}

bool is_member(const Caller& caller, const Identity& us) {
    return std::ranges::find(caller.groups, us.haclient) != caller.groups.end();
}

bool is_reader(const Caller& caller, const Identity& us) {
    return us.lookers.readers != 0 &&
           std::ranges::find(caller.groups, us.lookers.readers) != caller.groups.end();
}

bool is_looker(const Caller& caller, const ipc::Lookers& lookers) {
    const auto& [uids, gids, readers] = lookers;
    return std::ranges::find(uids, caller.uid) != uids.end() ||
           std::ranges::find_first_of(caller.groups, gids) != caller.groups.end();
}

}  // namespace

bool may_look(const Caller& caller, const Identity& us) {
    return caller.uid == us.hacluster || may_ask(caller, us) || is_reader(caller, us) ||
           is_looker(caller, us.lookers);
}

bool may_ask(const Caller& caller, const Identity& us) {
    return (caller.uid == 0 || is_member(caller, us)) && !is_reader(caller, us);
}

std::string describe(const Caller& caller) {
    return caller.uid == 0 ? fmt::format("root (pid {})", caller.pid)
                           : fmt::format("uid {} (pid {})", caller.uid, caller.pid);
}

ControlDesk::ControlDesk(Identity us, Compose compose, Compose look, Parameter parameter, Why why)
    : us_(std::move(us)),
      compose_(std::move(compose)),
      look_(std::move(look)),
      parameter_(std::move(parameter)),
      why_(std::move(why)) {}

Result<void> ControlDesk::open(ClientId id, Caller caller, MonoTime now) {
    if (!may_look(caller, us_))
        return failure(
            "access is limited to root, members of haclient and users listed in apiauth");
    const std::size_t places = limits::kControlClients - (caller.uid == 0 ? 0 : kForRoot);
    if (clients_.size() >= places)
        return failure(fmt::format("too many clients are already connected ({})", clients_.size()));
    clients_[id] = {.caller = std::move(caller), .heard = now};
    return {};
}

// Its requests go on; their answers are dropped.
void ControlDesk::closed(ClientId id) {
    clients_.erase(id);
}

void ControlDesk::said(ClientId id, const ipc::ToolToMembership& message, MonoTime now,
                       std::vector<DeskAction>& out) {
    const auto it = clients_.find(id);
    if (it == clients_.end()) return;
    Client& client = it->second;
    client.heard = now;
    if (const auto* get = std::get_if<ipc::GetStatus>(&message)) {
        out.emplace_back(ToClient{id, ipc::Status{get->id, compose_(now)}});
    } else if (const auto* subscribe = std::get_if<ipc::Subscribe>(&message)) {
        client.status = subscribe->status;
        client.events = subscribe->events;
        if (client.status)
            out.emplace_back(ToClient{id, ipc::Status{subscribe->id, compose_(now)}});
    } else if (const auto* p = std::get_if<ipc::GetParameter>(&message)) {
        out.emplace_back(ToClient{id, ipc::Parameter{p->id, parameter_(p->name)}});
    } else if (const auto* why = std::get_if<ipc::GetWhy>(&message)) {
        out.emplace_back(ToClient{id, ipc::Why{why->id, why_(why->group)}});
    } else if (const auto* level = std::get_if<ipc::LogLevelRequest>(&message)) {
        ask_log_level(id, client, *level, out);
    } else if (const auto* wanted = std::get_if<ipc::ReloadWanted>(&message)) {
        if (const std::uint64_t ours = admit(id, client, wanted->id, Of::kFiles, out); ours != 0)
            out.emplace_back(ipc::ReloadRequest{
                .id = ours, .dry_run = wanted->dry_run, .who = describe(client.caller)});
    } else if (const auto* apply = std::get_if<ipc::ApplyWanted>(&message)) {
        if (const std::uint64_t ours = admit(id, client, apply->id, Of::kFiles, out); ours != 0)
            out.emplace_back(FilesRequest{.kind = apply->dry_run    ? FilesRequest::Kind::kDryRun
                                                  : apply->is_local ? FilesRequest::Kind::kLoad
                                                                    : FilesRequest::Kind::kApply,
                                          .id = ours,
                                          .names = apply->names,
                                          .who = describe(client.caller),
                                          .proposal = apply->proposal});
    } else if (const auto* files = std::get_if<ipc::FilesWanted>(&message)) {
        if (const std::uint64_t ours = admit(id, client, files->id, Of::kFiles, out); ours != 0)
            out.emplace_back(FilesRequest{.kind = FilesRequest::Kind::kShow,
                                          .id = ours,
                                          .who = describe(client.caller),
                                          .reader = files->reader});
    } else if (const auto* link = std::get_if<ipc::SilenceWanted>(&message)) {
        const bool is_root = client.caller.uid == 0 && may_ask(client.caller, us_);
        if (is_root) out.emplace_back(link->silence);
        out.emplace_back(ToClient{
            id, ipc::AdminAnswer{link->id, is_root,
                                 is_root ? "accepted" : "this command must be run as root"}});
    } else {
        ask(id, client, std::get<ipc::AdminRequest>(message), now, out);
    }
}

std::uint64_t ControlDesk::admit(ClientId id, Client& client, std::uint64_t wanted, Of of,
                                 std::vector<DeskAction>& out) {
    const char* const why =
        is_reader(client.caller, us_)  ? "a process in the group hareader may only read the status"
        : !may_ask(client.caller, us_) ? "only root and members of haclient may make this request"
        : client.waiting >= kRequestsAtOnce ? "too many requests are already in progress"
                                            : nullptr;
    if (why != nullptr) {
        out.push_back(of == Of::kFiles ? ToClient{id, ipc::ReloadDone{wanted, {.text = why}}}
                                       : refusal(id, wanted, why));
        return 0;
    }
    ++client.waiting;
    waiting_[next_request_] = {id, wanted, of};
    return next_request_++;
}

std::optional<ControlDesk::Waiting> ControlDesk::end(std::uint64_t ours) {
    const auto it = waiting_.find(ours);
    if (it == waiting_.end()) return std::nullopt;
    const Waiting asked = it->second;
    waiting_.erase(it);
    const auto client = clients_.find(asked.client);
    if (client == clients_.end()) return std::nullopt;
    --client->second.waiting;
    return asked;
}

std::vector<ControlDesk::Waiting> ControlDesk::end_all(Of of) {
    std::vector<Waiting> ended;
    for (const auto& [ours, asked] : std::map(waiting_))
        if (asked.of == of)
            if (const auto its = end(ours)) ended.push_back(*its);
    return ended;
}

void ControlDesk::ask(ClientId id, Client& client, const ipc::AdminRequest& request, MonoTime now,
                      std::vector<DeskAction>& out) {
    const bool is_for_root = request.kind == ipc::RequestKind::kDataRebuildInPlace ||
                             request.kind == ipc::RequestKind::kPrepare;
    if (is_for_root && client.caller.uid != 0) {
        out.emplace_back(refusal(id, request.id, "this command must be run as root"));
        return;
    }
    const std::uint64_t ours = admit(id, client, request.id, Of::kResource, out);
    if (ours == 0) return;
    ipc::AdminRequest passed = request;
    passed.id = ours;
    passed.who = describe(client.caller);
    passed.is_of_change = request.is_of_change && client.caller.uid == 0;
    if (resource_here_) {
        out.emplace_back(std::move(passed));
        return;
    }
    if (held_.empty()) held_until_ = now + kPatience;
    held_.push_back(std::move(passed));
}

// ---- how much is logged

void ControlDesk::ask_log_level(ClientId id, Client& client, const ipc::LogLevelRequest& request,
                                std::vector<DeskAction>& out) {
    if (!request.level) {
        const std::string level = parameter_("debug").value_or("0");
        out.emplace_back(ToClient{id, ipc::AdminAnswer{request.id, true, log_level_text(level)}});
        return;
    }
    if (admit(id, client, request.id, Of::kLogLevel, out) != 0)
        out.emplace_back(ipc::SetLogLevel{*request.level, describe(client.caller)});
}

void ControlDesk::log_level_is(unsigned debug, std::vector<DeskAction>& out) {
    for (const Waiting& asked : end_all(Of::kLogLevel))
        out.emplace_back(ToClient{
            asked.client, ipc::AdminAnswer{asked.id, true, log_level_text(std::to_string(debug))}});
}

// ---- hb-master

void ControlDesk::reloaded(const ipc::ReloadAnswer& answer, std::vector<DeskAction>& out) {
    if (const auto asked = end(answer.id))
        out.emplace_back(ToClient{asked->client, ipc::ReloadDone{asked->id, answer.outcome}});
}

void ControlDesk::files_answered(const FilesAnswer& answer, std::vector<DeskAction>& out) {
    const auto asked = end(answer.id);
    if (!asked) return;
    if (!answer.shown) {
        out.emplace_back(ToClient{asked->client, ipc::ReloadDone{asked->id, answer.outcome}});
        return;
    }
    for (const auto& [node, sealed, problem] : *answer.shown)
        out.emplace_back(
            ToClient{asked->client, ipc::FilesShown{asked->id, node, sealed, problem}});
    out.emplace_back(ToClient{asked->client, ipc::FilesShown{asked->id, std::nullopt, {}}});
}

// ---- hb-resource

void ControlDesk::resource_here(std::vector<DeskAction>& out) {
    resource_here_ = true;
    held_until_ = kForever;
    for (ipc::AdminRequest& request : std::exchange(held_, {})) {
        const auto asked = waiting_.find(request.id);
        if (asked != waiting_.end() && clients_.contains(asked->second.client))
            out.emplace_back(std::move(request));
    }
}

void ControlDesk::resource_gone(std::vector<DeskAction>& out) {
    resource_here_ = false;
    refuse_waiting("hb-resource died; try again", out);
}

void ControlDesk::refuse_waiting(const std::string& why, std::vector<DeskAction>& out) {
    held_.clear();
    held_until_ = kForever;
    for (const Waiting& asked : end_all(Of::kResource))
        out.push_back(refusal(asked.client, asked.id, why));
}

void ControlDesk::answered(const ipc::AdminAnswer& answer, std::vector<DeskAction>& out) {
    const auto asked = end(answer.id);
    if (!asked) return;
    ipc::AdminAnswer passed = answer;
    passed.id = asked->id;
    out.emplace_back(ToClient{asked->client, std::move(passed)});
}

// ---- changes and events

void ControlDesk::changed(MonoTime now) {
    if (!changed_at_) changed_at_ = now;
}

bool ControlDesk::status_is_followed() const {
    return std::ranges::any_of(clients_, [](const auto& c) { return c.second.status; });
}

void ControlDesk::tell(const Event& event, std::vector<DeskAction>& out) {
    for (const auto& [id, client] : clients_)
        if (client.events) out.emplace_back(ToClient{id, ipc::EventNote{event}});
}

// The status is composed also when no client listens: since when a group is where it is, is
// remembered by looking. Then a moment after the change: among many nodes one brings many.
MonoTime ControlDesk::look_due() const {
    if (!changed_at_) return kForever;
    if (!status_is_followed()) return *changed_at_ + kBetweenLooks;
    return last_told_ == kNever ? *changed_at_
                                : std::max(*changed_at_, last_told_ + kBetweenStatus);
}

void ControlDesk::on_deadline(MonoTime now, std::vector<DeskAction>& out) {
    if (now >= held_until_) refuse_waiting("hb-resource has not started; see its log", out);
    if (now >= look_due()) {
        changed_at_.reset();
        last_told_ = now;
        const ClusterStatus status = look_(now);
        for (const auto& [id, client] : clients_)
            if (client.status) out.emplace_back(ToClient{id, ipc::Status{0, status}});
    }
    for (auto it = clients_.begin(); it != clients_.end();) {
        const auto [id, idle] =
            std::pair(it->first, it->second.idle() && now >= it->second.heard + kIdle);
        it = idle ? clients_.erase(it) : std::next(it);
        if (idle) out.emplace_back(DropClient{id, "the client sent no request"});
    }
}

MonoTime ControlDesk::next_deadline() const {
    MonoTime next = std::min(look_due(), held_until_);
    for (const auto& [id, client] : clients_)
        if (client.idle()) next = std::min(next, client.heard + kIdle);
    return next;
}

}  // namespace hb::membership
