#include "daemons/hb-resource/observers/bgp_watch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <utility>

#include "common/config/address_spec.hpp"
#include "common/runtime/system_clock.hpp"
#include "proto/codec.hpp"

namespace hb::resource {
namespace {

// These are counted one by one, so that a pause of this host is not taken for silence.
constexpr unsigned kSilentSecondsOfBgp = 15;
constexpr std::size_t kBgpStateBytes = 32768;

std::vector<std::string> command_of_hb_bgp(const config::Settings& settings) {
    const std::vector<IpAddress> addresses = config::routed_addresses(settings);
    if (addresses.empty()) return {};
    std::vector<std::string> argv = {"hb-bgp", "--socket", settings.bgp_socket, "--neighbors",
                                     fmt::format("{}", fmt::join(settings.bgp_neighbors, " "))};
    for (const IpAddress& address : addresses)
        argv.push_back(address.to_string());
    return argv;
}

}  // namespace

BgpWatch::BgpWatch(runtime::EventLoop& loop, Sink sink)
    : loop_(loop),
      sink_(std::move(sink)),
      readable_(loop, [this](runtime::Readiness) noexcept { read(); }),
      restart_(loop, [this]() noexcept { start(); }),
      silence_(loop, [this]() noexcept { check_silence(); }) {}

void BgpWatch::configure(const config::Settings& settings) {
    const std::vector<std::string> argv = command_of_hb_bgp(settings);
    if (std::exchange(argv_, argv) == argv) return;
    silent_seconds_ = 0;
    silence_.arm(argv_.empty() ? kForever : runtime::now() + 1s);
    if (child_)
        child_->signal_group(SIGKILL);
    else
        restart_.arm(runtime::now());
}

void BgpWatch::start() noexcept {
    if (argv_.empty()) return;
    const auto failed = [this](const std::string& why) {
        if (complaint_.empty()) complaint_ = why;
        restart_.arm(runtime::now() + kBetweenBgpQuestions);
    };
    if (!ours_) {
        std::array<int, 2> ends{};
        if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
            return failed(errno_failure("socketpair").error().text);
        ours_ = runtime::UniqueFd(ends[0]);
        theirs_ = runtime::UniqueFd(ends[1]);
        readable_.watch(ours_.get(), runtime::Interest::kRead);
    }
    auto started = runtime::ChildProcess::start(
        loop_,
        {.argv = argv_,
         .program = "/proc/self/exe",  // of this build, also after an upgrade
         .fds = {{.fd = theirs_.get(), .as = kBgpReportsFd}},
         .death_signal = SIGKILL},
        {.on_line = [this](std::string_view line) noexcept { complaint_ = line; },
         .on_exit =
             [this, failed](const runtime::ExitStatus& status) noexcept {
                 const std::unique_ptr<runtime::ChildProcess> gone = std::move(child_);
                 failed(status.to_string());
             }});
    if (!started) return failed(started.error().text);
    child_ = std::move(*started);
}

void BgpWatch::read() noexcept {
    std::string bytes(kBgpStateBytes, '\0');
    const ssize_t size = ::recv(ours_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (size <= 0) return;
    bytes.resize(static_cast<std::size_t>(size));
    const auto state = proto::decode<BgpState>(bytes);
    if (!state) return;
    silent_seconds_ = 0;
    complaint_.clear();
    tell(*state);
}

void BgpWatch::check_silence() noexcept {
    silence_.arm(runtime::now() + 1s);
    if (++silent_seconds_ < kSilentSecondsOfBgp) return;
    // The first silence may be that of hb-bgp alone, so its successor gets a chance.
    if (child_ && silent_seconds_ % kSilentSecondsOfBgp == 0) child_->signal_group(SIGKILL);
    if (silent_seconds_ == 2 * kSilentSecondsOfBgp)
        tell({.trouble = "hb-bgp cannot query the routing daemon: " + complaint_});
}

void BgpWatch::tell(const BgpState& state) {
    if (std::exchange(told_, state) != state) sink_(state);
}

}  // namespace hb::resource
