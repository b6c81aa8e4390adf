// hb-connections: shares the list of TCP connections to the groups' addresses with the other nodes,
// and wakes the waiting clients after a failover. hb-resource starts it and carries its pages. It
// is a process of its own, so that a long list delays no heartbeat and no takeover.
#include <fmt/format.h>
#include <sodium.h>

#include <algorithm>
#include <utility>

#include "common/net/local_interfaces.hpp"
#include "common/runtime/channel.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/processor_time.hpp"
#include "common/wire/page_seal.hpp"
#include "daemons/helpers/hb-connections/connections_core.hpp"
#include "daemons/helpers/hb-connections/host_connections.hpp"
#include "daemons/helpers/hb-connections/wake_packets.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "daemons/programs.hpp"
#include "proto/codec.hpp"

namespace hb::connections {
namespace {

std::set<IpAddress> host_addresses() {
    std::set<IpAddress> all;
    if (const auto interfaces = read_local_interfaces())
        for (const LocalInterface& interface : *interfaces)
            for (const LocalAddress& own : interface.addresses)
                all.insert(own.address);
    return all;
}

class ConnectionsDaemon {
  public:
    explicit ConnectionsDaemon(runtime::EventLoop& loop)
        : loop_(loop),
          channel_(loop, runtime::UniqueFd(runtime::kParentFd),
                   {.on_message = [this](std::string_view bytes, auto&&) noexcept { read(bytes); },
                    .on_closed = [this](runtime::CloseReason) noexcept { loop_.stop(); }}),
          timer_(loop, [this]() noexcept {
              core_.on_deadline(loop_.now(), actions_);
              carry_out_all();
          }) {}

  private:
    void read(std::string_view bytes) {
        const auto message = proto::decode<ipc::ResourceToConnections>(bytes);
        if (!message) return loop_.stop();
        std::visit([this](const auto& m) { take(m); }, *message);
        carry_out_all();
    }
    void take(const ipc::ConnectionsSetup& setup) {
        self_ = setup.self;
        keys_ = setup.keys;
        core_.configure(setup, loop_.now(), actions_);
    }
    void take(const ipc::GroupHolders& holders) {
        if (std::ranges::any_of(holders.holders, &ipc::GroupHolder::is_draining))
            core_.set_host_addresses(host_addresses());
        core_.holders_are(holders, loop_.now(), actions_);
    }
    // hb-comm has authenticated the sender, so a page that does not open is of a later release.
    void take(const ipc::ConnectionPages& arrived) {
        for (const std::string& sealed : arrived.pages)
            if (const auto bytes = wire::open_page(sealed, keys_))
                if (auto page = decode_page(*bytes))
                    core_.heard(arrived.sender, std::move(*page), loop_.now(), actions_);
    }

    void carry_out_all() {
        while (!actions_.empty())
            for (const ConnectionsAction& action : std::exchange(actions_, {}))
                std::visit([this](const auto& a) { carry_out(a); }, action);
        tell_trouble();
        timer_.arm(core_.next_deadline());
    }
    void carry_out(const Look& look) {
        const Duration before = runtime::processor_time();
        const auto seen = host_.look(look.addresses);
        core_.looked(seen, runtime::processor_time() - before, loop_.now(), actions_);
    }
    void carry_out(const LastLook& look) {
        core_.hand_over(HostConnections::left_behind(look.addresses), loop_.now(), actions_);
    }
    void carry_out(const SendPages& batch) {
        ipc::ConnectionPages sealed{.sender = self_};
        for (const Page& page : batch.pages)
            sealed.pages.push_back(wire::seal_page(encode_page(page), keys_.at(0)));
        tell(std::move(sealed));
    }
    void carry_out(const Wake& wake) {
        if (wake.is_quiet) knock_as_host(wake.clients);
        const Result<void> sent = send_wake_packets(wake.clients);
        if (wake.is_quiet) knock_as_host(wake.clients);
        core_.woke(wake.clients, sent, loop_.now());
    }
    void carry_out(const Event& event) { tell(ipc::ConnectionsEvent{event}); }

    void tell_trouble() {
        const std::string& text = host_.trouble().empty() ? core_.wake_trouble() : host_.trouble();
        if (std::exchange(told_trouble_, text) != text) tell(ipc::ConnectionsTrouble{text});
    }
    void tell(const ipc::ConnectionsToResource& message) { channel_.send(proto::encode(message)); }

    runtime::EventLoop& loop_;
    NodeId self_{};
    std::vector<std::string> keys_;
    ConnectionsCore core_;
    ConnectionsCore::Out actions_;
    HostConnections host_;
    std::string told_trouble_;
    runtime::Channel channel_;
    runtime::Timer timer_;
};

Result<void> serve_resource() {
    if (::sodium_init() < 0) return failure("libsodium does not work");
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    if (!accounts) return std::unexpected(accounts.error());
    runtime::EventLoop loop;
    Result<void> dropped =
        runtime::drop_privileges(skeleton::privileges_of(skeleton::Role::kConnections, *accounts));
    if (!dropped) return dropped;
    ConnectionsDaemon daemon(loop);
    loop.run();
    return {};
}

}  // namespace
}  // namespace hb::connections

int hb::connections_main(int argc, char** argv) {
    const runtime::CommandLine line = {
        .program = "hb-connections",
        .about = "hb-connections is an internal program of ha-suite, started by hb-resource."};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    const Result<void> done = connections::serve_resource();
    if (!done) fmt::print("{}\n", done.error().text);
    return done ? 0 : 1;
}
