#include "daemons/lib/skeleton/control_watch.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>
#include <variant>

#include "common/ipc/control.hpp"
#include "common/ipc/hello.hpp"
#include "common/runtime/system_clock.hpp"
#include "proto/codec.hpp"

namespace hb::skeleton {

namespace {

constexpr Duration kRetry = 1s;
// hb-master keeps the socket open, so the connection waits there for the next hb-membership.
constexpr Duration kReconnect = 10ms;
constexpr std::uint64_t kQuestionId = 2;

Result<runtime::UniqueFd> connect_to(const std::string& path) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path)
        return failure(path + ": the path is too long for a socket");
    std::memcpy(address.sun_path, path.data(), path.size());
    runtime::UniqueFd fd(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!fd ||
        ::connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
        return failure(path + ": " + std::strerror(errno));
    return fd;
}

}  // namespace

ControlWatch::ControlWatch(runtime::EventLoop& loop, std::string program, std::string run_dir,
                           Callbacks callbacks)
    : loop_(loop),
      program_(std::move(program)),
      run_dir_(std::move(run_dir)),
      callbacks_(std::move(callbacks)),
      retry_(loop, [this]() noexcept { connect(); }) {
    retry_.arm(runtime::now());
}

void ControlWatch::connect() noexcept {
    auto socket = connect_to(run_dir_ + "/control");
    if (!socket) return lost(socket.error().text);
    greeted_ = false;
    fresh_ = true;
    channel_ = std::make_unique<runtime::Channel>(
        loop_, std::move(*socket),
        runtime::Channel::Callbacks{
            .on_message = [this](std::string_view bytes,
                                 std::vector<runtime::UniqueFd>) noexcept { received(bytes); },
            .on_closed =
                [this](runtime::CloseReason reason) noexcept {
                    lost(std::string("hb-membership: ") + to_string(reason));
                }});
    channel_->send(proto::encode(
        ipc::Hello{.program = program_, .pid = static_cast<std::uint32_t>(::getpid())}));
    channel_->send(proto::encode(
        ipc::ToolToMembership(ipc::Subscribe{.id = 1, .status = true, .events = true})));
}

void ControlWatch::ask_for_status() {
    if (channel_)
        channel_->send(proto::encode(ipc::ToolToMembership(ipc::GetStatus{.id = kQuestionId})));
}

void ControlWatch::ask_for_a_sign() {
    if (!channel_ || !channel_->is_open() || std::exchange(awaits_sign_, true)) return;
    channel_->send(proto::encode(
        ipc::ToolToMembership(ipc::GetParameter{.id = kQuestionId, .name = "deadtime"})));
}

void ControlWatch::lost(const std::string& why) {
    if (channel_) channel_->close();
    retry_.arm(runtime::now() + (std::exchange(fresh_, true) ? kRetry : kReconnect));
    awaits_sign_ = false;
    if (!std::exchange(told_, true)) callbacks_.on_trouble(why);
}

void ControlWatch::received(std::string_view bytes) {
    if (!greeted_) {
        const auto hello = proto::decode<ipc::Hello>(bytes);
        if (!hello) return lost("hb-membership: " + hello.error().text);
        greeted_ = true;
        return;
    }
    const auto message = proto::decode<ipc::MembershipToTool>(bytes);
    if (!message) return lost("hb-membership: " + message.error().text);
    told_ = false;
    bool is_answer = false;
    if (const auto* status = std::get_if<ipc::Status>(&*message)) {
        callbacks_.on_status(status->status, std::exchange(fresh_, false));
        is_answer = status->id == kQuestionId;
    } else if (const auto* note = std::get_if<ipc::EventNote>(&*message)) {
        callbacks_.on_event(note->event);
    } else if (std::holds_alternative<ipc::Parameter>(*message)) {
        awaits_sign_ = false;
        is_answer = true;
    }
    if (is_answer && callbacks_.on_answer) callbacks_.on_answer();
}

}  // namespace hb::skeleton
