// The meaning of one host's keepalived.conf, already in the suite's words. The files of all hosts
// are read in the same way, and then compared (groups.hpp). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/keepalived/import.hpp"
#include "tools/keepalived/ledger.hpp"

namespace hb::keepalived {

inline constexpr double kDefaultPriority = 100;

[[nodiscard]] std::string time_of(double seconds);  // "1s", as ha.cf has it

struct Placed {
    std::string text;
    config::Position at;
};

struct Resource {
    std::string word;       // of haresources
    std::string identity;   // haresources takes it only once: an address, or the whole word
    std::string interface;  // of an address
    config::Position at;
    bool is_address = false;
};

struct Check {
    std::string text;  // of a `health` line, behind the groups; empty: it needs no line
    config::Position at;
    double weight = 0;
    bool is_left_out = false;  // its line is a comment
    bool adds_weight = false;  // keepalived adds the weight to the priority while the check passes
};

struct Script {
    std::string state;  // as hb-role calls it
    std::string user;
    std::string command;  // quoted for ha.cf
    bool operator==(const Script&) const = default;
};

struct Instance {
    std::string name;
    config::Position at;
    std::string router_id;
    bool is_v6 = false;  // IPv4 and IPv6 have routers of their own, also with one number
    std::string interface;
    double priority = kDefaultPriority;
    bool is_master = false;
    bool preempts = true;
    std::optional<config::Position> preempt_delay;
    double deadtime = 0;
    std::string own_address;    // for unicast; may be unknown
    std::vector<Placed> peers;  // empty: multicast
};

// A sync group, or an instance that is in none: a line of haresources.
struct Line {
    std::string name;
    config::Position at;
    std::vector<Instance> instances;  // at least one
    std::vector<Resource> resources;
    std::vector<Check> checks;
    std::vector<Script> scripts;
};

struct Router {
    std::vector<Line> lines;
    std::vector<Placed> recipients;        // of mail
    std::vector<config::Position> alerts;  // the smtp_alert lines that ask for it
    std::string balancer;                  // balancer.hpp
};
[[nodiscard]] Router read_router(const ConfTree& conf, const Site& site, Ledger& ledger);

}  // namespace hb::keepalived
