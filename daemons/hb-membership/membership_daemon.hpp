// MembershipDaemon: the shell of hb-membership, between hb-comm, hb-resource, hb-ipfail and the
// control socket. MembershipCore decides.
//
// X1: what goes to hb-resource behind a publication waits until the kernel has that for hb-comm, so
// that our death cannot separate the two.
//
// A deadline of the core is met only after everything that hb-comm sent so far was read: a process
// that stood still, or was late, must not call a peer silent whose frames wait in its channel.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "common/model/cluster_status.hpp"
#include "daemons/hb-membership/control/control_server.hpp"
#include "daemons/hb-membership/history/change_course.hpp"
#include "daemons/hb-membership/history/history.hpp"
#include "daemons/hb-membership/views/edge.hpp"
#include "daemons/hb-membership/views/ipfail_news.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/ping_nodes.hpp"
#include "daemons/lib/skeleton/shell.hpp"

namespace hb::membership {

class MembershipDaemon final
    : public skeleton::Shell<MembershipCore, MembershipInput, MembershipAction> {
  public:
    MembershipDaemon(skeleton::Host& host, const ipc::Setup& setup,
                     std::unique_ptr<Clients> clients, const Identity& us,
                     const TestOnlyRulesDropped& dropped = {});

    void on_neighbour(ipc::Program neighbour) noexcept override;
    void on_message(ipc::Program from, ipc::Message message) noexcept override;
    void on_neighbour_gone(ipc::Program neighbour) noexcept override;
    void on_control_socket(runtime::UniqueFd socket) noexcept override;
    [[nodiscard]] std::string prepare_settings(const ipc::Setup& fresh) noexcept override;
    void adopt_settings(const ipc::Setup& before) noexcept override;
    void on_master(const ipc::MasterToDaemon& message) noexcept override;
    // hb-resource leaves the cluster through us: we go when it has gone.
    void on_stop(skeleton::Host& host) noexcept override;
    void on_master_gone(skeleton::Host& host) noexcept override;

  private:
    void from_comm(ipc::CommToMembership message);
    void from_resource(const ipc::ResourceToMembership& message);
    void from_health(const ipc::HealthToMembership& message);
    void from_ipfail(const ipc::IpfailPublish& publish);
    void look_at_topics(const PeerFrame& frame);
    void look_at_report(NodeId node, const Report& report);
    void look_at_checks(NodeId node, const ChecksTopic& checks);
    void look_at_silence(NodeId node);
    void ping_seen(const ipc::PingStatus& ping);
    void tell_ipfail(const ipc::MembershipToIpfail& message);
    void greet_ipfail();
    void tell_ipfail_of_peers();
    void tell_ipfail_of_link(const ipc::LinkChanged& link);
    void before_deadline() override;
    void carry_out(MembershipAction& action) override;
    void carried_out(const std::vector<MembershipAction>& actions) override;
    void publish(const PublishValues& values);
    void say(const Event& event);
    void to_resource(ipc::MembershipToResource message);
    void release();
    void leave(int code);
    // Returns the present state, without anything that History adds.
    [[nodiscard]] ClusterStatus compose(MonoTime now) const;
    [[nodiscard]] ClusterStatus describe(MonoTime now) const;
    ClusterStatus look(MonoTime now);
    [[nodiscard]] Instant instant(MonoTime now) const;
    void save_outages();

    const ipc::Setup& setup_;
    std::vector<ConfiguredGroup> groups_;
    config::ShownNames names_;
    Edge edge_;
    History history_;
    WitnessSilence witness_silence_{};
    HostReadiness readiness_{.awaited = {"hb-membership"}};  // until hb-master has reported
    PingNodes pings_here_;
    IpfailNews ipfail_news_;
    std::set<ipc::Program> gone_;    // and not back yet
    bool pings_renumbered_ = false;  // and the hb-comm that is there does not know
    bool comm_behind_ = false;       // it does not read: a publication waits in our queue
    std::vector<ipc::MembershipToResource> pending_;  // ... and these, behind it
    std::optional<int> leaving_;                      // the exit code, once hb-resource has gone
    runtime::Timer release_;
    runtime::Timer next_look_;
    runtime::Timer health_gone_{host_.clock(), [this]() noexcept { handle(HealthGone{}); }};
    ControlServer control_;
    ChangeCourse change_;
};

}  // namespace hb::membership
