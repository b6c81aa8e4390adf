// Trial: the old host's proof that a drain works. It sends probes to the new host, whose rules for
// old connections send them back. For each address, one probe looks like a packet of a client, and
// one like an answer. So a switch that filters source addresses lets the trial fail.
//
// What arrives is only compared with what was sent.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "common/base/result.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-drain/plan.hpp"

namespace hb::drain {

class Trial {
  public:
    [[nodiscard]] static Result<Trial> open(const Plan& plan);

    [[nodiscard]] int fd() const { return socket_.get(); }
    // Sends the probes that have not come back in this round.
    void send() const;
    // Returns true if the round is complete now. Then the next one begins.
    [[nodiscard]] bool receive();

  private:
    using Packet = std::vector<std::uint8_t>;
    Trial() = default;

    runtime::UniqueFd socket_;
    int interface_ = 0;
    MacAddress peer_;
    std::set<Packet> probes_;
    std::set<Packet> missing_;
};

}  // namespace hb::drain
