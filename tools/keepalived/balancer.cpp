#include "tools/keepalived/balancer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

namespace hb::keepalived {

namespace {

bool begins_with_any(const Statement& statement, std::initializer_list<std::string_view> begins) {
    return std::ranges::any_of(
        begins, [&](std::string_view begin) { return statement.name().starts_with(begin); });
}

void print_statement(const Statement& statement, std::size_t depth, std::string& text) {
    const std::string indent(depth * 4, ' ');
    const bool has_quotes = statement.written.find_first_of("\"'") != std::string::npos;
    text += indent;
    // Outside of quotes these signs came from a definition, and would now begin a comment.
    for (const char c : statement.written)
        if (has_quotes || (c != '#' && c != '!'))
            text += c;
        else
            text += c == '#' ? "${_HASH}" : "${_BANG}";
    text += statement.has_braces ? " {\n" : "\n";
    for (const Statement& inner : statement.block)
        print_statement(inner, depth + 1, text);
    if (statement.has_braces) text += indent + "}\n";
}

}  // namespace

std::string balancer_conf(const Block& top, const Block& globals, Ledger& ledger) {
    const Block servers = ledger.all(top, "virtual_server");
    if (servers.empty()) return {};
    std::string text =
        "# This file only balances load; ha-suite moves the addresses. Made by 'hactl import'.\n"
        "global_defs {\n";
    for (const Statement* global : globals) {
        // The synchronization follows the state of an instance, and there is none.
        const bool is_its_own =
            !global->name().starts_with("lvs_sync_daemon") &&
            begins_with_any(*global, {"lvs_", "checker_", "nftables_ipvs", "smtp_alert_checker",
                                      "no_checker_emails", "rs_init_notifies", "startup_script",
                                      "shutdown_script", "enable_snmp_checker"});
        const bool is_shared = begins_with_any(
            *global, {"notification_email", "smtp_", "router_id", "script_user", "notify_fifo",
                      "enable_script_security", "enable_traps", "snmp_socket", "umask"});
        if (is_its_own) ledger.take_with_block(*global);
        if (is_its_own || is_shared) print_statement(*global, 1, text);
    }
    text += "}\n";
    for (const Statement* statement : top) {
        const bool is_its_own =
            begins_with_any(*statement, {"virtual_server", "SSL", "net_namespace_ipvs"});
        if (is_its_own) ledger.take_with_block(*statement);
        if (is_its_own || begins_with_any(*statement, {"track_file", "bfd_instance"}))
            print_statement(*statement, 0, text += '\n');
    }
    for (const Statement* server : servers)
        ledger.remarks().warning(
            server->at,
            fmt::format("virtual_server blocks are not converted, so keep running keepalived for "
                        "load balancing. Use the new {} that the import writes next to ha.cf",
                        kBalancerFile));
    return text;
}

}  // namespace hb::keepalived
