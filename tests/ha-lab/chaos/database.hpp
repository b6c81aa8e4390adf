// The PostgreSQL workload of a history: a small database on a volume of each node, and its clients.
//
// The number of each commit is stored beside a mark that nothing else has. So the files of a copy
// tell which commits it holds, although its server is down or must not be started.
#pragma once

#include <mutex>
#include <optional>
#include <thread>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/disks.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::chaos {

class Database {
  public:
    // Makes the database on node1, and starts the clients.
    Database(lab::Cluster& cluster, const Disks& disks, const Clock& clock,
             const std::string& address);

    // Does what the boot of a host does for its database.
    void boot(unsigned node, bool has_volume);
    void block_replication(unsigned node, bool blocked);

    // These write through the group's address, and return false if that fails or takes seconds.
    // After a checkpoint, the large table is written anew. Slow work on it outlasts a strain.
    bool load();
    // The WAL goes on in a new file, which the replica has too.
    bool begin_wal_file();
    // These two do not wait for the replica.
    bool grow_table();
    bool write_much_wal();
    // A client tries this until it is acknowledged.
    void drop_table();

    [[nodiscard]] std::vector<Span> drops() const;
    [[nodiscard]] std::vector<Work> works() const;
    [[nodiscard]] std::vector<Commit> commits() const;
    // Through the group's address.
    [[nodiscard]] bool has_written_lately() const;
    // In the data directory. One that is half rewound or replaced holds nothing.
    [[nodiscard]] Numbers in_copy(unsigned node) const;
    // Also in what the driver has put aside.
    [[nodiscard]] Numbers on_volume(unsigned node) const;
    // Of a cluster at rest. None if the primary does not answer.
    [[nodiscard]] std::optional<Audit> audit(const Look& look);

  private:
    bool write(const std::string& sql);
    [[nodiscard]] Disks::Path driver_files(unsigned node) const;

    const Disks& disks_;
    const Clock& clock_;
    lab::Lab& lab_;
    const std::string address_;
    lab::ReplicatedPostgresql servers_;
    std::optional<lab::CommitWriters> writers_;
    mutable std::mutex mutex_;  // of drops_
    std::vector<Span> drops_;
    std::jthread dropper_;
};

}  // namespace hb::chaos
