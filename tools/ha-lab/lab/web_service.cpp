#include "tools/ha-lab/lab/web_service.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <deque>

namespace hb::lab {
namespace {

constexpr const char* kConfig = "/etc/haproxy.cfg";
constexpr std::string_view kQuestion = "GET / HTTP/1.0\r\n\r\n";
// What was asked longer ago was lost while the address moved.
constexpr std::size_t kMostOpen = 50;
constexpr Duration kGiveUp = 30s;

struct Asked {
    Fd socket;
    bool sent = false;
    std::string answer;
};

Asked ask(const NetNamespace& client, const sockaddr_in& to) {
    Asked asked{.socket = client.open_socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0)};
    const int begun =
        ::connect(asked.socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to);
    if (begun < 0 && errno != EINPROGRESS) asked.socket.reset();  // it is asked again in a moment
    return asked;
}

// False: the connection has ended.
bool go_on(Asked& asked) {
    if (!asked.sent) {
        asked.sent = true;
        return ::send(asked.socket.get(), kQuestion.data(), kQuestion.size(), MSG_NOSIGNAL) > 0;
    }
    std::array<char, 1024> bytes{};
    const ssize_t got = ::recv(asked.socket.get(), bytes.data(), bytes.size(), 0);
    if (got > 0) asked.answer.append(bytes.data(), static_cast<std::size_t>(got));
    return got > 0;
}

}  // namespace

void start_web_service(Node& node) {
    node.write_file(kConfig, fmt::format("defaults\n"
                                         "    mode http\n"
                                         "    timeout connect 1s\n"
                                         "    timeout client 1s\n"
                                         "    timeout server 1s\n"
                                         "frontend web\n"
                                         "    bind :80\n"
                                         "    http-request return status 200 content-type "
                                         "text/plain string ready if {{ path /healthz }}\n"
                                         "    http-request return status 200 content-type "
                                         "text/plain string {}\n",
                                         node.name()));
    const CommandResult started = node.run({"haproxy", "-D", "-f", kConfig});
    if (started.exit_code != 0) throw LabError("HAProxy does not start: " + started.err);
}

LabTime first_answer(const NetNamespace& client, const std::string& address,
                     const std::string& word) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(80);
    if (::inet_pton(AF_INET, address.c_str(), &to.sin_addr) != 1)
        throw LabError(address + ": not an IPv4 address");
    const LabTime give_up = LabClock::now() + kGiveUp;
    std::deque<Asked> open;
    for (LabTime next = LabClock::now(); next < give_up;) {
        if (LabClock::now() >= next) {
            open.push_back(ask(client, to));
            if (open.size() > kMostOpen) open.pop_front();
            next = LabClock::now() + 1ms;
        }
        std::vector<pollfd> polls;
        for (const Asked& each : open)
            polls.push_back(
                {each.socket.get(), static_cast<short>(each.sent ? POLLIN : POLLOUT), 0});
        const Duration left = std::max(Duration::zero(), Duration(next - LabClock::now()));
        const timespec pause{0, static_cast<long>(left.count())};
        if (::ppoll(polls.data(), polls.size(), &pause, nullptr) <= 0) continue;
        std::deque<Asked> still_open;
        for (std::size_t i = 0; i < polls.size(); ++i) {
            const bool goes_on = polls[i].revents == 0 || go_on(open[i]);
            if (open[i].answer.contains(word)) return LabClock::now();
            if (goes_on) still_open.push_back(std::move(open[i]));
        }
        open = std::move(still_open);
    }
    throw LabError(fmt::format("no answer from {} has '{}'", address, word));
}

}  // namespace hb::lab
