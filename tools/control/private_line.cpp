#include "tools/control/private_line.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::control {

namespace {

Result<void> wait(int socket, short events, MonoTime deadline) {
    while (true) {
        const Duration left = deadline - runtime::now();
        if (left <= Duration::zero()) return failure("the other host does not answer");
        pollfd waiting{socket, events, 0};
        const auto ms = std::chrono::ceil<std::chrono::milliseconds>(left).count();
        const int ready = ::poll(&waiting, 1, static_cast<int>(ms));
        if (ready > 0) return {};
        if (ready < 0 && errno != EINTR) return errno_failure("poll");
    }
}

}  // namespace

std::string PrivateLine::new_secret() {
    if (::sodium_init() < 0) return {};
    std::array<std::uint8_t, 16> random;
    ::randombytes_buf(random.data(), random.size());
    std::string text;
    for (const std::uint8_t byte : random)
        text += fmt::format("{:02x}", byte);
    return text;
}

Result<PrivateLine> PrivateLine::begin(runtime::UniqueFd socket, const std::string& secret,
                                       LineEnd end, MonoTime deadline) {
    auto line = unproved(std::move(socket), secret, end);
    while (line && !line->is_open()) {
        auto step = wait(line->socket(), POLLIN, deadline);
        if (step) step = line->greet();
        if (!step) return std::unexpected(step.error());
    }
    return line;
}

// The few bytes of the greeting fit into the buffer of a new socket, so flush() need not wait.
Result<PrivateLine> PrivateLine::unproved(runtime::UniqueFd socket, const std::string& secret,
                                          LineEnd end) {
    auto cipher = LineCipher::begin(secret, end);
    if (!cipher) return std::unexpected(cipher.error());
    PrivateLine line(std::move(socket), std::move(*cipher));
    if (auto sent = line.flush(runtime::now()); !sent) return std::unexpected(sent.error());
    return line;
}

Result<void> PrivateLine::greet() {
    if (const auto taken = read_some(); !taken) return std::unexpected(taken.error());
    return flush(runtime::now());
}

Result<void> PrivateLine::send(std::string_view message, MonoTime deadline) {
    if (auto said = cipher_.say(message); !said) return said;
    return flush(deadline);
}

Result<std::string> PrivateLine::receive(MonoTime deadline) {
    while (true) {
        if (auto ready = wait(socket(), POLLIN, deadline); !ready)
            return std::unexpected(ready.error());
        auto message = read_some();
        if (!message) return std::unexpected(message.error());
        if (*message) return std::move(**message);
    }
}

Result<void> PrivateLine::flush(MonoTime deadline) {
    const std::string output = cipher_.output();
    for (std::string_view bytes = output; !bytes.empty();) {
        const ssize_t sent =
            ::send(socket(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent > 0) {
            bytes.remove_prefix(static_cast<std::size_t>(sent));
            continue;
        }
        if (errno != EAGAIN && errno != EINTR)
            return errno_failure("the connection to the other host failed");
        if (auto ready = wait(socket(), POLLOUT, deadline); !ready) return ready;
    }
    return {};
}

Result<std::optional<std::string>> PrivateLine::read_some() {
    std::array<char, 16384> bytes;
    const ssize_t got =
        ::recv(socket(), bytes.data(), std::min(bytes.size(), cipher_.wanted()), MSG_DONTWAIT);
    if (got > 0) return cipher_.take({bytes.data(), static_cast<std::size_t>(got)});
    if (got == 0) return failure("the other host closed the connection");
    if (errno != EAGAIN && errno != EINTR)
        return errno_failure("the connection to the other host failed");
    return std::nullopt;
}

}  // namespace hb::control
