#include "daemons/hb-resource/observers/bgp_watch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <csignal>
#include <utility>

#include "common/config/address_spec.hpp"
#include "common/runtime/system_clock.hpp"
#include "proto/codec.hpp"

namespace hb::resource {
namespace {

// These are counted one by one, so that a pause of this host is not taken for silence.
constexpr unsigned kSilentSecondsOfBgp = 15;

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
    : sink_(std::move(sink)),
      child_(loop, {.on_end = [this](const runtime::ChildEnd& end) { ended(end); },
                    .on_message = [this](std::string_view bytes) { read(bytes); }}),
      silence_(loop, [this]() noexcept { check_silence(); }) {}

void BgpWatch::configure(const config::Settings& settings) {
    const std::vector<std::string> argv = command_of_hb_bgp(settings);
    if (std::exchange(argv_, argv) == argv) return;
    silent_seconds_ = 0;
    silence_.arm(argv_.empty() ? kForever : runtime::now() + 1s);
    child_.stop();
    if (!argv_.empty()) start_in({});
}

void BgpWatch::start_in(Duration pause) {
    child_.start_at(runtime::now() + pause,
                    {.argv = argv_, .program = runtime::kOwnProgram, .death_signal = SIGKILL});
}

void BgpWatch::ended(const runtime::ChildEnd& end) {
    if (complaint_.empty() || !end.last_line.empty()) complaint_ = end.why();
    start_in(kBetweenBgpQuestions);
}

void BgpWatch::read(std::string_view bytes) {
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
    if (silent_seconds_ % kSilentSecondsOfBgp == 0) child_.kill();
    if (silent_seconds_ == 2 * kSilentSecondsOfBgp)
        tell({.trouble = "hb-bgp cannot query the routing daemon: " + complaint_});
}

void BgpWatch::tell(const BgpState& state) {
    if (std::exchange(told_, state) != state) sink_(state);
}

}  // namespace hb::resource
