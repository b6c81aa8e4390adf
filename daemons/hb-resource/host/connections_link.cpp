#include "daemons/hb-resource/host/connections_link.hpp"

#include <csignal>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/runtime/system_clock.hpp"
#include "proto/codec.hpp"

namespace hb::resource {
namespace {

constexpr const char* kConnectionsProgram = "hb-connections";
// A process that has lived this long is taken to work.
constexpr Duration kConnectionsWork = 10s;
// The memory of hb-resource is locked, so few pages may wait for a process that does not read.
constexpr std::size_t kMostWaitingPageBytes = std::size_t{1} << 20U;

}  // namespace

ConnectionsLink::ConnectionsLink(runtime::EventLoop& loop, Sink sink)
    : loop_(loop), sink_(std::move(sink)), restart_(loop, [this]() noexcept { start(); }) {}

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
    if (!child_)
        restart_.arm(runtime::now());
    else if (is_wanted())
        send(setup_);
    else
        child_->signal_group(SIGKILL);
}

void ConnectionsLink::holders_are(ipc::GroupHolders holders) {
    holders_ = std::move(holders);
    send(holders_);
}

void ConnectionsLink::pages_arrived(ipc::ConnectionPages pages) {
    if (channel_ && channel_->queued_bytes() < kMostWaitingPageBytes) send(std::move(pages));
}

void ConnectionsLink::send(const ipc::ResourceToConnections& message) {
    if (channel_) channel_->send(proto::encode(message));
}

std::optional<HostTrouble> ConnectionsLink::trouble() const {
    if (!is_wanted()) return std::nullopt;
    const bool keeps_ending =
        early_ends_ > 1 && (!child_ || runtime::now() < started_ + kConnectionsWork);
    const bool does_not_read = channel_ && channel_->queued_bytes() >= kMostWaitingPageBytes;
    const std::string why = keeps_ending    ? last_end_
                            : does_not_read ? std::string(kConnectionsProgram) + " does not respond"
                                            : trouble_;
    if (why.empty()) return std::nullopt;
    return HostTrouble{HostTrouble::Kind::kNoWaking, kConnectionsProgram, why};
}

void ConnectionsLink::start() noexcept {
    if (!is_wanted()) return;
    started_ = runtime::now();
    auto ends = runtime::make_channel_pair();
    if (!ends) return ended(ends.error().text);
    auto started = runtime::ChildProcess::start(
        loop_,
        {.argv = {kConnectionsProgram},
         .program = "/proc/self/exe",  // of this build, also after an upgrade
         .fds = {{.fd = ends->second.get(), .as = ipc::kConnectionsChannelFd}},
         .is_ordinary = true},
        {.on_line = [this](std::string_view line) noexcept { last_line_ = line; },
         .on_exit = [this](const runtime::ExitStatus& end) noexcept { ended(end.to_string()); }});
    if (!started) return ended(started.error().text);
    child_ = std::move(*started);
    channel_ = std::make_unique<runtime::Channel>(
        loop_, std::move(ends->first),
        runtime::Channel::Callbacks{
            .on_message = [this](std::string_view bytes, auto&&) noexcept { read(bytes); },
            .on_closed = [this](runtime::CloseReason) noexcept { child_->end(1s); }});
    send(setup_);
    send(holders_);
}

void ConnectionsLink::ended(const std::string& how) {
    const MonoTime now = runtime::now();
    last_end_ = last_line_.empty() ? how : std::exchange(last_line_, "");
    early_ends_ = now < started_ + kConnectionsWork ? early_ends_ + 1 : 0;
    trouble_.clear();
    channel_.reset();
    child_.reset();
    if (!is_wanted()) return;
    sink_(Event{"connections-ended",
                Level::kWarn,
                "hb-connections has ended, and will be started again: " + last_end_,
                {}});
    restart_.arm(std::max(now, pause_.ends()));
    pause_.begin(restart_.armed());
}

void ConnectionsLink::read(std::string_view bytes) {
    auto message = proto::decode<ipc::ConnectionsToResource>(bytes);
    if (!message) return child_->signal_group(SIGKILL);
    std::visit(Overloaded{[this](ipc::ConnectionPages& m) { sink_(std::move(m)); },
                          [this](ipc::ConnectionsEvent& m) { sink_(m.event); },
                          [this](ipc::ConnectionsTrouble& m) { trouble_ = std::move(m.text); }},
               *message);
}

}  // namespace hb::resource
