#include "daemons/hb-resource/host/drain_link.hpp"

#include <sys/mman.h>

#include <csignal>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/shared/network/client_reset.hpp"

namespace hb::resource {

DrainLink::DrainLink(runtime::EventLoop& loop, Sink sink) : loop_(loop), sink_(std::move(sink)) {}

void DrainLink::start(const StartDrain& order, const std::string& why_not) {
    const GroupName& group = order.group;
    Process& process = processes_[group];
    if (!process.child)
        process.child = std::make_unique<runtime::Child>(
            loop_,
            runtime::Child::Callbacks{
                .on_end =
                    [this, group](const runtime::ChildEnd& end) {
                        sink_(DrainNews{group, DrainWord::kFailed, "lost hb-drain: " + end.why()});
                    },
                .on_message = [this, group](std::string_view bytes) { read(group, bytes); }});
    runtime::ChildSpec spec{
        .argv = {"hb-drain", "--side", order.side == DrainSide::kOldHost ? "old" : "new",
                 "--interface", order.places.front().interface, "--peer", order.peer.to_string()},
        .program = runtime::kOwnProgram,
        .is_ordinary = true};
    process.addresses.clear();
    for (const PlacedAddress& place : order.places) {
        process.addresses.insert(place.address);
        spec.argv.push_back(place.address.to_string());
    }
    if (!why_not.empty()) return sink_(DrainNews{group, DrainWord::kFailed, why_not});
    process.child->start(spec);
    if (!order.reload.units.empty()) start_reloader(group, order.reload);
}

void DrainLink::start_reloader(const GroupName& group, const ReloadPlan& plan) {
    std::unique_ptr<runtime::Child>& child = processes_.at(group).reloader;
    const auto ended = [this, group](const runtime::ChildEnd& end) {
        if (!end.ok())
            sink_(ReloadNews{group, ReloadWord::kFailed, "hb-graceful has ended: " + end.why()});
    };
    const auto heard = [this, group](std::string_view bytes) { read_reloader(group, bytes); };
    if (!child)
        child = std::make_unique<runtime::Child>(
            loop_, runtime::Child::Callbacks{.on_end = ended, .on_message = heard});
    if (!reload_lock_) reload_lock_.reset(::memfd_create("reload", MFD_CLOEXEC));
    runtime::ChildSpec spec{.argv = {"hb-graceful"},
                            .program = runtime::kOwnProgram,
                            .fds = {{reload_lock_.get(), kReloadLockFd}},
                            .death_signal = SIGKILL,
                            .is_ordinary = true};
    if (plan.has_unapplied_edit) spec.argv.emplace_back("--edited");
    spec.argv.append_range(plan.units);
    // A test may contain a password, so it is no argument.
    for (const config::FilesLine& line : plan.files)
        spec.input += "files " + config::line_of(line) + "\n";
    child->start(spec);
}

void DrainLink::reload(const ReloadServers& order) {
    processes_.at(order.group).reloader->send("reload");
}

void DrainLink::end(const EndDrain& order) {
    Process& process = processes_.at(order.group);
    if (process.reloader) process.reloader->stop();
    const auto remove = [&] { process.child->stop(); };
    if (!order.resets_clients) return remove();
    for (const auto& [address, count] :
         ClientReset().reset(process.addresses, runtime::now(), remove))
        sink_(clients_reset_event(address, count));
}

void DrainLink::read(const GroupName& group, std::string_view bytes) {
    const auto word = static_cast<DrainWord>(bytes.front());
    if (const auto open = whole_number<std::size_t>(bytes.substr(1));
        open && word == DrainWord::kOpen)
        return sink_(DrainNews{.group = group, .word = word, .open = *open});
    if (word != DrainWord::kReady && word != DrainWord::kFinished && word != DrainWord::kFailed)
        return processes_.at(group).child->kill();
    sink_(DrainNews{group, word, std::string(bytes.substr(1))});
}

void DrainLink::read_reloader(const GroupName& group, std::string_view bytes) {
    ReloadNews news{group, static_cast<ReloadWord>(bytes.front()), std::string(bytes.substr(1))};
    news.stop_timeout = Duration(whole_number<Duration::rep>(news.why).value_or(0));
    sink_(std::move(news));
}

}  // namespace hb::resource
