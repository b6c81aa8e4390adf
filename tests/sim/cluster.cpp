#include "tests/sim/cluster.hpp"

#include "tests/sim/comm_process.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

Cluster::Cluster(World& world, ClusterConfig config)
    : world_(world),
      config_(std::move(config)),
      network_(world, config_.nodes, config_.links,
               [this](NodeId to, LinkId link, const FramePtr& frame) {
                   const bool shared = config_.link_on_service && index(link) + 1 == config_.links;
                   if (shared && !service_.receives(to)) return;
                   if (node(to).powered()) node(to).frame_arrived(link, frame);
               }),
      service_(
          world, config_.nodes,
          [this](NodeId to, const ArpPacket& packet) { node(to).arp_arrived(packet); },
          [this](NodeId to, const Pong& pong) { node(to).pong_arrived(pong); }),
      fence_(*this) {
    for (std::size_t l = 0; l < config_.links; l++)
        network_.set_quality(link_id(l), config_.link);
    service_.set_quality(config_.service);
    Prng& prng = world_.prng();
    for (std::size_t r = 0; r < config_.nodes; r++) {
        NodeClock clock(std::chrono::hours(1), 0);
        if (config_.clocks_differ)
            clock = NodeClock(prng.between(1h, 100h),
                              prng.between(std::int64_t{-4900}, std::int64_t{4900}));
        nodes_.push_back(std::make_unique<Node>(*this, node_id(r), clock));
    }
    for (std::size_t g = 0; g < config_.groups.size(); g++) {
        if (!config_.groups[g].data) continue;
        if (config_.has_mirrors)
            stores_.push_back(&mirrors_.emplace_back(*this, g));
        else
            stores_.push_back(&data_.emplace_back(*this, g));
    }
    if (config_.witness) witness_ = std::make_unique<SimWitness>(*this);
    if (witness_) witness_->boot();
    service_.set_far_from(static_cast<std::uint32_t>(config_.near_hosts()));
    mend_ping_hosts();
}

void Cluster::mend_ping_hosts() {
    for (const auto& n : nodes_)
        for (std::uint32_t h = 0; h < config_.ping_hosts; h++)
            service_.set_ping_host(n->id(), h, !config_.mute_pings);
}

Cluster::~Cluster() = default;

void Cluster::boot_all() {
    for (const auto& n : nodes_)
        n->boot();
    if (config_.stranger_asks) stranger_asks();
}

void Cluster::stranger_asks() {
    service_.stranger_probes(config_.groups.front().address);
    world_.after(config_.window() / 3, [this] { stranger_asks(); });
}

void Cluster::send_frame(NodeId from, LinkId link, const FramePtr& frame, Duration takes) {
    const bool shared = config_.link_on_service && index(link) + 1 == config_.links;
    if (shared && !service_.sends(from)) return;
    network_.send(from, link, frame, takes);
}

void Cluster::repair(bool keep_start_failures) {
    world_.say("world", "everything is repaired");
    network_.heal_all();
    provider_.repair();
    if (witness_) witness_->repair();
    mend_ping_hosts();
    for (SimStore* const store : stores_) {
        store->cut(false);
        store->slow_down(false);
        store->let_calls_fail(std::nullopt);
    }
    for (SimMirror& mirror : mirrors_)
        for (const auto& n : nodes_)
            mirror.lose_address(n->id(), false);
    for (const auto& n : nodes_) {
        set_service_cable(n->id(), true, true);
        n->set_carrier(true);
        tell([&](Checker& c) { c.impaired(n->id()); });
        n->kernel().clear_faults(keep_start_failures);
        if (n->kernel().illness() != Illness::kNone) n->set_illness(Illness::kNone);
        n->thaw();
        for (Kind k : kKinds)
            n->thaw_one(k);
    }
    disturbed();
}

void Cluster::set_service_cable(NodeId n, bool sends, bool receives, bool carrier_follows) {
    if (sends != service_.sends(n) || receives != service_.receives(n)) {
        world_.say(config_.node_name(n), "service cable: sends {}, receives {}", sends, receives);
        disturbed();
    }
    service_.set_cable(n, sends, receives);
    tell([&](Checker& c) { c.impaired(n); });
    if (carrier_follows) node(n).set_carrier(sends || receives);
}

