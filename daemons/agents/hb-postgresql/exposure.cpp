#include "daemons/agents/hb-postgresql/exposure.hpp"

#include <csignal>

#include "daemons/agents/hb-postgresql/config_check.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"
#include "daemons/agents/hb-postgresql/server_proof.hpp"

namespace hb::postgresql {
namespace {

std::string trust_line_in(const Path& file, int depth) {
    if (depth > 10) return "";  // PostgreSQL has the same limit
    for (const auto& rule : access_rules(text_for_server(file))) {
        if (const auto from = trusted_strangers(rule); !from.empty())
            return fmt::format("{} has a 'trust' or 'ident' line for {}", file.string(), from);
        if (rule.size() != 2 || !rule[0].starts_with("include")) continue;
        const Path path = file.parent_path() / rule[1];
        std::vector<Path> included;
        if (rule[0] != "include_dir")
            included.push_back(path);
        else if (::access(path.c_str(), R_OK) == 0)
            for (const auto& name : names_in(path))
                if (name.ends_with(".conf")) included.push_back(path / name);
        for (const auto& one : included)
            if (auto found = trust_line_in(one, depth + 1); !found.empty()) return found;
    }
    return "";
}

}  // namespace

std::string open_trust(const Instance& instance, const Settings& admin) {
    if (!is_only_loopback(value_of(admin, "listen_addresses"))) return "";
    const auto line = trust_line_in(access_files(instance, admin)[0], 0);
    if (line.empty()) return "";
    return fmt::format(
        "{}, which needs no password, and replication needs the server to listen beyond loopback. "
        "Give that line the method scram-sha-256, and reload PostgreSQL. If those hosts may log in "
        "without a password, "
        "set listen_addresses = '*' in postgresql.conf",
        line);
}

bool was_opened(const Instance& instance) {
    return read_record(instance.settings_file()).contains("listen_addresses");
}

void use_tls(const Instance& instance) {
    if (is_tls_configured(instance)) return;
    const Path certificate = instance.data / "ha-suite.crt";
    const Path key = instance.data / "ha-suite.key";
    // A replica proves the server by channel binding, so the name in it does not matter.
    run_tool({"/usr/bin/openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "36500",
              "-subj", "/CN=ha-suite", "-keyout", key, "-out", certificate},
             {});
    // The server would not start if a loss of power left the setting without these files.
    for (const auto& file : {certificate, key}) {
        const auto text = read_text(file).value_or("");
        remove_file(file);
        write_text(file, text);
    }
    const Path altered = instance.data / "postgresql.auto.conf";
    const auto before = read_text(altered).value_or("");
    write_text(altered, fmt::format("{}{}ssl = 'on'\nssl_cert_file = '{}'\nssl_key_file = '{}'\n",
                                    before, before.empty() || before.ends_with('\n') ? "" : "\n",
                                    certificate.filename().string(), key.filename().string()));
    // A server that was built without TLS would not start any more.
    if (const auto why = check_configuration(instance).mistake; !why.empty()) {
        write_text(altered, before);
        fail("{}", why);
    }
    if (const Server server(instance); server.find()) server.signal(SIGHUP);
    fmt::print(
        "PostgreSQL had ssl off, so it would have been replicated in clear text. {} now turns ssl "
        "on, with the new self-signed certificate {}. To use your own, change ssl_cert_file and "
        "ssl_key_file with ALTER SYSTEM.\n",
        altered.string(), certificate.string());
}

}  // namespace hb::postgresql
