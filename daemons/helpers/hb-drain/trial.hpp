// Trial: the old host's proof that a drain works. It sends probes to the new host, whose rules for
// old connections send them back. For each address, one probe looks like a packet of a client, and
// one like an answer. So a switch that filters source addresses lets the trial fail.
//
// A third probe comes back disguised as a packet of a real client (rules.cpp), and passes through
// this host's routing and firewall. It has passed when the kernel's answer, a reset, leaves for
// that client. A firewall may drop it although real connections work, so only a probe that has
// passed before the move counts afterwards.
//
// What arrives is only compared with what was sent.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "common/base/result.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/helpers/hb-drain/plan.hpp"

namespace hb::drain {

class Trial {
  public:
    [[nodiscard]] static Result<Trial> open(const Plan& plan);

    [[nodiscard]] int fd() const { return socket_.get(); }
    // Sends the probes that have not come back in this round.
    void send() const;
    // Returns true if the round is complete now. Then the next one begins.
    [[nodiscard]] bool receive();

    // The addresses whose probes have not passed through the IP stack yet.
    [[nodiscard]] const std::set<IpAddress>& unproved() const { return unproved_; }
    // Those have no part in the trial from now on.
    void drop_unproved();
    // The others have to pass again, if the interface has lost an address since the last call.
    void follow_removals();

  private:
    using Packet = std::vector<std::uint8_t>;
    Trial() = default;

    void set_unproved(std::set<IpAddress> addresses);

    runtime::UniqueFd socket_;
    runtime::UniqueFd notices_;  // of the kernel, about addresses
    int interface_ = 0;
    MacAddress peer_;
    std::set<Packet> probes_;
    std::set<Packet> missing_;
    std::set<IpAddress> sampled_;
    std::set<IpAddress> unproved_;
};

}  // namespace hb::drain