void Cluster::set_ping_host(NodeId n, std::uint32_t host, bool answers) {
    world_.say(config_.node_name(n), "ping host {} {}", host, answers ? "answers" : "is MUTE");
    disturbed();
    service_.set_ping_host(n, host, answers && !config_.mute_pings);
    tell([&](Checker& c) { c.impaired(n); });
}

void Cluster::set_ill(NodeId n, bool ill) {
    world_.say(config_.node_name(n), "its services {}", ill ? "FAIL" : "work");
    disturbed();
    node(n).set_ill(ill);
    tell([&](Checker& c) { c.impaired(n); });
}

void Cluster::set_load(Load load) {
    if (load == load_) return;
    world_.say("world", "the load {}",
               load == Load::kUsual   ? "is usual"
               : load == Load::kFills ? "FILLS the server"
                                      : "CHOKES the server");
    disturbed();
    if (std::exchange(load_, load) == Load::kChokes) choked_until_ = world_.now();
    for (const auto& n : nodes_)
        tell([&](Checker& c) { c.impaired(n->id()); });
}

void Cluster::set_all_cables(NodeId n, bool connected) {
    world_.say(config_.node_name(n), "all cables {}", connected ? "in" : "OUT");
    disturbed();
    for (std::size_t l = 0; l < config_.links; l++)
        network_.set_cable(n, link_id(l), connected);
    set_service_cable(n, connected, connected, true);
}

void Cluster::wish(NodeId n, ipc::RequestKind kind, ipc::Scope scope, const GroupName& group,
                   bool stay, std::optional<NodeId> target) {
    ask(n, {.kind = kind,
            .scope = scope,
            .group = scope == ipc::Scope::kGroup ? group : GroupName(),
            .stay = stay,
            .target = target,
            .force = kind != ipc::RequestKind::kFence});
}

void Cluster::ask(NodeId n, ipc::AdminRequest request) {
    request.id = requests_.size() + 1;
    requests_.push_back(request);
    const auto& [kind, stay, group, target] =
        std::tie(request.kind, request.stay, request.group, request.target);
    static constexpr const char* kNames[] = {"?",
                                             "standby",
                                             "active",
                                             "takeover",
                                             "cleanup",
                                             "quorum ignore",
                                             "move",
                                             "move back",
                                             "fence",
                                             "fence confirm",
                                             "fence test",
                                             "fence history",
                                             "maintenance on",
                                             "maintenance off",
                                             "data rebuild",
                                             "data force",
                                             "data restart",
                                             "data part",
                                             "data rebuild in place",
                                             "stop",
                                             "start",
                                             "restart",
                                             "lost"};
    world_.say(config_.node_name(n), "WISH {}{} {}{}", kNames[static_cast<std::size_t>(kind)],
               stay ? " --stay" : "", group, target ? " to " + config_.node_name(*target) : "");
    disturbed();
    if (kind == ipc::RequestKind::kMoveBack) tell([&](Checker& c) { c.let_go(request.group); });
    tell([&](Checker& c) { c.asked(request); });
    Node& who = node(n);
    who.post(Kind::kMembership, who.life(Kind::kMembership), 100us,
             [request](Process& p) { static_cast<MembershipProcess&>(p).ask(request); });
}

void Cluster::answered(NodeId n, const ipc::AdminAnswer& answer) {
    if (!answer.ok) return;
    granted_.insert(answer.id);
    tell([&](Checker& c) { c.granted(n, requests_.at(answer.id - 1)); });
}

void Cluster::note_excuse(Excuse excuse) {
    const auto index = static_cast<std::size_t>(excuse);
    if (violation_ || excuses_.test(index)) return;
    world_.say("CHECKER", "excuses {}", kExcuseNames.at(index));
    excuses_.set(index);
}

void Cluster::violated(std::string property, std::string detail, std::optional<Excuse> excuse) {
    if (excuse) return note_excuse(*excuse);
    if (violation_) return;
    world_.say("CHECKER", "{}: {}", property, detail);
    violation_ = Violation{std::move(property), std::move(detail), world_.now()};
    world_.stop();
}

std::string Cluster::holders(std::size_t group) const {
    std::string text;
    for (const auto& n : nodes_)
        if (n->powered() && n->kernel().holds(group)) text += n->name();
    return text;
}

}  // namespace hb::sim
