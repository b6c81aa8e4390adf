#include "daemons/agents/hb-postgresql/config_check.hpp"

#include <fmt/ranges.h>
#include <netdb.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"

namespace hb::postgresql {
namespace {

// Reading this view also notes, for this session, which of the values on disk need a restart.
constexpr const char* kFileMistakes =
    "SELECT sourcefile, sourceline, name, error FROM pg_show_all_file_settings() WHERE error IS "
    "NOT NULL AND error NOT LIKE '%without restarting%' ORDER BY seqno";
constexpr const char* kRuleMistakes =
    "SELECT current_setting('hba_file'), line_number, error FROM pg_hba_file_rules WHERE error IS "
    "NOT NULL UNION ALL SELECT current_setting('ident_file'), line_number, error FROM "
    "pg_ident_file_mappings WHERE error IS NOT NULL";

Words list_in(const Settings& settings, const char* name) {
    const auto text = value_of(settings, name);
    Words words;
    for (const auto part : split(text, ','))
        if (const auto first = part.find_first_not_of(" \t\""); first != part.npos)
            words.emplace_back(part.substr(first, part.find_last_not_of(" \t\"") + 1 - first));
    return words;
}

std::string mistake_at_start(const Instance& instance) {
    std::string first;
    const auto take_line = [&](std::string_view line) {
        for (const std::string_view level : {"LOG:  ", "FATAL:  "})
            if (const auto at = line.find(level); at != line.npos && first.empty())
                first = line.substr(at + level.size());
    };
    try {
        run_tool({instance.program("postgres"), "-D", instance.config, "--lc_messages=C",
                  "--log_error_verbosity=default", "-C", "port"},
                 Server(instance).environment(), take_line);
        return "";
    } catch (const Failure& refusal) {
        return fmt::format("its configuration has a mistake: {}",
                           first.empty() ? refusal.what() : first);
    }
}

bool is_address_of_other_host(const std::string& address) {
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST;
    addrinfo* found = nullptr;
    if (::getaddrinfo(address.c_str(), nullptr, &hints, &found) != 0) return false;
    const runtime::UniqueFd trial(::socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const bool is_missing = trial && ::bind(trial.get(), found->ai_addr, found->ai_addrlen) != 0 &&
                            errno == EADDRNOTAVAIL;
    ::freeaddrinfo(found);
    return is_missing && address != "::1";
}

// A running server keeps its old certificate after such a mistake, but it does not start again.
std::string mistake_in_tls(const Instance& instance, const Settings& settings) {
    constexpr const char* kOpenssl = "/usr/bin/openssl";
    const auto files = tls_files(instance, settings);
    for (const auto& file : files)
        if (::access(file.c_str(), R_OK) != 0)
            return fmt::format("ssl is on, but the user {} cannot read {}", instance.user,
                               file.string());
    const std::string certificate = files[0];
    const std::string key = files[1];
    if (struct stat found{};
        ::stat(key.c_str(), &found) == 0 &&
        (found.st_uid == 0 ? (found.st_mode & 037U) != 0
                           : found.st_uid != ::geteuid() || (found.st_mode & 077U) != 0))
        return fmt::format("{} must belong to {} with mode 0600, or to root with mode 0640", key,
                           instance.user);
    if (!is_present(kOpenssl) || !value_of(settings, "ssl_passphrase_command").empty()) return "";
    const auto public_key = [](const Words& command) {
        std::string text;
        run_tool(command, {}, [&](std::string_view line) { text += line; });
        return text.substr(std::min(text.find("-----BEGIN"), text.size()));
    };
    try {
        if (public_key({kOpenssl, "x509", "-noout", "-pubkey", "-in", certificate}) ==
            public_key({kOpenssl, "pkey", "-pubout", "-passin", "pass:", "-in", key}))
            return "";
        return fmt::format("the certificate {} does not belong to the key {}", certificate, key);
    } catch (const Failure& refusal) {
        return fmt::format("{} or {} cannot be loaded: {}", certificate, key, refusal.what());
    }
}

std::string missing_on_host(const Instance& instance, const Settings& settings) {
    if (is_on(value_of(settings, "ssl")) && instance.data_state() == Data::kGood)
        if (auto why = mistake_in_tls(instance, settings); !why.empty()) return why;
    const auto addresses = list_in(settings, "listen_addresses");
    if (const auto wrong = std::ranges::find_if(addresses, is_address_of_other_host);
        wrong != addresses.end())
        return fmt::format(
            "listen_addresses has {}, which this host does not have before a takeover. Use '*', or "
            "give each host its own value in {}",
            *wrong, kHostFile);
    return "";
}

ConfigVerdict ask_about_files(const Server& server, const Settings& settings) {
    auto session = server.connect(1s);
    const auto mistakes = session.ask(kFileMistakes);
    // A replica has to keep the limits of its primary, which the driver gives it as options.
    Words pending;
    for (const auto& row : session.ask(
             "SELECT name FROM pg_settings WHERE pending_restart AND name <> 'hot_standby' AND NOT "
             "(source = 'command line' AND pg_is_in_recovery()) ORDER BY 1"))
        pending.push_back(row[0]);
    const auto is_harmless = [&](const std::string& name) {
        return session.value(fmt::format(
                   "SELECT count(*) FROM pg_settings WHERE pending_restart AND lower(name) = "
                   "lower(E{})",
                   single_quoted(name))) != "0";
    };
    ConfigVerdict verdict{.pending = fmt::to_string(fmt::join(pending, ", "))};
    if (const auto wrong =
            std::ranges::find_if_not(mistakes, [&](const Row& row) { return is_harmless(row[2]); });
        wrong != mistakes.end()) {
        const Row& row = *wrong;
        verdict.mistake = fmt::format("{}:{} has a mistake: {}{}", row[0], row[1], row[3],
                                      row[2].empty() ? "" : " (" + row[2] + ")");
    } else if (const auto rules = session.ask(kRuleMistakes); !rules.empty()) {
        verdict.mistake =
            fmt::format("{}:{} has a mistake: {}", rules[0][0], rules[0][1], rules[0][2]);
    }
    const Libraries libraries(session);
    for (const auto* name :
         {"shared_preload_libraries", "session_preload_libraries", "archive_library"})
        for (const auto& library : list_in(settings, name))
            if (verdict.mistake.empty() && !libraries.has(library))
                verdict.mistake =
                    fmt::format("{} names {}, which is not installed on this host", name, library);
    return verdict;
}

}  // namespace

Libraries::Libraries(Connection& session) {
    auto row = session.row(
        "SELECT setting, current_setting('dynamic_library_path') FROM pg_config() WHERE name = "
        "'PKGLIBDIR'",
        2);
    own_directory_ = std::move(row[0]);
    search_path_ = std::move(row[1]);
}

bool Libraries::has(const std::string& name) const {
    const auto exists = [this](std::string file) {
        constexpr std::string_view kMacro = "$libdir";
        if (file.starts_with(kMacro)) file.replace(0, kMacro.size(), own_directory_);
        return ::access(file.c_str(), R_OK) == 0 || ::access((file + ".so").c_str(), R_OK) == 0;
    };
    if (name.contains('/') && exists(name)) return true;
    // From version 18 on, the server also searches the path for a name that begins with $libdir.
    return std::ranges::any_of(split(search_path_, ':'), [&](std::string_view directory) {
        return exists(fmt::format("{}/{}", directory, Path(name).filename().string()));
    });
}

ConfigVerdict check_configuration(const Instance& instance) {
    ConfigVerdict verdict;
    // A rejoin takes the files of a plain data directory away for a moment.
    if (!is_present(instance.config / "postgresql.conf")) return verdict;
    verdict.mistake = unreadable_file(instance);
    if (!verdict.mistake.empty()) return verdict;
    const Server server(instance);
    const auto settings = effective_settings(instance);
    if (const auto running = server.find(); running && running->phase == Phase::kOpen) {
        try {
            verdict = ask_about_files(server, settings);
        } catch (const Failure&) {
            verdict = {};  // the status reports a server that does not answer
        }
    }
    if (verdict.mistake.empty()) verdict.mistake = mistake_at_start(instance);
    if (verdict.mistake.empty()) verdict.mistake = missing_on_host(instance, settings);
    return verdict;
}

void test_configuration(const Instance& instance) {
    if (const auto why = check_configuration(instance).mistake; !why.empty()) fail("{}", why);
}

void reload_configuration(const Instance& instance) {
    const Server server(instance);
    if (!server.find()) return;
    if (server.note()) refresh_configuration(instance);
    test_configuration(instance);
    server.signal(SIGHUP);
}

}  // namespace hb::postgresql
