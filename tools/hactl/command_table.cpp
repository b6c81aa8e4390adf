#include "tools/hactl/command_table.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/operate/commands.hpp"
#include "tools/hactl/setup/commands.hpp"
#include "tools/rehearsal/rehearse.hpp"

namespace hb::hactl {
namespace {

constexpr CommandNeeds kAnyone;
constexpr CommandNeeds kAsRoot{.root = true};
constexpr OptionRules kRequired{.is_required = true};
constexpr const char* kThreeFiles = "ha.cf haresources authkeys";

constexpr Option kJsonOption{"--json", &Options::json, "print JSON"};
constexpr Option kDryRunOption{"--dry-run", &Options::dry_run, "only show what would happen"};
constexpr Option kYesOption{"--yes", &Options::is_sure, "do not ask for confirmation"};
constexpr Option kTimeoutOption{"--timeout",
                                &Options::timeout,
                                "the maximum time to wait, in seconds",
                                {.least = 1, .most = 86400}};
constexpr Option kStepTimeoutOption{"--timeout", &Options::timeout,
                                    "the maximum time for each step, in seconds",
                                    kTimeoutOption.rules};
constexpr Option kConfigDirOption{"--config-dir", &Options::config_dir,
                                  "the directory of ha.cf, haresources and authkeys"};
constexpr Option kStateDirOption{"--state-dir", &Options::state_dir,
                                 "the directory where ha-suite saves its state"};
constexpr Option kLibexecDirOption{"--libexec-dir", &Options::libexec_dir,
                                   "the directory that contains ha-suite's programs"};
constexpr Option kPortOption{"--port",
                             &Options::port,
                             "the TCP port that the new host connects to",
                             {.least = 1, .most = 65535}};

Option excluding(Option option, const char* others) {
    option.rules.excludes = others;
    return option;
}

Option needing(Option option, const char* others) {
    option.rules.needs = others;
    return option;
}

std::vector<Command> set_up_commands() {
    const Option certbot{"--certbot", &Options::sets_up_certbot,
                         "do not ask, but let certbot renew only on the group's owner, and copy "
                         "each new certificate"};
    const Option no_start{"--no-start", &Options::no_start,
                          "write the configuration files, but do not start ha-suite"};
    constexpr unsigned kLastAs = 4'294'967'294U;
    return {
        {"init",
         "create a cluster of two hosts: run this on the first host, then run the command that it "
         "prints on the second",
         run_init,
         kAsRoot,
         {{"--address", &Options::address,
           "the floating IP address, such as 10.0.0.5/24. On a running cluster, a new address adds "
           "a group"},
          {"--on-both", &Options::on_both,
           "a service that runs on both hosts, so that only the address moves: nginx.service, or "
           "any other systemd unit. This is the best form for a web server or a proxy. On a "
           "running cluster, this option adds the service to a group"},
          {"resources", &Options::resources,
           "the services that move with the address: nginx.service, or any resource that "
           "haresources accepts"},
          {"--name", &Options::group,
           "the name of the group (default: the name of its first service)"},
          {"--local-data",
           &Options::local_data,
           "a path or volume:NAME whose data may stay behind in a move, such as a cache",
           {.takes_one_value = true}},
          {"--files",
           &Options::files,
           "a directory with the service's configuration, to be kept equal on both hosts. nginx, "
           "HAProxy, Apache and PostgreSQL need none",
           {.takes_one_value = true}},
          {"--heartbeat", &Options::heartbeats,
           "an interface for heartbeats (default: all networks that the two hosts share)"},
          {"--replicated", &Options::replicated,
           "a database to replicate between the two hosts: postgresql, or postgresql::15/main"},
          {"--witness", &Options::witness,
           "the witness, a third machine that prevents split brain: HOST or HOST,PORT"},
          {"--peer", &Options::peer,
           "the name of the second host. With this option, 'hactl init' only writes the "
           "configuration files and does not wait for 'hactl join'"},
          certbot,
          kPortOption,
          kConfigDirOption,
          no_start,
          kDryRunOption}},
        {"join",
         "add this host to a cluster; 'hactl init' or 'hactl node add' prints the full command to "
         "run",
         run_join,
         kAsRoot,
         {{"host", &Options::peer,
           "the host on which 'hactl init' or 'hactl node add' is waiting, as HOST or HOST:PORT",
           kRequired},
          {"secret", &Options::secret,
           "the secret that 'hactl init' or 'hactl node add' printed; it is valid for one attempt "
           "and expires after 15 minutes. If it is missing or '-', it is read from standard input"},
          {"--keep-data", &Options::keeps_data,
           "join even if this host's database already contains user data; the data is left "
           "untouched"},
          {"--keep-files", &Options::keeps_files,
           "keep the files of services that were made on this host, and join even if that stops a "
           "site"},
          {"--replace-files",
           &Options::replaces_files,
           "replace or remove the files of services that were made on this host",
           {.excludes = "--keep-files"}},
          certbot,
          kStateDirOption,
          kConfigDirOption,
          no_start,
          kDryRunOption}},
        {"import",
         "convert a keepalived.conf into ha.cf, haresources and authkeys",
         run_import,
         kAnyone,
         {{"file", &Options::file, "the keepalived.conf to convert"},
          {"--peer",
           &Options::peers,
           "the name of another host in the cluster, as 'uname -n' prints it; repeat the option "
           "for each host",
           {.is_required = true, .takes_one_value = true}},
          {"--peer-file",
           &Options::peer_files,
           "a copy of the other host's keepalived.conf, so that the priorities can be compared",
           {.takes_one_value = true}},
          {"--instance", &Options::instance,
           "the ID that you pass to 'keepalived -i'. It selects which @NAME lines of "
           "keepalived.conf apply (default: this host's name)"},
          {"--print", &Options::only_prints,
           "print the new files (except authkeys) instead of writing them"},
          {"--libexec-dir", &Options::role_dir, "the directory that contains hb-role"},
          kConfigDirOption,
          kDryRunOption}},
        {"bgp",
         "print the BIRD or FRR configuration for announcing the routed addresses",
         run_bgp,
         kAnyone,
         {{"daemon",
           &Options::daemon,
           "the routing daemon",
           {.is_required = true, .choices = "bird frr"}},
          {"--neighbor",
           &Options::neighbors,
           "also print the configuration for a BGP session with the router at this address; may be "
           "repeated",
           {.needs = "--as --neighbor-as", .takes_one_value = true}},
          {"--as", &Options::own_as, "the AS number of the nodes", {.least = 1, .most = kLastAs}},
          {"--neighbor-as",
           &Options::neighbor_as,
           "the AS number of the routers",
           {.least = 1, .most = kLastAs, .needs = "--neighbor"}},
          {"--bfd", &Options::bfd, "monitor the BGP sessions with BFD", {.needs = "--neighbor"}},
          kConfigDirOption,
          kJsonOption}},
    };
}

std::vector<Command> node_commands() {
    const CommandNeeds needs{.root = true, .json_failure = print_node_failure};
    const Option name{"name", &Options::node,
                      "the node's name, as 'uname -n' prints it on that node", kRequired};
    const Option new_name{"new-name", &Options::new_name,
                          "the new host's name (default: the same)"};
    const Option rotate{"--rotate-key", &Options::rotates_key,
                        "also replace the key that the old host knows"};
    const Option yes{"--yes", &Options::is_sure,
                     "do not ask for confirmation, even if the cluster becomes less safe"};
    return {
        {"node", "add, replace or remove a node while the groups keep running"},
        {"node add",
         "add a host to the cluster; prints a 'hactl join' command to run on the new host",
         run_node_add,
         needs,
         {name, kJsonOption, kPortOption, yes, kDryRunOption, kConfigDirOption}},
        {"node replace",
         "put a new or reinstalled host in the place of a node that is down",
         run_node_replace,
         needs,
         {name, new_name, kJsonOption, kPortOption, rotate, yes, kDryRunOption, kConfigDirOption}},
        {"node remove",
         "move the groups off a node, and remove it from the cluster",
         run_node_remove,
         needs,
         {name, kJsonOption, rotate, yes, kDryRunOption, kConfigDirOption}},
        {"node reset",
         "make this host forget its cluster, to start again from scratch",
         run_node_reset,
         kAsRoot,
         {kStateDirOption, yes, kDryRunOption, kConfigDirOption}},
        {"lost",
         "that host is off: go on without it",
         run_lost,
         {.root = true, .timeout = 120},
         {{"node", &Options::names, "the nodes that are switched off", kRequired},
          {"--accept-data-loss", &Options::accepts_data_loss,
           "use a copy of replicated data even if it may lack the latest writes"},
          {"--force", &Options::force,
           "go on although the host's address answers, because another machine has it"},
          kDryRunOption,
          kYesOption,
          kStepTimeoutOption,
          kConfigDirOption}},
        {"upgrade",
         "start the newly installed version on all nodes; the groups keep running",
         run_upgrade,
         kAsRoot,
         {{"--this-node", &Options::only_this_node, "restart ha-suite only on this node"},
          kDryRunOption,
          kYesOption,
          kConfigDirOption}},
    };
}

std::vector<Command> file_commands() {
    const Option apply{"--apply", &Options::applies,
                       "also apply ha.cf to both nodes, and wait for the result"};
    return {
        {"apply",
         "apply this node's configuration files to all nodes; if any node rejects the files, "
         "nothing is changed",
         run_apply,
         {.json_failure = print_apply_failure},
         {{"file",
           &Options::names,
           "apply only these files (default: all three, and the files of groups)",
           {.choices = kThreeFiles, .is_installed_file = true}},
          {"--dry-run", &Options::dry_run,
           "check that all nodes would accept the files; change nothing"},
          {"--force", &Options::force,
           "overwrite files that were edited on other nodes, and do not check whether new "
           "addresses are valid and unused"},
          {"--restart", &Options::restart,
           "restart ha-suite on all nodes if a changed setting requires a restart; the groups keep "
           "running"},
          {"--cancel",
           &Options::cancel,
           "cancel a configuration change that is stuck waiting for an unreachable node (affects "
           "this node only)",
           {.excludes = "--restart --json"}},
          {"--files",
           &Options::group,
           "send only the files that ha.cf names for this group, and reload its service",
           {.excludes = "file --restart --cancel", .value_name = "GROUP"}},
          {"--resolve",
           &Options::resolve,
           "with --files: where another node has changed the same file, use the file of this node",
           {.needs = "--files", .excludes = "--force"}},
          kJsonOption,
          kYesOption}},
        {"edit",
         "edit a copy of a configuration file, and apply it to all nodes",
         run_edit,
         kAsRoot,
         {{"file",
           &Options::names,
           "the files to edit (default: haresources)",
           {.choices = "ha.cf haresources", .is_installed_file = true}},
          {"--force", &Options::force, "as for 'hactl apply'"},
          kYesOption,
          kDryRunOption}},
        {"diff",
         "show how the other nodes' configuration files differ from this node's",
         run_diff,
         kAsRoot,
         {{"node", &Options::node, "the node to compare with (default: all other nodes)"},
          kJsonOption,
          kConfigDirOption}},
        {"key", "manage the key that authenticates heartbeats"},
        {"key rotate",
         "replace the key on all nodes without interrupting the heartbeats",
         run_key_rotate,
         kAsRoot,
         {kConfigDirOption, kDryRunOption}},
        {"keygen",
         "generate a random key in the format of authkeys",
         run_keygen,
         kAnyone,
         {{"--method",
           &Options::method,
           "the authentication method; xchacha20-poly1305 also encrypts the heartbeats",
           {.choices = "hmac-sha256 blake2b xchacha20-poly1305"}},
          {"--id",
           &Options::key_id,
           "the number that identifies the key in authkeys",
           {.most = 15}},
          {"--output", &Options::path, "write the key to this new file, with mode 600"},
          kDryRunOption}},
        {"witness",
         "manage the witness, a third machine that prevents split brain in a two-node cluster"},
        {"witness add",
         "add a witness to ha.cf, create its key, and print the command to run on the witness",
         run_witness_add,
         kAnyone,
         {{"host", &Options::names,
           "the witness's host name or address, optionally followed by its port. When you run this "
           "command on the first node, it prints the arguments to use on the second node",
           kRequired},
          {"--new-key", &Options::new_key,
           "generate a new key, even if a key for this witness already exists"},
          apply,
          kConfigDirOption,
          kDryRunOption}},
        {"witness remove",
         "remove the witness from ha.cf, and delete its key",
         run_witness_remove,
         kAnyone,
         {apply, kConfigDirOption, kDryRunOption}},
        {"reload",
         "reload ha.cf, haresources and authkeys on this node",
         run_reload,
         kAnyone,
         {{"--dry-run", &Options::dry_run,
           "only show what would change, and which changes need a restart"},
          kJsonOption}},
    };
}

std::vector<Command> data_commands() {
    const Option group{"group", &Options::group, "the group that contains the replicated data",
                       kRequired};
    const Option node{"--node", &Options::node, "act on the copy of that node instead"};
    const Option yes = excluding(kYesOption, "--dry-run");
    const Option show_loss{"--dry-run", &Options::dry_run,
                           "only show which data may be lost; change nothing"};
    return {
        {"data",
         "show whether each node's copy of the replicated data is in sync",
         run_data,
         kAnyone,
         {kJsonOption}},
        {"data rebuild",
         "replace this node's data with a fresh copy from the primary",
         run_data_rebuild,
         kAnyone,
         {{"--delete-first", &Options::deletes_first,
           "delete the old copy first, because two copies do not fit on the disk"},
          {"group", &Options::group,
           "the group that contains the replicated data; needed if there are several, or with "
           "--yes"},
          yes,
          show_loss,
          node}},
        {"data force",
         "force the cluster to continue with only this node's copy of the data; recent writes may "
         "be lost",
         run_data_force,
         kAnyone,
         {group, yes, show_loss, node, kTimeoutOption}},
        {"data restart",
         "restart the replica, and then the primary",
         run_data_restart,
         kAnyone,
         {group, yes, kDryRunOption, kTimeoutOption}},
        {"data restore",
         "replace the database on all nodes with a backup",
         run_data_restore,
         kAsRoot,
         {group,
          {"command", &Options::command,
           "a shell command that puts the backup into its current directory", kRequired},
          {"--to", &Options::time, "recover up to this time, such as '2026-05-01 14:30+02'"},
          {"--dry-run", &Options::dry_run,
           "recover the backup beside the database, and delete it again"},
          yes,
          kTimeoutOption}},
        {"data remove",
         "give the database back to the distribution, running on this node",
         run_data_remove,
         kAsRoot,
         {group, yes, kDryRunOption}},
    };
}

// A request that the suite judges and carries out by itself.
Command request_row(const char* name, ipc::RequestKind kind, const char* purpose,
                    std::vector<Option> options) {
    const Option wait{"--wait,!--no-wait", &Options::wait,
                      "wait until the request has been carried out (default). With --no-wait, "
                      "return as soon as the request is accepted"};
    options.insert(options.end(), {kDryRunOption, kJsonOption, wait, kTimeoutOption});
    return {name,
            purpose,
            std::bind_front(run_request, kind),
            {.json_failure = print_request_failure},
            std::move(options)};
}

std::vector<Command> group_commands() {
    using enum ipc::RequestKind;
    const Option group{"group", &Options::group, "the group", kRequired};
    const Option any_group{"group", &Options::group, "only this group (default: all)"};
    // From version 2.4 on, CLI11 refuses a positional argument with the name of an option. Bash
    // completion reads the braces.
    const Option scope{
        "groups",
        &Options::scope,
        "which groups to move: a group name, 'all', 'local' (groups that prefer this node) or "
        "'foreign' (groups that prefer another node)",
        {.excludes = "--group", .value_name = "GROUP or one of {all,local,foreign}"}};
    const Option only{"--group", &Options::group, "only this group"};
    const Option node{"--node", &Options::node, "the node to act on (default: this one)"};
    const Option force{"--force", &Options::force,
                       "move the group even if a health check fails on the target node"};
    const OptionRules of_all{.excludes = "groups --group"};
    return {
        request_row("move", kMove, "move a group to a node, or --back to its preferred node",
                    {group,
                     {"node", &Options::target,
                      "the node to move the group to; it does not fail back from there"},
                     {"--back",
                      &Options::back,
                      "move the group back to its preferred node, and remove the pin that an "
                      "earlier 'hactl move' set",
                      {.excludes = "node"}},
                     {"--wait-drained", &Options::waits_drained,
                      "also wait until the open connections have finished on the old host"},
                     force}),
        request_row(
            "standby", kStandby, "move the groups off a node; --persist keeps them away",
            {{"--persist", &Options::persist,
              "stay on standby, also through reboots, until you run 'hactl active'", of_all},
             {"--stay", &Options::stay,
              "stay on standby until you run 'hactl active', or restart ha-suite or the host",
              of_all},
             scope,
             only,
             node,
             force}),
        request_row("active", kActive, "end a node's standby, so that it can run groups again",
                    {node}),
        request_row("takeover", kTakeover, "move groups from other nodes to this node",
                    {scope, only, force}),
        request_row("failback", kMoveBack, "move groups back to their preferred nodes now",
                    {any_group, force}),
        request_row(
            "restart", kRestart, "stop a group and start it again on the same node",
            {group,
             {"--force", &Options::force, "restart even if the group's files fail their test"}}),
        request_row("stop", kStop, "stop a group; it stays stopped, also through reboots", {group}),
        request_row("start", kStart, "start a group that you have stopped", {group}),
        request_row("cleanup", kCleanup, "after a repair, clear a node's failed starts and stops",
                    {any_group, node}),
        {"maintenance", "leave groups alone while you work on a service"},
        request_row("maintenance on", kMaintenanceOn,
                    "stop managing the groups: ha-suite will not start, stop or move them, even "
                    "after a reboot. The groups keep running if you stop ha-suite",
                    {any_group}),
        request_row("maintenance off", kMaintenanceOff,
                    "end maintenance, so that ha-suite manages the groups again", {any_group}),
    };
}

std::vector<Command> fence_commands() {
    using enum ipc::RequestKind;
    return {
        {"quorum", "run groups without a majority or a vote"},
        request_row("quorum ignore", kQuorumIgnore,
                    "allow groups to run without quorum until a node joins or leaves; 'hactl lost' "
                    "does this after checking that the missing nodes are off",
                    {}),
        request_row("fence", kFence, "fence a node (switch it off), or test the fence devices",
                    {{"node", &Options::target, "the node to fence"},
                     {"--force", &Options::force,
                      "fence the node even if it is still sending heartbeats"}}),
        request_row(
            "fence confirm", kFenceConfirm,
            "confirm that a node is powered off; 'hactl lost' does this after checking it",
            {{"node", &Options::target, "the node that you know to be powered off", kRequired}}),
        {"fence test",
         "query a node's power state through its fence devices; changes nothing",
         std::bind_front(run_request, kFenceTest),
         {.json_failure = print_request_failure},
         {{"node", &Options::target, "the node whose fence devices are tested", kRequired},
          kJsonOption}},
        {"fence history",
         "list the fencing actions that this node has carried out",
         std::bind_front(run_request, kFenceHistory),
         kAnyone,
         {kJsonOption}},
    };
}

std::vector<Command> inspecting_commands() {
    return {
        {"status",
         "show the state of nodes, links and groups",
         run_status,
         kAnyone,
         {kJsonOption,
          {"--watch", &Options::watch,
           "print the status again after every change, until interrupted"},
          {"--check",
           &Options::check,
           "only check for problems. The exit status is 0 if there are none; otherwise the "
           "problems are listed and the exit status is 7",
           {.excludes = "--watch"}},
          {"--wait",
           &Options::awaits_health,
           "with --check: wait until the cluster has no problems",
           {.needs = "--check"}},
          {"group",
           &Options::group,
           "with --check: only ask whether this group is served",
           {.needs = "--check", .excludes = "--nagios"}},
          needing(kTimeoutOption, "--wait"),
          {"--details", &Options::details, "explain each problem in full"},
          {"--nagios",
           &Options::nagios,
           "with --check: print the result in the format of a Nagios or Icinga plugin",
           {.needs = "--check"}}}},
        {"here",
         "succeed only if the group is on this host; for cron jobs and timers",
         run_here,
         kAnyone,
         {{"group", &Options::group, "the group's name", kRequired}, kConfigDirOption}},
        {"why",
         "explain where a group runs, since when, and why",
         run_why,
         kAnyone,
         {{"group", &Options::group, "the group (optional if there is only one)"}, kJsonOption}},
        {"timeline",
         "show recent incidents, what the cluster decided, and how long each outage lasted",
         run_timeline,
         kAnyone,
         {{"--since", &Options::since, "how far back to look: 12h, 7d, or \"2026-12-24 03:00\""},
          {"--with", &Options::names,
           "a file with the output of 'hactl timeline --json' from another node (use '-' for "
           "standard input)"},
          {"--log-file", &Options::log_file, "read this log file instead of the systemd journal"},
          {"--html", &Options::html, "write an HTML report to this file"},
          excluding(kJsonOption, "--html")}},
        {"events",
         "print cluster events as they happen",
         run_events,
         kAnyone,
         {{"--json", &Options::json, "print one JSON object per line"}}},
        {"loglevel",
         "show or set this node's debug level; a change lasts until ha-suite restarts",
         run_log_level,
         kAnyone,
         {{"level",
           &Options::level,
           "0 turns debug messages off, 1 or more turns them on (default: show the level)",
           {.most = 255}},
          kDryRunOption,
          kJsonOption}},
        {"explain",
         "explain a directive of ha.cf",
         run_explain,
         kAnyone,
         {{"directive", &Options::directive, "the directive (default: list all)"}, kJsonOption}},
    };
}

std::vector<Command> testing_commands() {
    return {
        {"check",
         "check the configuration for errors",
         run_check,
         kAnyone,
         {{"path", &Options::path,
           "a configuration directory to check, or a single new file to check before you install "
           "it"},
          {"--as",
           &Options::as,
           "which configuration file the new file will replace (default: detected from the "
           "content)",
           {.choices = kThreeFiles, .needs = "path"}},
          {"--alone",
           &Options::alone,
           "check the new file without the installed haresources; use this if you are about to "
           "replace both files",
           {.needs = "--as"}},
          {"--node", &Options::node,
           "check the files as if this host were the named node (default: this host's name). With "
           "a directory, on a machine that is none of the nodes, the keys and what must be "
           "installed are not checked"},
          {"--agents", &Options::agents,
           "let the OCF agents validate their parameters (validate-all)"},
          {"--print",
           &Options::print,
           "print this configuration file in a normalised form, with all the values that are in "
           "effect",
           {.choices = kThreeFiles}},
          {"--peer", &Options::peer,
           "compare the local configuration with a copy of another node's files, given as "
           "NODE=DIRECTORY (such as node2=/tmp/node2)"},
          kConfigDirOption,
          excluding(kJsonOption, "--print --peer")}},
        {"health",
         "show the results of the health checks on each node",
         run_health,
         kAnyone,
         {kJsonOption}},
        {"health test",
         "run this node's health checks once and show the results; changes nothing",
         run_health_test,
         kAnyone,
         {{"group", &Options::group, "run only the checks of this group (default: all groups)"},
          kLibexecDirOption,
          kConfigDirOption,
          kJsonOption}},
        {"net",
         "diagnose the network: which hosts answer for the addresses, which heartbeats arrive, and "
         "which firewall rules interfere",
         run_net,
         kAnyone,
         {{"--seconds",
           &Options::seconds,
           "how many seconds to listen (default: four heartbeat intervals, but at least two "
           "seconds)",
           {.least = 1, .most = 3600}},
          kConfigDirOption,
          kJsonOption}},
        {"notify", "test the notifications"},
        {"notify test",
         "send a test notification and report whether it was delivered; tests every 'notify' line "
         "in ha.cf that uses hb-message",
         run_notify_test,
         kAsRoot,
         {kLibexecDirOption, kConfigDirOption, kJsonOption}},
        {"rehearse",
         "test the cluster: group moves, daemon crashes, link failures, the witness, fencing and "
         "notifications",
         rehearsal::run_rehearsal,
         {.root = true, .timeout = 120},
         {{"--hands",
           &Options::has_hands,
           "include the manual tests, in which you pull a cable and cut a node's power",
           {.excludes = "--json"}},
          kDryRunOption,
          kYesOption,
          kJsonOption,
          kStepTimeoutOption,
          kLibexecDirOption,
          kConfigDirOption}},
    };
}

}  // namespace

std::vector<Command> command_table() {
    std::vector<Command> table;
    for (const auto part : {set_up_commands, node_commands, group_commands, fence_commands,
                            file_commands, data_commands, inspecting_commands, testing_commands})
        std::ranges::move(part(), std::back_inserter(table));
    return table;
}

}  // namespace hb::hactl
