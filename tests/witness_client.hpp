// WitnessClient: plays one node towards an hb-witness on this host.
#pragma once

#include <poll.h>
#include <sodium.h>
#include <sys/socket.h>

#include <array>
#include <string>

#include "common/base/assert.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "common/wire/envelope.hpp"
#include "common/wire/witness_key.hpp"
#include "common/wire/witness_talk.hpp"
#include "proto/codec.hpp"

namespace hb {

class WitnessClient {
  public:
    static constexpr std::uint16_t kPort = 19694;

    // Like a node, it hears only what comes from `witness`.
    WitnessClient(const std::string& key, std::size_t rank, const char* witness = "127.0.0.1")
        : keys_(*wire::witness_ring(key)),
          header_{.cluster = wire::witness_cluster(key),
                  .sender = node_id(rank),
                  .generation = 1,
                  .session = {1, ::randombytes_random()}} {
        const auto to =
            runtime::socket_address(IpAddress::parse(witness).value_or(IpAddress{}), kPort, 0);
        socket_ = runtime::UniqueFd(::socket(to.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
        const int connected = ::connect(socket_.get(), &to.any, size_of(to));
        HB_ASSERT(connected == 0);
    }

    // Its next datagram, signed with `keys` if they are given.
    [[nodiscard]] std::string seal(WitnessFrame frame, const wire::KeyRing* keys = nullptr) {
        const MonoTime now = runtime::now();
        times_.sent(++header_.sequence, now);
        talk_.answer(frame, now);
        return wire::seal(header_, proto::encode(frame), keys != nullptr ? *keys : keys_)->front();
    }
    void send(const std::string& datagram) const {
        ::send(socket_.get(), datagram.data(), datagram.size(), 0);
    }

    // Waits for one datagram; false: none came.
    bool read(Duration patience = {}) {
        pollfd readable{.fd = socket_.get(), .events = POLLIN};
        ::poll(&readable, 1, static_cast<int>(patience / 1ms));
        std::array<char, wire::kMaxDatagramBytes> bytes{};
        const ssize_t size = ::recv(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
        if (size < 0) return false;
        const auto opened = wire::open({bytes.data(), static_cast<std::size_t>(size)}, keys_);
        if (!opened) return true;
        const auto frame = proto::decode<WitnessFrame>(opened->body);
        if (frame && talk_.hear(opened->header, *frame, header_.session, times_, runtime::now()))
            heard_ = *frame;
        return true;
    }
    [[nodiscard]] const WitnessFrame& heard() const { return heard_; }  // the newest
    [[nodiscard]] bool is_answered() const { return heard_.sequence == header_.sequence; }

  private:
    wire::KeyRing keys_;
    FrameHeader header_;  // of its newest frame
    runtime::UniqueFd socket_;
    wire::WitnessTalk talk_;
    wire::SendTimes times_;
    WitnessFrame heard_;
};

}  // namespace hb
