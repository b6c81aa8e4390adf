// BGP in a lab: its router runs the real daemon with the default hold time, and has a session for
// each family with each node. Node N is 10.0.N.1 and fd00:N::1, in a subnet of its own with the
// router at .254 and ::fe. The client and the witness are on the host behind the router.
#pragma once

#include <filesystem>
#include <string>

#include "tests/ha-lab/lab/cluster.hpp"

namespace hb::lab {

inline constexpr const char* kRoutedVip = "192.0.2.10";
inline constexpr const char* kRoutedVipV6 = "2001:db8::10";

struct BgpOptions {
    std::string daemon = "bird";  // or "frr"
    bool bfd = false;
    bool keeps_segment = false;  // the nodes stay in the lab's service network as well
};

class BgpNetwork {
  public:
    // Connects the nodes that are on, but starts no daemon there.
    BgpNetwork(Lab& lab, BgpOptions options);
    ~BgpNetwork();
    BgpNetwork(const BgpNetwork&) = delete;
    BgpNetwork& operator=(const BgpNetwork&) = delete;

    // A pair with one routed group, whose heartbeats pass the router.
    [[nodiscard]] static ClusterConfig cluster_config();

    // Appends to the daemon's file as Debian ships it; without `lines`, what `hactl bgp` prints.
    void configure(unsigned node, std::string lines = {});
    // After a boot. The router drops the old session at once, and not with its next keepalive.
    void reconnect(unsigned node);
    void start_daemon(unsigned node);
    void kill_daemon(unsigned node);
    // The router shuts its sessions with the node down, or allows them again.
    void allow_sessions(unsigned node, bool allowed) const;

    // The node to which the router sends packets for the address; 0 if there is none.
    [[nodiscard]] unsigned next_hop(const std::string& address) const;
    [[nodiscard]] bool has_all_sessions() const;

  private:
    [[nodiscard]] bool is_frr() const { return options_.daemon == "frr"; }
    [[nodiscard]] std::string config_path() const;
    [[nodiscard]] std::string start_script(const std::string& config) const;
    [[nodiscard]] std::string router_config() const;
    void connect(unsigned node);
    [[nodiscard]] std::string ask_router(const std::string& command) const;

    Lab& lab_;
    BgpOptions options_;
    std::filesystem::path run_;  // the router's /run
    int pid_ = -1;
};

}  // namespace hb::lab
