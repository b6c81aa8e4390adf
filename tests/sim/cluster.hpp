// A whole cluster in one process: nodes, their networks, a fence device, and whoever watches.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/checkers/checker.hpp"
#include "tests/sim/cluster_config.hpp"
#include "tests/sim/excuses.hpp"
#include "tests/sim/fence_device.hpp"
#include "tests/sim/node.hpp"
#include "tests/sim/service_net.hpp"
#include "tests/sim/sim_data.hpp"
#include "tests/sim/sim_drains.hpp"
#include "tests/sim/sim_mirror.hpp"
#include "tests/sim/sim_network.hpp"
#include "tests/sim/sim_provider.hpp"
#include "tests/sim/sim_storage.hpp"
#include "tests/sim/sim_witness.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

struct Violation {
    std::string property;  // "I10 one owner", "I3 one author"
    std::string detail;
    WorldTime when{};
};

// What the clients of the first group do to the server of the node that holds it.
enum class Load : std::uint8_t {
    kUsual,
    kFills,   // it takes no new connection, and serves those that it has
    kChokes,  // it looks hung
};

class Cluster {
  public:
    Cluster(World& world, ClusterConfig config);
    ~Cluster();
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    [[nodiscard]] World& world() { return world_; }
    [[nodiscard]] const ClusterConfig& config() const { return config_; }
    [[nodiscard]] std::size_t size() const { return nodes_.size(); }
    [[nodiscard]] Node& node(NodeId n) { return *nodes_.at(rank(n)); }
    [[nodiscard]] Node& node(std::size_t r) { return *nodes_.at(r); }
    [[nodiscard]] SimNetwork& network() { return network_; }
    [[nodiscard]] ServiceNet& service() { return service_; }
    [[nodiscard]] FenceDevice& fence() { return fence_; }
    [[nodiscard]] SimProvider& provider() { return provider_; }
    [[nodiscard]] SimStorage& storage() { return storage_; }
    [[nodiscard]] SimDrains& drains() { return drains_; }
    [[nodiscard]] SimWitness* witness() { return witness_.get(); }  // null: none
    [[nodiscard]] std::deque<SimData>& data() { return data_; }
    [[nodiscard]] std::deque<SimMirror>& mirrors() { return mirrors_; }
    [[nodiscard]] const std::vector<SimStore*>& stores() const { return stores_; }  // both kinds

    // All nodes at once.
    void boot_all();
    // Every fault that can be repaired is: cables, cuts, frozen processes, agents. What is down
    // stays down.
    void repair(bool keep_start_failures = false);
    void set_ill(NodeId n, bool ill);
    void set_load(Load load);
    // Checks with on=owner then fail on every node, whatever is restarted.
    void set_backend_down(bool is_down) { is_backend_down_ = is_down; }
    [[nodiscard]] bool is_backend_down() const { return is_backend_down_; }
    [[nodiscard]] Load load() const { return load_; }
    [[nodiscard]] bool has_choked_since(WorldTime then) const {
        return load_ == Load::kChokes || (choked_until_ && *choked_until_ >= then);
    }
    void set_service_cable(NodeId n, bool sends, bool receives, bool carrier_follows = false);
    void mend_ping_hosts();
    void stranger_asks();
    // Whether a ping node answers this node.
    void set_ping_host(NodeId n, std::uint32_t host, bool answers);
    // Every cable of a node.
    void set_all_cables(NodeId n, bool connected);
    void send_frame(NodeId from, LinkId link, const FramePtr& frame, Duration takes = {});
    void wish(NodeId n, ipc::RequestKind kind, ipc::Scope scope = ipc::Scope::kAll,
              const GroupName& group = {}, bool stay = false,
              std::optional<NodeId> target = std::nullopt);
    void ask(NodeId n, ipc::AdminRequest request);
    void answered(NodeId n, const ipc::AdminAnswer& answer);
    // Requests are numbered from 1.
    [[nodiscard]] std::uint64_t requests() const { return requests_.size(); }
    [[nodiscard]] bool was_granted(std::uint64_t request) const {
        return granted_.contains(request);
    }

    // ---- watching
    void add(std::unique_ptr<Checker> checker) { checkers_.push_back(std::move(checker)); }
    template <typename Function>
    void tell(Function function) {
        function(provider_);
        function(drains_);
        function(storage_);
        for (const auto& checker : checkers_)
            function(*checker);
    }
    // With an excuse the history goes on, and is counted under that excuse.
    void violated(std::string property, std::string detail, std::optional<Excuse> excuse = {});
    void note_excuse(Excuse excuse);
    [[nodiscard]] const Excuses& excuses() const { return excuses_; }
    [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }
    // A fault or a wish happened: what is expected of a quiet cluster is off for a while.
    void disturbed() {
        last_fault_ = world_.now();
        disturbed_in_order();
    }
    void disturbed_in_order() {  // an orderly stop
        last_disturbance_ = world_.now();
        disturbances_++;
    }
    [[nodiscard]] std::uint64_t disturbances() const { return disturbances_; }
    [[nodiscard]] WorldTime last_disturbance() const { return last_disturbance_; }
    [[nodiscard]] WorldTime last_fault() const { return last_fault_; }
    [[nodiscard]] std::string holders(std::size_t group) const;

  private:
    World& world_;
    ClusterConfig config_;
    SimDrains drains_{*this};
    SimNetwork network_;
    ServiceNet service_;
    FenceDevice fence_;
    SimProvider provider_{*this};
    SimStorage storage_{*this};
    std::unique_ptr<SimWitness> witness_;
    std::vector<std::unique_ptr<Node>> nodes_;
    std::deque<SimData> data_;
    std::deque<SimMirror> mirrors_;
    std::vector<SimStore*> stores_;
    std::vector<std::unique_ptr<Checker>> checkers_;
    std::optional<Violation> violation_;
    Excuses excuses_;
    std::deque<ipc::AdminRequest> requests_;
    std::set<std::uint64_t> granted_;
    std::uint64_t disturbances_ = 0;
    WorldTime last_disturbance_{};
    WorldTime last_fault_{};
    Load load_ = Load::kUsual;
    bool is_backend_down_ = false;
    std::optional<WorldTime> choked_until_;
};

}  // namespace hb::sim
