#include "daemons/hb-comm/media/witness_socket.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/net/next_hop.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/envelope.hpp"
#include "common/wire/witness_key.hpp"
#include "proto/codec.hpp"

namespace hb::comm {

namespace {

constexpr Duration kRouteAgain = 2s;  // a group that moves may take a route along

// Long enough for any answer that would be of use.
Duration longest_silence(const config::Settings& settings) {
    return std::max<Duration>(std::clamp<Duration>(settings.deadtime, 1s, 5s),
                              2 * settings.keepalive);
}

bool is_of_a_group(const IpAddress& address, const config::Settings& settings) {
    return std::ranges::contains(config::group_addresses(settings), address,
                                 &config::AddressSpec::address);
}

// The name server may be a group that waits for the witness. The file has the line "HOST ADDRESS".
std::optional<IpAddress> last_address_of(const std::string& host, const ipc::StoredFiles& stored) {
    std::string_view rest = stored.text(StateFile::kWitnessAddress);
    if (take_until(rest, ' ') != host) return std::nullopt;
    return IpAddress::parse(std::string(take_until(rest, '\n')));
}

wire::KeyRing ring_of_witness(const std::string& key) {
    auto ring = wire::witness_ring(key);
    if (!ring) throw std::runtime_error("witness: " + ring.error().text);
    return std::move(*ring);
}

}  // namespace

WitnessSocket::WitnessSocket(skeleton::Process& process, const ipc::Setup& setup,
                             const std::string& key, OnFrame on_frame, OnSilence on_silence)
    : process_(process),
      setup_(setup),
      host_(setup.settings.witness.value_or(config::WitnessHost{})),
      cluster_(wire::witness_cluster(key)),
      keys_(ring_of_witness(key)),
      on_frame_(std::move(on_frame)),
      on_silence_(std::move(on_silence)),
      remembered_(last_address_of(host_.host, setup.stored)),
      renew_at_(runtime::now() + longest_silence(setup.settings)),
      resolver_(process.loop()),
      event_(process.loop(), [this](runtime::Readiness) noexcept { drain(); }) {
    if (const auto address = IpAddress::parse(host_.host)) remembered_ = address;
    if (remembered_) connect_to(*remembered_);
    look_up();
}

// ---- where it is

void WitnessSocket::look_up() {
    if (questions_ > 0 || IpAddress::parse(host_.host)) return;
    questions_ = 2;
    resolve(IpAddress::Family::kV4);
    resolve(IpAddress::Family::kV6);
}

void WitnessSocket::resolve(IpAddress::Family family) {
    resolver_.resolve_all(
        host_.host,
        [this, family](const Result<std::vector<IpAddress>>& answer) noexcept {
            resolved(family, answer);
        },
        family);
}

// A failed lookup keeps the known addresses, because the name server may be a stopped group.
void WitnessSocket::resolved(IpAddress::Family family,
                             const Result<std::vector<IpAddress>>& answer) {
    --questions_;
    if (!answer) {
        if (questions_ == 0 && !address_)
            complain("its name cannot be resolved (" + answer.error().text + ")");
        return;
    }
    const bool is_v4 = family == IpAddress::Family::kV4;
    std::erase_if(addresses_, [&](const IpAddress& old) { return old.is_v4() == is_v4; });
    addresses_.insert(answer->begin(), answer->end());
    const bool has_moved =
        address_ && address_->is_v4() == is_v4 && !addresses_.contains(*address_);
    if (!address_) return connect_to(answer->front());
    if (!has_moved) return;
    // Going on in order gives each address its turn.
    const auto next = addresses_.upper_bound(*address_);
    connect_to(next == addresses_.end() ? *addresses_.begin() : *next);
}

void WitnessSocket::try_another_way(MonoTime now) {
    renew_at_ = now + longest_silence(setup_.settings);
    const WitnessSilence seen = std::exchange(silence_, WitnessSilence::kNoAnswer);
    on_silence_(address_ ? seen : WitnessSilence::kNoName);
    std::set<IpAddress> all = addresses_;
    if (remembered_) all.insert(*remembered_);
    const auto next = address_ ? all.upper_bound(*address_) : all.end();
    if (!all.empty()) connect_to(next == all.end() ? *all.begin() : *next);
    look_up();  // last, because /etc/hosts answers at once and may have a better address
}

void WitnessSocket::answered(MonoTime now) {
    complained_ = false;
    silence_ = WitnessSilence::kNoAnswer;
    renew_at_ = now + longest_silence(setup_.settings);
    if (!address_) return;
    const IpAddress address = *address_;
    if (std::exchange(remembered_, address) != address) {
        process_.tell_master(ipc::Store{StateFile::kWitnessAddress,
                                        fmt::format("{} {}\n", host_.host, address.to_string())});
        process_.logger().log(Level::kInfo, "witness-address",
                              fmt::format("the witness {} answers at {}, port {}", host_.host,
                                          address.to_string(), host_.port));
    }
    if (now < route_known_until_) return;
    route_known_until_ = now + kRouteAgain;
    is_by_group_ = is_of_a_group(next_hop(address).value_or(address), setup_.settings);
}

void WitnessSocket::connect_to(const IpAddress& address) {
    event_.cancel();
    address_ = address;
    const runtime::SocketAddress to = runtime::socket_address(address, host_.port, 0);
    socket_ =
        runtime::UniqueFd(::socket(to.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!socket_) return complain(std::strerror(errno));
    // Without a route there is none yet: the next frame tries again.
    if (::connect(socket_.get(), &to.any, size_of(to)) != 0) {
        silence_ = WitnessSilence::kNoRoute;
        complain(std::strerror(errno));
        socket_.reset();
        return;
    }
    event_.watch(socket_.get(), runtime::Interest::kRead);
}

void WitnessSocket::complain(const std::string& why) {
    if (std::exchange(complained_, true)) return;
    process_.logger().log(Level::kWarn, "witness-unreachable",
                          fmt::format("the witness {} cannot be contacted: {}", host_.host, why));
}

// ---- frames

void WitnessSocket::send(FrameHeader header, const WitnessFrame& frame) {
    if (const MonoTime now = runtime::now(); now >= renew_at_) try_another_way(now);
    if (!socket_ && address_) connect_to(*address_);
    if (!socket_) return;
    header.cluster = cluster_;
    const auto sealed = wire::seal(header, proto::encode(frame), keys_);
    if (!sealed) return;
    for (const std::string& datagram : *sealed) {
        if (::send(socket_.get(), datagram.data(), datagram.size(), MSG_DONTWAIT) >= 0 ||
            errno == EAGAIN)
            continue;
        silence_ = errno == ECONNREFUSED ? WitnessSilence::kNotListening : WitnessSilence::kNoRoute;
        if (errno == ECONNREFUSED) continue;
        complain(std::strerror(errno));
        // The address that it sends from may be gone: the next frame chooses another.
        event_.cancel();
        return socket_.reset();
    }
}

void WitnessSocket::drain() {
    std::array<char, wire::kMaxDatagramBytes + 1> bytes;
    while (socket_) {
        const ssize_t n = ::recv(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
        if (n < 0 && errno == ECONNREFUSED) silence_ = WitnessSilence::kNotListening;
        if (n < 0 && (errno == EINTR || errno == ECONNREFUSED)) continue;
        if (n < 0) return;
        const auto opened =
            wire::open(std::string_view(bytes.data(), static_cast<std::size_t>(n)), keys_);
        if (!opened || opened->header.cluster != cluster_ || opened->header.parts != 1) continue;
        const auto frame = proto::decode<WitnessFrame>(opened->body);
        if (!frame) continue;
        answered(runtime::now());
        on_frame_(opened->header, *frame, is_by_group_);
    }
}

}  // namespace hb::comm
