#include "tests/sim/membership_process.hpp"

#include <utility>

#include "proto/codec.hpp"
#include "tests/sim/cluster.hpp"

namespace hb::sim {

// Each is root, asks once, and goes when it has its answer.
class MembershipProcess::Admins final : public membership::Clients {
  public:
    explicit Admins(Node& node) : node_(node) {}

    void listen(runtime::UniqueFd, Callbacks callbacks) override {
        callbacks_ = std::move(callbacks);
    }
    void ask(const ipc::ToolToMembership& request) {
        const membership::ClientId admin = next_++;
        if (callbacks_.on_open(admin, {.groups = {0}})) callbacks_.on_message(admin, request);
    }
    [[nodiscard]] ClusterStatus status() {
        ask(ipc::GetStatus{.id = 1});
        HB_ASSERT(!status_.nodes.empty());
        return std::exchange(status_, {});
    }
    void send(membership::ClientId client, const ipc::MembershipToTool& message) override {
        const auto say = [this](bool ok, const std::string& text) {
            node_.cluster().world().say(node_.who(Kind::kMembership), "answers a request: {}{}",
                                        ok ? "" : "no: ", text);
        };
        if (const auto* status = std::get_if<ipc::Status>(&message))
            status_ = status->status;
        else if (const auto* done = std::get_if<ipc::ReloadDone>(&message))
            say(done->outcome.ok, done->outcome.text);
        else
            say(std::get<ipc::AdminAnswer>(message).ok, std::get<ipc::AdminAnswer>(message).text);
        if (const auto* answer = std::get_if<ipc::AdminAnswer>(&message))
            node_.cluster().answered(node_.id(), *answer);
        callbacks_.on_closed(client);
    }
    void drop(membership::ClientId client, const std::string&) override {
        callbacks_.on_closed(client);
    }

  private:
    Node& node_;
    Callbacks callbacks_;
    ClusterStatus status_;
    membership::ClientId next_ = 1;
};

MembershipProcess::MembershipProcess(Node& node, ipc::Setup given)
    : Process(node, Kind::kMembership, std::move(given),
              [this, &node](Process& host, const ipc::Setup& setup) {
                  const ClusterConfig& config = node.cluster().config();
                  membership::TestOnlyRulesDropped dropped = config.drop_membership;
                  if (config.before_v7.contains(node.id())) dropped.v7_turning = true;
                  auto admins = std::make_unique<Admins>(node);
                  admins_ = admins.get();
                  return std::make_unique<membership::MembershipDaemon>(
                      host, setup, std::move(admins), membership::Identity{}, dropped);
              }) {}

void MembershipProcess::born() {
    Process::born();
    shell().on_control_socket({});
}

void MembershipProcess::ask(const ipc::AdminRequest& request) {
    admins_->ask(request);
}

ClusterStatus MembershipProcess::status() {
    return admins_->status();
}

void MembershipProcess::apply_files(std::uint64_t proposal) {
    node().cluster().disturbed();
    admins_->ask(ipc::ApplyWanted{.id = 1, .proposal = proposal});
}

void MembershipProcess::says(const ipc::Message& message) {
    const auto* to_comm = std::get_if<ipc::MembershipToComm>(&message);
    const auto* publish = to_comm ? std::get_if<ipc::PublishTopics>(to_comm) : nullptr;
    if (publish == nullptr) return;
    for (const TopicUpdate& update : publish->topics) {
        if (update.topic == Topic::kIpfail) ping_ = proto::decode<PingReport>(update.bytes).value();
        if (update.topic != Topic::kView) continue;
        const ViewTopic view = proto::decode<ViewTopic>(update.bytes).value();
        if (view.accepted && view.accepted != accepted_) accepts(*view.accepted);
    }
}

void MembershipProcess::accepts(const View& view) {
    Cluster& cluster = node().cluster();
    accepted_ = view;
    if (cluster.world().tracing()) {
        std::string members;
        for (const Member& m : view.members)
            members += cluster.config().node_name(m.node);
        cluster.world().say(node().who(Kind::kMembership), "accepts view {} of {{{}}}",
                            to_string(view.id), members);
    }
    cluster.tell([&](Checker& c) { c.accepted(node().id(), setup().incarnation, view); });
}

}  // namespace hb::sim
