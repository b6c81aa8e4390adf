#include "daemons/lib/control/client.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "common/base/limits.hpp"
#include "common/ipc/hello.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/remedies.hpp"
#include "proto/codec.hpp"

namespace hb::control {

namespace {

// hb-membership may just be respawned: the socket outlives it, the answer comes a little later.
constexpr Duration kAnswerTime = 5s;
constexpr Duration kReloadTime = 30s;
constexpr Duration kApplyTime = 5min;  // on all nodes; each tests a group's files, and one reloads

std::unexpected<Trouble> trouble(ExitCode code, std::string text) {
    return std::unexpected(Trouble{code, std::move(text)});
}

std::unexpected<Trouble> passing(std::string text) {
    return std::unexpected(Trouble{ExitCode::kLost, std::move(text), true});
}

std::unexpected<Trouble> cannot_connect(const std::string& path, int error) {
    if (error == ENOENT || error == ECONNREFUSED)
        return trouble(
            ExitCode::kNotRunning,
            fmt::format("ha-suite is not running on this node (no process listens at {})", path));
    if (error == EACCES || error == EPERM)
        return std::unexpected(Trouble{
            .code = ExitCode::kNotRunning,
            .text =
                fmt::format("{}: only root and members of the group haclient may connect", path),
            .denied = true});
    if (error == EAGAIN)
        return passing("hb-membership is too busy to accept requests at the moment");
    return trouble(ExitCode::kNotRunning, fmt::format("{}: {}", path, std::strerror(error)));
}

std::unexpected<Trouble> lost() {
    return passing(
        "hb-membership closed the connection. Either it has exited, or its version is too old to "
        "understand the request. If you have just upgraded, restart ha-suite");
}
std::unexpected<Trouble> no_answer() {
    return passing("hb-membership does not answer");
}

}  // namespace

Client::Client(runtime::UniqueFd socket) : socket_(std::move(socket)) {
    buffer_.resize(limits::kChannelBytes + 1);
}

Outcome<Client> Client::connect(const std::string& run_dir) {
    const std::string path = run_dir + "/control";
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path)
        return trouble(ExitCode::kUsage,
                       fmt::format("{}: the path is too long for a socket", path));
    std::memcpy(address.sun_path, path.data(), path.size());

    runtime::UniqueFd fd(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!fd) return cannot_connect(path, errno);
    if (::connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
        return cannot_connect(path, errno);
    Client client(std::move(fd));

    ipc::Hello hello{"hactl", ipc::kProtocolVersion, static_cast<std::uint32_t>(::getpid())};
    const std::string bytes = proto::encode(hello);
    static_cast<void>(::send(client.socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL));
    const auto answer = client.receive_bytes(runtime::now() + kAnswerTime);
    // Whoever may not ask is let in no further than this, nor who is one too many.
    if (!answer)
        return std::unexpected(
            Trouble{ExitCode::kNotRunning,
                    "hb-membership closed the connection. Either too many clients are connected, "
                    "or you are neither root nor in the group haclient. See the log for the reason",
                    true, true});
    if (!*answer) return no_answer();
    const auto theirs = proto::decode<ipc::Hello>(**answer);
    if (!theirs) return trouble(ExitCode::kLost, theirs.error().text);
    return client;
}

Outcome<void> Client::send(const ipc::ToolToMembership& message) {
    const std::string bytes = proto::encode(message);
    if (::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL) < 0) return lost();
    return {};
}

Outcome<std::optional<std::string>> Client::receive_bytes(MonoTime deadline) {
    while (true) {
        const ssize_t n = ::recv(socket_.get(), buffer_.data(), buffer_.size(), 0);
        if (n > 0) return std::string(buffer_.data(), static_cast<std::size_t>(n));
        if (n == 0) return lost();
        if (errno == EINTR) continue;
        if (errno != EAGAIN) return lost();
        int timeout = -1;
        if (deadline != kForever) {
            const Duration left = deadline - runtime::now();
            if (left <= Duration(0)) return std::nullopt;
            timeout = static_cast<int>(
                std::chrono::ceil<std::chrono::milliseconds>(std::min<Duration>(left, 1h)).count());
        }
        pollfd waiting{socket_.get(), POLLIN, 0};
        if (::poll(&waiting, 1, timeout) < 0 && errno != EINTR) return lost();
    }
}

Outcome<std::optional<ipc::MembershipToTool>> Client::receive(MonoTime deadline) {
    const auto bytes = receive_bytes(deadline);
    if (!bytes) return std::unexpected(bytes.error());
    if (!*bytes) return std::nullopt;
    auto message = proto::decode<ipc::MembershipToTool>(**bytes);
    if (!message)
        return trouble(ExitCode::kLost,
                       fmt::format("hb-membership sent a reply that this program does not "
                                   "understand ({}): check that both programs are the same version",
                                   message.error().text));
    if (auto* answer = std::get_if<ipc::Status>(&*message)) note_older_daemons(answer->status);
    return std::move(*message);
}

