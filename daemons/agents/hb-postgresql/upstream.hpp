// The primary on another node, as a replica sees it. Nothing here changes the local copy, and no
// connection from here can confirm a write.
#pragma once

#include <cstdint>
#include <string>

#include "daemons/agents/hb-postgresql/connection.hpp"
#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// `follow` holds other actions up, and is soon tried again. `rejoin` can wait for a busy primary.
inline constexpr Milliseconds kFollowConnectLimit = 5s;
inline constexpr Milliseconds kRejoinConnectLimit = 60s;

class Upstream {
  public:
    // Throws unless the host has a completely promoted primary of the instance's major version.
    Upstream(const Instance& instance, std::string host, Milliseconds connect_limit);

    [[nodiscard]] const std::string& host() const { return host_; }
    [[nodiscard]] int version() const { return version_; }
    [[nodiscard]] std::uint64_t lineage() const { return lineage_; }
    [[nodiscard]] const History& history() const { return history_; }
    [[nodiscard]] const std::string& history_text() const { return history_text_; }

    // Throws the exit code of `follow` unless a copy with this WAL can stream from here. It uses up
    // the connection, so it can be called once.
    void require_can_serve(const History& copy, Lsn copy_end);

    // The connection strings name the file with the password.
    [[nodiscard]] std::string for_streaming(const std::string& name) const;
    [[nodiscard]] std::string for_tools() const;
    [[nodiscard]] Connection connect_for_sql() const;

  private:
    [[nodiscard]] Connection connect(const Settings& more) const;

    std::string host_;
    Milliseconds connect_limit_;
    Path local_wal_;
    Options options_;
    Settings parameters_;
    // A primary whose clients all wait for this replica has no room for an ordinary connection.
    std::optional<Connection> replication_;
    int version_ = 0;
    std::uint64_t lineage_ = 0;
    History history_;
    std::string history_text_;
};

}  // namespace hb::postgresql
