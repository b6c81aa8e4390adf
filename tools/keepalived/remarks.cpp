#include "tools/keepalived/remarks.hpp"

#include <fmt/format.h>

#include <map>

namespace hb::keepalived {

namespace {

using Texts = std::map<std::string_view, std::string_view>;

// They have their place in the new files, or there is nothing for them to do.
constexpr std::string_view kRead[] = {"accept",
                                      "advert_int",
                                      "check_unicast_src",
                                      "debug",
                                      "down_timer_adverts",
                                      "fall",
                                      "file",
                                      "global_tracking",
                                      "group",
                                      "higher_prio_send_advert",
                                      "init_fail",
                                      "init_file",
                                      "interface",
                                      "interval",
                                      "lower_prio_no_advert",
                                      "mcast_src_ip",
                                      "native_ipv6",
                                      "nopreempt",
                                      "notify",
                                      "notify_backup",
                                      "notify_fault",
                                      "notify_master",
                                      "notify_stop",
                                      "preempt",
                                      "preempt_delay",
                                      "priority",
                                      "process",
                                      "promote_secondaries",
                                      "rise",
                                      "script",
                                      "skip_check_adv_addr",
                                      "state",
                                      "strict_mode",
                                      "timeout",
                                      "track_file",
                                      "track_interface",
                                      "track_process",
                                      "track_script",
                                      "unicast_peer",
                                      "unicast_src_ip",
                                      "unicast_ttl",
                                      "user",
                                      "version",
                                      "virtual_ipaddress",
                                      "virtual_ipaddress_excluded",
                                      "virtual_router_id",
                                      "virtual_routes",
                                      "virtual_rules",
                                      "weight"};

const Texts& other_form() {
    constexpr std::string_view kOnInterface =
        "addresses are on the interface itself; clients learn of a move by gratuitous ARP";
    static const Texts kAll = {
        {"authentication", "heartbeats are signed with the key in authkeys"},
        {"use_vmac", kOnInterface},
        {"use_ipvlan", kOnInterface},
        {"smtp_alert",
         "'notify /usr/lib/ha-suite/hb-message mail ADDRESS' in ha.cf sends mails of what moves"},
        {"dont_track_primary", "a group always leaves a node whose interface has no carrier"},
    };
    return kAll;
}

const Texts& without_counterpart() {
    constexpr std::string_view kBalancing =
        "keep keepalived for load balancing alone, or use ldirectord";
    constexpr std::string_view kOfHost = "it belongs to the network configuration of the host";
    constexpr std::string_view kAtOnce = "a process counts as it is at each check; see 'fall'";
    static const Texts kAll = {
        {"notify_master_rx_lower_pri", "no second node takes a group that runs"},
        {"notify_deleted", "a group that is taken out of haresources is FAULT"},
        {"track_bfd", "heartbeats find a dead peer as fast: see deadtime"},
        {"quorum", "one process of that name is enough"},
        {"quorum_max", "one process of that name is enough"},
        {"delay", kAtOnce},
        {"fork_delay", kAtOnce},
        {"terminate_delay", kAtOnce},
        {"full_command", "the name of the process alone counts"},
        {"param_match", "the name of the process alone counts"},
        {"virtual_server", kBalancing},
        {"virtual_server_group", kBalancing},
        {"static_ipaddress", kOfHost},
        {"static_routes", kOfHost},
        {"static_rules", kOfHost},
    };
    return kAll;
}

}  // namespace

void Remarks::keyword(const Statement& statement) {
    const std::string_view name = statement.name();
    static const std::set<std::string_view> kKnown(std::begin(kRead), std::end(kRead));
    const bool is_default = name == "quorum" && statement.rest() == "1";
    if (kKnown.contains(name) || name.starts_with("garp_") || is_default) return;
    const auto changed = other_form().find(name);
    const auto lost = without_counterpart().find(name);
    // Several have become one thing, which is said of the first.
    const bool is_news =
        changed != other_form().end() && said_.insert(std::string(changed->second)).second;
    if (is_news) note(statement.at, fmt::format("{}: {}", name, changed->second));
    if (changed != other_form().end()) return;
    if (lost != without_counterpart().end())
        warning(statement.at, fmt::format("{} has no counterpart: {}", name, lost->second));
    else
        warning(statement.at, fmt::format("{} is not known here, and left out", name));
}

void Remarks::global_keyword(const Statement& statement) {
    const std::string_view name = statement.name();
    if (name.ends_with("notify_fifo"))
        note(statement.at,
             fmt::format("{}: the program of a 'notify' line in ha.cf is told every event", name));
    if (name.starts_with("enable_snmp") || name == "enable_dbus")
        note(statement.at, fmt::format("{}: see 'status_page' in ha.cf", name));
}

}  // namespace hb::keepalived
