#include "tests/ha-lab/lab/web_service.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <deque>
#include <utility>

namespace hb::lab {
namespace {

constexpr const char* kConfig = "/etc/haproxy.cfg";
constexpr std::string_view kQuestion = "GET / HTTP/1.0\r\n\r\n";
constexpr std::string_view kEndOfHead = "\r\n\r\n";
// What was asked longer ago was lost while the address moved.
constexpr std::size_t kMostOpen = 50;
constexpr Duration kGiveUp = 30s;

struct Asked {
    Fd socket;
    bool sent = false;
    std::string answer;
    LabTime at = LabClock::now();
};

sockaddr_in web_port_of(const std::string& address) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(80);
    if (::inet_pton(AF_INET, address.c_str(), &to.sin_addr) != 1)
        throw LabError(address + ": not an IPv4 address");
    return to;
}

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

// Waits for the requests until `until` at most, and takes out those that have ended.
std::vector<Asked> take_ended(std::deque<Asked>& open, LabTime until) {
    std::vector<pollfd> polls;
    polls.reserve(open.size());
    for (const Asked& each : open)
        polls.push_back({each.socket.get(), static_cast<short>(each.sent ? POLLIN : POLLOUT), 0});
    const Duration left = std::max(Duration::zero(), Duration(until - LabClock::now()));
    const timespec pause{0, static_cast<long>(left.count())};
    std::vector<Asked> ended;
    if (::ppoll(polls.data(), polls.size(), &pause, nullptr) <= 0) return ended;
    std::deque<Asked> still_open;
    for (std::size_t i = 0; i < polls.size(); ++i) {
        if (polls[i].revents == 0 || go_on(open[i]))
            still_open.push_back(std::move(open[i]));
        else
            ended.push_back(std::move(open[i]));
    }
    open = std::move(still_open);
    return ended;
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
    const sockaddr_in to = web_port_of(address);
    const LabTime give_up = LabClock::now() + kGiveUp;
    std::deque<Asked> open;
    for (LabTime next = LabClock::now(); next < give_up;) {
        if (LabClock::now() >= next) {
            open.push_back(ask(client, to));
            if (open.size() > kMostOpen) open.pop_front();
            next = LabClock::now() + 1ms;
        }
        const auto has_word = [&](const Asked& each) { return each.answer.contains(word); };
        if (std::ranges::any_of(take_ended(open, next), has_word) ||
            std::ranges::any_of(open, has_word))
            return LabClock::now();
    }
    throw LabError(fmt::format("no answer from {} has '{}'", address, word));
}

Visitor::Visitor(const NetNamespace& client, const std::string& address) {
    thread_ = std::jthread(
        [this, &client, address](const std::stop_token& stop) { visit(client, address, stop); });
    const LabTime give_up = LabClock::now() + kGiveUp;
    for (; last_answer().empty(); std::this_thread::sleep_for(10ms))
        if (LabClock::now() > give_up) throw LabError(address + " does not answer");
}

std::string Visitor::last_answer() const {
    const std::scoped_lock lock(mutex_);
    return last_answer_;
}

Visitor::Report Visitor::finish() {
    thread_.request_stop();
    thread_.join();
    return report_;
}

void Visitor::note(const std::string& answer) {
    const std::scoped_lock lock(mutex_);
    const std::size_t body = answer.find(kEndOfHead);
    ++report_.requests;
    if (!answer.contains(" 200 ") || body == std::string::npos || answer.ends_with(kEndOfHead)) {
        ++report_.failed;
        return;
    }
    const LabTime now = LabClock::now();
    if (!last_answer_.empty())
        report_.outage = std::max<Duration>(report_.outage, now - last_answered_);
    last_answered_ = now;
    last_answer_ = answer.substr(body + kEndOfHead.size());
}

void Visitor::visit(const NetNamespace& client, const std::string& address,
                    const std::stop_token& stop) {
    const sockaddr_in to = web_port_of(address);
    std::deque<Asked> open;
    for (LabTime next = LabClock::now(); !stop.stop_requested() || !open.empty();) {
        if (LabClock::now() >= next) {
            if (!stop.stop_requested()) open.push_back(ask(client, to));
            next = LabClock::now() + 10ms;
        }
        for (const Asked& ended : take_ended(open, next))
            note(ended.answer);
        for (; !open.empty() && LabClock::now() > open.front().at + 5s; open.pop_front())
            note("");
    }
}

Download::Download(const NetNamespace& client, const std::string& address, const std::string& path)
    : socket_(client.open_socket(AF_INET, SOCK_STREAM, 0)) {
    const timeval patience{.tv_sec = kGiveUp / 1s, .tv_usec = 0};
    must(::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience), path);
    const sockaddr_in to = web_port_of(address);
    must(::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to), address);
    const std::string question = fmt::format("GET {} HTTP/1.0{}", path, kEndOfHead);
    must(::send(socket_.get(), question.data(), question.size(), MSG_NOSIGNAL), path);
    std::string head;
    for (char byte = 0; !head.ends_with(kEndOfHead); head += byte)
        if (::recv(socket_.get(), &byte, 1, 0) != 1) throw LabError(path + ": there is no answer");
}

bool Download::read_up_to(std::size_t bytes) {
    std::vector<char> part(100'000);
    for (; received_ < bytes; std::this_thread::sleep_for(10ms)) {
        const ssize_t got = ::recv(socket_.get(), part.data(),
                                   std::min(part.size(), bytes - received_), MSG_WAITALL);
        if (got <= 0) return false;
        received_ += static_cast<std::size_t>(got);
    }
    return true;
}

}  // namespace hb::lab
