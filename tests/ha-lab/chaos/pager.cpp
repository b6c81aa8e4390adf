#include "tests/ha-lab/chaos/pager.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <sstream>

#include "common/runtime/socket_address.hpp"

namespace hb::chaos {
namespace {

constexpr const char* kWebhook = "127.0.0.1:8000";
// All nodes share this directory, so no restore takes the script away.
constexpr const char* kWatcherPath = "/media/bin/note-twice";
constexpr const char* kWatcherDiary = "/var/lib/chaos/twice.diary";
constexpr const char* kWatcher = R"(#!/bin/sh
grep --line-buffered '"id":"group-twice"' | while read -r _; do
    read -r now _ </proc/uptime
    echo "$now" >>"$1"
done
)";

// Returns false if the wait was ended first.
bool wait_for_input(const lab::Fd& socket, const std::stop_token& stop) {
    for (pollfd wanted{socket.get(), POLLIN, 0}; !stop.stop_requested();)
        if (::poll(&wanted, 1, 20) > 0) return true;
    return false;
}

// Returns no object if the sender has gone.
nlohmann::json read_alert(const lab::Fd& sender, const std::stop_token& stop) {
    std::string request;
    while (wait_for_input(sender, stop)) {
        std::array<char, 4096> bytes{};
        const ssize_t got = ::recv(sender.get(), bytes.data(), bytes.size(), 0);
        if (got <= 0) break;
        request.append(bytes.data(), static_cast<std::size_t>(got));
        const std::size_t body = request.find("\r\n\r\n");
        if (body == std::string::npos) continue;
        nlohmann::json alert = nlohmann::json::parse(request.substr(body), nullptr, false);
        if (alert.is_object()) return alert;
    }
    return {};
}

}  // namespace

std::string Pager::lines_of_ha_cf() {
    return fmt::format("notify /media/libexec/hb-message webhook http://{}/\nnotify root {} {}\n",
                       kWebhook, kWatcherPath, kWatcherDiary);
}

void Pager::connect(unsigned node) {
    lab::Node& host = lab_.node(node);
    if (!host.has_file(kWatcherPath)) host.write_file(kWatcherPath, kWatcher, 0755);
    if (!host.has_file(kWatcherDiary)) host.write_file(kWatcherDiary, "");
    const runtime::SocketAddress at = runtime::socket_address(kWebhook);
    lab::Fd listener = host.network().open_socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    lab::must(::bind(listener.get(), &at.any, runtime::size_of(at)), kWebhook);
    lab::must(::listen(listener.get(), SOMAXCONN), kWebhook);
    webhooks_[node] =
        std::jthread([this, node, socket = std::move(listener)](const std::stop_token& stop) {
            receive(node, socket, stop);
        });
}

void Pager::receive(unsigned node, const lab::Fd& listener, const std::stop_token& stop) {
    constexpr std::string_view kAccepted = "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
    while (wait_for_input(listener, stop)) {
        const lab::Fd sender(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
        const nlohmann::json alert = sender.get() < 0 ? nlohmann::json() : read_alert(sender, stop);
        if (!alert.is_object()) continue;
        ::send(sender.get(), kAccepted.data(), kAccepted.size(), MSG_NOSIGNAL);
        lab_.log().write(fmt::format("node{} pager", node), alert.dump());
        if (alert.at("health") != "outage") continue;
        const std::scoped_lock lock(mutex_);
        outages_.push_back({clock_.now(), node, Alarm::Kind::kOutage});
    }
}

std::vector<Alarm> Pager::alarms() const {
    std::vector<Alarm> all;
    for (unsigned node = 1; node <= lab_.size(); ++node) {
        std::istringstream lines(lab_.node(node).read_file(kWatcherDiary));
        for (double seconds = 0; lines >> seconds;)
            all.push_back({Time(std::llround(seconds * 1000)) - clock_.uptime_at_beginning(), node,
                           Alarm::Kind::kRunsTwice});
    }
    const std::scoped_lock lock(mutex_);
    all.insert(all.end(), outages_.begin(), outages_.end());
    return all;
}

}  // namespace hb::chaos
