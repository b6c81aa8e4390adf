// AddressService: the address agent with its hands: netlink socket, announcer, clock.
//
// Requests that come of one turn of the loop leave at its end, in batches (AddressBatches). Every
// operation is answered once, through on_done, maybe inside run(). Callbacks may call run() again.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/result.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "daemons/lib/shared/addresses/address_agent.hpp"
#include "daemons/lib/shared/addresses/address_batches.hpp"
#include "daemons/lib/shared/addresses/announce_rounds.hpp"
#include "daemons/lib/shared/network/announcer.hpp"
#include "daemons/lib/shared/network/client_reset.hpp"
#include "daemons/lib/shared/network/netlink_socket.hpp"

namespace hb::resource {

class AddressService {
  public:
    struct Callbacks {
        std::move_only_function<void(const AddressDone&) noexcept> on_done;
        std::move_only_function<void(const Event&) noexcept> on_event;
        // Links, addresses or routes changed: place() may answer otherwise.
        std::move_only_function<void() noexcept> on_change;
        // The kernel's table is complete, for the first time or again.
        std::move_only_function<void() noexcept> on_synced;
        // The kernel has this address; another program may have added it.
        std::move_only_function<void(const IpAddress&) noexcept> on_address = {};
    };
    [[nodiscard]] static Result<std::unique_ptr<AddressService>> open(runtime::EventLoop& loop,
                                                                      Callbacks callbacks);
    AddressService(const AddressService&) = delete;
    AddressService& operator=(const AddressService&) = delete;

    void run(const AddressOperation& operation);
    void hold(const config::AddressSpec& spec);
    void let_be(const config::AddressSpec& spec);
    void number_labels(bool on) { agent_.number_labels(on); }
    void announce(const config::AddressSpec& spec);
    void keep_quiet(const IpAddress& address, bool on);
    // Once, although the address is not on that interface.
    void announce_foreign(const PlacedAddress& place);
    // All that are held, again and again (AnnounceRounds).
    void keep_announcing(bool on);

    // The kernel's table is complete: place() means something.
    [[nodiscard]] bool synced() const { return agent_.kernel().synced(); }
    [[nodiscard]] Result<PlacedAddress> place(const config::AddressSpec& spec) const {
        return agent_.place(spec);
    }
    // What announce() says.
    [[nodiscard]] std::vector<Announce> announcements(const config::AddressSpec& spec) const {
        return agent_.announcements(spec);
    }
    // Something is not carried out yet.
    [[nodiscard]] bool busy() const { return agent_.busy(); }
    [[nodiscard]] const KernelTable& kernel() const { return agent_.kernel(); }
    [[nodiscard]] const NetlinkSocket& netlink() const { return *netlink_; }
    [[nodiscard]] const Announcer& announcer() const { return *announcer_; }

  private:
    AddressService(runtime::EventLoop& loop, Callbacks callbacks);
    void look();
    void act() noexcept;
    void carry_out(const AddressAction& action);
    void answered(std::uint32_t request, int error);
    void end_turn() noexcept;
    void announce_the_next() noexcept;
    void send(const std::vector<AddressRequest>& batch);

    Callbacks callbacks_;
    AddressAgent agent_;
    std::vector<AddressAction> actions_;  // of the agent, not carried out yet
    bool acting_ = false;
    bool looked_ = false;  // at the kernel's reports, in this turn
    AddressBatches batches_;
    ClientReset clients_;
    std::set<IpAddress> arrived_;  // this host's own connections to them have not been ended yet
    std::unique_ptr<NetlinkSocket> netlink_;
    std::unique_ptr<Announcer> announcer_;
    runtime::Defer turn_end_;
    runtime::Timer timer_;
    AnnounceRounds rounds_;
    runtime::Timer rounds_timer_;
};

}  // namespace hb::resource
