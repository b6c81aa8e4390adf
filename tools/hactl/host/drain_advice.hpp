// The lines about draining that `hactl init` writes and `hactl check` suggests, and what a
// restart does to a drain. Pure.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "common/config/host/load.hpp"
#include "common/config/web_servers.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::hactl {

// For a group of addresses whose services are these units. A line that would harm is a comment.
// It is inline because the fuzzers link no code of this folder.
[[nodiscard]] inline std::string drain_lines(const std::vector<std::string>& units) {
    std::string lines =
        "\n# In a planned move, open connections get this long to finish on the old host.\n";
    if (std::ranges::none_of(units, config::suits_a_drain))
        return lines +
               "# That suits web servers and proxies, but a broker's subscribers would miss "
               "messages.\n# If it suits your service, add the name of its group to this line.\n"
               "#drain 30s\n";
    lines += "drain 30s\n";
    if (std::ranges::none_of(units, config::can_let_clients_go)) return lines;
    return lines +
           "# The old host reloads the server, so that its clients leave between two requests.\n"
           "drain_reload on\n"
           "# After 'hactl move', what remains then, such as a download, gets this long.\n"
           "drain_move 10min\n";
}

// Suggests the reload where it would help, and warns of lines that have no effect.
void advise_on_draining(const config::Settings& settings, const config::Places& places,
                        config::Diagnostics& to);

// Returns a line for each drain that a restart of the suite would end.
[[nodiscard]] std::string drains_ended_by_restart(const ClusterStatus& status);

}  // namespace hb::hactl
