#include "daemons/hb-master/change/change_keeper.hpp"

#include <utility>

#include "common/change/change_steps.hpp"
#include "common/config/regroup.hpp"

namespace hb::master {
namespace {

constexpr Duration kLookForCancel = 250ms;
constexpr Duration kReloadAgain = 2s;
// hb-membership gives up first, because it knows which node is missing.
constexpr Duration kAfterMembership = 2s;

}  // namespace

ChangeKeeper::ChangeKeeper(runtime::Clock& clock, MasterHost& host, FilesHost& files,
                           Supervisor& supervisor, config::ClusterChange& change,
                           std::function<void()> publish)
    : clock_(clock),
      host_(host),
      files_(files),
      supervisor_(supervisor),
      change_(change),
      publish_(std::move(publish)),
      since_(clock.now()),
      timer_(clock, [this]() noexcept { look(); }) {
    if (change.phase != ChangePhase::kUnknown) timer_.arm(since_);
}

void ChangeKeeper::begin(const config::FileSet& fresh, std::function<void()> saved) {
    save(config::prepare_change(*fresh.change, files_.running().texts, fresh), std::move(saved));
}

void ChangeKeeper::take_step(const ipc::NextPhase& step) {
    const bool is_leaving = change_.notice.leaving == files_.running().own_node;
    if (!is_waiting_ && !supervisor_.is_stopping() && step.change == change_.notice.id &&
        step.before == change_.phase && step.before == in_effect_.phase &&
        config::may_follow(step.before, step.after, is_leaving))
        enter(step.after, step.why);
}

void ChangeKeeper::fill(ipc::HostTroubles& report) const {
    report.notice = in_effect_.notice;
    report.record.change = in_effect_.notice.id;
    report.record.change_phase = in_effect_.phase;
    report.record.is_removed = in_effect_.phase == ChangePhase::kPrepared &&
                               in_effect_.notice.leaving == files_.running().own_node;
    if (reload_failure_)
        report.troubles.push_back({HostTrouble::Kind::kErrandFails,
                                   "the cluster-wide configuration change", *reload_failure_});
}

void ChangeKeeper::enter(ChangePhase phase, const std::string& why) {
    host_.log({"errand", Level::kNotice, why, {}});
    config::ClusterChange next = change_;
    next.phase = phase;
    save(std::move(next), [] {});
}

void ChangeKeeper::save(config::ClusterChange next, std::function<void()> saved) {
    is_waiting_ = true;
    const bool needs_restart =
        next.notice.id == change_.notice.id &&
        config::runs_new_files(next.phase) != config::runs_new_files(change_.phase);
    if (!is_open(next.phase)) next = {.notice = next.notice, .phase = next.phase};
    files_.save_change(next, [this, next, needs_restart, saved = std::move(saved)] {
        wipe(change_.before);
        wipe(change_.after);
        change_ = next;
        since_ = clock_.now();
        reload_failure_.reset();
        saved();
        if (supervisor_.is_stopping()) return;
        if (config::is_outsider(change_, files_.running().own_node))
            return supervisor_.handle(StopAsked{});
        if (needs_restart) return supervisor_.restart();
        is_waiting_ = false;
        look();
    });
}

void ChangeKeeper::look() noexcept {
    if (is_waiting_ || supervisor_.is_stopping()) return;
    if (is_open(change_.phase) || has_made_way_) timer_.arm(clock_.now() + kLookForCancel);
    const Duration waited = clock_.now() - since_;
    const Duration patience = config::change_patience(files_.running().settings.deadtime);
    const config::ChangeStep step =
        config::next_change_step({.notice = change_.notice,
                                  .phase = change_.phase,
                                  .self = files_.running().own_node,
                                  .waited = waited - kAfterMembership,
                                  .patience = patience,
                                  .is_cancelled = files_.is_cancelled(change_.notice)});
    if (step.next) return enter(*step.next, step.why);
    if (in_effect_.notice != change_.notice || in_effect_.phase != change_.phase) {
        if (change_.phase == ChangePhase::kPrepared && !make_way()) {
            if (waited >= patience && !is_waiting_)
                enter(ChangePhase::kReverted,
                      "the configuration change is cancelled, because this node cannot stop what "
                      "the change removes");
            return;
        }
        in_effect_ = {.notice = change_.notice, .phase = change_.phase};
        publish_();
    }
    // A reload changes no group that is in maintenance, so this waits for the end of the rollback.
    if (change_.phase == ChangePhase::kUndone && has_made_way_) reload_with(nullptr);
}

// N8
bool ChangeKeeper::make_way() {
    const config::Loaded& running = files_.running();
    if (change_.notice.leaving == running.own_node) return true;
    const std::vector<config::Group> staying =
        config::groups_that_stay(running.settings, files_.settings_of(change_.after));
    if (staying == running.settings.groups) return true;
    reload_with(&staying);
    return false;
}

void ChangeKeeper::reload_with(const std::vector<config::Group>* groups) {
    if (!supervisor_.reload().is_possible()) return;
    is_waiting_ = true;
    supervisor_.reload().ask(
        {.who = "a configuration change",
         .texts = {.files = &files_.running().texts, .groups = groups},
         .then = [this, makes_way = groups != nullptr](const ReloadOutcome& outcome) {
             is_waiting_ = false;
             if (outcome.ok) has_made_way_ = makes_way;
             reload_failure_ = outcome.ok ? std::nullopt : std::optional(outcome.text);
             timer_.arm(clock_.now() + (outcome.ok ? 0s : kReloadAgain));
             publish_();
         }});
}

}  // namespace hb::master
