// NetlinkSocket: reads the kernel's links, addresses and routes (KernelWatch), and carries out
// requests for addresses. Never waits for an answer.
//
// Requests have a socket of their own: many messages in one send, and their answers. Answers are
// handed on only after all reports that came before them, so the effect of a request is known with
// its answer.
//
// Callbacks come from the loop, or from inside read_reports(). It never throws but in open().
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "common/base/result.hpp"
#include "common/net/kernel_watch.hpp"
#include "common/runtime/events.hpp"
#include "daemons/lib/shared/addresses/address_agent.hpp"

namespace hb::resource {

class NetlinkSocket {
  public:
    struct Callbacks {
        std::move_only_function<void(const KernelUpdate&) noexcept> on_update;
        std::move_only_function<void(std::uint32_t request, int error) noexcept> on_answer;
        // Some answers never come. KernelOverrun was reported just before: a full table follows.
        std::move_only_function<void() noexcept> on_answers_lost;
    };
    [[nodiscard]] static Result<std::unique_ptr<NetlinkSocket>> open(runtime::EventLoop& loop,
                                                                     Callbacks callbacks);
    NetlinkSocket(const NetlinkSocket&) = delete;
    NetlinkSocket& operator=(const NetlinkSocket&) = delete;

    // Returns those that could not be sent, with an errno: they are not answered otherwise.
    [[nodiscard]] std::vector<std::pair<std::uint32_t, int>> send(
        std::span<const AddressRequest> batch);

    // Hands on every report that is there now.
    void read_reports() noexcept { kernel_->read(); }

    [[nodiscard]] std::uint64_t overruns() const { return kernel_->overruns(); }

  private:
    NetlinkSocket(runtime::EventLoop& loop, NetlinkConnection socket, Callbacks callbacks);
    [[nodiscard]] int send_chunk(std::span<const AddressRequest> chunk);
    void read_answers() noexcept;

    Callbacks callbacks_;
    std::unique_ptr<KernelWatch> kernel_;
    NetlinkConnection socket_;
    runtime::FdEvent event_;  // after the socket: cancelled before it closes
};

}  // namespace hb::resource
