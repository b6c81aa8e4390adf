#include "daemons/guards/hb-witness/witness_daemon.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sodium.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "common/runtime/system_clock.hpp"
#include "common/wire/byte_order.hpp"
#include "common/wire/envelope.hpp"
#include "common/wire/witness_key.hpp"
#include "proto/codec.hpp"

namespace hb::witness {

namespace {

// Grows with each start, also with two within a second.
std::uint64_t new_generation() {
    const runtime::WallTime now = runtime::wall_time();
    return static_cast<std::uint64_t>(now.seconds) * 1000 +
           static_cast<std::uint64_t>(now.nanoseconds / 1'000'000) + 1;
}

// The socket is one for both families, and has IPv4 hosts as ::ffff:ADDRESS.
IpAddress host_of(const runtime::SocketAddress& from) {
    const bool is_mapped =
        from.any.sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&from.v6.sin6_addr);
    return is_mapped ? IpAddress::v4(ntohl(from.v6.sin6_addr.s6_addr32[3]))
                     : runtime::ip_address(from);
}

constexpr Duration kLookAgain = 1s;    // for clusters that were added or removed
constexpr std::size_t kAtCluster = 8;  // in a datagram (common/wire/envelope.hpp)

constexpr std::size_t kBacklog = 1024;  // datagrams: more than the socket holds
constexpr std::size_t kFlood = 64;      // datagrams at once: the socket may overflow in a wait

}  // namespace

WitnessDaemon::WitnessDaemon(log::Logger& log, const std::string& directory, std::uint16_t port)
    : log_(log),
      store_(directory),
      generation_(new_generation()),
      port_(port),
      // Mostly there is no second frame, and the loop comes back if there is.
      event_(loop_, [this](runtime::Readiness) noexcept { read(1); }),
      gathered_(loop_, [this]() noexcept { read(kBacklog); }),
      look_(loop_, [this]() noexcept { look_at_clusters(); }),
      deadline_(loop_, [this]() noexcept { deadline(); }),
      terminate_(loop_, SIGTERM, [this]() noexcept { loop_.stop(); }) {
    look_at_clusters();
    event_.watch(port_.fd(), runtime::Interest::kRead);
    log_.log(Level::kInfo, "witness-ready",
             fmt::format("listening on UDP port {} for {} cluster{}", port, served_.size(),
                         served_.size() == 1 ? "" : "s"));
}

// ---- which clusters

void WitnessDaemon::look_at_clusters() noexcept {
    look_.arm(runtime::now() + kLookAgain);
    test_disk();
    const std::int64_t changed = store_.changed();
    if (std::exchange(looked_at_, changed) == changed) return;
    std::vector<std::string> problems;
    const auto clusters = store_.clusters(problems);
    if (!clusters) problems.push_back(clusters.error().text);
    for (const std::string& problem : problems)
        log_.log(Level::kError, "witness-file", problem);
    if (!clusters) return;
    std::set<std::uint32_t> there;
    for (const ServedCluster& cluster : *clusters) {
        const std::uint32_t id = wire::witness_cluster(cluster.key);
        there.insert(id);
        if (!served_.contains(id)) serve(cluster);
    }
    std::erase_if(served_, [&](const auto& served) {
        if (there.contains(served.first)) return false;
        log_.log(Level::kInfo, "witness-serves",
                 fmt::format("no longer the witness of {}", served.second.name));
        return true;
    });
}

// Without this test a full disk would be noticed only when a vote is needed.
void WitnessDaemon::test_disk() {
    const Result<void> written = store_.try_writing();
    if (written.has_value() == disk_works_) return;
    disk_works_ = written.has_value();
    if (written)
        log_.log(Level::kNotice, "witness-disk", "the disk accepts writes again");
    else
        log_.log(Level::kError, "witness-disk",
                 fmt::format("the witness cannot vote: {}", written.error().text));
}

void WitnessDaemon::serve(const ServedCluster& cluster) {
    auto keys = wire::witness_ring(cluster.key);
    // What it promised cannot be known: it waits for both nodes, as with a new disk.
    const auto ballot = store_.ballot(cluster.name);
    if (!ballot)
        log_.log(Level::kError, "witness-file",
                 fmt::format("the saved vote for the cluster {} cannot be read ({}). The witness "
                             "will not vote until both nodes have contacted it",
                             cluster.name, ballot.error().text));
    if (!keys) return log_.log(Level::kError, "witness-file", keys.error().text);
    const std::uint32_t id = wire::witness_cluster(cluster.key);
    const WitnessCore::Identity self{
        .cluster = id, .generation = generation_, .session = {++sessions_, ::randombytes_random()}};
    served_.emplace(id, Served{cluster.name,
                               std::move(*keys),
                               WitnessCore(self, ballot.value_or(Ballot{}), runtime::now()),
                               {}});
    log_.log(Level::kInfo, "witness-serves",
             fmt::format("serving as the witness of {}", cluster.name));
}

