// WitnessDaemon: the sockets and files around the witness of many clusters: one WitnessCore each,
// which decides. The key tells the cluster of a datagram; a datagram of no cluster costs a look at
// its header.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/log/logger.hpp"
#include "common/log/rate_limiter.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/wire/key_ring.hpp"
#include "daemons/guards/hb-witness/disk_share.hpp"
#include "daemons/guards/hb-witness/read_pace.hpp"
#include "daemons/guards/hb-witness/witness_core.hpp"
#include "daemons/guards/hb-witness/witness_port.hpp"
#include "daemons/guards/hb-witness/witness_store.hpp"

namespace hb::witness {

class WitnessDaemon {
  public:
    // Throws std::runtime_error: the port or the directory cannot be had.
    WitnessDaemon(log::Logger& log, const std::string& directory, std::uint16_t port);

    void run() { loop_.run(); }

  private:
    struct Served {
        std::string name;
        wire::KeyRing keys;
        WitnessCore core;
        std::array<ReturnPath, 2> nodes;  // of the newest frames that were believed
        DiskShare rounds;
    };

    void look_at_clusters() noexcept;
    void test_disk();
    void serve(const ServedCluster& cluster);
    void read(std::size_t at_most) noexcept;
    void gather(Duration length);
    void take(std::string_view datagram, const ReturnPath& from);
    void wake_by(MonoTime when);
    void deadline() noexcept;
    void carry_out(Served& served, WitnessCore::Out actions, const ReturnPath* asker = nullptr);
    void send(Served& served, const SendToNode& action, const ReturnPath& to);
    void keep(Served& served, const Ballot& ballot);

    log::Logger& log_;
    log::RateLimiter complaints_;
    WitnessStore store_;
    const std::uint64_t generation_;  // of this run
    std::uint16_t sessions_ = 0;  // in it: a cluster that is removed and added again has another
    std::int64_t looked_at_ = 0;  // WitnessStore::changed()
    bool disk_works_ = true;
    std::map<std::uint32_t, Served> served_;
    runtime::EventLoop loop_;
    WitnessPort port_;
    runtime::FdEvent event_;
    ReadPace pace_;
    runtime::Timer gathered_;  // armed while `event_` is not
    runtime::Timer look_;
    runtime::Timer deadline_;
    MonoTime next_deadline_ = kForever;  // that of a cluster, or earlier
    runtime::SignalEvent terminate_;
};

}  // namespace hb::witness
