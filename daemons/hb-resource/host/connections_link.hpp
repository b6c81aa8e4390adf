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
#include "common/runtime/child.hpp"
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
    void start_at(MonoTime when);
    void ended(const runtime::ChildEnd& end);
    void read(std::string_view bytes);
    void send(const ipc::ResourceToConnections& message);

    Sink sink_;
    ipc::ConnectionsSetup setup_;
    ipc::GroupHolders holders_;
    std::string trouble_;  // as the process has told it
    GrowingPause pause_;
    runtime::Child child_;
};

}  // namespace hb::resource
