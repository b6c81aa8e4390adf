#include "daemons/hb-membership/control_socket.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <utility>

#include "common/ipc/hello.hpp"
#include "proto/codec.hpp"

namespace hb::membership {
namespace {

// A status of many groups, a few times over: a client further behind does not read.
constexpr runtime::ChannelOptions kClientChannel{.accepts_descriptors = false,
                                                 .queue_bytes = std::size_t{4} * 1024 * 1024,
                                                 .queue_messages = 1000};
constexpr Duration kComplainAgain = 60s;

Caller caller_of(const runtime::PeerCredentials& who) {
    Caller caller{who.pid, who.uid, {who.gid}};
    caller.groups.append_range(who.groups);
    return caller;
}

}  // namespace

ControlSocket::ControlSocket(skeleton::Process& process)
    : process_(process), burial_(process.loop(), [this]() noexcept { dead_.clear(); }) {}

void ControlSocket::listen(runtime::UniqueFd socket, Callbacks callbacks) {
    callbacks_ = std::move(callbacks);
    listener_.reset();
    listener_.emplace(
        process_.loop(), std::move(socket),
        [this](runtime::UniqueFd client, const runtime::PeerCredentials& who) noexcept {
            accept(std::move(client), who);
        });
}

void ControlSocket::accept(runtime::UniqueFd socket, const runtime::PeerCredentials& who) {
    const ClientId id = next_client_++;
    const Caller caller = caller_of(who);
    if (const auto let_in = callbacks_.on_open(id, caller); !let_in) {
        const MonoTime now = process_.now();
        if (complained_ != kNever && now - complained_ < kComplainAgain) return;
        complained_ = now;
        process_.log({"control-refused",
                      Level::kWarn,
                      fmt::format("control socket: refused a connection from {}: {}",
                                  describe(caller), let_in.error().text),
                      {}});
        return;
    }
    Client& client = clients_[id];
    client.channel = std::make_unique<runtime::Channel>(
        process_.loop(), std::move(socket),
        runtime::Channel::Callbacks{
            .on_message =
                [this, id](std::string_view bytes, const std::vector<runtime::UniqueFd>&) noexcept {
                    message(id, bytes);
                },
            .on_closed =
                [this, id](runtime::CloseReason reason) noexcept {
                    drop(id, reason == runtime::CloseReason::kStuck
                                 ? "the client has stopped reading from the connection"
                                 : "");
                }},
        kClientChannel);
    client.channel->send(proto::encode(ipc::Hello{.program = to_string(ipc::Program::kMembership),
                                                  .pid = static_cast<std::uint32_t>(::getpid())}));
}

void ControlSocket::message(ClientId id, std::string_view bytes) {
    const auto it = clients_.find(id);
    if (it == clients_.end()) return;
    if (!it->second.greeted) {
        if (const auto hello = proto::decode<ipc::Hello>(bytes); !hello)
            drop(id, hello.error().text);
        else
            it->second.greeted = true;
    } else if (const auto message = proto::decode<ipc::ToolToMembership>(bytes); !message) {
        drop(id, message.error().text);
    } else {
        callbacks_.on_message(id, *message);
    }
}

void ControlSocket::send(ClientId client, const ipc::MembershipToTool& message) {
    const auto it = clients_.find(client);
    if (it == clients_.end()) return;
    if (it->second.channel->send(proto::encode(message)) == runtime::SendResult::kTooLarge)
        drop(client, "the status is too large for the client's socket buffer");
}

// The channel itself goes later: this may be one of its callbacks.
void ControlSocket::drop(ClientId client, const std::string& why) {
    const auto it = clients_.find(client);
    if (it == clients_.end()) return;
    if (!why.empty())
        process_.log(
            {"control-dropped", Level::kDebug, fmt::format("control client dropped: {}", why), {}});
    it->second.channel->close();
    dead_.push_back(std::move(it->second.channel));
    clients_.erase(it);
    burial_.schedule();
    callbacks_.on_closed(client);
}

}  // namespace hb::membership
