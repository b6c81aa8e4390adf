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
                       "and 'hactl node remove' update the list on all nodes at once"),
     .help = "The nodes of the cluster. Each name is what `uname -n` prints on that node (or the "
             "first line of its nodeinfo file), in any letter case. The order must be the same on "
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
     .help = "A heartbeat is logged as late if it takes longer than this to arrive. This node then "
             "prepares for a takeover: it checks whether the peer's floating addresses are still "
             "in use."},
    {.name = "deadtime",
     .syntax = "TIME",
     .form = value<&Settings::deadtime>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .prints_default = always,
     .on_reload = takes_effect(
         "this node uses the safer value (old or new) until its peers know about the change"),
     .help = "A node that sends no heartbeat for this long is declared dead. The time must be more "
             "than twice keepalive (with three or more nodes, at least five times keepalive), and "
             "at least 20 ms."},
    {.name = "initdead",
     .syntax = "TIME",
     .form = value<&Settings::initdead>(),
     .repeat = kLastCounts,
     .shortest = 1ms,
     .fallback = "12s if deadtime is below 6s; twice deadtime if deadtime is 6s to 10s; otherwise "
                 "the same as deadtime",
     .derive = derive_initdead,
     .prints_default = always,
     .on_reload = takes_effect(
         "the new value applies only to peers whose first heartbeat has not arrived yet"),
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
     .help = "Heartbeats over serial lines. Each device is a separate link: a null-modem cable to "
             "one other node. The order of links in ha.cf matters: if this is the second link on "
             "one node, it must also be the second on the other. Heartbeats are not forwarded to "
             "other nodes."},
    {.name = "baud",
     .syntax = "RATE",
     .form = lines(&HaCfParser::take_baud, printed_by_another, kChoice),
     .choices = "9600|19200|38400|57600|115200|230400|460800",
     .refusal =
         "invalid baudrate [{}] specified. Use one of 9600 19200 38400 57600 115200 230400 460800",
     .fallback = "19200",
     .on_reload = kMediaAnew,
     .per_node = true,
     .help =
         "Speed of the serial lines, the same at both ends. Put this directive before the `serial` "
         "lines. `hactl check` reports if the speed is too low for keepalive and deadtime."},

    // ---- the way back
    {.name = "auto_failback",
     .syntax = "on|off|legacy",
     .form = value<&Settings::auto_failback>(),
     .repeat = kLastCounts,
     .prints_default = always,
     .on_reload = takes_effect(),
     .help = "Whether a group moves back to its preferred node (the one that haresources names) "
             "when that node returns. If the directive is missing or set to `legacy`, ha-suite "
             "uses `on` and gives a warning."},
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
     .help = "Runs PROGRAM (an absolute path) as USER once cluster communication is up. The "
             "program is restarted whenever it exits, unless its exit code is 100. If the program "
             "is named `ipfail`, ha-suite runs its own hb-ipfail instead."},
    {.name = "failfast",
     .syntax = "USER PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_respawn, printed_by_another),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "The same as `respawn`. Heartbeat reset the host when the program died; ha-suite only "
             "restarts the program, and warns about this difference."},
    {.name = "notify",
     .syntax = "[USER] PROGRAM [ARGUMENT...]",
     .form = lines(&HaCfParser::take_notify, print_notify),
     .repeat = kOften,
     .on_reload = kOneProgram,
     .per_node = true,
     .redact = shown_notify_line,
     .help = "A program that receives the cluster's events on its standard input, as one line of "
             "JSON each (docs/notify-events.md). It runs as USER (by default, hacluster). PROGRAM "
             "is an absolute path. Quotes keep words together, and `${file:PATH}` stands for the "
             "secret in that file. This directive is new in ha-suite."},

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
     .help =
         "What a node does when it reaches neither a ping node nor a peer. With `stop`, it stops "
         "all its groups before another node may start them. With `keep`, the groups keep running, "
         "and may end up running on two nodes. This directive is new in ha-suite."},
    {.name = "quorum",
     .syntax = "majority|off",
     .form = value<&Settings::quorum>(),
     .fallback = "majority with three or more nodes",
     .on_reload =
         needs_restart("quorum is safe only if all nodes follow the same rule. Stop ha-suite on "
                       "all nodes, change ha.cf, and then start ha-suite again"),
     .help = "With `majority`, a node must be connected to more than half of the configured nodes, "
             "counting itself. Otherwise, it stops its groups and does not take over from "
             "unreachable nodes. With `off`, a takeover needs no majority. This directive "
             "is new in ha-suite."},
    {.name = "witness",
     .syntax = "HOST [PORT]",
     .form = lines(&HaCfParser::take_witness, print_witness),
     .fallback = "none",
     .on_reload = kMediaAnew,
     .help = "A third machine that votes for one of two nodes when they lose contact, which "
             "prevents a split brain. It runs `hb-witness`; `hactl witness add HOST` writes this "
             "line and makes the key (docs/witness.md). PORT is 9694 unless given. This directive "
             "is new in ha-suite."},
    {.name = "handover",
     .syntax = "TIME",
     .form = value<&Settings::handover>(),
     .on_reload = needs_restart("all nodes need the same value. It determines how long a node "
                                "waits for its peers to stop their groups"),
     .help = "Extra time for stopping groups. When a node loses quorum or cannot reach its ping "
             "nodes, it must stop its groups within deadtime/4 plus this time. Takeovers are "
             "delayed by the extra time. This directive "
             "is new in ha-suite."},
    {.name = "watchdog",
     .syntax = "DEVICE",
     .form = value<&Settings::watchdog>(),
     .on_reload =
         needs_restart("the watchdog is armed at startup, and stays armed until ha-suite stops"),
     .per_node = true,
     .help = "The watchdog device of this node, such as /dev/watchdog. The watchdog resets the "
             "host if ha-suite hangs or dies. It also does so if a group must be released but "
             "cannot be stopped. The watchdog timeout is the next whole second above deadtime."},
    {.name = "watchdog_evidence",
     .syntax = "on|off",
     .form = value<&Settings::watchdog_evidence>(),
     .on_reload =
         needs_restart("this setting is safe only after the watchdog has been armed on every node"),
     .help = "`on` declares that every node has a watchdog. When a node is unreachable and has "
             "lost quorum, the other nodes wait for its watchdog timeout, and then assume that the "
             "node has been reset. This requires quorum. This directive is new in ha-suite."},
    {.name = "gate_ignore",
     .syntax = "MAC...",
     .form = lines(&HaCfParser::take_gate_ignore, print_gate_ignore),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = takes_effect(),
     .help =
         "MAC addresses of devices that answer ARP requests on behalf of other hosts (proxy ARP). "
         "Their answers are logged, but do not prevent a group from starting. Never list a cluster "
         "node here, or two nodes could hold the same address. This directive is new in ha-suite."},

    // ---- routed addresses
    {.name = "bgp_socket",
     .syntax = "PATH",
     .form = value<&Settings::bgp_socket>(),
     .fallback = "/run/bird/bird.ctl, or else /run/frr/bgpd.vty",
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "The control socket of the routing daemon, used to query the state of BGP sessions. "
             "If the name ends in .vty, the daemon is assumed to be FRR's bgpd; otherwise, BIRD."},
    {.name = "bgp_neighbors",
     .syntax = "NEIGHBOR...",
     .form = lines(&HaCfParser::take_bgp_neighbors, print_bgp_neighbors),
     .repeat = kOften,
     .fallback = "all",
     .on_reload = takes_effect(),
     .per_node = true,
     .help =
         "The BGP neighbours through which clients reach the routed addresses. Name each by its "
         "address, or by its interface if the session is unnumbered. A node is eligible to hold a "
         "routed address only while it has a BGP session with at least one of these neighbours."},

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
     .help = "Whether invalid packets are logged, at a limited rate. They are counted either way."},

    // ---- users, processes, scripts
    {.name = "accept_files",
     .syntax = "on|off",
     .form = value<&Settings::accept_files>(),
     .on_reload = takes_effect(),
     .per_node = true,
     .help = "Whether `hactl apply` and `hactl key rotate` may write the configuration files of "
             "this node. Turn this off if Ansible or a similar tool manages the files. With `off`, "
             "other nodes cannot change the files. This also prevents an attacker from using a "
             "stolen cluster key to become root on this host (docs/security.md). This directive is "
             "new in ha-suite."},
    {.name = "apiauth",
     .syntax = "CLIENT [uid=USER,...] [gid=GROUP,...]",
     .form = lines(&HaCfParser::take_apiauth, print_apiauth),
     .repeat = kOften,
     .fallback = "root and the group haclient",
     .on_reload = needs_restart("the users and groups are looked up only at startup"),
     .per_node = true,
     .help = "Users and groups with read-only access, such as `hactl status` and `cl_status`. Only "
             "root and the group haclient may run commands that change something. CLIENT was the "
             "name of a client program in Heartbeat; here it only labels the line."},
    {.name = "realtime",
     .syntax = "on|off",
     .form = value<&Settings::realtime>(),
     .repeat = kLastCounts,
     .on_reload = needs_restart("scheduling and locked memory are set up only at startup"),
     .per_node = true,
     .help = "Whether the daemons use real-time scheduling and locked memory. Use `off` only if "
             "the host requires it, because high load can then delay heartbeats."},
    {.name = "rtprio",
     .syntax = "PRIORITY",
     .form = value<&Settings::rtprio>(),
     .repeat = kLastCounts,
     .least = 1,
     .most = kMostRtprio,
     .on_reload = needs_restart("scheduling is set up only at startup"),
     .per_node = true,
     .help = "The real-time priority (SCHED_RR) of hb-resource. hb-membership runs one level "
             "higher, and hb-comm, which sends the heartbeats, two levels higher, up to 99."},
    {.name = "env",
     .syntax = "NAME=VALUE",
     .form = lines(&HaCfParser::take_env, print_env),
     .repeat = kOften,
     .on_reload = takes_effect("scripts get the new value at their next call; programs that are "
                               "already running get it when they are restarted"),
     .per_node = true,
     .help = "Sets the environment variable HA_NAME to VALUE for resource scripts and respawned "
             "programs."},

    // ---- groups and their resources
    {.name = "monitor",
     .syntax = "TIME|off [RESOURCE...]",
     .form = lines(&HaCfParser::take_monitor, print_monitor),
     .repeat = kOften,
     .fallback = "10s",
     .on_reload = takes_effect(),
     .help = "How often the status of running resources is checked. To set the interval for "
             "specific resources, list them after the time. Write each as it appears in "
             "haresources, or give a type such as Filesystem. This directive is new in ha-suite."},
    {.name = "status_page",
     .syntax = "ADDRESS:PORT",
     .form = lines(&HaCfParser::take_status_page, print_status_pages),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kOneProgram,
     .per_node = true,
     .help = "The address at which this node serves the status page, /metrics for Prometheus and "
             "/healthz for load balancers (docs/monitoring.md). All are read-only, and open to "
             "anyone who can reach the address. This directive is new in ha-suite."},
    {.name = "health",
     .syntax = "GROUP[,GROUP...]|all [OPTION=VALUE...] KIND TARGET",
     .form = lines(&HaCfParser::take_health, print_health),
     .repeat = kOften,
     .fallback = "none",
     .on_reload = kHealthAnew,
     .redact = shown_health_line,
     .help = "A check of a service (docs/health.md). With `on=owner` the check runs where the "
             "group runs, and a failure restarts the service just as a failed status check would. "
             "Otherwise every node runs the check all the time, and when it fails, the group moves "
             "to a node that passes all checks. KIND and TARGET: `tcp ADDRESS:PORT`, `http URL`, "
             "`https URL`, `dns ADDRESS NAME`, `unit NAME`, `file PATH`, `process NAME`, `script "
             "PROGRAM...` and `nagios PROGRAM...`. The options and their defaults are `interval` "
             "(1s), `timeout` (the interval), `fall` (3), `rise` (2), `user` (hacluster) and "
             "`delay` (0), which is the wait after ha-suite or the group starts. Checks over http "
             "and https also accept `word` (text that the body must contain), `status` (accepted "
             "codes, by default 200-399), `host` and `proxy`. `verify=no` turns certificate "
             "verification off. `name` sets the name shown in the status. `env=NAME=VALUE` sets an "
             "environment variable for the program. Quotes keep words together, and `${file:PATH}` "
             "stands for the secret in that file. This directive is new in ha-suite."},
    {.name = "restarts",
     .syntax = "COUNT [TIME]",
     .form = lines(&HaCfParser::take_restarts, print_restarts),
     .fallback = "3 10min",
     .on_reload = takes_effect(),
     .help = "Restart a failed resource on the same node up to COUNT times within TIME, then move "
             "its group. This directive is new in ha-suite."},
    {.name = "agent_timeout",
     .syntax = "start|stop|status TIME [RESOURCE...]",
     .form = lines(&HaCfParser::take_agent_timeout, print_agent_timeout),
     .repeat = kOften,
     .fallback = "start 60s, stop 60s, status 20s",
     .on_reload = takes_effect(),
     .help = "How long one call of an agent may take. After that, the agent gets SIGTERM, then "
             "SIGKILL, and the call counts as failed. If resources are listed, the line applies "
             "only to them. This directive is new in ha-suite."},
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
     .help = "A fence device that NODE (or every node) uses to power other nodes off. TYPE can be "
             "a Heartbeat STONITH type (external/ipmi, ipmilan, apcmaster, meatware, ...), "
             "followed by the same parameters as in Heartbeat. It can also be a fence agent such "
             "as fence_ipmilan, followed by NAME=VALUE parameters. The options nodes=, level= and "
             "delay= are new in ha-suite."},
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
     .help = "How long one call of a fence agent may take; then it is killed and counts as failed. "
             "This directive is new in ha-suite."},
    {.name = "fence_check",
     .syntax = "TIME|off",
     .form = value<&Settings::fencing, &Fencing::check>(),
     .shortest = 10s,
     .none = "off",
     .fallback = "1h",
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "How often idle fence devices are checked. This directive is new in ha-suite."},
    {.name = "fence_delay",
     .syntax = "TIME",
     .form = value<&Settings::fencing, &Fencing::delay>(),
     .prints_default = with_fencing,
     .on_reload = kFencesAnew,
     .help = "Without quorum, two nodes that lose contact could fence each other at the same time. "
             "To prevent that, the node that is listed later in ha.cf waits this long before it "
             "fences. This directive is new in ha-suite."},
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
