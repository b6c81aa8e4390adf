// ControlDesk: what the control socket answers (common/ipc/control.hpp). Who may ask what,
// which answer belongs to whom, who is told of changes and events.
//
// It owns no socket and no clock; its actions are carried out in order. A client that breaks a rule
// is dropped, and nothing else happens.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/ipc/control.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_status.hpp"
#include "daemons/hb-membership/views/files_agreement.hpp"

namespace hb::membership {

using ClientId = std::uint64_t;

// What SO_PEERCRED says of a client.
struct Caller {
    std::int64_t pid = 0;
    std::uint32_t uid = 0;
    std::vector<std::uint32_t> groups;  // its gid and the others
};
// Our own: hb-membership runs as hacluster:haclient.
struct Identity {
    std::uint32_t hacluster = 0;  // uid
    std::uint32_t haclient = 0;   // gid
    ipc::Lookers lookers;         // others, who may look
};
// Status and events: root, hacluster, members of haclient and `lookers`. Requests: root and
// members, unless the process is in the group hareader.
[[nodiscard]] bool may_look(const Caller& caller, const Identity& us);
[[nodiscard]] bool may_ask(const Caller& caller, const Identity& us);
[[nodiscard]] std::string describe(const Caller& caller);  // "root (pid 812)"

struct ToClient {
    ClientId client = 0;
    ipc::MembershipToTool message;
};
struct DropClient {
    ClientId client = 0;
    std::string why;
};
using DeskAction = std::variant<ToClient, DropClient, ipc::AdminRequest, ipc::SetLogLevel,
                                ipc::ReloadRequest, FilesRequest, ipc::SilenceLink>;

class ControlDesk {
  public:
    static constexpr Duration kBetweenStatus = 50ms;  // to a subscriber
    static constexpr Duration kBetweenLooks = 500ms;  // while there is none
    static constexpr Duration kIdle = 60s;            // neither subscribed nor waiting: dropped
    static constexpr Duration kPatience = 4s;         // for hb-resource to start (clients wait 5 s)
    static constexpr std::size_t kForRoot = 2;        // places that only root gets
    static constexpr std::size_t kRequestsAtOnce = 16;  // of one client

    // What it is asked for: the status, whenever one is to be sent, and directives of ha.cf.
    using Compose = std::function<ClusterStatus(MonoTime)>;
    using Parameter = std::function<std::optional<std::string>(const std::string&)>;

    using Why = std::function<std::optional<GroupStory>(const GroupName&)>;

    // `compose` answers a question. `look` is called after changes, and only it has effects.
    ControlDesk(Identity us, Compose compose, Compose look, Parameter parameter, Why why);

    // An error: it is not let in, and why.
    [[nodiscard]] Result<void> open(ClientId client, Caller caller, MonoTime now);
    void closed(ClientId client);
    void said(ClientId client, const ipc::ToolToMembership& message, MonoTime now,
              std::vector<DeskAction>& out);

    void resource_here(std::vector<DeskAction>& out);
    void resource_gone(std::vector<DeskAction>& out);
    [[nodiscard]] bool is_resource_here() const { return resource_here_; }
    void answered(const ipc::AdminAnswer& answer, std::vector<DeskAction>& out);
    void reloaded(const ipc::ReloadAnswer& answer, std::vector<DeskAction>& out);
    void files_answered(const FilesAnswer& answer, std::vector<DeskAction>& out);

    void log_level_is(unsigned debug, std::vector<DeskAction>& out);  // hb-master told all daemons

    void changed(MonoTime now);  // the status is another
    [[nodiscard]] bool status_is_followed() const;
    void tell(const Event& event, std::vector<DeskAction>& out);

    void on_deadline(MonoTime now, std::vector<DeskAction>& out);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Client {
        Caller caller;
        MonoTime heard{};
        bool status = false;
        bool events = false;
        std::size_t waiting = 0;  // requests under way
        [[nodiscard]] bool idle() const { return !status && !events && waiting == 0; }
    };
    enum class Of : std::uint8_t { kResource, kFiles, kLogLevel };  // what an answer is awaited of
    struct Waiting {
        ClientId client = 0;
        std::uint64_t id = 0;  // the client's
        Of of{};
    };
    void ask(ClientId id, Client& client, const ipc::AdminRequest& request, MonoTime now,
             std::vector<DeskAction>& out);
    void refuse_waiting(const std::string& why, std::vector<DeskAction>& out);
    // How the request is known until its answer comes. 0: it was refused.
    [[nodiscard]] std::uint64_t admit(ClientId id, Client& client, std::uint64_t wanted, Of of,
                                      std::vector<DeskAction>& out);
    // None: the client is gone.
    [[nodiscard]] std::optional<Waiting> end(std::uint64_t ours);
    [[nodiscard]] std::vector<Waiting> end_all(Of of);

    [[nodiscard]] MonoTime look_due() const;
    void ask_log_level(ClientId id, Client& client, const ipc::LogLevelRequest& request,
                       std::vector<DeskAction>& out);

    Identity us_;
    Compose compose_;
    Compose look_;
    Parameter parameter_;
    Why why_;
    std::map<ClientId, Client> clients_;
    std::map<std::uint64_t, Waiting> waiting_;  // by our own request id
    std::uint64_t next_request_ = 1;
    bool resource_here_ = false;
    std::vector<ipc::AdminRequest> held_;  // until hb-resource is here
    MonoTime held_until_ = kForever;
    std::optional<MonoTime> changed_at_;
    MonoTime last_told_ = kNever;
};

}  // namespace hb::membership
