#include "daemons/hb-resource/host/connections_link.hpp"

#include <utility>

#include "common/base/overloaded.hpp"
#include "common/runtime/system_clock.hpp"
#include "proto/codec.hpp"

namespace hb::resource {
namespace {

constexpr const char* kConnectionsProgram = "hb-connections";
// The memory of hb-resource is locked, so few pages may wait for a process that does not read.
constexpr std::size_t kMostWaitingPageBytes = std::size_t{1} << 20U;

}  // namespace

ConnectionsLink::ConnectionsLink(runtime::EventLoop& loop, Sink sink)
    : sink_(std::move(sink)),
      child_(loop, {.on_end = [this](const runtime::ChildEnd& end) { ended(end); },
                    .on_message = [this](std::string_view bytes) { read(bytes); },
                    .on_start =
                        [this] {
                            send(setup_);
                            send(holders_);
                        }}) {}

void ConnectionsLink::configure(ipc::ConnectionsSetup setup) {
    if (setup == setup_) return;
    setup_ = std::move(setup);
    if (!setup_.groups.empty() && setup_.keys.empty())
        sink_(Event{
            "connections-not-shared",
            Level::kNotice,
            "waiting clients will not be told of a failover, because the signing key in authkeys "
            "has no secret with which the list of connections could be encrypted",
            {}});
    if (!is_wanted())
        child_.stop();
    else if (child_.runs())
        send(setup_);
    else
        start_at(runtime::now());
}

void ConnectionsLink::holders_are(ipc::GroupHolders holders) {
    holders_ = std::move(holders);
    send(holders_);
}

void ConnectionsLink::pages_arrived(ipc::ConnectionPages pages) {
    if (child_.queued_bytes() < kMostWaitingPageBytes) send(std::move(pages));
}

void ConnectionsLink::send(const ipc::ResourceToConnections& message) {
    child_.send(proto::encode(message));
}

std::optional<HostTrouble> ConnectionsLink::trouble() const {
    if (!is_wanted()) return std::nullopt;
    std::string why = child_.lasting_failure();
    if (why.empty())
        why = child_.queued_bytes() < kMostWaitingPageBytes ? trouble_
                                                            : "hb-connections does not respond";
    if (why.empty()) return std::nullopt;
    return HostTrouble{HostTrouble::Kind::kNoWaking, kConnectionsProgram, why};
}

void ConnectionsLink::start_at(MonoTime when) {
    trouble_.clear();
    child_.start_at(
        when,
        {.argv = {kConnectionsProgram}, .program = runtime::kOwnProgram, .is_ordinary = true});
}

void ConnectionsLink::ended(const runtime::ChildEnd& end) {
    sink_(Event{"connections-ended",
                Level::kWarn,
                "hb-connections has ended, and will be started again: " + end.why(),
                {}});
    const MonoTime when = std::max(runtime::now(), pause_.ends());
    pause_.begin(when);
    start_at(when);
}

void ConnectionsLink::read(std::string_view bytes) {
    auto message = proto::decode<ipc::ConnectionsToResource>(bytes);
    if (!message) return child_.kill();
    std::visit(Overloaded{[this](ipc::ConnectionPages& m) { sink_(std::move(m)); },
                          [this](ipc::ConnectionsEvent& m) { sink_(m.event); },
                          [this](ipc::ConnectionsTrouble& m) { trouble_ = std::move(m.text); }},
               *message);
}

}  // namespace hb::resource
