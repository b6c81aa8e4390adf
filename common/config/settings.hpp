// The three configuration files as values: what the parser produces and every daemon is given.
// HB_FIELDS (common/base/fields.hpp) has it travel there.
//
// Every value that people can get wrong keeps its position, so that later checks (does the
// interface exist?) name file, line and column too.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"

namespace hb::config {

// Files of this size were read; their parts are not longer.
inline constexpr std::size_t kFileBytes = std::size_t{1024} * 1024;
inline constexpr std::size_t kWordBytes = std::size_t{64} * 1024;
inline constexpr std::size_t kFileLines = 100000;

struct Position {
    std::string file;     // as people know it: "ha.cf"
    unsigned line = 0;    // from 1; 0: a default, written nowhere
    unsigned column = 0;  // from 1
    HB_FIELDS(Position, HB_F(file, Bytes{kWordBytes}), HB_F(line), HB_F(column))
};

enum class MediumKind : std::uint8_t {
#define HB_MEDIUM(kind, number, directive, file) kind = number,
#include "common/config/media.def"
#undef HB_MEDIUM
#define HB_MEDIUM(kind, number, directive, file) +1
    kLast = 0
#include "common/config/media.def"
#undef HB_MEDIUM
};
HB_VALUES(MediumKind, kBcast, kLast)

// One medium: `bcast eth0 eth1` makes two.
struct Medium {
    MediumKind kind = MediumKind::kBcast;
    std::string interface;     // kSerial: the device
    std::string peer;          // kUcast, kUcast6: address or host name
    IpAddress group;           // kMcast, kMcast6
    std::uint16_t port = 694;  // 0: kSerial has none
    std::uint8_t ttl = 1;      // kMcast; kMcast6: hops
    bool loop = false;         // kMcast, kMcast6
    unsigned baud = 19200;     // kSerial
    Position position;
    HB_FIELDS(Medium, HB_F(kind), HB_F(interface, Name{limits::kLinkNameBytes}),
              HB_F(peer, NameOrNone{kWordBytes}), HB_F(group), HB_F(port), HB_F(ttl), HB_F(loop),
              HB_F(baud, Within{300, 4'000'000}), HB_F(position))
};

enum class AutoFailback : std::uint8_t { kOn = 1, kOff, kLegacy };
HB_VALUES(AutoFailback, kOn, kLegacy)

struct RespawnLine {
    std::string user;
    std::string command;     // the whole rest of the line: program and arguments
    bool is_ipfail = false;  // .../ipfail, whatever the directory: hb-ipfail is started instead
    // A client of Heartbeat's own programming interface (ccm, dopd, ...), which is not offered
    // here: accepted so that the file works unchanged, never started.
    bool is_heartbeat_client = false;
    Position position;
    HB_FIELDS(RespawnLine, HB_F(user, Bytes{kWordBytes}), HB_F(command, Bytes{kWordBytes}),
              HB_F(is_ipfail), HB_F(is_heartbeat_client), HB_F(position))
};

struct PingNode {
    std::string name;                  // the address or host name; the group's name for ping_group
    std::vector<std::string> members;  // one for `ping`
    bool is_group = false;
    bool v6 = false;  // `ping6`: names mean their IPv6 address
    Position position;
    HB_FIELDS(PingNode, HB_F(name, Name{limits::kPingNameBytes}),
              HB_F(members, Most{kFileLines}, Bytes{kWordBytes}), HB_F(is_group), HB_F(v6),
              HB_F(position))
};

// One resource word of haresources. An address word (`10.0.0.5/24/eth0`) has type "IPaddr".
// resolved.hpp says what the words mean.
struct Resource {
    std::string type;
    std::vector<std::string> args;
    std::string word;  // as written, but without the options of replicated data
    Position position;
    bool is_drbd = false;  // drbddisk or datadisk, and the built-in driver runs it
    // The name by which an OCF agent knows it, if that is not the usual one (instance_names.hpp).
    std::string instance = {};
    // What the parameter file of OCF::Filesystem::INSTANCE, or a mount unit, says about the mount.
    std::map<std::string, std::string> from_file = {};
    HB_FIELDS(Resource, HB_F(type, Bytes{kWordBytes}),
              HB_F(args, Most{kFileLines}, Bytes{kWordBytes}), HB_F(word, Bytes{kWordBytes}),
              HB_F(position), HB_F(is_drbd), HB_F(instance, Bytes{kWordBytes}),
              HB_F(from_file, Most{kFileLines}, Bytes{kWordBytes}, Bytes{kWordBytes}))
};

// One logical line of haresources.
struct Group {
    GroupName name;  // the first resource word
    NodeId preferred{};
    std::vector<Resource> resources;
    Position position;
    std::string label = {};  // for people, `web = 10.0.0.5/24 ...`; empty: none
    [[nodiscard]] const std::string& shown() const { return label.empty() ? name : label; }
    HB_FIELDS(Group, HB_F(name, Name{limits::kGroupNameBytes}), HB_F(preferred),
              HB_F(resources, Most{limits::kResourcesPerGroup}), HB_F(position),
              HB_F(label, Bytes{limits::kGroupNameBytes}))
};

// `apiauth CLIENT [uid=USER,...] [gid=GROUP,...]`: who may look at the control socket, beside root
// and haclient.
struct ApiClient {
    std::string name;  // of a program of Heartbeat's: it only names the line
    std::vector<std::string> users;
    std::vector<std::string> groups;
    Position position;
    HB_FIELDS(ApiClient, HB_F(name, Bytes{kWordBytes}),
              HB_F(users, Most{kFileLines}, Bytes{kWordBytes}),
              HB_F(groups, Most{kFileLines}, Bytes{kWordBytes}), HB_F(position))
};

inline constexpr unsigned kMostRtprio = 99;

struct MonitorOverride {   // `monitor TIME RESOURCE`
    std::string resource;  // a word of haresources, or a type: all resources of that type
    Duration interval{};   // zero: not monitored
    Position position;
    HB_FIELDS(MonitorOverride, HB_F(resource, Bytes{kWordBytes}), HB_F(interval), HB_F(position))
};

struct Monitoring {           // `monitor`, `restarts`
    Duration interval = 10s;  // zero: nothing is monitored
    std::vector<MonitorOverride> overrides;
    unsigned restarts =
        3;  // in place, of one resource, within restart_window; then its group moves
    Duration restart_window = 10min;
    HB_FIELDS(Monitoring, HB_F_AS(interval, monitor),
              HB_F_AS(overrides, monitor_overrides, Most{kFileLines}), HB_F(restarts),
              HB_F(restart_window, Deadtime{}))
};

// How long one call of an agent may take.
struct CallTimes {
    Duration start = 60s;
    Duration stop = 60s;
    Duration status = 20s;
    bool operator==(const CallTimes&) const = default;
};

enum class CallKind : std::uint8_t { kStart = 1, kStop, kStatus };
HB_VALUES(CallKind, kStart, kStatus)

struct CallTimeOverride {  // `agent_timeout KIND TIME [RESOURCE...]`
    CallKind kind{};
    std::string resource;  // as of MonitorOverride; empty: all
    Duration time{};
    Position position;
    HB_FIELDS(CallTimeOverride, HB_F(kind), HB_F(resource, Bytes{kWordBytes}),
              HB_F(time, Deadtime{}), HB_F(position))
};

struct NamedResource {     // `provider_address RESOURCE...`
    std::string resource;  // as of MonitorOverride
    Position position;
    HB_FIELDS(NamedResource, HB_F(resource, Bytes{kWordBytes}), HB_F(position))
};

// `failback_window`: when groups may go back by themselves, by the wall clock of the node that
// decides. From the first minute to before the last; over midnight if that is the earlier one.
struct FailbackWindow {
    unsigned from = 0;  // minute of the day
    unsigned to = 0;
    HB_FIELDS(FailbackWindow, HB_F(from, Within{0, 24 * 60 - 1}), HB_F(to, Within{0, 24 * 60 - 1}))
    [[nodiscard]] bool contains(unsigned minute) const {
        return from < to ? minute >= from && minute < to : minute >= from || minute < to;
    }
};

// ---- fencing (docs/guide/fencing.md)

struct FenceTarget {
    NodeId node{};
    std::string plug;  // what the device calls it: outlet, virtual machine; empty: it has one only
    HB_FIELDS(FenceTarget, HB_F(node), HB_F(plug, Bytes{kWordBytes}))
};

// One device that switches nodes off: a `stonith_host` line, or a line of the file of `stonith`.
struct FenceDevice {
    std::string type;            // as written: "external/ipmi", "fence_ipmilan", "meatware"
    std::string agent;           // the program: "fence_ipmilan", or a path; empty: a human confirms
    std::optional<NodeId> from;  // the only node that uses it; none: every node
    std::vector<FenceTarget> targets;  // by rank
    unsigned level = 1;                // levels are tried from the lowest on
    Duration delay{};                  // waited before its targets are switched off
    // Parameters of the agent, among them passwords: only hb-fence gets them.
    std::vector<std::pair<std::string, std::string>> parameters;
    Position position;
    HB_FIELDS(FenceDevice, HB_F(type, Bytes{kWordBytes}), HB_F(agent, Bytes{kWordBytes}),
              HB_F(from), HB_F(targets, Most{limits::kNodes}), HB_F(level), HB_F(delay),
              HB_F(parameters, Most{kFileLines}, Bytes{kWordBytes}, Bytes{kWordBytes}),
              HB_F(position))
    [[nodiscard]] bool is_human() const { return agent.empty(); }
    [[nodiscard]] const FenceTarget* find(NodeId node) const {
        for (const FenceTarget& t : targets)
            if (t.node == node) return &t;
        return nullptr;
    }
    // May `self` switch `node` off with it?
    [[nodiscard]] bool serves(NodeId self, NodeId node) const {
        return self != node && (!from || *from == self) && find(node) != nullptr;
    }
};

enum class FenceAction : std::uint8_t { kOff = 1, kReboot };
HB_VALUES(FenceAction, kOff, kReboot)

struct Fencing {
    std::vector<FenceDevice> devices;  // in file order
    FenceAction action = FenceAction::kOff;
    Duration timeout = 60s;  // of one call of an agent
    Duration check = 1h;     // between two checks of a device; zero: none
    Duration delay = 5s;     // two nodes that may shoot each other: the second one waits
    HB_FIELDS(Fencing, HB_F(devices, Most{limits::kFenceDevices}), HB_F(action),
              HB_F(timeout, Deadtime{}), HB_F(check), HB_F(delay))
    [[nodiscard]] bool covers(NodeId self, NodeId node) const {
        for (const FenceDevice& d : devices)
            if (d.serves(self, node)) return true;
        return false;
    }
    // Names what one device says about one node, for as long as its line keeps the type, the level
    // and the plug. The other parameters do not count, because only hb-fence knows them.
    [[nodiscard]] std::uint64_t mark_of(std::size_t device, NodeId node,
                                        const std::string& node_name) const;
    // Has `self` any device at all?
    [[nodiscard]] bool is_used_by(NodeId self) const {
        for (const FenceDevice& d : devices)
            for (const FenceTarget& t : d.targets)
                if (d.serves(self, t.node)) return true;
        return false;
    }
};

struct NotifyLine {       // `notify [USER] PROGRAM [ARGUMENT...]`
    std::string user;     // empty: hacluster
    std::string command;  // as written (command_words.hpp); begins with an absolute path
    Position position;
    std::map<std::string, std::string> secrets = {};  // of each ${file:PATH}, by its path
    HB_FIELDS(NotifyLine, HB_F(user, Bytes{kWordBytes}), HB_F(command, Bytes{kWordBytes}),
              HB_F(position), HB_F(secrets, Most{kFileLines}, Bytes{kWordBytes}, Bytes{kWordBytes}))
};

struct StatusPage {  // `status_page ADDRESS:PORT`
    std::string at;
    Position position;
    HB_FIELDS(StatusPage, HB_F(at, Name{kWordBytes}), HB_F(position))
};

struct WitnessHost {  // `witness HOST [PORT]`
    std::string host;
    std::uint16_t port = 9694;
    Position position;
    HB_FIELDS(WitnessHost, HB_F(host, Name{kWordBytes}), HB_F(port), HB_F(position))
};

enum class CheckKind : std::uint8_t {
    kTcp = 1,
    kHttp,
    kFile,
    kProcess,
    kScript,
    kNagios,
    kDns,
    kHttps,
    kUnit,
    kService
};
HB_VALUES(CheckKind, kTcp, kService)

// How a `service` check tests its port.
enum class PortProbe : std::uint8_t {
    kConnect = 0,  // it connects each time
    kQueue,        // it connects only while clients are waiting to be accepted
    kListen,       // it connects only while systemd is silent
    kDns           // it sends a DNS query
};
HB_VALUES(PortProbe, kConnect, kDns)

struct StatusRange {  // HTTP status codes, both ends included
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    HB_FIELDS(StatusRange, HB_F(from), HB_F(to))
};

// `health GROUPS [OPTION=VALUE...] KIND TARGET`: a check on every node, all the time, or on the
// owner of one group. `target` and `word` keep their quotes (command_words.hpp).
struct HealthCheck {
    std::vector<std::string> groups;  // as written, by any name; empty: all
    CheckKind kind{};
    std::string target;       // "127.0.0.1:80", a URL, a path, the name of a process, a command, a
                              // server and a name, a unit
    std::string word;         // kHttp, kHttps: the body has it
    std::string host;         // ... and of which name it is asked; empty: the URL's address
    bool unverified = false;  // kHttps: any certificate will do
    std::string user;         // that makes it; empty: hacluster
    Duration delay{};         // for so long after the suite's start a failure says nothing
    Duration interval = 1s;   // from the begin of one to that of the next
    Duration timeout = 1s;    // not longer
    std::uint32_t fall = 3;   // so many failures in a row count as one
    std::uint32_t rise = 2;   // ... and so many successes end that
    Position position;
    std::string name = {};                      // for people; empty: it is shown by its target
    std::vector<std::string> environment = {};  // of a program: NAME=VALUE, as written
    std::map<std::string, std::string> secrets = {};  // of each ${file:PATH}, by its path
    bool on_owner = false;  // it is made where its group runs, and fails like a monitor
    std::vector<StatusRange> statuses = {};  // kHttp, kHttps: accepted codes; empty: 200 to 399
    std::string proxy = {};                  // kHttp, kHttps: a URL with an address; empty: none
    PortProbe probe = PortProbe::kConnect;         // kService
    [[nodiscard]] bool asks_http() const {
        return kind == CheckKind::kHttp || kind == CheckKind::kHttps;
    }
    [[nodiscard]] bool runs_program() const {
        return kind == CheckKind::kScript || kind == CheckKind::kNagios;
    }
    HB_FIELDS(HealthCheck, HB_F(groups, Most{kFileLines}, Bytes{kWordBytes}), HB_F(kind),
              HB_F(target, Bytes{kWordBytes}), HB_F(word, Bytes{kWordBytes}),
              HB_F(host, Bytes{kWordBytes}), HB_F(unverified), HB_F(user, Bytes{kWordBytes}),
              HB_F(delay), HB_F(interval, Deadtime{}), HB_F(timeout, Deadtime{}),
              HB_F(fall, Given{}), HB_F(rise, Given{}), HB_F(position),
              HB_F(name, Bytes{kWordBytes}), HB_F(environment, Most{kFileLines}, Bytes{kWordBytes}),
              HB_F(secrets, Most{kFileLines}, Bytes{kWordBytes}, Bytes{kWordBytes}), HB_F(on_owner),
              HB_F(statuses, Most{kFileLines}), HB_F(proxy, Bytes{kWordBytes}), HB_F(probe))
};

// For people, without anything that may be a secret: its name, or "tcp 127.0.0.1:80".
[[nodiscard]] std::string to_string(const HealthCheck& check);
// All of it, as it follows `health` in ha.cf.
[[nodiscard]] std::string line_of(const HealthCheck& check);
// A fingerprint. A line with other times, counts or names still asks the same, and its verdict
// still holds.
[[nodiscard]] std::uint64_t question_of(HealthCheck check);
// The line as advice for people: with `health`, without defaults and possible secrets.
[[nodiscard]] std::string suggested_line(const HealthCheck& check);

// `files GROUP PATH... [OPTION=VALUE...]`: files of a service that all nodes keep equal.
struct FilesLine {
    std::string group;                    // as written, by any name
    std::vector<std::string> paths = {};  // absolute and normal
    // Patterns for a whole path or, without a slash, for a name.
    std::vector<std::string> exceptions = {};
    std::string user = {};    // who reads, writes and tests the files; empty: root
    std::string test = {};    // for a shell
    std::string reload = {};  // for a shell, or the name of a unit
    bool reloads_everywhere = false;
    bool is_automatic = false;
    Position position = {};
    // Where a driver adds lines of its own: paths or, without a slash, patterns for a name.
    std::vector<std::string> driver_files = {};
    HB_FIELDS(FilesLine, HB_F(group, Bytes{kWordBytes}),
              HB_F(paths, Most{kFileLines}, Bytes{kWordBytes}),
              HB_F(exceptions, Most{kFileLines}, Bytes{kWordBytes}), HB_F(user, Bytes{kWordBytes}),
              HB_F(test, Bytes{kWordBytes}), HB_F(reload, Bytes{kWordBytes}),
              HB_F(reloads_everywhere), HB_F(is_automatic), HB_F(position),
              HB_F(driver_files, Most{kFileLines}, Bytes{kWordBytes}))
};

struct Settings {
    std::vector<std::string> nodes;  // by rank, lower case
    Duration keepalive = 1s;
    Duration warntime = 15s;
    Duration deadtime = 30s;
    Duration initdead = 30s;
    Duration deadping = 30s;
    std::uint16_t udpport = 694;
    std::vector<Medium> media;  // by LinkId
    AutoFailback auto_failback = AutoFailback::kLegacy;
    std::vector<std::string> failing_back;  // groups that this line names, as written; empty: all
    std::vector<RespawnLine> respawn;
    std::vector<NotifyLine> notify;
    std::vector<HealthCheck> health;  // in file order
    std::vector<FilesLine> files;     // in file order
    std::vector<StatusPage> status_pages;
    std::vector<PingNode> pings;
    bool isolation_stop = true;  // with ping nodes: an isolated node lets go (L3)
    // What a node rests on when another falls silent (G5, G7, L2, L4).
    std::optional<bool> quorum;      // as written; none: as the number of nodes says
    Duration handover{};             // T: takers wait this much longer
    Duration sick_timeout{30s};      // H3
    Duration failback_delay{60s};    // H8
    bool learn_ports = true;         // H7
    bool wake_clients = true;        // K1
    Duration drain{};                // K4; zero: off
    std::vector<std::string> drained;  // groups that the `drain` line names, as written
    bool drain_reload = false;       // K7
    Duration drain_move{};           // K8; zero: as `drain`
    std::string watchdog;            // the device of this node; empty: none
    bool watchdog_evidence = false;  // every node has one: it resets a node that could not let go
    bool accept_disk_risk = false;   // shared disks and DRBD fail over without a proof
    bool reserve_disks = true;       // G19
    std::optional<WitnessHost> witness;      // of two nodes (Q1)
    std::string bgp_socket;                  // empty: the usual ones of BIRD and FRR
    std::vector<std::string> bgp_neighbors;  // whose sessions count; empty: all
    std::vector<MacAddress> gate_ignore;     // their ARP answers prove no holder (G8)
    std::string logfile;                     // empty: none
    std::string debugfile;
    std::string logfacility;         // empty: not given
    bool classic_log_lines = false;  // of log files; `syslogmsgfmt off`
    unsigned debug = 0;
    bool log_badpack = true;                 // frames that are no good: a line for each kind
    std::vector<ApiClient> apiauth;          // in file order
    bool accept_files = true;                // `hactl apply` may write this node's files
    bool realtime = true;                    // of the daemons: scheduling, locked memory
    unsigned rtprio = 1;                     // the least of theirs, 1 to kMostRtprio
    std::map<std::string, std::string> env;  // HA_<name> of scripts and clients
    Monitoring monitoring;
    std::vector<CallTimeOverride> call_times;      // in file order
    std::vector<NamedResource> provider_addresses;
    std::vector<std::string> local_data;           // paths and volumes that may stay behind
    std::vector<FailbackWindow> failback_windows;  // empty: always
    Fencing fencing;
    std::vector<Group> groups;  // in file order
    // Raw text of every directive as written, for HA_<directive> of scripts; without the lines of
    // fence devices, which have passwords, and without the arguments in `health` and `notify`
    // lines. Of a directive given
    // on several lines: the lines' texts, with a newline between them.
    std::map<std::string, std::string> raw;
    HB_FIELDS(Settings, HB_F(nodes, Most{limits::kNodes}, Name{limits::kNodeNameBytes}),
              HB_F(keepalive, Deadtime{}), HB_F(warntime, Deadtime{}), HB_F(deadtime, Deadtime{}),
              HB_F(initdead, Deadtime{}), HB_F(deadping, Deadtime{}), HB_F(udpport),
              HB_F(media, Most{limits::kMedia}), HB_F(auto_failback),
              HB_F(respawn, Most{kFileLines}), HB_F(notify, Most{kFileLines}),
              HB_F(health, Most{limits::kHealthChecks}), HB_F(status_pages, Most{kFileLines}),
              HB_F(files, Most{kFileLines}), HB_F(pings, Most{limits::kPingNodes}),
              HB_F_AS(isolation_stop, isolation_keep, Inverted{}), HB_F(quorum, YesOrNo{}),
              HB_F(handover), HB_F(sick_timeout), HB_F(failback_delay), HB_F(learn_ports),
              HB_F(wake_clients), HB_F(drain), HB_F(drain_reload), HB_F(drain_move),
              HB_F(failing_back, Most{kFileLines}, Bytes{kWordBytes}),
              HB_F(drained, Most{kFileLines}, Bytes{kWordBytes}),
              HB_F(local_data, Most{kFileLines}, Bytes{kWordBytes}),
              HB_F(provider_addresses, Most{kFileLines}), HB_F(watchdog, Bytes{kWordBytes}),
              HB_F(watchdog_evidence), HB_F(accept_disk_risk), HB_F(reserve_disks),
              HB_F(bgp_socket, Bytes{kWordBytes}),
              HB_F(bgp_neighbors, Most{kFileLines}, Bytes{kWordBytes}), HB_F(witness),
              HB_F(gate_ignore, Most{kFileLines}), HB_F(logfile, Bytes{kWordBytes}),
              HB_F(debugfile, Bytes{kWordBytes}), HB_F(logfacility, Bytes{kWordBytes}),
              HB_F(classic_log_lines), HB_F(debug), HB_F_AS(log_badpack, quiet_badpack, Inverted{}),
              HB_F(apiauth, Most{kFileLines}), HB_F_AS(accept_files, refuse_files, Inverted{}),
              HB_F_AS(realtime, no_realtime, Inverted{}), HB_F(rtprio, Within{1, kMostRtprio}),
              HB_F(env, Most{kFileLines}, Bytes{kWordBytes}, Bytes{kFileBytes}),
              HB_F(monitoring, Spread{}), HB_F(call_times, Most{kFileLines}),
              HB_F(failback_windows, Most{kFileLines}), HB_F(fencing),
              HB_F(groups, Most{limits::kGroups}),
              HB_F(raw, Most{kFileLines}, Bytes{kWordBytes}, Bytes{kFileBytes}))

