#include "daemons/agents/hb-postgresql/server_proof.hpp"

#include <algorithm>

#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/connection.hpp"
#include "daemons/agents/hb-postgresql/installation.hpp"

namespace hb::postgresql {
namespace {

constexpr int kFirstWithRequireAuth = 16;

bool driver_has_require_auth() {
    return PQlibVersion() / 10000 >= kFirstWithRequireAuth;
}

bool programs_share_libpq(const Options& options, int version) {
    return options.bindir.empty() && shares_libpq(version);
}

bool programs_have_require_auth(const Options& options, int version) {
    return version >= kFirstWithRequireAuth ||
           (programs_share_libpq(options, version) && driver_has_require_auth());
}

Settings proof_parameters(bool has_require_auth, bool has_tls) {
    Settings parameters;
    if (has_require_auth) parameters["require_auth"] = "scram-sha-256";
    if (has_tls) parameters["channel_binding"] = "require";
    return parameters;
}

}  // namespace

Settings proof_for_driver(const Options& options) {
    return proof_parameters(driver_has_require_auth(), options.primary_has_tls);
}

Settings proof_for_programs(const Options& options, int version) {
    return proof_parameters(programs_have_require_auth(options, version), options.primary_has_tls);
}

bool demands_proof(const Instance& instance, std::string_view upstream) {
    const auto wanted = proof_for_programs(instance.options, instance.version);
    return std::ranges::all_of(proof_parameters(true, true), [&](const auto& parameter) {
        return upstream.contains(connection_string({parameter})) ==
               wanted.contains(parameter.first);
    });
}

bool is_tls_configured(const Instance& instance) {
    return is_on(value_of(admin_settings(instance), "ssl"));
}

std::string proof_warning(const Instance& instance) {
    if (!instance.is_entered || instance.version == 0 || is_tls_configured(instance) ||
        (driver_has_require_auth() &&
         programs_have_require_auth(instance.options, instance.version)))
        return "";
    return fmt::format(
        "a host that poses as the primary could obtain the replication password. To prevent this, "
        "set 'ssl = on' in {} on every node (a self-signed certificate is enough), or install "
        "libpq{} {} or later\n",
        (instance.config / "postgresql.conf").string(),
        programs_share_libpq(instance.options, instance.version) ? "" : " and PostgreSQL",
        kFirstWithRequireAuth);
}

}  // namespace hb::postgresql
