// ControlServer: what goes on between the clients of the control socket and the rest of the suite.
// ControlDesk decides.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "common/config/shown_names.hpp"
#include "daemons/hb-membership/control/clients.hpp"
#include "daemons/hb-membership/control/control_desk.hpp"
#include "daemons/lib/skeleton/host.hpp"

namespace hb::membership {

class ControlServer {
  public:
    // `to_resource` and `to_core` send requests on. A status has its secrets hidden, and `names`
    // does so in all other answers.
    ControlServer(skeleton::Host& host, std::unique_ptr<Clients> clients, Identity us,
                  const config::ShownNames& names, ControlDesk::Compose compose,
                  ControlDesk::Compose look, ControlDesk::Parameter parameter, ControlDesk::Why why,
                  std::function<void(const ipc::AdminRequest&)> to_resource,
                  std::function<void(const FilesRequest&)> to_core);

    void listen(runtime::UniqueFd socket);
    void resource_here();
    void resource_gone();
    [[nodiscard]] bool is_resource_here() const { return desk_.is_resource_here(); }
    void answered(const ipc::AdminAnswer& answer);
    void log_level_is(unsigned debug);
    void reloaded(const ipc::ReloadAnswer& answer);
    void answered(const FilesAnswer& answer);
    void changed();
    // How well peers are heard: news only to a client that follows the status.
    void figures_changed();
    void tell(const Event& event);

  private:
    void carry_out();
    void send(ToClient& to);

    skeleton::Host& host_;
    const config::ShownNames& names_;
    std::unique_ptr<Clients> clients_;
    std::function<void(const ipc::AdminRequest&)> to_resource_;
    std::function<void(const FilesRequest&)> to_core_;
    ControlDesk desk_;
    std::vector<DeskAction> actions_;
    bool carrying_out_ = false;
    runtime::Timer timer_;
};

}  // namespace hb::membership
