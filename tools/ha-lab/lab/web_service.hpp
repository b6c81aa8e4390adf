// Debian's HAProxy on a node of the lab, which answers for itself, and a client of it.
#pragma once

#include <string>

#include "tools/ha-lab/lab/node.hpp"

namespace hb::lab {

// It answers at port 80 of every address: /healthz with "ready", all else with the node's name.
void start_web_service(Node& node);

// When the first answer with `word` came from `address`. The client asks every millisecond, each
// time by a new connection. Throws LabError when none comes.
LabTime first_answer(const NetNamespace& client, const std::string& address,
                     const std::string& word);

}  // namespace hb::lab
