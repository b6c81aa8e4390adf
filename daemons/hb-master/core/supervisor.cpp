#include "daemons/hb-master/core/supervisor.hpp"

#include <algorithm>
#include <utility>

#include "common/base/overloaded.hpp"

namespace hb::master {

namespace {

// Each kind of message has its senders: hb-comm cannot pretend to be hb-resource.
bool may_say(Program from, const ipc::DaemonToMaster& message) {
    struct {
        Program from;
        bool operator()(const ipc::Ready&) const { return true; }
        bool operator()(const ipc::Fault&) const { return true; }
        bool operator()(const ipc::RememberGeneration&) const { return from == Program::kComm; }
        bool operator()(const ipc::RememberPing&) const { return from == Program::kComm; }
        bool operator()(const ipc::RememberWitness&) const { return from == Program::kMembership; }
        bool operator()(const ipc::RememberData&) const { return from == Program::kMembership; }
        bool operator()(const ipc::RememberChecks&) const { return from == Program::kHealth; }
        bool operator()(const ipc::CheckerSilent&) const { return from == Program::kHealth; }
        bool operator()(const ipc::RememberRouteSerial&) const {
            return from == Program::kResource;
        }
        bool operator()(const ipc::Store& m) const {
            const StateRow& row = state_row(m.file);
            return row.writer == to_string(from) && row.survives == Survives::kPowerLoss &&
                   m.text.size() <= row.most_bytes;
        }
        bool operator()(const ipc::CallStarted&) const { return from == Program::kResource; }
        bool operator()(const ipc::CallFinished&) const { return from == Program::kResource; }
        bool operator()(const ipc::LeaveDone&) const { return from == Program::kResource; }
        bool operator()(const ipc::Alive&) const { return true; }
        bool operator()(const ipc::StillHere&) const { return true; }
        bool operator()(const ipc::EnlargeBuffer&) const { return from == Program::kComm; }
        bool operator()(const ipc::OpenLine&) const { return from == Program::kComm; }
        bool operator()(const ipc::SetLogLevel&) const { return from == Program::kMembership; }
        bool operator()(const ipc::SettingsPrepared&) const { return true; }
        bool operator()(const ipc::SettingsAdopted&) const { return true; }
        bool operator()(const ipc::ReloadRequest&) const { return from == Program::kMembership; }
        bool operator()(const ipc::FilesOrder&) const { return from == Program::kMembership; }
        bool operator()(const ipc::NextPhase&) const { return from == Program::kMembership; }
        bool operator()(const ipc::CheckPassed&) const { return from == Program::kMembership; }
        bool operator()(const Parcel&) const { return from == Program::kComm; }
        bool operator()(const ipc::PeersFiles&) const { return from == Program::kMembership; }
        bool operator()(const ipc::FilesUse&) const { return from == Program::kResource; }
        bool operator()(const ipc::CleanedUp&) const { return from == Program::kResource; }
    } allowed{from};
    return std::visit(allowed, message);
}

}  // namespace

SupervisorSettings supervised_by(const config::Settings& settings, NodeId self) {
    return {.ipfail = std::ranges::any_of(settings.respawn, &config::RespawnLine::is_ipfail),
            .fence = settings.fencing.is_used_by(self),
            .health = !settings.health.empty(),
            .clients = {},
            .deadtime = settings.deadtime,
            .drain = settings.drain};
}

Supervisor::Supervisor(runtime::Clock& clock, MasterHost& host, SettingsHost& settings,
                       SupervisorCore& core)
    : clock_(clock),
      host_(host),
      core_(core),
      reload_(clock, host, settings, core,
              [this](const std::vector<SupervisorAction>& actions) {
                  carry_out(actions);
                  handle_waiting();
              }),
      deadline_(clock, [this]() noexcept { deadline(); }) {}

void Supervisor::start() {
    std::vector<SupervisorAction> out;
    core_.start(clock_.now(), out);
    carry_out(out);
    handle_waiting();
}

void Supervisor::handle(SupervisorInput input) {
    inputs_.push_back(std::move(input));
    handle_waiting();
}

bool Supervisor::hear(Program from, const ipc::DaemonToMaster& message) {
    if (!may_say(from, message)) {
        handle(FaultFound{from, Program::kMaster,
                          "the daemon sent a type of message that it is not allowed to send"});
        return false;
    }
    std::visit(Overloaded{
                   [&](const ipc::Ready&) {
                       handle(ProgramReady{from});
                       reload_.replaced(from);
                   },
                   [&](const ipc::Fault& m) { handle(FaultFound{m.neighbour, from, m.reason}); },
                   [&](const ipc::CallStarted& m) { handle(CallStarted{m.group}); },
                   [&](const ipc::CallFinished& m) { handle(CallFinished{m.group}); },
                   [&](const ipc::LeaveDone& m) { handle(Left{m.all_stopped}); },
                   [&](const ipc::SettingsPrepared& m) { reload_.prepared(from, m); },
                   [&](const ipc::SettingsAdopted&) { reload_.adopted(from); },
                   [&](const ipc::ReloadRequest& m) { reload_.ask(m); },
                   [](const auto&) {},  // the host's business
               },
               message);
    return true;
}

// Reload comes first: it decides which settings the successor gets.
void Supervisor::daemon_ended(Program program, Exit exit) {
    reload_.ended(program);
    handle(ProgramExited{program, std::move(exit)});
}

void Supervisor::restart() {
    is_restarting_ = true;
    handle(StopAsked{});
}

void Supervisor::deadline() noexcept {
    std::vector<SupervisorAction> out;
    core_.on_deadline(clock_.now(), out);
    carry_out(out);
    handle_waiting();
}

void Supervisor::handle_waiting() {
    if (is_acting_) return;
    while (!inputs_.empty()) {
        const SupervisorInput input = std::move(inputs_.front());
        inputs_.pop_front();
        std::vector<SupervisorAction> out;
        core_.handle(input, clock_.now(), out);
        carry_out(out);
    }
    deadline_.arm(core_.next_deadline());
}

void Supervisor::carry_out(const std::vector<SupervisorAction>& actions) {
    is_acting_ = true;
    for (const SupervisorAction& action : actions) {
        if (std::holds_alternative<TellStop>(action)) reload_.give_up();
        host_.carry_out(action);
    }
    is_acting_ = false;
}

}  // namespace hb::master
