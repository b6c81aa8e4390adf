// hactl: what the cluster does, why, and what an admin wants of it. docs/man/hactl.8.
#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <tuple>

#include "common/base/version.hpp"
#include "tools/hactl/change/witness.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/diagnose/bgp.hpp"
#include "tools/hactl/diagnose/net.hpp"
#include "tools/hactl/diagnose/notify.hpp"
#include "tools/hactl/diagnose/timeline.hpp"
#include "tools/hactl/files.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/frame/usage.hpp"
#include "tools/hactl/operate/request_commands.hpp"
#include "tools/hactl/operate/upgrade.hpp"
#include "tools/hactl/setup/node.hpp"
#include "tools/hactl/setup/set_up.hpp"
#include "tools/hactl/show/nagios.hpp"
#include "tools/hactl/show/why.hpp"
#include "tools/programs.hpp"
#include "tools/rehearsal/rehearse.hpp"

namespace hb::hactl {
namespace {

int code(ExitCode exit_code) {
    return static_cast<int>(exit_code);
}

void add_bgp(CLI::App& app, BgpOptions& options) {
    CLI::App* bgp = app.add_subcommand(
        "bgp", "print the BIRD or FRR configuration for announcing the routed addresses");
    bgp->add_option("daemon", options.daemon, "the routing daemon")
        ->check(CLI::IsMember({"bird", "frr"}))
        ->required();
    const CLI::Range as_number(1U, 4'294'967'294U);
    CLI::Option* neighbor = bgp->add_option("--neighbor", options.neighbors,
                                            "also print the configuration for a BGP session with "
                                            "the router at this address; may be repeated")
                                ->allow_extra_args(false);
    neighbor->needs(
        bgp->add_option("--as", options.own_as, "the AS number of the nodes")->check(as_number));
    neighbor->needs(
        bgp->add_option("--neighbor-as", options.neighbor_as, "the AS number of the routers")
            ->check(as_number)
            ->needs(neighbor));
    bgp->add_flag("--bfd", options.bfd, "monitor the BGP sessions with BFD")->needs(neighbor);
    bgp->add_option("--config-dir", options.config_dir,
                    "the directory that contains ha.cf and haresources")
        ->capture_default_str();
}

struct Arguments {
    std::string run_dir = kRunDir;
    StatusOptions status;
    WhyOptions why;
    EventsOptions events;
    ReloadOptions reload;
    ApplyOptions apply;
    UpgradeOptions upgrade;
    TimelineOptions timeline;
    DiffOptions diff{.config_dir = kConfigDir, .run_dir = {}, .node = {}};
    KeyRotateOptions key_rotate{.config_dir = kConfigDir, .run_dir = {}};
    CheckOptions check{.config_dir = kConfigDir, .path = {}, .node = {}, .print = {}, .peer = {}};
    std::string explain;
    ImportOptions import{.config_dir = kConfigDir,
                         .libexec_dir = kLibexecDir,
                         .instance = {},
                         .peers = {},
                         .peer_files = {}};
    HealthOptions health{.config_dir = kConfigDir, .libexec_dir = own_libexec_dir(), .group = {}};
    LogLevelOptions log_level;
    NotifyOptions notify{.config_dir = kConfigDir, .libexec_dir = own_libexec_dir(), .run_dir = {}};
    NetOptions net{.run_dir = {}, .config_dir = kConfigDir};
    BgpOptions bgp{.config_dir = kConfigDir};
    WitnessOptions witness{.config_dir = kConfigDir, .words = {}};
    KeygenOptions keygen{.method = "hmac-sha256", .output = {}};
    DataOptions data;
    unsigned timeout = 60;
    InitOptions init{.config_dir = kConfigDir, .run_dir = {}, .wanted = {}};
    JoinOptions join{.config_dir = kConfigDir, .run_dir = {}, .host = {}, .secret = {}};
    NodeOptions node{.config_dir = kConfigDir, .run_dir = {}, .name = {}};
    rehearsal::Options rehearse{
        .config_dir = kConfigDir, .libexec_dir = own_libexec_dir(), .run_dir = {}};
    bool health_json = false;
    bool explain_json = false;
};

void add_set_up(CLI::App& app, Arguments& arguments) {
    CLI::App* init = app.add_subcommand("init",
                                        "create a cluster of two hosts: run this on the first "
                                        "host, then run the command that it prints on the second");
    InitOptions& o = arguments.init;
    init->add_option("--address", o.wanted.address, "the floating IP address, such as 10.0.0.5/24");
    init->add_option("resources", o.wanted.resources,
                     "the services that move with the address: nginx.service, or any resource that "
                     "haresources accepts");
    init->add_option("--name", o.wanted.label,
                     "the name of the group (default: the name of its first service)");
    init->add_option(
        "--heartbeat", o.wanted.heartbeats,
        "an interface for heartbeats (default: all networks that the two hosts share)");
    init->add_option(
        "--replicated", o.wanted.replicated,
        "a database to replicate between the two hosts: postgresql, or postgresql::15/main");
    init->add_option("--witness", o.wanted.witness,
                     "the witness, a third machine that prevents split brain: HOST or HOST,PORT");
    init->add_option("--peer", o.peer,
                     "the name of the second host. With this option, 'hactl init' only writes the "
                     "configuration files and does not wait for 'hactl join'");
    init->add_option("--port", o.port, "the TCP port that the second host connects to")
        ->capture_default_str()
        ->check(CLI::Range(1U, 65535U));
    CLI::App* join = app.add_subcommand("join",
                                        "add this host to a cluster; 'hactl init' or 'hactl node "
                                        "add' prints the full command to run");
    JoinOptions& j = arguments.join;
    join->add_option(
            "host", j.host,
            "the host on which 'hactl init' or 'hactl node add' is waiting, as HOST or HOST:PORT")
        ->required();
    join->add_option("secret", j.secret,
                     "the secret that 'hactl init' or 'hactl node add' printed; it is valid for "
                     "one attempt and expires after 15 minutes. If it is missing or '-', it is "
                     "read from standard input");
    join->add_flag(
        "--keep-data", j.keeps_data,
        "join even if this host's database already contains user data; the data is left untouched");
    join->add_flag("--keep-files", j.keeps_files,
                   "keep the files of services that were made on this host, and join even if that "
                   "stops a site");
    join->add_flag("--replace-files", j.replaces_files,
                   "replace or remove the files of services that were made on this host")
        ->excludes("--keep-files");
    j.state_dir = kStateDir;
    join->add_option("--state-dir", j.state_dir,
                     "the directory where ha-suite saves its state (as for hb-master --state-dir)")
        ->capture_default_str();
    for (auto [command, directory, no_start] : {std::tuple(init, &o.config_dir, &o.no_start),
                                                std::tuple(join, &j.config_dir, &j.no_start)}) {
        command->add_option("--config-dir", *directory, "the directory to write the files to")
            ->capture_default_str();
        command->add_flag("--no-start", *no_start,
                          "write the configuration files, but do not start ha-suite");
    }
}

void add_nodes(CLI::App& app, NodeOptions& o) {
    CLI::App* node =
        app.add_subcommand("node", "add, replace or remove a node while the groups keep running");
    node->require_subcommand(1);
    CLI::App* add = node->add_subcommand(
        "add", "add a host to the cluster; prints a 'hactl join' command to run on the new host");
    CLI::App* replace = node->add_subcommand(
        "replace", "put a new or reinstalled host in the place of a node that is down");
    CLI::App* remove = node->add_subcommand(
        "remove", "move the groups off a node, and remove it from the cluster");
    CLI::App* reset = node->add_subcommand(
        "reset", "make this host forget its cluster, to start again from scratch");
    for (CLI::App* command : {add, replace, remove}) {
        command->add_option("name", o.name, "the node's name, as 'uname -n' prints it on that node")
            ->required();
        command->add_flag("--json", o.json, "print JSON");
    }
    replace->add_option("new-name", o.new_name, "the new host's name (default: the same)");
    for (CLI::App* command : {add, replace})
        command->add_option("--port", o.port, "the TCP port that the new host connects to")
            ->capture_default_str()
            ->check(CLI::Range(1U, 65535U));
    for (CLI::App* command : {replace, remove})
        command->add_flag("--rotate-key", o.rotates_key,
                          "also replace the key that the old host knows");
    o.state_dir = kStateDir;
    reset->add_option("--state-dir", o.state_dir, "the directory where ha-suite saves its state")
        ->capture_default_str();
    for (CLI::App* command : {add, replace, remove, reset}) {
        command->add_flag("--yes", o.is_sure,
                          "do not ask for confirmation, even if the cluster becomes less safe");
        command->add_flag("--dry-run", o.dry_run, "only show what would change");
        command
            ->add_option("--config-dir", o.config_dir,
                         "the directory that contains ha.cf, haresources and authkeys")
            ->capture_default_str();
    }
}

ExitCode run_node_command(const CLI::App& node, const NodeOptions& options) {
    if (node.got_subcommand("add")) return run_node_add(options);
    if (node.got_subcommand("replace")) return run_node_replace(options);
    return node.got_subcommand("reset") ? run_node_reset(options) : run_node_remove(options);
}

// A file of that name in another directory is not the one that would be applied.
std::string name_of_installed(const std::string& word) {
    const std::filesystem::path path(word);
    if (!path.has_parent_path()) return word;
    if (std::error_code ignored;
        !std::filesystem::equivalent(path.parent_path(), kConfigDir, ignored))
        throw CLI::ValidationError(word + " is not in " + kConfigDir + ": copy it there first");
    return path.filename();
}

void add_dry_runs_and_json(CLI::App& app, Arguments& a) {
    const auto at = [&](const char* name, const char* below = nullptr) {
        CLI::App* const command = app.get_subcommand(name);
        return below == nullptr ? command : command->get_subcommand(below);
    };
    for (auto [command, flag] : {std::pair(at("init"), &a.init.dry_run),
                                 {at("join"), &a.join.dry_run},
                                 {at("import"), &a.import.dry_run},
                                 {at("edit"), &a.apply.dry_run},
                                 {at("keygen"), &a.keygen.dry_run},
                                 {at("key", "rotate"), &a.key_rotate.dry_run},
                                 {at("witness", "add"), &a.witness.dry_run},
                                 {at("witness", "remove"), &a.witness.dry_run},
                                 {at("loglevel"), &a.log_level.dry_run}})
        command->add_flag("--dry-run", *flag, "only show what would change");
    for (auto [command, flag] : {std::pair(at("net"), &a.net.json),
                                 {at("bgp"), &a.bgp.json},
                                 {at("explain"), &a.explain_json},
                                 {at("loglevel"), &a.log_level.json},
                                 {at("health", "test"), &a.health.json},
                                 {at("notify", "test"), &a.notify.json}})
        command->add_flag("--json", *flag, "print JSON");
}

void add_rehearse(CLI::App& app, rehearsal::Options& o) {
    CLI::App* rehearse = app.add_subcommand("rehearse",
                                            "test the cluster: group moves, daemon crashes, link "
                                            "failures, the witness, fencing and notifications");
    rehearse->add_flag("--dry-run", o.dry_run, "only print the plan");
    rehearse->add_flag("--yes", o.is_sure, "do not ask for confirmation");
    CLI::Option* json = rehearse->add_flag("--json", o.json, "print JSON");
    rehearse
        ->add_flag("--hands", o.has_hands,
                   "include the manual tests, in which you pull a cable and cut a node's power")
        ->excludes(json);
    rehearse->add_option("--timeout", o.timeout, "the timeout for each step, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1U, 86400U));
    rehearse->add_option("--libexec-dir", o.libexec_dir, "the directory that contains hb-notify")
        ->capture_default_str();
    rehearse
        ->add_option("--config-dir", o.config_dir,
                     "the directory that contains ha.cf and haresources")
        ->capture_default_str();
}

void add_timeline(CLI::App& app, TimelineOptions& o) {
    CLI::App* timeline = app.add_subcommand(
        "timeline",
        "show recent incidents, what the cluster decided, and how long each outage lasted");
    timeline
        ->add_option("--since", o.since, "how far back to look: 12h, 7d, or \"2026-12-24 03:00\"")
        ->capture_default_str();
    timeline->add_option("--with", o.with,
                         "a file with the output of 'hactl timeline --json' from another node (use "
                         "'-' for standard input)");
    o.config_dir = kConfigDir;
    timeline->add_option("--log-file", o.log_file,
                         "read this log file instead of the systemd journal");
    CLI::Option* html = timeline->add_option("--html", o.html, "write an HTML report to this file");
    timeline->add_flag("--json", o.json, "print JSON")->excludes(html);
}

void add_files_of_all(CLI::App& app, Arguments& arguments) {
    CLI::App* apply = app.add_subcommand("apply",
                                         "apply this node's configuration files to all nodes; if "
                                         "any node rejects the files, nothing is changed");
    apply
        ->add_option("file", arguments.apply.names,
                     "apply only these files (default: all three, and the files of groups)")
        ->transform(name_of_installed)
        ->check(CLI::IsMember({"ha.cf", "haresources", "authkeys"}));
    apply->add_flag("--dry-run", arguments.apply.dry_run,
                    "check that all nodes would accept the files; change nothing");
    apply->add_flag("--force", arguments.apply.force,
                    "overwrite files that were edited on other nodes, and do not check whether new "
                    "addresses are valid and unused");
    apply->add_flag("--json", arguments.apply.json, "print JSON");
    CLI::Option* restart = apply->add_flag("--restart", arguments.apply.restart,
                                           "restart ha-suite on all nodes if a changed setting "
                                           "requires a restart; the groups keep running");
    apply
        ->add_flag("--cancel", arguments.apply.cancel,
                   "cancel a configuration change that is stuck waiting for "
                   "an unreachable node (affects this node only)")
        ->excludes(restart)
        ->excludes("--json");
    apply
        ->add_option("--files", arguments.apply.group,
                     "send only the files that ha.cf names for this group, and reload its service")
        ->type_name("GROUP")
        ->excludes("file")
        ->excludes(restart)
        ->excludes("--cancel");
    apply
        ->add_flag(
            "--resolve", arguments.apply.resolve,
            "with --files: where another node has changed the same file, use the file of this node")
        ->needs("--files")
        ->excludes("--force");
    apply->add_flag("--yes", arguments.apply.is_sure, "do not ask for confirmation");
    CLI::App* edit = app.add_subcommand(
        "edit", "edit a copy of a configuration file, and apply it to all nodes");
    edit->add_option("file", arguments.apply.names, "the files to edit (default: haresources)")
        ->transform(name_of_installed)
        ->check(CLI::IsMember({"ha.cf", "haresources"}));
    edit->add_flag("--force", arguments.apply.force, "as for 'hactl apply'");
    edit->add_flag("--yes", arguments.apply.is_sure, "do not ask for confirmation");
    CLI::App* diff = app.add_subcommand(
        "diff", "show how the other nodes' configuration files differ from this node's");
    diff->add_option("node", arguments.diff.node,
                     "the node to compare with (default: all other nodes)");
    diff->add_flag("--json", arguments.diff.json, "print JSON");
    diff->add_option("--config-dir", arguments.diff.config_dir,
                     "the directory that contains ha.cf, haresources and authkeys")
        ->capture_default_str();
    CLI::App* key = app.add_subcommand("key", "manage the key that authenticates heartbeats");
    key->require_subcommand(1);
    key->add_subcommand("rotate",
                        "replace the key on all nodes without interrupting the heartbeats")
        ->add_option("--config-dir", arguments.key_rotate.config_dir,
                     "the directory that contains authkeys")
        ->capture_default_str();
}

void add_data(CLI::App& app, DataOptions& o) {
    CLI::App* data = app.add_subcommand(
        "data", "show whether each node's copy of the replicated data is in sync");
    data->require_subcommand(0, 1);
    data->add_flag("--json", o.json, "print JSON");
    const auto add = [&](const char* name, const char* purpose, const char* dry_run) {
        CLI::App* command = data->add_subcommand(name, purpose);
        command->add_option("group", o.group, "the group that contains the replicated data")
            ->required();
        CLI::Option* yes = command->add_flag("--yes", o.is_sure, "do not ask for confirmation");
        command->add_flag("--dry-run", o.dry_run, dry_run)->excludes(yes);
        return command;
    };
    constexpr const char* kShowsLoss = "only show which data may be lost; change nothing";
    constexpr const char* kShowsPlan = "only show what would happen; change nothing";
    CLI::App* rebuild =
        add("rebuild", "replace this node's data with a fresh copy from the primary", kShowsLoss);
    rebuild->add_flag("--delete-first", o.deletes_first,
                      "delete the old copy first, because two copies do not fit on the disk");
    CLI::App* force = add("force",
                          "force the cluster to continue with only this node's copy of the data; "
                          "recent writes may be lost",
                          kShowsLoss);
    CLI::App* restart = add("restart", "restart the replica, and then the primary", kShowsPlan);
    CLI::App* restore = add("restore", "replace the database on all nodes with a backup",
                            "recover the backup beside the database, and delete it again");
    restore
        ->add_option("command", o.command,
                     "a shell command that puts the backup into its current directory")
        ->required();
    restore->add_option("--to", o.time, "recover up to this time, such as '2026-05-01 14:30+02'");
    add("remove", "give the database back to the distribution, running on this node", kShowsPlan);
    for (CLI::App* command : {rebuild, force})
        command->add_option("--node", o.node, "act on the copy of that node instead");
    for (CLI::App* command : {force, restart, restore})
        command->add_option("--timeout", o.timeout, "the maximum time to wait, in seconds")
            ->capture_default_str()
            ->check(CLI::Range(1U, 86400U));
}

ExitCode run_data_command(const CLI::App& data, const DataOptions& options) {
    using enum ipc::RequestKind;
    if (data.got_subcommand("rebuild"))
        return run_data_change(options, options.deletes_first ? kDataRebuildInPlace : kDataRebuild);
    if (data.got_subcommand("force")) return run_data_change(options, kDataForce);
    if (data.got_subcommand("restart")) return run_data_change(options, kDataRestart);
    if (data.got_subcommand("restore")) return run_data_restore(options);
    return data.got_subcommand("remove") ? run_data_remove(options) : run_data(options);
}

void add_notify(CLI::App& app, NotifyOptions& o) {
    CLI::App* notify = app.add_subcommand("notify", "test the notifications");
    notify->require_subcommand(1);
    CLI::App* test =
        notify->add_subcommand("test",
                               "send a test notification and report whether it was delivered; "
                               "tests every 'notify' line in ha.cf that uses hb-message");
    test->add_option("--libexec-dir", o.libexec_dir, "the directory that contains hb-notify")
        ->capture_default_str();
    test->add_option("--config-dir", o.config_dir, "the directory that contains ha.cf")
        ->capture_default_str();
}

int run(int argc, char** argv) {
    Arguments arguments;
    CLI::App app{
        "Shows the state of the ha-suite cluster as this node sees it, and controls the cluster."};
    app.name("hactl");
    app.require_subcommand(0, 1);  // what is no command is named, below and by the parser
    app.set_version_flag("--version", kVersion);
    app.add_option("--run-dir", arguments.run_dir, "the directory that contains ha-suite's sockets")
        ->capture_default_str();
    app.fallthrough();
    wrap_help(app);

    add_set_up(app, arguments);
    add_nodes(app, arguments.node);
    add_rehearse(app, arguments.rehearse);
    add_files_of_all(app, arguments);
    add_timeline(app, arguments.timeline);
    add_notify(app, arguments.notify);
    add_data(app, arguments.data);
    CLI::App* status = app.add_subcommand("status", "show the state of nodes, links and groups");
    status->add_flag("--json", arguments.status.json, "print JSON");
    CLI::Option* watch =
        status->add_flag("--watch", arguments.status.watch,
                         "print the status again after every change, until interrupted");
    status
        ->add_flag("--check", arguments.status.check,
                   "only check for problems. The exit status is 0 if there are none; otherwise the "
                   "problems are listed and the exit status is 7")
        ->excludes(watch);
    status
        ->add_flag("--wait", arguments.status.wait,
                   "with --check: wait until the cluster has no problems")
        ->needs("--check");
    status->add_option("--timeout", arguments.timeout, "the maximum time to wait, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1U, 86400U))
        ->needs("--wait");
    status->add_flag("--details", arguments.status.details, "explain each problem in full");
    bool nagios = false;
    status
        ->add_flag("--nagios", nagios,
                   "with --check: print the result in the format of a Nagios or Icinga plugin")
        ->needs("--check");

    CLI::App* why = app.add_subcommand("why", "explain where a group runs, since when, and why");
    why->add_option("group", arguments.why.group, "the group (optional if there is only one)");
    why->add_flag("--json", arguments.why.json, "print JSON");

    RequestCommands requests(app);

    CLI::App* check = app.add_subcommand("check", "check the configuration for errors");
    check
        ->add_option("--config-dir", arguments.check.config_dir,
                     "the directory that contains ha.cf, haresources and authkeys")
        ->capture_default_str();
    check->add_option(
        "path", arguments.check.path,
        "a configuration directory to check, or a single new file to check before you install it");
    check
        ->add_option("--as", arguments.check.as,
                     "which configuration file the new file will replace (default: detected from "
                     "the content)")
        ->check(CLI::IsMember({"ha.cf", "haresources", "authkeys"}))
        ->needs("path");
    check
        ->add_flag("--alone", arguments.check.alone,
                   "check the new file without the installed haresources; use this if you are "
                   "about to replace both files")
        ->needs("--as");
    check->add_option(
        "--node", arguments.check.node,
        "check the files as if this host were the named node (default: this host's name)");
    check->add_flag("--agents", arguments.check.agents,
                    "let the OCF agents validate their parameters (validate-all)");
    check
        ->add_option("--print", arguments.check.print,
                     "print this configuration file in a normalised form, with all the values that "
                     "are in effect")
        ->check(CLI::IsMember({"ha.cf", "haresources", "authkeys"}));
    check->add_option("--peer", arguments.check.peer,
                      "compare the local configuration with a copy of another node's files, given "
                      "as NODE=DIRECTORY (such as node2=/tmp/node2)");
    check->add_flag("--json", arguments.check.json, "print JSON")
        ->excludes("--print")
        ->excludes("--peer");

    CLI::App* import = app.add_subcommand(
        "import", "convert a keepalived.conf into ha.cf, haresources and authkeys");
    import->add_option("file", arguments.import.file, "the keepalived.conf to convert")
        ->capture_default_str();
    import
        ->add_option("--peer", arguments.import.peers,
                     "the name of another host in the cluster, as 'uname -n' prints it; repeat the "
                     "option for each host")
        ->allow_extra_args(false)
        ->required();
    import
        ->add_option(
            "--peer-file", arguments.import.peer_files,
            "a copy of the other host's keepalived.conf, so that the priorities can be compared")
        ->allow_extra_args(false);
    import->add_option("--instance", arguments.import.instance,
                       "the ID that you pass to 'keepalived -i'. It selects which @NAME lines of "
                       "keepalived.conf apply (default: this host's name)");
    import
        ->add_option("--config-dir", arguments.import.config_dir,
                     "the directory to write the files to")
        ->capture_default_str();
    import
        ->add_option("--libexec-dir", arguments.import.libexec_dir,
                     "the directory that contains hb-role")
        ->capture_default_str();
    import->add_flag("--print", arguments.import.print,
                     "print the new files (except authkeys) instead of writing them");

    CLI::App* health =
        app.add_subcommand("health", "show the results of the health checks on each node");
    health->require_subcommand(0, 1);
    health->add_flag("--json", arguments.health_json, "print JSON");
    CLI::App* health_test = health->add_subcommand(
        "test", "run this node's health checks once and show the results; changes nothing");
    health_test->add_option("group", arguments.health.group,
                            "run only the checks of this group (default: all groups)");
    health_test
        ->add_option("--libexec-dir", arguments.health.libexec_dir,
                     "the directory that contains hb-health")
        ->capture_default_str();
    health_test
        ->add_option("--config-dir", arguments.health.config_dir,
                     "the directory that contains ha.cf and haresources")
        ->capture_default_str();

    CLI::App* explain = app.add_subcommand("explain", "explain a directive of ha.cf");
    explain->add_option("directive", arguments.explain, "the directive (default: list all)");

    CLI::App* keygen =
        app.add_subcommand("keygen", "generate a random key in the format of authkeys");
    keygen
        ->add_option("--method", arguments.keygen.method,
                     "the authentication method; xchacha20-poly1305 also encrypts the heartbeats")
        ->capture_default_str()
        ->check(CLI::IsMember({"hmac-sha256", "blake2b", "xchacha20-poly1305"}));
    keygen
        ->add_option("--id", arguments.keygen.id, "the number that identifies the key in authkeys")
        ->capture_default_str()
        ->check(CLI::Range(0U, 15U));
    keygen->add_option("--output", arguments.keygen.output,
                       "write the key to this new file, with mode 600");

    CLI::App* witness = app.add_subcommand(
        "witness",
        "manage the witness, a third machine that prevents split brain in a two-node cluster");
    witness->require_subcommand(1);
    CLI::App* witness_add = witness->add_subcommand(
        "add",
        "add a witness to ha.cf, create its key, and print the command to run on the witness");
    witness_add
        ->add_option("--config-dir", arguments.witness.config_dir,
                     "the directory that contains ha.cf and witness.key")
        ->capture_default_str();
    witness_add->add_flag("--new-key", arguments.witness.new_key,
                          "generate a new key, even if a key for this witness already exists");
    CLI::App* witness_remove =
        witness->add_subcommand("remove", "remove the witness from ha.cf, and delete its key");
    for (CLI::App* each : {witness_add, witness_remove})
        each->add_flag("--apply", arguments.witness.applies,
                       "also apply ha.cf to both nodes, and wait for the result");
    witness_remove
        ->add_option("--config-dir", arguments.witness.config_dir,
                     "the directory that contains ha.cf and witness.key")
        ->capture_default_str();
    witness_add
        ->add_option(
            "host", arguments.witness.words,
            "the witness's host name or address, optionally followed by its port. When you run "
            "this command on the first node, it prints the arguments to use on the second node")
        ->required();

    CLI::App* net =
        app.add_subcommand("net",
                           "diagnose the network: which hosts answer for the addresses, which "
                           "heartbeats arrive, and which firewall rules interfere");
    net->add_option("--config-dir", arguments.net.config_dir,
                    "the directory that contains ha.cf, haresources and authkeys")
        ->capture_default_str();
    net->add_option("--seconds", arguments.net.seconds,
                    "how many seconds to listen (default: four heartbeat intervals, but at least "
                    "two seconds)")
        ->check(CLI::Range(1U, 3600U));

    add_bgp(app, arguments.bgp);
    add_upgrade(app, arguments.upgrade);

    CLI::App* log_level = app.add_subcommand(
        "loglevel", "show or set this node's debug level; a change lasts until ha-suite restarts");
    log_level
        ->add_option(
            "level", arguments.log_level.level,
            "0 turns debug messages off, 1 or more turns them on (default: show the level)")
        ->check(CLI::Range(0U, 255U));
    CLI::App* reload =
        app.add_subcommand("reload", "reload ha.cf, haresources and authkeys on this node");
    reload->add_flag("--dry-run", arguments.reload.dry_run,
                     "only show what would change, and which changes need a restart");
    reload->add_flag("--json", arguments.reload.json, "print JSON");

    CLI::App* events = app.add_subcommand("events", "print cluster events as they happen");
    events->add_flag("--json", arguments.events.json, "print one JSON object per line");

    add_dry_runs_and_json(app, arguments);

    CLI::App* help = app.add_subcommand("help", "describe a command and its options");
    std::vector<std::string> command;
    help->add_option("command", command, "the command (default: list all)");

    // Set last, because a command inherits the formatter that exists when it is added.
    app.formatter_fn([](const CLI::App* all, const std::string&, CLI::AppFormatMode) {
        return list_of_commands(*all);
    });

    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& e) {
        const bool is_help = e.get_exit_code() == 0;
        if (!is_help && !app.remaining(true).empty()) {
            std::fprintf(stderr, "%s\n'hactl help' lists the commands.\n",
                         unexpected_word(app).c_str());
            return code(ExitCode::kUsage);
        }
        return app.exit(e) == 0 ? code(ExitCode::kDone) : code(ExitCode::kUsage);
    }

    if (app.get_subcommands().empty()) {
        std::fprintf(stderr, "hactl: specify one of the commands below\n\n%s",
                     help_of(app, {}).c_str());
        return code(ExitCode::kUsage);
    }
    if (help->parsed()) {
        const std::string text = help_of(app, command);
        if (text.empty())
            std::fprintf(stderr, "hactl help: there is no such command\n");
        else
            std::fputs(text.c_str(), stdout);
        return code(text.empty() ? ExitCode::kUsage : ExitCode::kDone);
    }
    arguments.status.run_dir = arguments.why.run_dir = arguments.events.run_dir =
        arguments.net.run_dir = arguments.log_level.run_dir = arguments.reload.run_dir =
            arguments.init.run_dir = arguments.join.run_dir = arguments.apply.run_dir =
                arguments.diff.run_dir = arguments.key_rotate.run_dir = arguments.run_dir;
    arguments.notify.run_dir = arguments.data.run_dir = arguments.node.run_dir =
        arguments.rehearse.run_dir = arguments.timeline.run_dir = arguments.check.run_dir =
            arguments.run_dir;
    if (app.got_subcommand("node"))
        return code(run_node_command(*app.get_subcommand("node"), arguments.node));
    if (app.got_subcommand("rehearse")) return code(rehearsal::run_rehearsal(arguments.rehearse));
    if (app.got_subcommand("data"))
        return code(run_data_command(*app.get_subcommand("data"), arguments.data));
    if (app.got_subcommand("notify")) return code(run_notify_test(arguments.notify));
    if (app.got_subcommand("init")) return code(run_init(arguments.init));
    if (app.got_subcommand("join")) return code(run_join(arguments.join));
    if (app.got_subcommand("apply")) return code(run_apply(arguments.apply));
    if (app.got_subcommand("upgrade"))
        return code(run_upgrade(arguments.upgrade, arguments.run_dir));
    if (app.got_subcommand("edit")) return code(run_edit(arguments.apply));
    if (app.got_subcommand("timeline")) return code(run_timeline(arguments.timeline));
    if (app.got_subcommand("diff")) return code(run_diff(arguments.diff));
    if (app.got_subcommand("key")) return code(run_key_rotate(arguments.key_rotate));
    arguments.status.timeout = std::chrono::seconds(arguments.timeout);
    if (nagios) return static_cast<int>(run_nagios(arguments.run_dir));
    if (status->parsed()) return code(run_status(arguments.status));
    if (why->parsed()) return code(run_why(arguments.why));
    if (check->parsed()) return code(run_check(arguments.check));
    if (import->parsed()) return code(run_import(arguments.import));
    arguments.health.run_dir = arguments.witness.run_dir = arguments.run_dir;
    if (health_test->parsed()) return code(run_health_test(arguments.health));
    if (health->parsed()) return code(run_health(arguments.run_dir, arguments.health_json));
    if (explain->parsed()) return code(run_explain(arguments.explain, arguments.explain_json));
    if (keygen->parsed()) return code(run_keygen(arguments.keygen));
    if (witness_remove->parsed()) return code(run_witness_remove(arguments.witness));
    if (witness_add->parsed()) return code(run_witness_add(arguments.witness));
    if (app.got_subcommand("bgp")) return code(run_bgp(arguments.bgp));
    if (net->parsed()) return code(run_net(arguments.net));
    if (log_level->parsed()) return code(run_log_level(arguments.log_level));
    if (reload->parsed()) return code(run_reload(arguments.reload));
    if (events->parsed()) return code(run_events(arguments.events));
    return code(requests.run(arguments.run_dir));
}

}  // namespace
}  // namespace hb::hactl

int hb::hactl_main(int argc, char** argv) {
    try {
        hactl::filter_standard_streams();
        return hactl::run(argc, argv);
    } catch (const std::exception& e) {
        std::fprintf(stderr, "hactl: %s\n", e.what());
        return hactl::code(hactl::ExitCode::kLost);
    }
}
