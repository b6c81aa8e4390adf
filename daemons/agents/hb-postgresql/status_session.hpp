// The one session with which the status asks the local server. It lasts from one status to the
// next, and gives way to a command that needs its database for itself, such as DROP DATABASE.
#pragma once

#include <optional>
#include <string>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

class StatusSession {
  public:
    // Connects if necessary.
    [[nodiscard]] Connection& of(const Server& server);
    // Returns a text that changes when the server's answers to the status may. It is empty if the
    // session is closed, which it also becomes if it is in the way or does not work.
    [[nodiscard]] std::string pulse();
    void close() { connection_.reset(); }

    // When the server had loaded its files, at the last status that found a `trust` line in them.
    // The server does not show the rules that are in force.
    std::string trust_loaded_at;

  private:
    std::optional<Connection> connection_;
    int postmaster_ = 0;
    bool is_prepared_ = false;
};

}  // namespace hb::postgresql
