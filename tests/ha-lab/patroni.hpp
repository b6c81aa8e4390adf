// Patroni on the nodes of a lab, for comparison: PostgreSQL in synchronous mode on node1 and node2,
// and etcd on three nodes. Its timers are the shortest that are stable: ttl 5, loop_wait 1 and
// retry_timeout 2. With primary_start_timeout 0, it does not wait for a primary that has crashed.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "tests/ha-lab/lab/lab.hpp"

namespace hb::lab {

class Patroni {
  public:
    static constexpr unsigned kNodes = 3;
    static constexpr const char* kHome = "/var/lib/patroni-bench";

    using Settings = std::map<std::string, std::string>;  // of PostgreSQL

    [[nodiscard]] static bool is_installed();

    // Boots all nodes. `programs` is the directory of PostgreSQL's programs. `prepare` is called
    // after each boot of a node with a database.
    Patroni(Lab& lab, std::string programs, Settings settings, std::function<void(Node&)> prepare);

    void boot(unsigned node);
    // Waits until a primary has a synchronous replica, and returns the primary. Throws LabError.
    unsigned wait_two_copies();
    void switch_over(unsigned from, unsigned to);

  private:
    void start_etcd(Node& node);
    [[nodiscard]] std::string configuration(const Node& node) const;
    [[nodiscard]] std::optional<unsigned> primary_with_replica() const;
    [[nodiscard]] std::string ask(unsigned node, const std::string& path,
                                  const std::string& body = {}) const;

    Lab& lab_;
    const std::string programs_;
    const Settings settings_;
    const std::function<void(Node&)> prepare_;
};

}  // namespace hb::lab
