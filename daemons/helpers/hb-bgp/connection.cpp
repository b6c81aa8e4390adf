#include "daemons/helpers/hb-bgp/connection.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <utility>

namespace hb::bgp {
namespace {

// A daemon that reads a large configuration is silent for some seconds, and still announces.
constexpr int kAnswerSeconds = 10;
constexpr std::size_t kLongestAnswer = std::size_t{8} << 20;

Result<runtime::UniqueFd> connect_stream(const std::string& path) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    if (path.size() >= sizeof address.sun_path) return failure(path + ": the name is too long");
    path.copy(address.sun_path, path.size());
    runtime::UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!socket ||
        ::connect(socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
        return errno_failure(path);
    return socket;
}

}  // namespace

Result<Connection> Connection::open(const std::string& path) {
    std::vector<std::string> errors;
    for (const Dialect* dialect : {&kBird, &kFrr}) {
        if (!path.empty() && path.ends_with(".vty") != (dialect == &kFrr)) continue;
        const std::string name = path.empty() ? dialect->socket : path;
        Result<runtime::UniqueFd> socket = connect_stream(name);
        Result<runtime::UniqueFd> companion;
        if (socket && dialect->companion != nullptr)
            companion = connect_stream(name.substr(0, name.rfind('/') + 1) + dialect->companion);
        if (!socket || !companion) {
            errors.push_back((socket ? companion : socket).error().text);
            continue;
        }
        Connection connection;
        connection.dialect_ = dialect;
        connection.socket_ = std::move(*socket);
        connection.companion_ = std::move(*companion);
        return connection;
    }
    return failure(
        fmt::format("cannot connect to the routing daemon ({})", fmt::join(errors, "; ")));
}

void Connection::fail(std::string_view what) {
    if (trouble_.empty()) trouble_ = fmt::format("{} {}", dialect_->daemon, what);
}

void Connection::greet() {
    if (dialect_->greets) std::ignore = read_answer(socket_.get());
    if (dialect_->first_command != nullptr) std::ignore = ask(dialect_->first_command);
}

std::string Connection::ask(const std::string& command) {
    return exchange(socket_.get(), command);
}

void Connection::ask_companion() {
    if (companion_) std::ignore = exchange(companion_.get(), "show version");
}

std::string Connection::exchange(int socket, const std::string& command) {
    const std::string line = command + dialect_->end_of_command;
    if (::send(socket, line.data(), line.size(), MSG_NOSIGNAL) != std::ssize(line))
        fail("has closed its control socket");
    return read_answer(socket);
}

std::string Connection::read_answer(int socket) {
    std::string answer;
    std::array<char, 16384> buffer{};
    // Seconds are counted one by one, so that a pause of this host is not held against the daemon.
    for (int waited = 0; trouble_.empty();) {
        if (dialect_->is_whole(answer)) return answer;
        pollfd wanted{socket, POLLIN, 0};
        if (::poll(&wanted, 1, 1000) <= 0) {
            if (++waited == kAnswerSeconds) fail(fmt::format("has not answered for {} s", waited));
            continue;
        }
        const ssize_t size = ::recv(socket, buffer.data(), buffer.size(), 0);
        if (size > 0)
            answer.append(buffer.data(), static_cast<std::size_t>(size));
        else
            fail("has closed its control socket");
        if (answer.size() > kLongestAnswer) fail("has sent an answer of more than 8 MiB");
    }
    return {};
}

void Connection::pause(Duration time) {
    std::array<pollfd, 2> both = {
        {{socket_.get(), POLLRDHUP, 0}, {companion_.get(), POLLRDHUP, 0}}};
    if (::poll(both.data(), both.size(), static_cast<int>(time / 1ms)) > 0)
        fail("has closed its control socket");
}

}  // namespace hb::bgp
