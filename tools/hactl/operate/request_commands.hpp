// The command line of the commands that make a request about a group or a node.
#pragma once

#include <string>

#include "tools/hactl/commands.hpp"
#include "tools/hactl/operate/lost.hpp"

namespace CLI {
class App;
}

namespace hb::hactl {

class RequestCommands {
  public:
    // `app` parses into this object.
    explicit RequestCommands(CLI::App& app);
    RequestCommands(const RequestCommands&) = delete;
    RequestCommands& operator=(const RequestCommands&) = delete;

    // Runs the command that has been parsed.
    [[nodiscard]] ExitCode run(const std::string& run_dir);

  private:
    CLI::App& add(CLI::App& parent, const char* name, ipc::RequestKind kind, const char* purpose);
    CLI::App& add_change(CLI::App& parent, const char* name, ipc::RequestKind kind,
                         const char* purpose);
    void add_scope(CLI::App& command);
    void add_node(CLI::App& command);
    void add_moves(CLI::App& app);
    void add_orders(CLI::App& app);
    void add_fencing(CLI::App& app);
    void add_lost(CLI::App& app);

    RequestOptions request_;
    LostOptions lost_;
    std::string scope_ = "all";  // or local, foreign, or a group
    unsigned timeout_ = 60;
    bool back_ = false;
};

}  // namespace hb::hactl
