// What was done in a history and what was seen from outside: by the kernels, in the services' own
// records, in exit codes and in `hactl status --json`. Plain values, for the judges and the story.
// All times count from the beginning of the history.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/kinds.hpp"

namespace hb::chaos {

struct Span {
    Time from{};
    Time until = kNever;

    [[nodiscard]] bool meets(Span other) const {
        return from <= other.until && other.from <= until;
    }
};

// A step as it was carried out: from just before its beginning until its repair.
struct Act {
    Step step;
    Span span;
    bool has_struck = true;  // it met a running suite, and what it is meant to break
};

// A node had the service or the address of a group. A service counts from the beginning of its
// start to the end of its stop.
struct Run {
    std::string group;
    bool is_address = false;
    unsigned node = 0;
    Span span;
    Time stop_began = kNever;  // never: it still runs, died, or lost power
};

// A node kept the address on an interface of its own, for the connections that it had.
struct Drain {
    unsigned node = 0;
    Span span;
};

// A client's connection, from its first answer until a reset, or until a question that got none.
struct Breakage {
    unsigned node = 0;
    Span span;
};

// A node has sent an alert of an outage, or its status has said that a group runs twice.
struct Alarm {
    enum class Kind { kOutage, kRunsTwice };

    Time at{};
    unsigned node = 0;
    Kind kind = Kind::kOutage;

    [[nodiscard]] std::string told() const {
        return "node" + std::to_string(node) +
               (kind == Kind::kOutage ? " reports an outage" : " says that a group runs twice");
    }
};

// These nodes all answered one ARP request for the address.
struct Chorus {
    Time at{};
    std::set<unsigned> nodes;
};

// A commit, from its sending until its acknowledgement.
struct Commit {
    long number = 0;
    unsigned node = 0;
    std::string promotion;  // differs each time that a node has become the primary
    Span span;
};
using Numbers = std::set<long>;  // of commits

// A slow recovery or checkpoint, for as long as it advanced.
struct Work {
    unsigned node = 0;
    bool is_recovery = false;
    Span span;
    bool was_killed = false;
};

// A fault or an admin, and not the suite, has done away with a copy of the data.
struct Erasure {
    Time at{};
    Numbers erased;
    std::vector<Numbers> left;  // what each remaining copy had then
};

// Where the commits are when a round has come to rest.
struct Audit {
    Time at{};
    Numbers served;
    std::map<unsigned, Numbers> in_sync;  // in the files of the copies that are said to be
    Numbers rewound;                      // in the WAL that rewinds have kept
    std::set<unsigned> filled_mount_points;
    Numbers kept;  // in the newer data that restores have put aside
};

// A host lost its power by the order of a node, or was reset by its watchdog.
struct Outage {
    unsigned node = 0;
    unsigned by = 0;  // 0: the watchdog
    Time asked{};
    Time at{};
};

// A fence device said "off" of a host that had power.
struct Lie {
    unsigned node = 0;
    Time at{};
};

// Another node mounted the shared disk while the owner had it. The history ends with that.
struct SecondMount {
    unsigned owner = 0;
    Time at{};
};

// The writes to the shared disk when a round has come to rest.
struct Writes {
    std::set<std::string> acknowledged;
    std::set<std::string> found;
};

struct Command {
    Step step;             // the one that it belongs to
    bool is_undo = false;  // or a remedy: it claims nothing
    unsigned node = 0;
    std::string words;
    Span span;  // until its end was seen
    std::optional<int> exit_code;
    bool keys_agree = true;   // on the disks of all nodes, at its end
    bool is_tidying = false;  // it was given after the round, and is in no plan
    std::optional<Erasure> gives_up;
    bool runs_installed = true;  // each hb-master is the installed one, at its end
};

// What a node says of the copies of the data.
struct DataLook {
    unsigned primary = 0;  // 0: none
    std::set<unsigned> in_sync;
    std::set<unsigned> need_admin;
    bool all_follow = true;  // each other copy is good, and a replica
};

// A command that the remedy of a problem names.
struct Advice {
    std::string words;  // the arguments of hactl
    unsigned node = 0;  // 0: the remedy leaves that to the admin
};

// One answer of `hactl status --json`.
struct Look {
    unsigned node = 0;
    Span span;
    bool answered = false;
    unsigned members = 0;
    bool witness_counts = false;
    std::map<std::string, unsigned> running;  // groups that are said to run, and where
    std::set<std::string> maintained;
    std::set<std::string> problems;
    unsigned configured = 0;           // nodes
    std::optional<unsigned> next_hop;  // of the routed address at the router, at that time
    std::optional<DataLook> data;
    std::set<std::string> stopped;  // by an admin
    bool is_due = true;  // the suite runs there, and the lab is not stopping or freezing it
    std::vector<Advice> advice = {};
    std::set<std::string> clients = {};   // that the node's kernel has connections with
    std::set<std::string> unserved = {};  // groups that are said to be of no use to clients
};

// The whole cluster at one time.
struct Scene {
    std::vector<Look> looks;                              // one for each node of the cluster
    std::map<std::string, std::set<unsigned>> services;   // by group: the nodes that have it
    std::map<std::string, std::set<unsigned>> addresses;  // the same
    bool keys_agree = true;
    bool witness_is_due = false;  // there is one, and it was never lost
    std::set<unsigned> without_last_edit;
    std::vector<std::string> unfinished;  // commands that the admin has not got through
    bool writes_wait = false;  // no write gets through to the database or to the shared disk
    std::set<unsigned> with_other_site;  // their files of kFilesGroup are not as last edited
    std::set<unsigned> draining = {};    // they have the address or a rule of a drain
};

// A daemon, or hb-master, at one time.
struct Sighting {
    Time at{};
    unsigned node = 0;
    unsigned start = 0;  // of the suite on that node, from 1
    std::string name;
    int pid = 0;
    std::int64_t descriptors = 0;
    std::int64_t kilobytes = 0;
    std::uint64_t generation = 0;  // on its node's disk; it rises when the suite restarts itself
};

// A program that the lab had started has ended, and not in the way that the lab had asked for.
struct Death {
    Time at{};
    std::string who;
    int exit_code = 0;
};

struct Round {
    Span span;                    // until the cluster was at rest, or the wait for that was over
    bool witness_counts = false;  // at its beginning
    Scene last;
    std::vector<Sighting> at_rest;  // each with the least figures that were seen at its end
    std::optional<Audit> audit;
    Time backed_up{};  // its latest backups have all that was acknowledged by then
    std::optional<Writes> writes = {};
};

struct Record {
    Profile profile;
    bool auto_failback = true;
    std::vector<Round> rounds;  // the first one is the start of the cluster, and has no steps
    std::vector<Act> acts;
    std::vector<Run> runs;
    std::vector<Command> commands;
    std::vector<Look> looks;
    std::vector<Sighting> sightings;
    std::vector<Death> deaths;
    std::vector<Span> stalls;  // in which the machine did not run a small program in time
    std::vector<Commit> commits;
    std::vector<Erasure> erasures;
    std::vector<Work> works;
    std::vector<Span> drops;  // of the large table, from the first try until the acknowledgement
    std::vector<Outage> outages;
    std::vector<Lie> lies;
    std::vector<Drain> drains;
    std::vector<Chorus> choruses;
    std::vector<Breakage> breakages;
    std::vector<Alarm> alarms;
    std::optional<SecondMount> second_mount;
};

}  // namespace hb::chaos
