// ConnectionsLink: keeps an hb-connections running while `wake_clients` has work to do, tells it
// who holds which group, and carries its pages. hb-resource never waits for it. A successor gets
// the lists from the peers again, so only the clients of a group that runs nowhere are lost with
// it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/ipc/connections.hpp"
#include "common/model/host_trouble.hpp"
#include "common/runtime/channel.hpp"
#include "common/runtime/child_process.hpp"
#include "daemons/hb-resource/groups/growing_pause.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

class ConnectionsLink {
  public:
    ConnectionsLink(runtime::EventLoop& loop, Sink sink);

    // Without groups or without keys, no process runs.
    void configure(ipc::ConnectionsSetup setup);
    void holders_are(ipc::GroupHolders holders);
    void pages_arrived(ipc::ConnectionPages pages);
    [[nodiscard]] std::optional<HostTrouble> trouble() const;

  private:
    [[nodiscard]] bool is_wanted() const { return !setup_.groups.empty() && !setup_.keys.empty(); }
    void start() noexcept;
    void ended(const std::string& how);
    void read(std::string_view bytes);
    void send(const ipc::ResourceToConnections& message);

    runtime::EventLoop& loop_;
    Sink sink_;
    ipc::ConnectionsSetup setup_;
    ipc::GroupHolders holders_;
    std::string trouble_;    // as the process has told it
    std::string last_line_;  // that it has printed
    std::string last_end_;
    unsigned early_ends_ = 0;  // in a row
    MonoTime started_ = kNever;
    GrowingPause pause_;
    std::unique_ptr<runtime::ChildProcess> child_;
    std::unique_ptr<runtime::Channel> channel_;
    runtime::Timer restart_;
};

}  // namespace hb::resource
