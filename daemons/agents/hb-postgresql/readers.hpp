// Ends the transactions on a standby that hold its replay up. They would delay a promotion by
// max_standby_streaming_delay, which may be for ever. Idle sessions stay.
#pragma once

#include <optional>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

class BlockingReaders {
  public:
    explicit BlockingReaders(const Server& server) : server_(server) {}

    // Call this again and again while waiting for the replay. It never throws.
    void end();

  private:
    const Server& server_;
    Deadline usual_time_{100ms};  // most promotions are over by then, and need no connection
    Deadline connect_time_{1s};
    std::optional<Connection> session_;
};

}  // namespace hb::postgresql
