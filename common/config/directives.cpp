#include "common/config/directives.hpp"

#include <algorithm>

#include "common/config/directive_rows.hpp"
#include "common/config/idle_directives.hpp"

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
         needs_restart("nodes with different lists do not talk to each other; 'hactl node add' "
                       "and 'hactl node remove' change all nodes together"),
     .help = "The nodes of the cluster. Each name is what `uname -n` prints on that node (or the "
             "first line of its file nodeinfo), in any letter case. The order must be the same on "
             "all nodes: the first node is the coordinator."},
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
     .help = "A heartbeat that comes later than this is logged as late. From then on, this node "
             "also probes the addresses that it would have to take over."},
    {.name = "deadtime",
     .syntax = "TIME",
     .form = value<&Settings::deadtime>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .prints_default = always,
     .on_reload = takes_effect("until the peers have learned the new value, this node uses "
                               "whichever of the old and new values is safer"),
     .help = "A node that sends no heartbeat for this long is declared dead. The time must be more "
             "than twice keepalive (with three or more nodes, at least five times keepalive), and "
             "at least 20 ms."},
    {.name = "initdead",
     .syntax = "TIME",
     .form = value<&Settings::initdead>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .fallback = "deadtime if that is above 10s, 12s if it is below 6s, else twice deadtime",
     .derive = derive_initdead,
     .prints_default = always,
     .on_reload = takes_effect("the new value applies to nodes that have not been seen yet"),
     .help = "The deadtime that applies just after a start, when switches and peers may need more "
             "time. It must not be less than deadtime."},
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
     .help =
         "The UDP port of the `bcast` and `ucast` lines. Put this directive before all of them."},
    {.name = "bcast",
     .syntax = "INTERFACE...",
     .form = lines(&HaCfParser::take_bcast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Heartbeats by UDP broadcast on these interfaces. Each interface is a link of its "
             "own."},
    {.name = "ucast",
     .syntax = "INTERFACE HOST",
     .form = lines(&HaCfParser::take_ucast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Heartbeats by UDP to one host. A line with the node's own address does no harm, so "
             "the same file serves all nodes."},
    {.name = "mcast",
     .syntax = "INTERFACE GROUP PORT TTL LOOP",
     .form = lines(&HaCfParser::take_mcast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Heartbeats by UDP to an IPv4 multicast group. TTL 0 to 255, LOOP 0 or 1."},
    {.name = "ucast6",
     .syntax = "INTERFACE HOST",
     .form = lines(&HaCfParser::take_ucast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Heartbeats by UDP to one host over IPv6, by address or name. The address may be "
             "link-local, such as fe80::1 or fe80::1%eth1. A line with the node's own address does "
             "no harm."},
    {.name = "mcast6",
     .syntax = "INTERFACE GROUP PORT HOPS LOOP",
     .form = lines(&HaCfParser::take_mcast, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Heartbeats by UDP to an IPv6 multicast group. HOPS 0 to 255, LOOP 0 or 1."},
    {.name = "serial",
     .syntax = "DEVICE...",
     .form = lines(&HaCfParser::take_serial, printed_by_another, kMedium),
     .repeat = kOften,
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Heartbeats over serial lines. Each line is a separate link: a null-modem cable to "
             "one other node. List it at the same position among the links on both nodes. "
             "Heartbeats are not forwarded to other nodes."},
    {.name = "baud",
     .syntax = "RATE",
     .form = lines(&HaCfParser::take_baud, printed_by_another, kChoice),
     .choices = "9600|19200|38400|57600|115200|230400|460800",
     .refusal =
         "invalid baudrate [{}] specified. Use one of 9600 19200 38400 57600 115200 230400 460800",
     .fallback = "19200",
     .on_reload = kMediaAnew,
     .per_node = true,
     .help = "Speed of the serial lines, the same at both ends. Put this directive before the "
             "`serial` lines. `hactl check` says when it is too low for keepalive and deadtime."},

    // ---- the way back
    {.name = "auto_failback",
     .syntax = "on|off|legacy",
     .form = value<&Settings::auto_failback>(),
     .repeat = kLastCounts,
     .prints_default = always,
     .on_reload = takes_effect(),
     .help = "Whether a group moves back to its preferred node (the one that haresources names) "
             "when that node returns. The value `legacy`, or a missing directive, means `on` and "
             "causes a warning."},
    {.name = "nice_failback",
     .syntax = "on|off",
     .form = lines(&HaCfParser::take_nice_failback, printed_by_another, kChoice),
     .repeat = kLastCounts,
     .on_reload = takes_effect(),
     .help = "Obsolete: `on` is `auto_failback off`, `off` is `auto_failback on`."},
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
     .help = "Another name of `crm`."},

    // ---- programs
    {.name = "respawn",
     .syntax = "USER PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_respawn, print_respawn),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "A program that is started as USER when communication is up, and again whenever it "
             "exits, unless it exits with code 100. PROGRAM is an absolute path. A program called "
             "`ipfail`, whatever its directory, is the suite's own hb-ipfail."},
    {.name = "failfast",
     .syntax = "USER PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_respawn, printed_by_another),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "The same as `respawn`. Heartbeat reset the host when the program died; here it is "
             "started again, and a warning says so."},
    {.name = "notify",
     .syntax = "[USER] PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_notify, print_notify),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .redact = shown_notify_line,
     .help = "A program that receives the cluster's events on its standard input, as one line of "
             "JSON each (docs/notify-events.md). It runs as USER, or as hacluster. PROGRAM is an "
             "absolute path. Quotes keep words together, and `${file:PATH}` stands for the secret "
             "in that file. A directive of this suite, not of Heartbeat."},

    // ---- hosts that run nothing of ours; print_pings prints them all, in their order
    {.name = "ping",
     .syntax = "HOST...",
     .form = lines(&HaCfParser::take_ping, print_pings),
     .repeat = kOften,
     .on_reload = kPingsAnew,
     .help = "Hosts outside the cluster that answer pings, such as the router, given as IPv4 "
             "addresses or names. A node that reaches none of them considers itself cut off, and "
             "does not take over the groups of an unreachable node."},
    {.name = "ping_group",
     .syntax = "NAME HOST...",
     .form = lines(&HaCfParser::take_ping_group, printed_by_another),
     .repeat = kOften,
     .on_reload = kPingsAnew,
     .help = "Several hosts that count as one ping node, which is up if any of them answers. IPv4 "
             "or IPv6 addresses, or names."},
    {.name = "ping6",
     .syntax = "HOST...",
     .form = lines(&HaCfParser::take_ping, printed_by_another),
     .repeat = kOften,
     .on_reload = kPingsAnew,
     .help = "As `ping`, over IPv6: IPv6 addresses, or names."},

    // ---- what a node rests on when another falls silent
    {.name = "isolation",
     .syntax = "stop|keep",
     .form = value<&Settings::isolation_stop>(),
     .fallback = "stop with ping nodes",
     .prints_default = with_pings,
     .on_reload = takes_effect(),
     .help = "What a node does when it reaches neither a ping node nor a peer. With `stop`, it "
             "stops all its groups before another node may start them. With `keep`, it keeps them, "
             "so they may run on two nodes. A directive of this suite, not of Heartbeat."},
    {.name = "quorum",
     .syntax = "majority|off",
     .form = value<&Settings::quorum>(),
     .fallback = "majority with three or more nodes",
     .on_reload = needs_restart("quorum is safe only if all nodes follow the same rule: stop the "
                                "suite on all nodes, change the files, start it"),
     .help = "With `majority`, a node takes over from an unreachable node only if it is connected "
             "to more than half of the configured nodes, counting itself; a node without that "
             "majority stops its groups. With `off`, a takeover needs no majority. A directive of "
             "this suite, not of Heartbeat."},
    {.name = "witness",
     .syntax = "HOST [PORT]",
     .form = lines(&HaCfParser::take_witness, print_witness),
     .fallback = "none",
     .on_reload = kMediaAnew,
     .help = "A third machine that votes for one of two nodes when they lose contact, which "
             "prevents a split brain. It runs `hb-witness`; `hactl witness add HOST` writes this "
             "line and makes the key (docs/witness.md). PORT is 9694 unless given. A directive of "
             "this suite, not of Heartbeat."},
    {.name = "handover",
     .syntax = "TIME",
     .form = value<&Settings::handover>(),
     .on_reload = needs_restart("all nodes need the same value, because it tells each node how "
                                "long the others may take to release their groups"),
     .help = "Extra time, beyond a quarter of deadtime, for a node to stop its groups after it has "
             "lost the majority or its ping nodes. Takeovers wait this much longer. A directive of "
             "this suite, not of Heartbeat."},
    {.name = "watchdog",
     .syntax = "DEVICE",
     .form = value<&Settings::watchdog>(),
     .on_reload =
         needs_restart("the device is armed when the suite starts, and stays armed until it stops"),
     .per_node = true,
     .help = "The watchdog device of this node, such as /dev/watchdog: it resets the host when the "
             "suite hangs or dies, or cannot stop a group that it must release. Its timeout is "
             "deadtime in whole seconds."},
    {.name = "watchdog_evidence",
     .syntax = "on|off",
     .form = value<&Settings::watchdog_evidence>(),
     .on_reload = needs_restart("every node has to have an armed watchdog before any node relies "
                                "on it"),
     .help = "`on` declares that every node has a watchdog. An unreachable node without a majority "
             "then counts as off once its watchdog timeout has passed. This requires quorum. A "
             "directive of this suite, not of Heartbeat."},
    {.name = "gate_ignore",
     .syntax = "MAC...",
     .form = lines(&HaCfParser::take_gate_ignore, print_gate_ignore),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect(),
     .help = "MAC addresses of devices that answer for addresses which they do not have (proxy "
             "ARP). Their answers are logged, but do not prevent a group from starting. Never list "
             "a cluster node here, or two nodes could hold the same address. A directive of this "
             "suite, not of Heartbeat."},

    // ---- routed addresses
    {.name = "bgp_socket",
     .syntax = "PATH",
     .form = value<&Settings::bgp_socket>(),
     .fallback = "/run/bird/bird.ctl, or else /run/frr/bgpd.vty",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The control socket at which the suite asks the routing daemon for its BGP sessions. "
             "A name that ends in .vty belongs to FRR's bgpd, and any other name to BIRD."},
    {.name = "bgp_neighbors",
     .syntax = "NEIGHBOR...",
     .form = lines(&HaCfParser::take_bgp_neighbors, print_bgp_neighbors),
     .repeat = kOften,
     .fallback = "all",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The BGP neighbours through which clients reach the routed addresses. Name each by "
             "its address, or by its interface if the session is unnumbered. A node is fit for "
             "such an address only while it has a session with one of them."},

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
     .help = "The syslog facility of messages, `none` for none."},
    {.name = "syslogmsgfmt",
     .syntax = "on|off",
     .form = value<&Settings::classic_log_lines>(),
     .repeat = kLastCounts,
     .choices = "off|on",  // the first is true
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The format of lines in log files. With `on`, it is that of syslog: `Nov 26 07:52:21 "
             "node1 hb-comm: [3688]: info: text`. With `off`, it is that of Heartbeat before 2009: "
             "`hb-comm[3688]: 2015/01/27_09:05:29 info: text`."},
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
     .help = "Whether invalid packets are logged, at a limited rate. They are counted either way."},

    // ---- users, processes, scripts
    {.name = "accept_files",
     .syntax = "on|off",
     .form = value<&Settings::accept_files>(),
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "Whether `hactl apply` and `hactl key rotate` may write the configuration files of "
             "this node. Switch it off where Ansible or a similar tool manages them: then no other "
             "node can change them, and the key of the heartbeats gives no root access to this "
             "host (docs/security.md). A directive of this suite, not of Heartbeat."},
    {.name = "apiauth",
     .syntax = "CLIENT [uid=USER,...] [gid=GROUP,...]",
     .form = lines(&HaCfParser::take_apiauth, print_apiauth),
     .repeat = kOften,
     .fallback = "root and the group haclient",
     .on_reload = needs_restart("its users and groups are looked up when the suite starts"),
     .per_node = true,
     .help = "Users and groups with read-only access, such as `hactl status` and `cl_status`. Only "
             "root and the group haclient may run commands that change something. CLIENT was the "
             "name of a client program in Heartbeat; here it only labels the line."},
    {.name = "realtime",
     .syntax = "on|off",
     .form = value<&Settings::realtime>(),
     .repeat = kLastCounts,
     .on_reload = needs_restart("scheduling and locked memory are set up at the start"),
     .per_node = true,
     .help = "Whether the daemons use real-time scheduling and locked memory. Use `off` only if "
             "the host requires it, because high load can then delay heartbeats."},
    {.name = "rtprio",
     .syntax = "PRIORITY",
     .form = value<&Settings::rtprio>(),
     .repeat = kLastCounts,
     .least = 1,
     .most = kMostRtprio,
     .on_reload = needs_restart("scheduling is set up at the start"),
     .per_node = true,
     .help = "The real-time priority (SCHED_RR) of hb-resource. hb-membership runs one level "
             "higher, and hb-comm, which sends the heartbeats, two levels higher, up to 99."},
    {.name = "env",
     .syntax = "NAME=VALUE",
     .form = lines(&HaCfParser::take_env, print_env),
     .repeat = kOften,
     .on_reload = takes_effect("scripts get the new value at their next call, and running programs "
                               "when they are restarted"),
     .per_node = true,
     .help = "Resource scripts and respawned programs find HA_NAME in their environment, with that "
             "value."},

    // ---- groups and their resources
    {.name = "monitor",
     .syntax = "TIME|off [RESOURCE...]",
     .form = lines(&HaCfParser::take_monitor, print_monitor),
     .repeat = kOften,
     .fallback = "10s",
     .on_reload = takes_effect(),
     .help = "How often the status of running resources is checked. If resources are listed (as "
             "written in haresources, or by a type such as Filesystem), the line applies only to "
             "them. A directive of this suite, not of Heartbeat."},
    {.name = "status_page",
     .syntax = "ADDRESS:PORT",
     .form = lines(&HaCfParser::take_status_page, print_status_pages),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "The address at which this node serves the status page, /metrics for Prometheus and "
             "/healthz for load balancers (docs/monitoring.md). All are read-only, and open to "
             "anyone who can reach the address. A directive of this suite, not of Heartbeat."},
    {.name = "health",
     .syntax = "GROUP[,GROUP...]|all [OPTION=VALUE...] KIND TARGET",
     .form = lines(&HaCfParser::take_health, print_health),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kHealthAnew,
     .redact = shown_health_line,
     .help =
         "A check of a service (docs/health.md). With `on=owner` the check runs where the group "
         "runs, and a failure restarts the service as a failed monitor does. Otherwise every node "
         "runs the check all the time, and when it fails, the group moves to a node that passes "
         "all checks. KIND and TARGET: `tcp ADDRESS:PORT`, `http URL`, `https URL`, `dns ADDRESS "
         "NAME`, `unit NAME`, `file PATH`, `process NAME`, `script PROGRAM...` and `nagios "
         "PROGRAM...`. Options: `interval` (1s), `timeout` (the interval), `fall` (3), `rise` (2), "
         "`delay` after the start of the suite or of the group (0), `user` (hacluster); for http "
         "and https, `word` in the body, `status` codes (200-399), `host` name and `proxy`; "
         "`verify=no` for any certificate; `name` for the status; `env=NAME=VALUE` for a program. "
         "Quotes keep words together, and `${file:PATH}` stands for the secret in that file. A "
         "directive of this suite, not of Heartbeat."},
    {.name = "restarts",
     .syntax = "COUNT [TIME]",
     .form = lines(&HaCfParser::take_restarts, print_restarts),
     .fallback = "3 10min",
     .on_reload = takes_effect(),
     .help = "Restart a failed resource on the same node up to COUNT times within TIME, then move "
             "its group. A directive of this suite, not of Heartbeat."},
    {.name = "agent_timeout",
     .syntax = "start|stop|status TIME [RESOURCE...]",
     .form = lines(&HaCfParser::take_agent_timeout, print_agent_timeout),
     .repeat = kOften,
     .fallback = "start 60s, stop 60s, status 20s",
     .on_reload = takes_effect(),
     .help = "How long one call of an agent may take. After that, the agent gets SIGTERM, then "
             "SIGKILL, and the call counts as failed. If resources are listed, the line applies "
             "only to them. A directive of this suite, not of Heartbeat."},
    {.name = "failback_window",
     .syntax = "HH:MM-HH:MM...",
     .form = lines(&HaCfParser::take_failback_window, print_failback_window),
     .repeat = kOften,
     .fallback = "always",
     .on_reload = takes_effect(),
     .help = "With `auto_failback on`: the hours of the day (local time) in which groups go back "
             "by themselves to the node that haresources names. `hactl failback` does it at any "
             "time. A directive of this suite, not of Heartbeat."},

    // ---- fencing
    {.name = "stonith",
     .syntax = "TYPE CONFIGFILE",
     .form = lines(&HaCfParser::take_stonith, printed_by_another),
     .fallback = "none",
     .on_reload = kFencesAnew,
     .has_secrets = true,
     .help = "Fence devices of one type that every node uses, with their parameters in a file. "
             "Each line of the file describes one device, with the parameters that follow the type "
             "in a stonith_host line."},
    {.name = "stonith_host",
     .syntax = "NODE|* TYPE PARAMETER...",
     .form = lines(&HaCfParser::take_stonith_host, print_stonith_host),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kFencesAnew,
     .has_secrets = true,
     .help = "A fence device that NODE, or every node, uses to switch other nodes off. TYPE is one "
             "of Heartbeat's types (external/ipmi, ipmilan, apcmaster, meatware, ...) with "
             "Heartbeat's parameters in their order, or a fence agent (fence_ipmilan) with its "
             "parameters as NAME=VALUE; nodes=, level= and delay= are this suite's own."},
    {.name = "fence_action",
     .syntax = "off|reboot",
     .form = value<&Settings::fencing, &Fencing::action>(),
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "What happens to a fenced node: `off` leaves it switched off, `reboot` switches it on "
             "again. A directive of this suite, not of Heartbeat."},
    {.name = "fence_timeout",
     .syntax = "TIME",
     .form = value<&Settings::fencing, &Fencing::timeout>(),
     .shortest = 1s,
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "How long one call of a fence agent may take; then it is killed and counts as failed. "
             "A directive of this suite, not of Heartbeat."},
    {.name = "fence_check",
     .syntax = "TIME|off",
     .form = value<&Settings::fencing, &Fencing::check>(),
     .shortest = 10s,
     .none = "off",
     .fallback = "1h",
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help =
         "How often idle fence devices are checked. A directive of this suite, not of Heartbeat."},
    {.name = "fence_delay",
     .syntax = "TIME",
     .form = value<&Settings::fencing, &Fencing::delay>(),
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "Without quorum, two nodes that lose contact could fence each other at the same time. "
             "To prevent that, the node that is listed later in ha.cf waits this long before it "
             "fences. A directive of this suite, not of Heartbeat."},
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
