#include "tools/hactl/operate/request_commands.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>

namespace hb::hactl {

using ipc::RequestKind;

RequestCommands::RequestCommands(CLI::App& app) {
    add_moves(app);
    add_orders(app);
    add_fencing(app);
    add_lost(app);
}

// A command is met before its subcommand, whose kind therefore counts.
CLI::App& RequestCommands::add(CLI::App& parent, const char* name, RequestKind kind,
                               const char* purpose) {
    return *parent.add_subcommand(name, purpose)->preparse_callback([this, kind](std::size_t) {
        request_.kind = kind;
    });
}

CLI::App& RequestCommands::add_change(CLI::App& parent, const char* name, RequestKind kind,
                                      const char* purpose) {
    CLI::App& command = add(parent, name, kind, purpose);
    command.add_flag("--dry-run", request_.dry_run, "only show what would happen");
    command.add_flag("--json", request_.json, "print JSON");
    command.add_flag("--wait,!--no-wait", request_.wait,
                     "wait until the request has been carried out (default). With --no-wait, "
                     "return as soon as the request is accepted");
    command.add_option("--timeout", timeout_, "the maximum time to wait, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1U, 86400U));
    return command;
}

void RequestCommands::add_scope(CLI::App& command) {
    // From version 2.4 on, CLI11 refuses a positional argument with the name of an option.
    CLI::Option* const scope =
        command.add_option("groups", scope_,
                           "which groups to move: a group name, 'all', 'local' (groups that "
                           "prefer this node) or 'foreign' (groups that prefer another node)");
    scope->type_name("GROUP or one of {all,local,foreign}");  // bash completion reads the braces
    command.add_option("--group", request_.group, "only this group")->excludes(scope);
}

void RequestCommands::add_node(CLI::App& command) {
    command.add_option("--node", request_.node, "the node to act on (default: this one)");
}

void RequestCommands::add_moves(CLI::App& app) {
    CLI::App& move = add_change(app, "move", RequestKind::kMove,
                                "move a group to a node, or --back to its preferred node");
    move.add_option("group", request_.group, "the group to move")->required();
    CLI::Option* const target = move.add_option(
        "node", request_.target, "the node to move the group to; it does not fail back from there");
    move.add_flag("--back", back_,
                  "move the group back to its preferred node, and remove the pin that an earlier "
                  "'hactl move' set")
        ->excludes(target);

    CLI::App& standby = add_change(app, "standby", RequestKind::kStandby,
                                   "move the groups off a node; --persist keeps them away");
    add_scope(standby);
    add_node(standby);
    for (CLI::Option* const lasting :
         {standby.add_flag("--persist", request_.persist,
                           "stay on standby, also through reboots, until you run 'hactl active'"),
          standby.add_flag("--stay", request_.stay,
                           "stay on standby until you run 'hactl active', or restart ha-suite or "
                           "the host")})
        lasting->excludes("groups")->excludes("--group");
    add_node(add_change(app, "active", RequestKind::kActive,
                        "end a node's standby, so that it can run groups again"));

    CLI::App& takeover = add_change(app, "takeover", RequestKind::kTakeover,
                                    "move groups from other nodes to this node");
    add_scope(takeover);
    CLI::App& failback = add_change(app, "failback", RequestKind::kMoveBack,
                                    "move groups back to their preferred nodes now");
    failback.add_option("group", request_.group, "only this group (default: all)");
    for (CLI::App* const command : {&move, &standby, &takeover, &failback})
        command->add_flag("--force", request_.force,
                          "move the group even if a health check fails on the target node");
}

void RequestCommands::add_orders(CLI::App& app) {
    CLI::App& restart = add_change(app, "restart", RequestKind::kRestart,
                                   "stop a group and start it again on the same node");
    restart.add_flag("--force", request_.force,
                     "restart even if the group's files fail their test");
    for (CLI::App* const command :
         {&add_change(app, "stop", RequestKind::kStop,
                      "stop a group; it stays stopped, also through reboots"),
          &add_change(app, "start", RequestKind::kStart, "start a group that you have stopped"),
          &restart})
        command->add_option("group", request_.group, "the group")->required();

    CLI::App& cleanup = add_change(app, "cleanup", RequestKind::kCleanup,
                                   "after a repair, clear a node's failed starts and stops");
    add_node(cleanup);
    CLI::App& maintenance =
        *app.add_subcommand("maintenance", "leave groups alone while you work on a service");
    maintenance.require_subcommand(1);
    for (CLI::App* const command :
         {&add_change(maintenance, "on", RequestKind::kMaintenanceOn,
                      "stop managing the groups: ha-suite will not start, stop or move them, even "
                      "after a reboot. The groups keep running if you stop ha-suite"),
          &add_change(maintenance, "off", RequestKind::kMaintenanceOff,
                      "end maintenance, so that ha-suite manages the groups again"),
          &cleanup})
        command->add_option("group", request_.group, "only this group (default: all)");
}

void RequestCommands::add_fencing(CLI::App& app) {
    CLI::App& quorum = *app.add_subcommand("quorum", "run groups without a majority or a vote");
    quorum.require_subcommand(1);
    add_change(quorum, "ignore", RequestKind::kQuorumIgnore,
               "allow groups to run without quorum until a node joins or leaves; 'hactl lost' does "
               "this after checking that the missing nodes are off");

    CLI::App& fence = add_change(app, "fence", RequestKind::kFence,
                                 "fence a node (switch it off), or test the fence devices");
    fence.require_subcommand(0, 1);
    fence.add_option("node", request_.target, "the node to fence");
    fence.add_flag("--force", request_.force,
                   "fence the node even if it is still sending heartbeats");
    add_change(fence, "confirm", RequestKind::kFenceConfirm,
               "confirm that a node is powered off; 'hactl lost' does this after checking it")
        .add_option("node", request_.target, "the node that you know to be powered off")
        ->required();
    CLI::App& test = add(fence, "test", RequestKind::kFenceTest,
                         "query a node's power state through its fence devices; changes nothing");
    test.add_option("node", request_.target, "the node whose fence devices are tested")->required();
    test.add_flag("--json", request_.json, "print JSON");
    add(fence, "history", RequestKind::kFenceHistory,
        "list the fencing actions that this node has carried out")
        .add_flag("--json", request_.json, "print JSON");
}

void RequestCommands::add_lost(CLI::App& app) {
    CLI::App& lost = add(app, "lost", RequestKind::kLost, "that host is off: go on without it");
    lost.add_option("node", lost_.nodes, "the nodes that are switched off")->required();
    lost.add_flag("--accept-data-loss", lost_.accepts_data_loss,
                  "use a copy of replicated data even if it may lack the latest writes");
    lost.add_flag("--force", lost_.force,
                  "go on although the host's address answers, because another machine has it");
    lost.add_flag("--dry-run", lost_.dry_run, "only show what would happen");
    lost.add_flag("--yes", lost_.is_sure, "do not ask for confirmation");
    lost.add_option("--timeout", lost_.timeout, "the maximum time for each step, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1U, 86400U));
    lost.add_option("--config-dir", lost_.config_dir, "the directory that contains ha.cf")
        ->capture_default_str();
}

ExitCode RequestCommands::run(const std::string& run_dir) {
    lost_.run_dir = request_.run_dir = run_dir;
    if (request_.kind == RequestKind::kLost) return run_lost(lost_);
    if (back_) request_.kind = RequestKind::kMoveBack;
    const bool is_move = request_.kind == RequestKind::kMove;
    const bool is_of_fence =
        request_.kind >= RequestKind::kFence && request_.kind <= RequestKind::kFenceTest;
    if (request_.target.empty() && (is_move || is_of_fence)) {
        std::fputs(is_move ? "hactl move: specify the node to move the group to, or use --back\n"
                           : "hactl fence: specify the node to fence\n",
                   stderr);
        return ExitCode::kUsage;
    }
    request_.scope = !request_.group.empty() ? ipc::Scope::kGroup
                     : scope_ == "all"       ? ipc::Scope::kAll
                     : scope_ == "local"     ? ipc::Scope::kLocal
                     : scope_ == "foreign"   ? ipc::Scope::kForeign
                                             : ipc::Scope::kGroup;
    if (request_.scope == ipc::Scope::kGroup && request_.group.empty()) request_.group = scope_;
    request_.stay = request_.stay || request_.persist;
    request_.timeout = std::chrono::seconds(timeout_);
    return run_request(request_);
}

}  // namespace hb::hactl