    [[nodiscard]] std::optional<NodeId> find_node(std::string_view name) const;  // any letter case
    // The groups that this check is of.
    [[nodiscard]] std::vector<GroupName> groups_of(const HealthCheck& check) const;
    // Two nodes have no majority when they lose each other.
    [[nodiscard]] bool has_quorum() const { return quorum.value_or(nodes.size() >= 3); }
    [[nodiscard]] const std::string& node_name(NodeId n) const { return nodes.at(rank(n)); }
};

enum class AuthMethod : std::uint8_t {
    kCrc = 1,
    kMd5,
    kSha1,
    kHmacSha256,
    kBlake2b,
    kXchacha20Poly1305
};
HB_VALUES(AuthMethod, kCrc, kXchacha20Poly1305)

struct AuthKey {
    AuthMethod method = AuthMethod::kCrc;
    std::string key;  // as written; empty for crc
    bool operator==(const AuthKey&) const = default;
};

// authkeys. `sign_with` signs; every listed index verifies with its own key. The texts of the keys
// travel to no daemon (common/wire/frame_keys.hpp).
struct AuthKeys {
    std::uint8_t sign_with = 0;
    std::map<std::uint8_t, AuthKey> keys;
    // Of the file witness.key: shared with the witness, and no key of the nodes. Empty: none.
    std::string witness;
    bool operator==(const AuthKeys&) const = default;
};

}  // namespace hb::config