// ---- frames

void WitnessDaemon::read(std::size_t at_most) noexcept {
    std::size_t count = 0;
    for (; count < at_most; ++count) {
        const auto datagram = port_.receive();
        if (!datagram) break;
        take(datagram->bytes, datagram->from);
    }
    const MonoTime now = runtime::now();
    if (count >= kFlood) pace_.hurry(now);
    gather(count > 0 ? pace_.wait(served_.size(), now) : Duration::zero());
}

void WitnessDaemon::gather(Duration length) {
    const bool waits = length > Duration::zero();
    gathered_.arm(waits ? runtime::now() + length : kForever);
    event_.watch(port_.fd(), waits ? runtime::Interest::kNone : runtime::Interest::kRead);
}

void WitnessDaemon::take(std::string_view datagram, const ReturnPath& from) {
    if (datagram.size() < wire::kHeaderBytes) return;
    const auto served = served_.find(
        wire::load_be32(reinterpret_cast<const std::uint8_t*>(datagram.data()) + kAtCluster));
    if (served == served_.end()) {
        const std::string host = host_of(from.node).to_string();
        if (const auto more = complaints_.allow(host, runtime::now()))
            log_.log(Level::kWarn, "witness-stranger",
                     fmt::format("received a request from an unknown cluster at {}{}. To register "
                                 "that cluster, run 'hb-witness add'",
                                 host, log::more_suffix(*more)));
        return;
    }
    Served& cluster = served->second;
    const auto opened = wire::open(datagram, cluster.keys);
    if (!opened || opened->header.parts != 1 || rank(opened->header.sender) > 1) return;
    const auto frame = proto::decode<WitnessFrame>(opened->body);
    if (!frame) return;
    cluster.core.set_disk_works(disk_works_);
    WitnessCore::Out actions;
    // A recording that another host sends must not draw the vote there.
    if (cluster.core.heard(opened->header, *frame, runtime::now(), actions)) {
        cluster.nodes.at(rank(opened->header.sender)) = from;
        pace_.note_deadtime(frame->deadtime);
    }
    carry_out(cluster, std::move(actions), &from);
    wake_by(cluster.core.next_deadline());
}

// A frame mostly moves a deadline away. That is left to the timer: there are many frames.
void WitnessDaemon::wake_by(MonoTime when) {
    if (when >= next_deadline_) return;
    next_deadline_ = when;
    deadline_.arm(when);
}

void WitnessDaemon::deadline() noexcept {
    read(kBacklog);  // a node whose frame waits behind those of other clusters is not silent
    const MonoTime now = runtime::now();
    next_deadline_ = kForever;
    for (auto& [id, served] : served_) {
        if (now >= served.core.next_deadline()) {
            pace_.hurry(now);
            gather({});
            WitnessCore::Out actions;
            served.core.on_deadline(now, actions);
            carry_out(served, std::move(actions));
        }
        wake_by(served.core.next_deadline());
    }
}

// ---- what comes of it

void WitnessDaemon::carry_out(Served& served, WitnessCore::Out actions, const ReturnPath* asker) {
    for (WitnessAction& action : actions) {
        if (const auto* to_node = std::get_if<SendToNode>(&action))
            send(served, *to_node,
                 asker != nullptr ? *asker : served.nodes.at(rank(to_node->node)));
        if (const auto* ballot = std::get_if<KeepBallot>(&action)) keep(served, ballot->ballot);
        if (auto* event = std::get_if<Event>(&action)) {
            event->text = fmt::format("{}: {}", served.name, event->text);
            log_.log(*event);
        }
    }
}

void WitnessDaemon::send(Served& served, const SendToNode& action, const ReturnPath& to) {
    if (const auto sealed = wire::seal(action.header, proto::encode(action.frame), served.keys))
        for (const std::string& datagram : *sealed)
            port_.send(datagram, to);
}

// Other clusters wait for this disk, too: some milliseconds, at a loss or a return of a node.
void WitnessDaemon::keep(Served& served, const Ballot& ballot) {
    pace_.hurry(runtime::now());
    const Result<void> kept = ballot.vote || served.rounds.take(runtime::now())
                                  ? store_.keep(served.name, ballot)
                                  : failure(
                                        "the nodes are requesting new votes too often. The next "
                                        "vote is delayed by a second");
    if (!kept) {
        if (const auto more = complaints_.allow(served.name, runtime::now()))
            log_.log(Level::kError, "witness-disk",
                     fmt::format("the witness cannot vote in the cluster {}: {}{}", served.name,
                                 kept.error().text, log::more_suffix(*more)));
        return;
    }
    WitnessCore::Out actions;
    served.core.kept(ballot, runtime::now(), actions);
    carry_out(served, std::move(actions));
}

}  // namespace hb::witness
