#include "tools/keepalived/keywords.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace hb::keepalived {

namespace {

// Keywords are separated by blanks. One that ends with '*' stands for all that begin so.
bool is_among(std::string_view name, std::string_view keywords) {
    while (!keywords.empty()) {
        const std::string_view keyword = keywords.substr(0, keywords.find(' '));
        if (keyword.ends_with('*') ? name.starts_with(keyword.substr(0, keyword.size() - 1))
                                   : name == keyword)
            return true;
        keywords.remove_prefix(std::min(keyword.size() + 1, keywords.size()));
    }
    return false;
}

// These set up keepalived's process or the packets of VRRP, and no client can tell that they are
// gone.
constexpr std::string_view kOwnSwitches =
    "check_unicast_src vrrp_check_unicast_src global_tracking native_ipv6 vmac_xmit_base "
    "unicast_fault_no_peer process_names use_pid_dir log_unknown_vrids vrrp_no_swap "
    "checker_no_swap bfd_no_swap nftables_counters nftables_ifindex disable_local_igmp";
constexpr std::string_view kOwnValues =
    "router_id lvs_id debug version vrrp_version mcast_src_ip mcast_dst_ip vrrp_mcast_group4 "
    "vrrp_mcast_group6 unicast_ttl higher_prio_send_advert vrrp_higher_prio_send_advert "
    "lower_prio_no_advert vrrp_lower_prio_no_advert skip_check_adv_addr vrrp_skip_check_adv_addr "
    "old_unicast_checksum max_auto_priority min_auto_priority_delay vrrp_priority vrrp_rt_priority "
    "vrrp_rlimit_rttime vrrp_netlink_* vrrp_rx_bufs_* process_monitor_rcv_bufs* kernel_rx_buf_size "
    "process_name vrrp_process_name instance child_wait_time include_check dynamic_interfaces "
    "vrrp_iptables nftables nftables_priority reload_* tmp_config_directory config_save_dir";

struct Reason {
    std::string_view keywords;
    Severity severity;
    std::string_view text;
};
constexpr auto kNote = Severity::kNote;
constexpr auto kWarning = Severity::kWarning;
constexpr auto kReasons = std::to_array<Reason>({
    {"garp_master_refresh* vrrp_garp_master_refresh* garp_extra_if vrrp_garp_extra_if", kWarning,
     "ha-suite sends gratuitous ARP several times after an address has moved, but does not repeat "
     "it periodically"},
    {"garp_* vrrp_garp_* gna_interval vrrp_gna_interval vrrp_min_garp", kNote,
     "ha-suite sends gratuitous ARP on a fixed schedule after an address has moved"},
    {"use_vmac* use_ipvlan vmac_prefix vmac_addr_prefix", kWarning,
     "ha-suite uses no virtual interface, so the MAC address changes when a floating address "
     "moves"},
    {"accept", kNote, "the node that holds a floating address always accepts packets for it"},
    {"no_accept", kWarning, "the node that holds a floating address always accepts packets for it"},
    {"vrrp_strict strict_mode", kNote,
     "ha-suite does not use VRRP. The node that holds a floating address always accepts packets "
     "for it"},
    {"promote_secondaries", kNote,
     "the sysctl net.ipv4.conf.all.promote_secondaries has the same effect, on all interfaces"},
    {"notification_email_from smtp_server smtp_helo_name smtp_connect_timeout", kNote,
     "ha-suite sends mail with this host's sendmail command"},
    {"no_email_faults", kWarning, "ha-suite sends mail about all problems"},
    {"enable_script_security", kNote,
     "if a script runs as root, make sure that no other user can edit it"},
    {"init_fail", kNote,
     "ha-suite moves a group to a node only after the group's checks have passed on that node"},
    {"sync_group_tracking_weight", kNote, "ha-suite does not support weights"},
    {"vrrp_startup_delay", kNote,
     "to set how long a starting node waits for its peers, use 'initdead' in ha.cf"},
    {"linkbeat_*", kWarning,
     "ha-suite does not poll interfaces. It reacts as soon as the kernel reports a link going up "
     "or down"},
    {"notify_fifo* vrrp_notify_fifo* fifo_write_vrrp_states_on_reload", kWarning,
     "use a 'notify' line in ha.cf to pass every event to a program as JSON"},
    {"notify_priority_changes vrrp_notify_priority_changes", kWarning,
     "ha-suite does not give priorities to nodes"},
    {"enable_snmp* enable_traps snmp_socket enable_dbus dbus_service_name", kWarning,
     "to monitor ha-suite, use the 'status_page' directive in ha.cf"},
    {"startup_script* shutdown_script*", kWarning,
     "use ExecStartPre= and ExecStopPost= in a systemd drop-in file for ha-suite.service"},
    {"net_namespace* namespace_with_ipsets vrf", kWarning,
     "ha-suite uses the network namespace in which it is started"},
    {"notify_master_rx_lower_pri", kWarning,
     "in ha-suite, a node does not start a group that is already running on another node"},
    {"notify_deleted", kWarning,
     "when you remove a group from haresources, your notify scripts receive the state FAULT"},
    {"track_bfd bfd_instance", kWarning,
     "to detect a dead peer as fast as BFD does, lower 'deadtime' in ha.cf"},
    {"track_src_ip", kWarning, "write a health check instead"},
    {"quorum quorum_max", kWarning, "the check passes if at least one matching process is running"},
    {"delay fork_delay terminate_delay", kWarning,
     "to let the process be missing for a short time, raise 'fall' in the check's 'health' line in "
     "ha.cf"},
    {"full_command param_match", kWarning,
     "ha-suite matches only the name of the process, not its arguments"},
    {"init_file", kWarning,
     "ha-suite does not create the file. If the file is missing, its value is taken to be 0"},
    {"lvs_sync_daemon*", kWarning,
     "run 'ipvsadm --start-daemon' on each node to start both IPVS sync daemons (master and "
     "backup)"},
    {"static_ipaddress static_routes static_rules track_group", kWarning,
     "move these settings to the host's own network configuration"},
});

void report_statement(const Statement& statement, Ledger& ledger) {
    const auto* const reason = std::ranges::find_if(
        kReasons, [&](const Reason& one) { return is_among(statement.name(), one.keywords); });
    if (reason == kReasons.end())
        ledger.leave_out(statement, kWarning,
                         "is left out, because the import does not recognise it");
    else
        ledger.leave_out(statement, reason->severity,
                         fmt::format("is not imported; {}", reason->text));
}

void report_block(const std::vector<Statement>& block, Ledger& ledger) {
    for (const Statement& statement : block) {
        if (!ledger.is_taken(statement, 0)) {
            const bool has_value = is_among(statement.name(), kOwnValues);
            if (!has_value && !is_among(statement.name(), kOwnSwitches)) {
                report_statement(statement, ledger);
                continue;
            }
            ledger.word(statement, 0);
            if (has_value) ledger.word(statement, 1);
            ledger.remarks().note(
                statement.at,
                fmt::format(
                    "'{}' is not needed: it affects only keepalived's own process or packets",
                    statement.written));
        }
        std::vector<std::string> rest;
        for (std::size_t i = 1; i < statement.words.size(); ++i)
            if (!ledger.is_taken(statement, i)) rest.push_back(statement.words[i]);
        if (!rest.empty())
            ledger.remarks().warning(statement.at,
                                     fmt::format("the extra text '{}' after '{}' is ignored",
                                                 fmt::join(rest, " "), statement.name()));
        report_block(statement.block, ledger);
    }
}

}  // namespace

void report_rest(const ConfTree& conf, Ledger& ledger) {
    report_block(conf.statements, ledger);
}

}  // namespace hb::keepalived