template <typename Answer>
Outcome<Answer> Client::ask(const auto& question, Duration patience) {
    if (const auto sent = send(question); !sent) return std::unexpected(sent.error());
    const MonoTime deadline = runtime::now() + patience;
    while (true) {
        auto message = receive(deadline);
        if (!message) return std::unexpected(message.error());
        if (!*message) return no_answer();
        if (auto* answer = std::get_if<Answer>(&**message);
            answer != nullptr && answer->id == question.id)
            return std::move(*answer);
    }
}

Outcome<ClusterStatus> Client::status() {
    auto answer = ask<ipc::Status>(ipc::GetStatus{next_id_++}, kAnswerTime);
    if (!answer) return std::unexpected(answer.error());
    return std::move(answer->status);
}

Outcome<std::optional<std::string>> Client::parameter(const std::string& name) {
    auto answer = ask<ipc::Parameter>(ipc::GetParameter{next_id_++, name}, kAnswerTime);
    if (!answer) return std::unexpected(answer.error());
    return std::move(answer->value);
}

Outcome<std::optional<GroupStory>> Client::why(const GroupName& group) {
    auto answer = ask<ipc::Why>(ipc::GetWhy{next_id_++, group}, kAnswerTime);
    if (!answer) return std::unexpected(answer.error());
    return std::move(answer->story);
}

Outcome<ipc::AdminAnswer> Client::request(ipc::AdminRequest request, Duration patience) {
    if (request.node || request.dry_run || request.persist ||
        request.kind >= ipc::RequestKind::kStop) {
        // A node that is too old would carry a dry run out, or start a stopped group again.
        const auto now = status();
        if (!now) return std::unexpected(now.error());
        for (std::size_t r = 0; r < now->nodes.size(); ++r) {
            const bool takes_part = node_id(r) == now->self || node_id(r) == request.node ||
                                    request.kind == ipc::RequestKind::kStop;
            if (const std::string why = why_too_old(now->nodes[r]); takes_part && !why.empty())
                return ipc::AdminAnswer{.text = why + ". To upgrade, " + kHowToUpgradeOldNodes};
        }
        patience += ipc::kPassedPatience;
    }
    request.id = next_id_++;
    return ask<ipc::AdminAnswer>(request, kAnswerTime + patience);
}

Outcome<ipc::AdminAnswer> Client::log_level(std::optional<unsigned> level) {
    return ask<ipc::AdminAnswer>(ipc::LogLevelRequest{next_id_++, level}, kAnswerTime);
}

Outcome<ipc::AdminAnswer> Client::silence(ipc::SilenceLink silence) {
    return ask<ipc::AdminAnswer>(ipc::SilenceWanted{next_id_++, silence}, kAnswerTime);
}

int Client::master_pid() const {
    ucred peer{};
    socklen_t size = sizeof peer;
    return ::getsockopt(socket_.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 ? peer.pid : 0;
}

Outcome<ReloadOutcome> Client::reload(bool dry_run) {
    auto answer = ask<ipc::ReloadDone>(ipc::ReloadWanted{next_id_++, dry_run}, kReloadTime);
    if (!answer) return std::unexpected(answer.error());
    return std::move(answer->outcome);
}

Outcome<ReloadOutcome> Client::apply(bool dry_run, std::vector<std::string> names,
                                     std::uint64_t proposal, bool is_local) {
    auto answer = ask<ipc::ReloadDone>(
        ipc::ApplyWanted{next_id_++, dry_run, std::move(names), proposal, is_local}, kApplyTime);
    if (!answer) return std::unexpected(answer.error());
    return std::move(answer->outcome);
}

Outcome<std::vector<ipc::FilesShown>> Client::files(const std::string& reader) {
    const std::uint64_t id = next_id_++;
    if (const auto sent = send(ipc::FilesWanted{id, reader}); !sent)
        return std::unexpected(sent.error());
    const MonoTime deadline = runtime::now() + kReloadTime;
    std::vector<ipc::FilesShown> all;
    while (true) {
        auto message = receive(deadline);
        if (!message) return std::unexpected(message.error());
        if (!*message) return no_answer();
        // Refused.
        if (auto* done = std::get_if<ipc::ReloadDone>(&**message);
            done != nullptr && done->id == id)
            return trouble(ExitCode::kRefused, "refused: " + done->outcome.text);
        auto* shown = std::get_if<ipc::FilesShown>(&**message);
        if (shown == nullptr || shown->id != id) continue;
        if (!shown->node) return all;
        all.push_back(std::move(*shown));
    }
}

Outcome<void> Client::subscribe(bool status, bool events) {
    return send(ipc::Subscribe{next_id_++, status, events});
}

std::optional<ClusterStatus> present_status(const std::string& run_dir) {
    auto client = Client::connect(run_dir);
    auto status = client ? client->status() : std::unexpected(client.error());
    return status ? std::optional(std::move(*status)) : std::nullopt;
}

}  // namespace hb::control
