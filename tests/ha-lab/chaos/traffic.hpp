// The workload with drains: a server on every node, clients that keep their connections for longer
// than a drain lasts, and a bystander who asks for the address by ARP. It judges nothing.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/callers.hpp"
#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/lab/arp_watch.hpp"
#include "tests/ha-lab/lab/lab.hpp"

namespace hb::chaos {

class Traffic {
  public:
    Traffic(lab::Lab& lab, const Clock& clock, std::string address);

    // Does what a unit with Restart= does. The node is awake.
    void keep_server(unsigned node);
    // Returns whether there was one.
    bool kill_server(unsigned node);
    void note_boot(unsigned node) { servers_.erase(node); }
    // Some node serves the address by now.
    void bring_clients();

    [[nodiscard]] std::set<std::string> clients_of(unsigned node) const;
    [[nodiscard]] bool has_traces_of_drain(unsigned node) const;
    // These three since the history began.
    [[nodiscard]] std::vector<Breakage> breakages() const;
    [[nodiscard]] std::vector<Drain> drains() const;
    [[nodiscard]] std::vector<Chorus> choruses() const;

  private:
    struct Server {
        std::shared_ptr<lab::Process> process;
        Time due{};  // it is not started earlier
    };

    lab::Lab& lab_;
    const Clock& clock_;
    std::string address_;
    lab::ArpWatch arp_;
    std::map<unsigned, Server> servers_;
    std::optional<Callers> clients_;
};

}  // namespace hb::chaos
