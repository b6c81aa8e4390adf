// An instance of PostgreSQL on this host: where its files are, and the state of its data.
#pragma once

#include <optional>
#include <string>

#include "daemons/agents/hb-postgresql/config_text.hpp"
#include "daemons/agents/hb-postgresql/files.hpp"
#include "daemons/agents/hb-postgresql/history.hpp"
#include "daemons/agents/hb-postgresql/server_files.hpp"

namespace hb::postgresql {

// The name of the directory for kept data, if that has to be within the data directory. A base
// backup skips names that begin with pgsql_tmp.
inline constexpr std::string_view kInnerSpare = "pgsql_tmp.ha-suite";

struct Options {
    std::string node;
    std::string bindir;
    std::string port;
    std::string user;
    std::string upgrade;
    unsigned copies = 0;  // 0: the suite has not said it
    bool deletes_first = false;
    bool packages_change = false;
    PeerAddresses peers;
    bool knows_all_peers = false;  // a session from any other address belongs to no node
    bool primary_has_tls = false;
    bool tells_progress = false;
    std::optional<Lsn> acknowledged;  // a recovery has to come this far before a promotion
};

enum class Data { kNone, kBroken, kGood };

struct Instance {
    Options options;
    std::string user;
    std::string cluster;  // "15-main" for a cluster of Debian; else empty
    Path data;
    Path config;  // the directory of postgresql.conf
    // The driver's files are outside the data directory, because pg_rewind and a base backup would
    // replace them with those of the peer.
    Path own;
    Path log;
    int version = 0;  // 0 while a plain directory has no data
    // If something is not installed or not supported, this says what to do. A server may run all
    // the same.
    std::string missing;
    bool is_entered = false;  // false if the driver cannot even stop it

    [[nodiscard]] Path program(std::string_view name) const;
    [[nodiscard]] Path settings_file() const { return own / "settings.conf"; }
    [[nodiscard]] Path password_file() const { return own / "pgpass"; }
    [[nodiscard]] Path rejoin_marker() const { return own / "rejoining"; }
    [[nodiscard]] Path promotion_marker() const { return own / "promoting"; }
    // The data has been used without the suite, and has not been compared with a primary since.
    [[nodiscard]] Path outside_marker() const { return own / "ran-outside"; }
    [[nodiscard]] Path progress_file() const { return own / "progress"; }

    [[nodiscard]] std::optional<ControlData> control() const;
    [[nodiscard]] Data data_state() const;
    // A marker lies beside the data, so it outlasts a restore. This returns its lines only if the
    // data has not been exchanged since it was written.
    [[nodiscard]] Settings current(const Path& marker) const;
    // A base backup that needs WAL from an archive.
    [[nodiscard]] bool lacks_backup_wal() const;
    // Each says why the driver must leave the data directory alone, or is empty.
    [[nodiscard]] std::string missing_volume() const;
    [[nodiscard]] std::string pending_recovery() const;
    // The entries of the data directory that belong to the database.
    [[nodiscard]] std::vector<std::string> data_entries() const;
    // The history of the newest timeline, which is the one that a standby aims for.
    [[nodiscard]] History history() const;
};

enum class Access { kLook, kChange };

// Finds the instance, and makes this process the database's user for good.
[[nodiscard]] Instance enter_instance(const std::string& name, const Options& options,
                                      Access access);

// A small file of the driver, in the syntax of postgresql.conf. A missing one is empty.
[[nodiscard]] Settings read_record(const Path& file);

}  // namespace hb::postgresql
