#include "common/config/directives.hpp"

#include <algorithm>

#include "common/config/directive_rows.hpp"
#include "common/config/idle_directives.hpp"
#include "common/model/drain.hpp"

namespace hb::config {
namespace rows {
namespace {

// In the order of the canonical form and of the manual.
constexpr auto kInEffect = std::to_array<Directive>({
    // ---- the nodes, and how they watch each other
    {.name = "node",
     .syntax = "NAME...",
     .form = lines(&HaCfParser::take_nodes, print_nodes),
     .repeat = kOften,
     .on_reload =
         needs_restart("all nodes must have the same node list. To change the list on all nodes at "
                       "once, use 'hactl node add' or 'hactl node remove' instead"),
     .help = "The nodes of the cluster. Each name must match what `uname -n` prints on that node; "
             "upper and lower case do not matter. If a node has a nodeinfo file, use the name on "
             "the first line of that file instead. List the nodes in the same order on all nodes, "
             "because the order decides which node is the coordinator."},
    {.name = "keepalive",
     .syntax = "TIME",
     .form = value<&Settings::keepalive>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .prints_default = always,
     .on_reload = takes_effect(),
     .help = "Time between two heartbeats."},
    {.name = "warntime",
     .syntax = "TIME",
     .form = value<&Settings::warntime>(),
     .repeat = kLastCounts,
     .shortest = 1us,
     .refusal = "Warn time [0] is invalid.",
     .fallback = "half of deadtime",
     .derive = derive_warntime,
     .prints_default = always,
     .on_reload = takes_effect(),
     .help = "If the gap between two heartbeats from a peer is longer than this time, the node "
             "logs a late heartbeat. The node also prepares for a takeover by checking whether the "
             "peer's floating addresses are still in use."},
    {.name = "deadtime",
     .syntax = "TIME",
     .form = value<&Settings::deadtime>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .prints_default = always,
     .on_reload = takes_effect(
         "the new value takes full effect as soon as the other nodes have learned of it"),
     .help = "A node that sends no heartbeat for this long is declared dead. The time must be at "
             "least 20 ms, and more than twice `keepalive`. In a cluster of three or more nodes "
             "that uses quorum, it must be at least five times `keepalive`."},
    {.name = "initdead",
     .syntax = "TIME",
     .form = value<&Settings::initdead>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .fallback = "twice deadtime, but at least 12s. If deadtime is longer than 10s, the default is "
                 "the same as deadtime",
     .derive = derive_initdead,
     .prints_default = always,
     .on_reload = takes_effect("the new value applies only to peers from which this node has not "
                               "yet received a heartbeat"),
     .help = "This time is used instead of `deadtime` just after ha-suite starts, because network "
             "switches and peers may still be booting. It must be at least as long as `deadtime`."},
    {.name = "deadping",
     .syntax = "TIME",
     .form = value<&Settings::deadping>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .fallback = "deadtime",
     .derive = derive_deadping,
     .prints_default = always,
     .on_reload = {.takes_effect = true, .text = "", .replaces = kIpfail},
     .help = "A ping node that does not answer for this long is declared dead. The time must be "
             "more than twice keepalive."},

    // ---- media; print_media prints them all, as their order is that of the links
    {.name = "udpport",
     .syntax = "PORT",
     .form = lines(&HaCfParser::take_udpport, print_media, kNumber),
     .repeat = kOften,
     .least = 1,
     .most = 65535,
     .fallback = "694",
     .on_reload = needs_restart(
         "nodes with different ports cannot reach each other, and would declare each other dead"),
     .help = "The UDP port for the heartbeat links that the `bcast` and `ucast` lines define. Put "
             "this directive before all of those lines."},
    {.name = "bcast",
     .syntax = "INTERFACE...",
     .form = lines(&HaCfParser::take_bcast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Sends heartbeats by UDP broadcast on these interfaces. Each interface is a separate "
             "heartbeat link."},
    {.name = "ucast",
     .syntax = "INTERFACE HOST",
     .form = lines(&HaCfParser::take_ucast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help =
         "Sends heartbeats by UDP to one host. A line with the node's own address does no harm. "
         "You can therefore write one line for each node, and use the same file on all nodes."},
    {.name = "mcast",
     .syntax = "INTERFACE GROUP PORT TTL LOOP",
     .form = lines(&HaCfParser::take_mcast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Sends heartbeats by UDP to an IPv4 multicast group. TTL is the time to live of the "
             "packets, from 0 to 255. LOOP is 1 if the sending host should also receive its own "
             "packets, and 0 if not."},
    {.name = "ucast6",
     .syntax = "INTERFACE HOST",
     .form = lines(&HaCfParser::take_ucast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Sends heartbeats by UDP over IPv6 to one host. HOST is an address or a host name. "
             "The address may be link-local, such as fe80::1 or fe80::1%eth1. A line with the "
             "node's own address does no harm."},
    {.name = "mcast6",
     .syntax = "INTERFACE GROUP PORT HOPS LOOP",
     .form = lines(&HaCfParser::take_mcast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Sends heartbeats by UDP to an IPv6 multicast group. HOPS is the hop limit of the "
             "packets, from 0 to 255. LOOP is 1 if the sending host should also receive its own "
             "packets, and 0 if not."},
    {.name = "serial",
     .syntax = "DEVICE...",
     .form = lines(&HaCfParser::take_serial, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Sends heartbeats over serial lines. Each device is a separate link, connected to one "
             "other node by a null-modem cable. The link must have the same position in ha.cf on "
             "both nodes. For example, if it is the second link on one node, it must also be the "
             "second link on the other node. Heartbeats are not forwarded to further nodes."},
    {.name = "baud",
     .syntax = "RATE",
     .form = lines(&HaCfParser::take_baud, printed_by_another, kChoice),
     .choices = "9600|19200|38400|57600|115200|230400|460800",
     .refusal =
         "invalid baudrate [{}] specified. Use one of 9600 19200 38400 57600 115200 230400 460800",
     .fallback = "19200",
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "The speed of the serial lines. It must be the same at both ends of a cable. Put this "
             "directive before the `serial` lines. `hactl check` tells you if the speed is too low "
             "for your `keepalive` and `deadtime` settings."},

    // ---- the way back
    {.name = "auto_failback",
     .syntax = "on [GROUP...]|off|legacy",
     .form = {kChoice, &HaCfParser::take_auto_failback, auto_failback_text},
     .repeat = kLastCounts,
     .choices = "on|off|legacy",
     .prints_default = always,
     .on_reload = takes_effect(),
     .help =
         "Whether a group moves back to its preferred node when that node rejoins the cluster. The "
         "preferred node is the one named at the beginning of the group's line in haresources. If "
         "the directive is missing or set to `legacy`, ha-suite uses `on` and gives a warning. If "
         "`on` is followed by groups, only those move back."},
    {.name = "nice_failback",
     .syntax = "on|off",
     .form = lines(&HaCfParser::take_nice_failback, printed_by_another, kChoice),
     .repeat = kLastCounts,
     .on_reload = takes_effect(),
     .help = "This directive is obsolete. `nice_failback on` means `auto_failback off`, and "
             "`nice_failback off` means `auto_failback on`."},
    {.name = "crm",
     .syntax = "off",
     .form = lines(&HaCfParser::take_crm, printed_by_another, kWord),
     .fallback = "off",
     .on_reload = takes_effect(),
     .help = "Only `off` is supported: the groups are defined in haresources. This suite does not "
             "work with Pacemaker."},
    {.name = "pacemaker",
     .syntax = "off",
     .form = lines(&HaCfParser::take_crm, printed_by_another, kWord),
     .fallback = "off",
     .on_reload = takes_effect(),
     .help = "This is another name for the directive `crm`."},

    // ---- programs
    {.name = "respawn",
     .syntax = "USER PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_respawn, print_respawn),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "Runs PROGRAM (an absolute path) as USER once cluster communication is up. The "
             "program is restarted whenever it exits, unless its exit code is 100. If the program "
             "is named `ipfail`, ha-suite runs its own hb-ipfail instead."},
    {.name = "failfast",
     .syntax = "USER PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_respawn, printed_by_another),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "Works like `respawn`: if the program dies, ha-suite restarts it. Heartbeat would "
             "have reset the host instead. ha-suite warns you about this difference."},
    {.name = "notify",
     .syntax = "[USER] PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_notify, print_notify),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .redact = shown_notify_line,
     .help =
         "Runs a program that receives the cluster's events on its standard input. Each event "
         "is one line of JSON (see docs/interfaces/notify-events.md). The program runs as USER, by "
         "default hacluster. PROGRAM must be an absolute path. Put an argument in quotes if it "
         "contains spaces. To pass a secret, write `${file:PATH}`, which is replaced by the "
         "contents of the file PATH. This directive is new in ha-suite."},

    // ---- hosts that run nothing of ours; print_pings prints them all, in their order
    {.name = "ping",
     .syntax = "HOST...",
     .form = lines(&HaCfParser::take_ping, print_pings),
     .repeat = kOften,
     .on_reload = kPingsAnew,
     .help = "The IPv4 addresses or names of hosts to ping. Choose hosts outside the cluster, such "
             "as the router. If none of them answers, a node assumes that its own network has "
             "failed. It then does not take over from an unreachable peer."},
    {.name = "ping_group",
     .syntax = "NAME HOST...",
     .form = lines(&HaCfParser::take_ping_group, printed_by_another),
     .repeat = kOften,
     .on_reload = kPingsAnew,
     .help = "Combines several hosts into one ping node. This ping node is considered reachable as "
             "long as at least one of the hosts answers. Each HOST is an IPv4 address, an IPv6 "
             "address or a host name."},
    {.name = "ping6",
     .syntax = "HOST...",
     .form = lines(&HaCfParser::take_ping, printed_by_another),
     .repeat = kOften,
     .on_reload = kPingsAnew,
     .help = "Works like `ping`, but uses IPv6. Each HOST is an IPv6 address or a host name."},

    // ---- what a node rests on when another falls silent
    {.name = "isolation",
     .syntax = "stop|keep",
     .form = value<&Settings::isolation_stop>(),
     .fallback = "stop, if ping nodes are configured",
     .prints_default = with_pings,
     .on_reload = takes_effect(),
     .help = "What a node does when it has lost contact with all ping nodes and all peers. With "
             "`stop`, the node stops all its groups before another node may start them. With "
             "`keep`, the groups keep running, and may end up running on two nodes. This directive "
             "is new in ha-suite."},
    {.name = "quorum",
     .syntax = "majority|off",
     .form = value<&Settings::quorum>(),
     .fallback = "majority, if the cluster has three or more nodes",
     .on_reload = needs_restart("quorum is safe only if all nodes follow the same rule"),
     .help = "With `majority`, a node must be connected to more than half of the configured nodes, "
             "counting itself. A node that loses this majority stops its groups, and does not take "
             "over from unreachable nodes. With `off`, a node can take over without a majority. "
             "This directive is new in ha-suite."},
    {.name = "witness",
     .syntax = "HOST [PORT]",
     .form = lines(&HaCfParser::take_witness, print_witness),
     .fallback = "none",
     .on_reload = kMediaAnew,
     .help = "The witness is a third machine that prevents split brain in a two-node cluster. When "
             "the two nodes lose contact, the witness decides which of them may run the groups. "
             "The machine must run `hb-witness`. The command `hactl witness add HOST` writes this "
             "line and creates the key (see docs/guide/witness.md). The default PORT is 9694. This "
             "directive is new in ha-suite."},
    {.name = "handover",
     .syntax = "TIME",
     .form = value<&Settings::handover>(),
     .on_reload = needs_restart("all nodes need the same value. It determines how long a node "
                                "waits for its peers to stop their groups"),
     .help = "Gives a node extra time to stop its groups when it loses quorum or cannot reach its "
             "ping nodes. The node normally has a quarter of `deadtime` to stop them. With this "
             "directive, it has a quarter of `deadtime` plus TIME. The other nodes wait TIME "
             "longer before they take over. This directive is new in ha-suite."},
    {.name = "watchdog",
     .syntax = "DEVICE",
     .form = value<&Settings::watchdog>(),
     .on_reload =
         needs_restart("the watchdog is armed at startup, and stays armed until ha-suite stops"),
     .per_node = true,
     .help = "The watchdog device of this node, such as /dev/watchdog. The watchdog resets the "
             "host if ha-suite hangs or dies. It also resets the host if the node must give up a "
             "group but cannot stop it. The watchdog timeout is the smallest whole number of "
             "seconds that is longer than `deadtime`."},
    {.name = "watchdog_evidence",
     .syntax = "on|off",
     .form = value<&Settings::watchdog_evidence>(),
     .on_reload =
         needs_restart("this setting is safe only after the watchdog has been armed on every node"),
     .help = "With `on`, the cluster relies on the watchdog to reset a node that is unreachable "
             "and has lost quorum or the witness's vote. The other nodes wait until that node's "
             "watchdog timeout has passed, and then assume that the node has been reset. Use `on` "
             "only if every node has a watchdog. This setting needs quorum or a witness. This "
             "directive is new in ha-suite."},
    {.name = "accept_disk_risk",
     .syntax = "on|off",
     .form = value<&Settings::accept_disk_risk>(),
     .on_reload = takes_effect(),
     .help = "With `on`, a shared disk and DRBD fail over although nothing proves that the old "
             "owner has stopped writing, and unsafe settings of DRBD are no problem in the status. "
             "Two nodes can then write at once, and destroy the data. This directive is new in "
             "ha-suite."},
    {.name = "reserve_disks",
     .syntax = "on|off",
     .form = value<&Settings::reserve_disks>(),
     .on_reload = takes_effect(),
     .help = "In a pair without fence devices or `watchdog_evidence`, the owner of a shared SCSI "
             "disk reserves it, so that the storage refuses the writes of the other host. With "
             "`off`, the reservation is released as soon as both nodes are there, and a failover "
             "waits for `hactl lost`. This directive is new in ha-suite."},
    {.name = "gate_ignore",
     .syntax = "MAC...",
     .form = lines(&HaCfParser::take_gate_ignore, print_gate_ignore),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect(),
     .help = "MAC addresses of devices that answer ARP or NDP for other hosts in their own name. A "
             "node then believes only a ping or a TCP connection that is answered through such a "
             "device. The default gateway and networks that answer from a table need no such line. "
             "Never list a cluster node here. This directive is new in ha-suite."},

    // ---- routed addresses
    {.name = "bgp_socket",
     .syntax = "PATH",
     .form = value<&Settings::bgp_socket>(),
     .fallback = "/run/bird/bird.ctl, or else /run/frr/bgpd.vty",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The control socket of the routing daemon. ha-suite uses it to query the state of the "
             "BGP sessions. If the name ends in .vty, ha-suite assumes that the daemon is FRR's "
             "bgpd. For any other name, it assumes that the daemon is BIRD."},
    {.name = "bgp_neighbors",
     .syntax = "NEIGHBOR...",
     .form = lines(&HaCfParser::take_bgp_neighbors, print_bgp_neighbors),
     .repeat = kOften,
     .fallback = "all",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The BGP neighbours through which clients reach the routed addresses. Give the IP "
             "address of each neighbour. For an unnumbered session, give the interface name "
             "instead. A node may hold a routed address only while it has a BGP session with at "
             "least one of these neighbours."},

    // ---- logs
    {.name = "logfile",
     .syntax = "PATH",
     .form = value<&Settings::logfile>(),
     .repeat = kLastCounts,
     .none = "/dev/null",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The log file for all messages except debug messages; /dev/null turns it off. The "
             "journal always gets all messages."},
    {.name = "debugfile",
     .syntax = "PATH",
     .form = value<&Settings::debugfile>(),
     .repeat = kLastCounts,
     .none = "/dev/null",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The log file for all messages and for the output of resource scripts; /dev/null "
             "turns it off."},
    {.name = "logfacility",
     .syntax = "FACILITY",
     .form = value<&Settings::logfacility>(kChoice),
     .repeat = kLastCounts,
     .choices = "auth|authpriv|cron|daemon|ftp|kern|lpr|mail|news|security|syslog|user|uucp|local0|"
                "local1|local2|local3|local4|local5|local6|local7|none",
     .none = "none",
     .refusal = "Log facility({}) not valid{}",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The syslog facility for log messages; `none` turns syslog logging off."},
    {.name = "syslogmsgfmt",
     .syntax = "on|off",
     .form = value<&Settings::classic_log_lines>(),
     .repeat = kLastCounts,
     .choices = "off|on",  // the first is true
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The format of lines in log files. `on` selects the syslog format: `Nov 26 07:52:21 "
             "node1 hb-comm: [3688]: info: text`. `off` selects the format that Heartbeat used "
             "before 2009: `hb-comm[3688]: 2015/01/27_09:05:29 info: text`."},
    {.name = "debug",
     .syntax = "LEVEL",
     .form = value<&Settings::debug>(),
     .repeat = kLastCounts,
     .least = 0,
     .most = 255,
     .prints_default = always,
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The debug level; 0 turns debug messages off."},
    {.name = "log_badpack",
     .syntax = "on|off",
     .form = value<&Settings::log_badpack>(),
     .repeat = kLastCounts,
     .on_reload = kMediaAnew,
     .help = "Whether invalid packets are logged. These log messages are rate-limited. The packets "
             "are counted even if they are not logged."},

    // ---- users, processes, scripts
    {.name = "accept_files",
     .syntax = "on|off",
     .form = value<&Settings::accept_files>(),
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "Whether `hactl apply` and `hactl key rotate` may write the configuration files of "
             "this node. Turn this off if Ansible or a similar tool manages the files. With `off`, "
             "other nodes cannot change the files. This also prevents an attacker from using a "
             "stolen cluster key to become root on this host (docs/reference/security.md). This "
             "directive is "
             "new in ha-suite."},
    {.name = "apiauth",
     .syntax = "CLIENT [uid=USER,...] [gid=GROUP,...]",
     .form = lines(&HaCfParser::take_apiauth, print_apiauth),
     .repeat = kOften,
     .fallback = "root and the group haclient",
     .on_reload = needs_restart("the users and groups are looked up only at startup"),
     .per_node = true,
     .help = "Gives users and groups read-only access, so that they can run commands such as "
             "`hactl status` and `cl_status`. Only root and the group haclient may run commands "
             "that change something. In Heartbeat, CLIENT was the name of a client program. In "
             "ha-suite, it is only a label for the line."},
    {.name = "realtime",
     .syntax = "on|off",
     .form = value<&Settings::realtime>(),
     .repeat = kLastCounts,
     .on_reload = needs_restart("scheduling and locked memory are set up only at startup"),
     .per_node = true,
     .help = "Whether the daemons use real-time scheduling and locked memory. Without them, a high "
             "load can delay heartbeats, so use `off` only if the host requires it."},
    {.name = "rtprio",
     .syntax = "PRIORITY",
     .form = value<&Settings::rtprio>(),
     .repeat = kLastCounts,
     .least = 1,
     .most = kMostRtprio,
     .on_reload = needs_restart("scheduling is set up only at startup"),
     .per_node = true,
     .help = "The real-time priority (SCHED_RR) of hb-resource. hb-membership runs one level "
             "higher. hb-comm, which sends the heartbeats, runs two levels higher. No daemon gets "
             "a priority above 99."},
    {.name = "env",
     .syntax = "NAME=VALUE",
     .form = lines(&HaCfParser::take_env, print_env),
     .repeat = kOften,
     .on_reload = takes_effect(
         "a program that is already running keeps the old value until it is restarted"),
     .per_node = true,
     .help = "Sets an environment variable for resource scripts and for the programs on `respawn` "
             "lines. The variable is called HA_ followed by NAME, and is set to VALUE. The suite "
             "itself reads one variable: with `env address_labels=off`, a floating address gets a "
             "label such as eth0:0 only if haresources names one."},

    // ---- groups and their resources
    {.name = "monitor",
     .syntax = "TIME|off [RESOURCE...]",
     .form = lines(&HaCfParser::take_monitor, print_monitor),
     .repeat = kOften,
     .fallback = "10s",
     .on_reload = takes_effect(),
     .help = "How often ha-suite checks the status of running resources. To set the interval for "
             "specific resources, list them after the time. Write each resource as it appears in "
             "haresources, or give a resource type such as Filesystem. This directive is new in "
             "ha-suite."},
    {.name = "status_page",
     .syntax = "ADDRESS:PORT",
     .form = lines(&HaCfParser::take_status_page, print_status_pages),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect("only the status page is restarted"),
     .per_node = true,
     .help = "The address on which this node serves its status page (see "
             "docs/guide/monitoring.md). The "
             "node also serves /metrics for Prometheus and /healthz for load balancers on this "
             "address. All these pages are read-only, and anyone who can reach the address can "
             "read them. This directive is new in ha-suite."},
    {.name = "files",
     .syntax = "GROUP PATH... [OPTION=VALUE...]",
     .form = lines(&HaCfParser::take_files, print_files),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect(),
     .redact = shown_files_line,
     .help =
         "Names the configuration files and certificates of a group's service (see "
         "docs/guide/files.md). Every node compares and tests them, and `hactl apply` copies them. "
         "`except=PATTERN` leaves out what belongs to one host, and may be repeated. "
         "`test=COMMAND` tests the files. `reload=UNIT` or `reload=COMMAND` makes the service "
         "read them, on the group's owner or, with `on=all`, on every node. With `auto=on`, "
         "the owner sends changed files by itself. `user=NAME` is for files that this user "
         "can write. This directive is new in ha-suite."},
    {.name = "health",
     .syntax = "GROUP[,GROUP...]|all [OPTION=VALUE...] KIND TARGET",
     .form = lines(&HaCfParser::take_health, print_health),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kHealthAnew,
     .redact = shown_health_line,
     .help =
         "Defines a health check for a service (see docs/guide/health.md). By default, every node "
         "runs "
         "the check all the time. When the check fails on the node that runs the group, the group "
         "moves to a node that passes all checks. With `on=owner`, only the node that runs the "
         "group runs the check. A failure then restarts the service, just as a failed status check "
         "would. KIND and TARGET say what to check. Write one of the following: `tcp "
         "ADDRESS:PORT`, `http URL`, `https URL`, `dns ADDRESS NAME`, `unit NAME`, "
         "`service UNIT [ADDRESS:PORT|/SOCKET]`, `file PATH`, "
         "`process NAME`, `script "
         "PROGRAM...` or `nagios PROGRAM...`. All other words on the line are options. `interval` "
         "sets the time between checks (default 1s). `timeout` limits the duration of each check, "
         "and defaults to the interval. "
         "The service is marked as down after `fall` failures in a row (default 3). It is marked "
         "as up again after `rise` successes in a row (default 2). `user` is the user that runs "
         "the program (default hacluster). `delay` is how long failures are ignored after ha-suite "
         "or the group starts (default 0). Checks over http and https also accept the options "
         "`word`, `status`, `host` and `proxy`. `word` is a text that the response body must "
         "contain. `status` lists the accepted status codes (default 200-399). `verify=no` turns "
         "certificate verification off. `probe` sets how a `service` check tests its port: "
         "`connect` (the default), `queue`, `listen` or `dns`. `name` sets the name under which "
         "the check appears in the "
         "status. `env=NAME=VALUE` sets an environment variable for the program. Put a value in "
         "quotes if it contains spaces. To pass a secret, write `${file:PATH}`, which is replaced "
         "by the contents of the file PATH. This directive is new in ha-suite."},
    {.name = "restarts",
     .syntax = "COUNT [TIME]",
     .form = lines(&HaCfParser::take_restarts, print_restarts),
     .fallback = "3 10min",
     .on_reload = takes_effect(),
     .help = "ha-suite restarts a failed resource on the same node up to COUNT times within TIME. "
             "If the resource fails once more in that time, its group moves to another node. This "
             "directive is new in ha-suite."},
    {.name = "agent_timeout",
     .syntax = "start|stop|status TIME [RESOURCE...]",
     .form = lines(&HaCfParser::take_agent_timeout, print_agent_timeout),
     .repeat = kOften,
     .fallback = "start 60s, stop 60s, status 20s",
     .on_reload = takes_effect(),
     .help = "How long a resource agent may take for the given action. When the time is up, the "
             "agent gets SIGTERM and then SIGKILL, and the action is treated as failed. If you "
             "list resources, the timeout applies only to those resources. This directive is new "
             "in ha-suite."},
    {.name = "provider_address",
     .syntax = "RESOURCE...",
     .form = lines(&HaCfParser::take_provider_address, print_provider_address),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect(),
     .help = "The scripts or OCF agents in haresources that move an address through a provider's "
             "API. If one of them fails, ha-suite tries again and reports it, but stops no service "
             "(docs/guide/providers.md). This directive is new in ha-suite."},
    {.name = "local_data",
     .syntax = "PATH|volume:NAME...",
     .form = lines(&HaCfParser::take_local_data, print_local_data),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect(),
     .help = "Accepts that the data in these directories or volumes stays behind when a group "
             "moves, because it may be lost or each host has its own copy "
             "(docs/reference/resources.md). This directive is new in ha-suite."},
    {.name = "sick_timeout",
     .syntax = "TIME",
     .form = value<&Settings::sick_timeout>(),
     .shortest = 3s,
     .on_reload = takes_effect(),
     .help =
         "How long a group must fail on a host that also fails its self-test, before that "
         "node kills the group and leaves it to a fit node (docs/reference/sick-hosts.md). This "
         "directive is new in ha-suite."},
    {.name = "learn_ports",
     .syntax = "on|off",
     .form = value<&Settings::learn_ports>(),
     .on_reload = takes_effect(),
     .help = "Whether the suite learns the TCP ports of each group, and reports a port that is "
             "closed or blocked later. No group moves for this reason. This directive is new in "
             "ha-suite."},
    {.name = "wake_clients",
     .syntax = "on|off",
     .form = value<&Settings::wake_clients>(),
     .on_reload = takes_effect(),
     .help =
         "Whether the nodes share the list of TCP connections to the groups' addresses, so that "
         "a new owner can tell waiting clients at once that their connection is gone. This "
         "directive is new in ha-suite."},
    {.name = "drain",
     .syntax = "TIME|off [GROUP...]",
     .form = lines(&HaCfParser::take_drain, print_drain),
     .shortest = 1s,
     .longest = kLongestDrain,
     .none = "off",
     .fallback = "off",
     .on_reload = takes_effect(),
     .help = "How long open TCP connections may go on with the old host after a planned move of a "
             "group that has only addresses (docs/reference/draining.md). If clients can reach a "
             "service of a group that is no known web server or proxy, that group is drained only "
             "if this line names it. This directive is new in ha-suite."},
    {.name = "drain_reload",
     .syntax = "on|off",
     .form = value<&Settings::drain_reload>(),
     .on_reload = takes_effect(),
     .help = "Whether a drain reloads nginx or HAProxy on the old host, so that clients which keep "
             "their connections leave between two requests (docs/reference/draining.md). This "
             "directive is new in ha-suite."},
    {.name = "drain_move",
     .syntax = "TIME|off",
     .form = value<&Settings::drain_move>(),
     .shortest = 1s,
     .longest = kLongestMoveDrain,
     .none = "off",
     .fallback = "off",
     .on_reload = takes_effect(),
     .help = "A longer time than `drain` for the connections that remain after `hactl move`, such "
             "as downloads. It applies only once `drain_reload` has reloaded the server. This "
             "directive is new in ha-suite."},
    {.name = "failback_delay",
     .syntax = "TIME",
     .form = value<&Settings::failback_delay>(),
     .on_reload = takes_effect(),
     .help = "How long a node must be steady after a pause, a network cut or a failed self-test, "
             "before groups fail back to it. There is no delay after a restart. This directive "
             "is new in ha-suite."},
    {.name = "failback_window",
     .syntax = "HH:MM-HH:MM...",
     .form = lines(&HaCfParser::take_failback_window, print_failback_window),
     .repeat = kOften,
     .fallback = "always",
     .on_reload = takes_effect(),
     .help =
         "Limits automatic failback (`auto_failback on`) to these hours of the day, in local time. "
         "A manual `hactl failback` works at any time. This directive is new in ha-suite."},

    // ---- fencing
    {.name = "stonith",
     .syntax = "TYPE CONFIGFILE",
     .form = lines(&HaCfParser::take_stonith, printed_by_another),
     .fallback = "none",
     .on_reload = kFencesAnew,
     .has_secrets = true,
     .help = "Reads fence devices of the given type from a file. All nodes use these devices. Each "
             "line of the file holds the parameters of one device, in the same format as in a "
             "stonith_host line."},
    {.name = "stonith_host",
     .syntax = "NODE|* TYPE PARAMETER...",
     .form = lines(&HaCfParser::take_stonith_host, print_stonith_host),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kFencesAnew,
     .has_secrets = true,
     .help = "Defines a fence device that NODE uses to power other nodes off (see "
             "docs/reference/fence-devices.md). Write `*` instead of NODE to let every node use "
             "the device. TYPE can be a Heartbeat STONITH type "
             "(external/ipmi, ipmilan, apcmaster, meatware, ...), followed by the same parameters "
             "as in Heartbeat. TYPE can also be a fence agent such as fence_ipmilan, followed by "
             "NAME=VALUE parameters. Three options are new in ha-suite. `nodes=` lists the nodes "
             "that the device can power off. `level=` sets the order in which devices are tried, "
             "starting with level 1. `delay=` sets how long to wait before a node is fenced."},
    {.name = "fence_action",
     .syntax = "off|reboot",
     .form = value<&Settings::fencing, &Fencing::action>(),
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "What happens to a fenced node: `off` leaves it switched off, `reboot` switches it on "
             "again. This directive is new in ha-suite."},
    {.name = "fence_timeout",
     .syntax = "TIME",
     .form = value<&Settings::fencing, &Fencing::timeout>(),
     .shortest = 1s,
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "How long a fence agent may run. When the time is up, the agent is killed and the "
             "attempt is treated as failed. It must be longer than a device needs to cut the "
             "power, because a node that waits for its peer's attempt counts on it. This directive "
             "is new in ha-suite."},
    {.name = "fence_check",
     .syntax = "TIME|off",
     .form = value<&Settings::fencing, &Fencing::check>(),
     .shortest = 10s,
     .none = "off",
     .fallback = "1h",
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "How often ha-suite tests the fence devices while they are not in use. This directive "
             "is new in ha-suite."},
    {.name = "fence_delay",
     .syntax = "TIME",
     .form = value<&Settings::fencing, &Fencing::delay>(),
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help =
         "In a cluster that does not use quorum, two nodes that lose contact could fence each "
         "other at the same time. To prevent this, the node that is listed later in ha.cf "
         "waits at least this long before it fences its peer. Without a witness, set it above the "
         "time that a device needs to cut the power, or both hosts can go off when all links are "
         "cut. This directive is new in ha-suite."},
});

constexpr auto kDirectives = complete(kInEffect, kIdle);

}  // namespace
}  // namespace rows

std::span<const Directive> directives() {
    return rows::kDirectives;
}

const Directive* find_directive(std::string_view name) {
    const auto row = std::ranges::find(rows::kDirectives, name, &Directive::name);
    return row == rows::kDirectives.end() ? nullptr : &*row;
}

}  // namespace hb::config
