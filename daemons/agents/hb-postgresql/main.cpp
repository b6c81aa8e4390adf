// hb-postgresql, the built-in driver for PostgreSQL (docs/interfaces/drivers.md).
#include <arpa/inet.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iostream>

#include "common/base/text.hpp"
#include "common/base/version_option.hpp"
#include "daemons/agents/hb-postgresql/config_check.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/exposure.hpp"
#include "daemons/agents/hb-postgresql/installation.hpp"
#include "daemons/agents/hb-postgresql/kept_data.hpp"
#include "daemons/agents/hb-postgresql/monitor.hpp"
#include "daemons/agents/hb-postgresql/preparation.hpp"
#include "daemons/agents/hb-postgresql/primary.hpp"
#include "daemons/agents/hb-postgresql/rejoin.hpp"
#include "daemons/agents/hb-postgresql/release.hpp"
#include "daemons/agents/hb-postgresql/replica.hpp"
#include "daemons/agents/hb-postgresql/restore.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"
#include "daemons/agents/hb-postgresql/server_proof.hpp"
#include "daemons/agents/hb-postgresql/stamp.hpp"
#include "daemons/agents/hb-postgresql/status.hpp"
#include "daemons/agents/hb-postgresql/upkeep.hpp"

namespace hb::postgresql {
namespace {

constexpr const char* kUsage =
    "usage: hb-postgresql ACTION INSTANCE [ARGUMENT]... The actions are status, check, promote "
    "TOKEN "
    "NAME, wait NAME, probe, demote clean|now, follow [HOST NAME], stop, rejoin HOST [full], "
    "discard, stamp OLD NEW [POSITION], prepare, restart, tend, test and reload. INSTANCE is a "
    "cluster name "
    "(such as 15/main) or a data "
    "directory. HOST is the "
    "primary's address. NAME identifies the replica, and TOKEN identifies the promotion. Both have "
    "up to 63 lower-case letters, digits and underscores";

struct Call {
    std::string action;
    std::string instance;
    Words arguments;
    Options options;
    std::string unknown_option;
};

// These actions have no arguments, and make their own checks of the data.
struct PlainAction {
    std::string_view name;
    void (*run)(const Instance&);
};
constexpr auto kPlainActions = std::to_array<PlainAction>({{"restart", restart_primary},
                                                           {"prepare", prepare_stop},
                                                           {"test", test_configuration},
                                                           {"reload", reload_configuration},
                                                           {"use-restored", use_restored},
                                                           {"drop-restored", drop_restored},
                                                           {"use-tls", use_tls},
                                                           {"release", release},
                                                           {"forget", forget_suite}});

const PlainAction* plain_action(std::string_view name) {
    const auto* const found = std::ranges::find(kPlainActions, name, &PlainAction::name);
    return found == kPlainActions.end() ? nullptr : found;
}

// libpq would take a list of hosts, or the path of a socket, too.
bool is_host(std::string_view text) {
    return !text.empty() && is_plain_text(text) && text.find_first_of(",/@ ") == text.npos;
}

bool is_well_formed(const Call& call) {
    const auto& action = call.action;
    const auto& words = call.arguments;
    if (plain_action(action) != nullptr) return words.empty();
    if (action == "restore") return words.size() == 2;
    if (action == "stamp")
        return (words.size() == 2 || (words.size() == 3 && parse_data_position(words[2]))) &&
               whole_number<std::uint64_t>(words[0]) && whole_number<std::uint64_t>(words[1]);
    if (words.empty())
        return action == "status" || action == "probe" || action == "follow" || action == "stop" ||
               action == "discard" || action == "check" || action == "tend" || action == "monitor";
    if (words.size() == 1)
        return (action == "wait" && is_name(words[0])) ||
               (action == "rejoin" && is_host(words[0])) ||
               (action == "demote" && (words[0] == "clean" || words[0] == "now"));
    return words.size() == 2 && ((action == "promote" && is_name(words[0]) && is_name(words[1])) ||
                                 (action == "follow" && is_host(words[0]) && is_name(words[1])) ||
                                 (action == "rejoin" && is_host(words[0]) && words[1] == "full"));
}

// One word that is no address would make PostgreSQL refuse the whole of pg_hba.conf.
Words addresses_in(std::string_view list) {
    Words addresses;
    while (!list.empty()) {
        std::string word(take_until(list, ' '));
        in6_addr parsed{};
        if (::inet_pton(word.contains(':') ? AF_INET6 : AF_INET, word.c_str(), &parsed) == 1)
            addresses.push_back(std::move(word));
    }
    return addresses;
}

void take_environment(Call& call) {
    constexpr std::string_view kPrefix = "HA_DATA_OPTION_";
    for (char** entry = environ; *entry != nullptr; ++entry) {
        std::string_view value = *entry;
        auto name = take_until(value, '=');
        if (name == "HA_DATA_NODE") call.options.node = value;
        if (name == "HA_DATA_PEERS") call.options.peers = addresses_in(value);
        if (name == "HA_DATA_PEERS_COMPLETE") call.options.knows_all_peers = value == "yes";
        if (name == "HA_DATA_TLS") call.options.primary_has_tls = value == "yes";
        if (name == "HA_DATA_COPIES")
            call.options.copies = whole_number<unsigned>(value).value_or(0);
        if (name == "HA_DATA_DELETE_FIRST") call.options.deletes_first = value == "yes";
        if (name == "HA_DATA_PROGRESS") call.options.tells_progress = value == "yes";
        if (name == "HA_DATA_ACKNOWLEDGED")
            if (const auto position = parse_data_position(value))
                call.options.acknowledged = position->offset;
        if (!name.starts_with(kPrefix)) continue;
        name.remove_prefix(kPrefix.size());
        if (name == "bindir")
            call.options.bindir = value;
        else if (name == "port")
            call.options.port = value;
        else if (name == "user")
            call.options.user = value;
        else if (name == "upgrade")
            call.options.upgrade = value;
        else
            call.unknown_option = name;
    }
    ::clearenv();  // libpq would obey PGHOST, PGOPTIONS and many more
}

// Returns the empty text if the options are right.
std::string option_problem(const Call& call) {
    const auto& options = call.options;
    if (!call.unknown_option.empty())
        return fmt::format(
            "the driver has no option {}; the valid options are bindir, port, upgrade and user",
            call.unknown_option);
    if (!options.port.empty() && whole_number<std::uint16_t>(options.port).value_or(0) == 0)
        return fmt::format("port={} is not a number from 1 to 65535", options.port);
    if (!options.bindir.empty() && !options.bindir.starts_with('/'))
        return fmt::format("bindir={} is not an absolute path", options.bindir);
    return "";
}

std::string read_password() {
    std::string password;
    std::getline(std::cin, password);
    if (password.size() != 64 ||
        password.find_first_not_of("0123456789abcdefABCDEF") != password.npos)
        fail(
            "the first line of standard input must be a password that consists of 64 hexadecimal "
            "digits");
    return password;
}

// An admin who asks for a rebuild gives a recovery up, but cannot have meant a bare mount point.
void require_not_held(const Call& call, const Instance& instance) {
    if (call.action == "stop" || call.action == "demote") return;
    const bool rejoins = call.action == "rejoin";
    auto why = rejoins ? instance.missing_volume() : std::string();
    if (why.empty() && (!rejoins || call.arguments.size() == 1)) why = Server(instance).why_held();
    if (!why.empty()) fail("{}", why);
}

void change(const Call& call, const Instance& instance) {
    const auto& action = call.action;
    const auto& words = call.arguments;
    if (action == "promote") {
        const auto& node = call.options.node;
        if (node.empty() || !is_plain_text(node) || node.contains(' '))
            fail("the environment variable HA_DATA_NODE must contain the name of this node");
        promote(instance, words[0], words[1], read_password());
    } else if (action == "wait") {
        wait_for_replica(instance, words[0], read_password());
    } else if (action == "probe") {
        probe(instance);
    } else if (action == "demote") {
        demote(instance, words[0] == "clean" ? Stop::kClean : Stop::kNow);
    } else if (action == "stop") {
        stop_instance(instance, Stop::kClean);
    } else if (action == "stamp") {
        // If an admin has removed standby.signal, a crash would look like a start by hand.
        if (Server(instance).is_own_primary()) make_standby(instance);
        restamp(instance, whole_number<std::uint64_t>(words[0]).value(),
                {whole_number<std::uint64_t>(words[1]).value(),
                 words.size() == 3 ? parse_data_position(words[2]) : std::nullopt});
    } else if (action == "discard") {
        discard_kept_data(instance);
    } else if (words.empty()) {
        follow_nobody(instance);
    } else {
        store_password(instance, read_password());
        if (action == "follow")
            follow(instance, words[0], words[1]);
        else
            rejoin(instance, words[0], words.size() == 2);
    }
}

// The suite takes these steps on the way to a primary. Without one, nobody can delete data.
bool leads_to_primary(const Call& call) {
    return call.action == "promote" || call.action == "restart" || call.action == "stamp" ||
           (call.action == "follow" && call.arguments.empty());
}

// A lost connection says nothing, so the log of a replica that has ended is asked for the reason.
void change_or_explain(const Call& call, const Instance& instance) {
    if (leads_to_primary(call) && !Server(instance).is_primary()) draw_on_reserve(instance);
    if (const auto* const plain = plain_action(call.action)) return plain->run(instance);
    if (call.action == "tend") return tend(instance, read_password());
    if (call.action == "restore") {
        if (const auto why = instance.missing_volume(); !why.empty()) fail("{}", why);
        return recover_backup(instance, call.arguments[0], call.arguments[1]);
    }
    require_not_held(call, instance);
    try {
        change(call, instance);
    } catch (const ConnectionLost&) {
        const Server server(instance);
        if (call.action != "follow" || !wait_until(1s, [&] { return !server.find(); })) throw;
        fail("the local server has stopped. Its last error was: {}", server.complaint());
    }
}

void carry_out(Call call) {
    if (!is_well_formed(call)) fail("{}", kUsage);
    take_environment(call);
    // A mistake in an option must neither hide a running server nor keep it from being stopped.
    const bool looks =
        call.action == "status" || call.action == "check" || call.action == "monitor";
    const bool ends = call.action == "stop" || call.action == "demote";
    const auto mistake = option_problem(call);
    if (!mistake.empty() && !looks && !ends) fail("{}", mistake);
    if (!mistake.empty()) call.options.port.clear();
    const PackageLocks locks;
    const bool needs_no_files =
        looks || call.action == "test" || call.action == "reload" || call.action == "use-tls";
    const auto enter = [&] {
        call.options.packages_change = locks.is_any_held();
        auto found = enter_instance(call.instance, call.options,
                                    needs_no_files ? Access::kLook : Access::kChange);
        auto problem = found.missing.empty() ? mistake : found.missing;
        return Entered{std::move(found), std::move(problem)};
    };
    if (call.action == "monitor") return monitor(enter);
    const auto [instance, problem] = enter();
    StatusSession session;
    if (call.action == "check")
        fmt::print("{}", problem.empty() ? proof_warning(instance) : problem + "\n");
    else if (looks)
        fmt::print("{}", status_of(instance, problem, session).text);
    else if (!instance.missing.empty() && !ends)
        fail("{}", instance.missing);
    else if (instance.is_entered)
        change_or_explain(call, instance);
}

}  // namespace
}  // namespace hb::postgresql

int main(int argc, char** argv) {
    using namespace hb::postgresql;
    try {
        if (hb::answers_version("hb-postgresql", argc, argv)) return 0;
        if (argc < 3) fail("{}", kUsage);
        std::setvbuf(stdout, nullptr, _IOLBF, 0);
        ::umask(077);
        if (::chdir("/") != 0) fail_with_errno("enter", "/");
        carry_out({argv[1], argv[2], Words(argv + 3, argv + argc)});
        return 0;
    } catch (const std::exception& error) {
        std::puts(hb::plain_text(error.what(), 1000).c_str());
        const auto* failure = dynamic_cast<const Failure*>(&error);
        return std::to_underlying(failure != nullptr ? failure->code() : Exit::kFailed);
    }
}
