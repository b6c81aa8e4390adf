#include "daemons/hb-resource/host/drain_link.hpp"

#include <utility>

#include "common/runtime/system_clock.hpp"
#include "daemons/shared/network/client_reset.hpp"

namespace hb::resource {

DrainLink::DrainLink(runtime::EventLoop& loop, Sink sink) : loop_(loop), sink_(std::move(sink)) {}

void DrainLink::start(const StartDrain& order) {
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
    process.child->start(spec);
}

void DrainLink::end(const EndDrain& order) {
    Process& process = processes_.at(order.group);
    const auto remove = [&] { process.child->stop(); };
    if (!order.resets_clients) return remove();
    for (const auto& [address, count] :
         ClientReset().reset(process.addresses, runtime::now(), remove))
        sink_(clients_reset_event(address, count));
}

void DrainLink::read(const GroupName& group, std::string_view bytes) {
    const auto word = static_cast<DrainWord>(bytes.front());
    if (word != DrainWord::kReady && word != DrainWord::kFinished && word != DrainWord::kFailed)
        return processes_.at(group).child->kill();
    sink_(DrainNews{group, word, std::string(bytes.substr(1))});
}

}  // namespace hb::resource
