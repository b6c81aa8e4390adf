#include "tools/rehearsal/host.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "common/base/text.hpp"
#include "common/runtime/process_stat.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::rehearsal {
namespace {

constexpr std::uint16_t kDiscardPort = 9;
constexpr std::uint16_t kFirstRandomPort = 32768;
constexpr Duration kServiceAnswersWithin = 2s;
constexpr std::array kDaemonNames = {"hb-comm",   "hb-membership", "hb-resource",
                                     "hb-ipfail", "hb-fence",      "hb-health"};

bool becomes_ready(int socket, short event, Duration patience) {
    pollfd waiting{socket, event, 0};
    return ::poll(&waiting, 1, static_cast<int>(patience / 1ms)) > 0;
}

// The error is an errno.
std::expected<runtime::UniqueFd, int> connection_to(const IpAddress& address, std::uint16_t port,
                                                    Duration patience) {
    const runtime::SocketAddress to = runtime::socket_address(address, port, 0);
    runtime::UniqueFd fd(::socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!fd || (::connect(fd.get(), &to.any, size_of(to)) != 0 && errno != EINPROGRESS))
        return std::unexpected(errno);
    int error = ETIMEDOUT;
    socklen_t size = sizeof error;
    if (becomes_ready(fd.get(), POLLOUT, patience))
        ::getsockopt(fd.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    if (error != 0) return std::unexpected(error);
    return fd;
}

// /proc/net/tcp prints an address as 32-bit words in the byte order of the host.
std::string as_in_proc(const IpAddress& address) {
    const runtime::SocketAddress at = runtime::socket_address(address, 0, 0);
    if (address.is_v4()) return fmt::format("{:08X}", at.v4.sin_addr.s_addr);
    std::array<std::uint32_t, 4> words{};
    std::memcpy(words.data(), &at.v6.sin6_addr, sizeof words);
    return fmt::format("{:08X}{:08X}{:08X}{:08X}", words[0], words[1], words[2], words[3]);
}

}  // namespace

std::map<std::string, int> daemons_of(int master) {
    std::map<std::string, int> daemons;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator("/proc", ignored)) {
        const int pid = whole_number<int>(entry.path().filename().string()).value_or(0);
        const auto process = runtime::read_process_stat(pid);
        if (process && process->parent == master && process->is_alive() &&
            std::ranges::contains(kDaemonNames, process->name))
            daemons.emplace(process->name, pid);
    }
    return daemons;
}

Ports listening_ports(const IpAddress& address) {
    constexpr std::string_view kListens = "0A";
    const std::string own = as_in_proc(address);
    Ports ports;
    for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
        std::ifstream table(path);
        for (std::string line; std::getline(table, line);) {
            std::string number;
            std::string local;
            std::string remote;
            std::string state;
            std::istringstream(line) >> number >> local >> remote >> state;
            std::string_view rest = local;
            const std::string_view bound = take_until(rest, ':');
            const std::uint16_t port = whole_number<std::uint16_t>(rest, 16).value_or(0);
            const bool is_any = bound.find_first_not_of('0') == std::string_view::npos;
            if (state == kListens && (is_any || bound == own) && port < kFirstRandomPort)
                ports.insert(port);
        }
    }
    return ports;
}

bool host_answers(const IpAddress& address, Duration patience) {
    const auto connection = connection_to(address, kDiscardPort, patience);
    return connection || connection.error() == ECONNREFUSED;
}

bool takes_connection(const IpAddress& address, std::uint16_t port) {
    return connection_to(address, port, kServiceAnswersWithin).has_value();
}

}  // namespace hb::rehearsal
