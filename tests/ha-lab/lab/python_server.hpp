// Starts a small server on a node. Python comes with Meson, so this needs no package of its own.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "tests/ha-lab/lab/node.hpp"

namespace hb::lab {

// The script binds a socketserver to the name `server`. Returns when that listens.
inline std::shared_ptr<Process> start_python_server(Node& node, const std::string& script,
                                                    const Argv& arguments = {}) {
    const std::string listens = "/run/server-listens";
    node.remove_file(listens);
    Argv argv = {"python3", "-c",
                 script + "open('" + listens + "', 'w').close()\nserver.serve_forever()\n"};
    argv.insert(argv.end(), arguments.begin(), arguments.end());
    auto server = node.spawn(argv, "server");
    for (; !node.has_file(listens); std::this_thread::sleep_for(10ms))
        if (server->has_ended()) throw LabError("the server on " + node.name() + " has ended");
    return server;
}

}  // namespace hb::lab
