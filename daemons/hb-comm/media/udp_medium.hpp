// UdpMedium: what all UDP media share: the socket, bound to its interface, opened when the
// interface appears and again when it is replaced; reading; writing. What the kernel does not take
// of a large frame waits; a newer frame takes its place. A kind of medium says where to send and
// what its socket needs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/log/rate_limiter.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/socket_address.hpp"
#include "daemons/hb-comm/media/connected_sender.hpp"
#include "daemons/hb-comm/media/medium.hpp"

namespace hb::comm {

class UdpMedium : public Medium {
  public:
    // `kind`: as its log lines call it.
    UdpMedium(const MediumContext& context, LinkId id, const LinkPlan& plan, const char* kind);

    void interface_changed(const InterfaceState& state) final;
    void send(const FrameHeader& header, const FrameBody& body, const SealedFrame& sealed) final;
    void drain() final;

  protected:
    // Options of this kind on the fresh, bound socket. Logs that the medium started.
    [[nodiscard]] virtual Result<void> prepare(int socket) = 0;
    [[nodiscard]] virtual std::vector<runtime::SocketAddress> destinations() const = 0;
    // The connected sender reaches only the first destination.
    [[nodiscard]] virtual bool has_second_destination() const { return false; }
    [[nodiscard]] const InterfaceState& interface() const { return interface_; }
    [[nodiscard]] bool is_v6() const { return comm::is_v6(plan().kind); }
    [[nodiscard]] const char* kind() const { return kind_; }
    [[nodiscard]] runtime::SocketAddress to(const IpAddress& address) const;
    [[nodiscard]] Result<void> set(int socket, int level, int option, int value,
                                   const char* what) const;

  private:
    struct Waiting {
        SealedFrame frame;
        std::vector<runtime::SocketAddress> to;
        std::size_t next = 0;  // part-major: part next / to.size() for to[next % to.size()]
    };

    [[nodiscard]] Result<runtime::UniqueFd> open_socket(const IpAddress& local);
    [[nodiscard]] std::optional<IpAddress> source() const;
    [[nodiscard]] Result<void> set_options_v4(int socket) const;
    [[nodiscard]] Result<void> set_options_v6(int socket) const;
    void try_open();
    void connect_sender();
    void close();
    bool read_batch();
    void write();
    void complain(int error);
    [[nodiscard]] std::string name() const;

    const char* kind_;
    InterfaceState interface_;
    runtime::UniqueFd socket_;
    ConnectedSender sender_;
    int bound_index_ = 0;
    MonoTime addresses_by_{};  // IPv6: that there is none yet is no news before
    Waiting waiting_;
    log::RateLimiter complaints_;
    runtime::FdEvent event_;
    runtime::Timer retry_;
};

}  // namespace hb::comm
