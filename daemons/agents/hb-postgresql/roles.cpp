#include "daemons/agents/hb-postgresql/roles.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "daemons/agents/hb-postgresql/credentials.hpp"

namespace hb::postgresql {
namespace {

constexpr std::array kRewindFunctions{"pg_ls_dir(text, boolean, boolean)",
                                      "pg_stat_file(text, boolean)", "pg_read_binary_file(text)",
                                      "pg_read_binary_file(text, bigint, bigint, boolean)"};

// The replica cannot confirm the role with which it has yet to log in. A prepared transaction keeps
// its locks through a failover.
constexpr const char* kForPeers =
    "SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '200ms'; SET LOCAL "
    "statement_timeout = '5s';";
constexpr const char* kForTidiness =
    "SET LOCAL synchronous_commit = off; SET LOCAL lock_timeout = '10ms';";

// A dump of the roles drops the replicas' role and makes it anew. A replica that is connected goes
// on under the dropped one, where the status does not count it. The name is that of replica_name().
constexpr const char* kOrphanedReplicas =
    " FROM pg_stat_replication WHERE usename IS NULL AND application_name ~ "
    "'^ha_[0-9]+_[0-9a-f]+_'";

struct Role {
    std::string name;
    bool is_right = false;
    bool can_log_in = false;
    bool has_privileges = false;  // or owns something, in any database
    bool is_member = false;       // of the role for peers, by which pg_hba.conf knows it
};

std::string own_role_pattern() {
    return fmt::format("'^{}(_[0-9a-f]{{16}})?$'", kPeerRole);
}

Path trouble_file(const Instance& instance) {
    return instance.own / "role-trouble";
}

std::vector<Role> own_roles(Connection& session, const std::string& verifier) {
    std::vector<Role> roles;
    for (const auto& row : session.ask(fmt::format(
             "SELECT rolname, rolpassword = '{}' AND rolcanlogin AND rolreplication AND "
             "rolconnlimit = -1 AND coalesce(rolvaliduntil, 'infinity') = 'infinity', rolcanlogin, "
             "EXISTS (SELECT FROM pg_shdepend WHERE refclassid = a.tableoid AND refobjid = a.oid), "
             "EXISTS (SELECT FROM pg_auth_members WHERE member = a.oid AND roleid = "
             "to_regrole('{}')) FROM pg_authid a WHERE rolname ~ {}",
             verifier, kPeerRole, own_role_pattern())))
        roles.push_back({row[0], row[1] == "t", row[2] == "t", row[3] == "t", row[4] == "t"});
    return roles;
}

void end_sessions(Connection& session, const std::string& condition = "true") {
    session.ask(fmt::format(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename ~ {} AND {}",
        own_role_pattern(), condition));
}

// pg_hba.conf rejects the role already, so whatever is refused can wait for a later call.
void retire(Connection& session, const Role& role) {
    if (!role.has_privileges &&
        session.attempt(fmt::format("{} DROP ROLE {}", kForTidiness, role.name)))
        return;
    if (role.can_log_in)
        std::ignore = session.attempt(fmt::format(
            "{} ALTER ROLE {} NOLOGIN NOREPLICATION PASSWORD NULL", kForTidiness, role.name));
}

// Only `rejoin` needs these, so a refusal must not take the roles back.
Result<void> grant_for_rewind(Connection& session) {
    return session.attempt(
        fmt::format("{0} GRANT pg_checkpoint TO {1}; GRANT CONNECT ON DATABASE postgres TO {1}; "
                    "GRANT EXECUTE ON FUNCTION {2} TO {1}",
                    kForPeers, kPeerRole, fmt::join(kRewindFunctions, ", ")));
}

// The grants on functions go with the database postgres. While that is missing, none can be made.
bool lacks_grants(Connection& session) {
    return session.database() == "postgres" &&
           session.value(fmt::format(
               "SELECT bool_and(has_function_privilege(r, f, 'EXECUTE') AND pg_has_role(r, "
               "'pg_checkpoint', 'USAGE') AND has_database_privilege(r, 'postgres', 'CONNECT')) "
               "FROM "
               "CAST(to_regrole('{}') AS oid) r, unnest(ARRAY['{}']) f",
               kPeerRole, fmt::join(kRewindFunctions, "', '"))) != "t";
}

std::string verifier_of(const Instance& instance, const std::string& password) {
    return scram_verifier(password, std::to_string(instance.control().value().lineage));
}

// Returns the statements that give the peers their two roles.
std::string changes_to(const std::vector<Role>& roles, const std::string& stream_role,
                       const std::string& verifier) {
    std::string changes;
    for (const auto& name : {std::string(kPeerRole), stream_role}) {
        const auto role = std::ranges::find(roles, name, &Role::name);
        const bool exists = role != roles.end();
        if (!exists || !role->is_right)
            changes += fmt::format(
                "{} ROLE {} LOGIN REPLICATION CONNECTION LIMIT -1 VALID UNTIL 'infinity' PASSWORD "
                "'{}';",
                exists ? "ALTER" : "CREATE", name, verifier);
        if (name == stream_role && (!exists || !role->is_member))
            changes += fmt::format("GRANT {} TO {};", kPeerRole, name);
    }
    return changes;
}

}  // namespace

void set_up_roles(Connection& session, const Instance& instance, const std::string& stream_role,
                  const std::string& password) {
    const auto verifier = verifier_of(instance, password);
    const auto roles = own_roles(session, verifier);
    const auto is_in_use = [&](const Role& role) {
        return role.name == kPeerRole || role.name == stream_role;
    };
    // A call may be killed between the new password and the end of the old sessions.
    const auto sessions_marker = instance.own / "ending-sessions";
    if (std::ranges::any_of(roles,
                            [&](const Role& role) { return is_in_use(role) && !role.is_right; }))
        write_text(sessions_marker, "", Lasting::kUntilReboot);
    const auto changes = changes_to(roles, stream_role, verifier);
    Result<void> done;
    if (!changes.empty()) done = session.attempt(kForPeers + changes);
    // This also frees a lock with which an old session has kept its password from being changed.
    if (is_present(sessions_marker)) end_sessions(session);
    remove_file(sessions_marker);
    if (done) session.ask(std::string("SELECT pg_terminate_backend(pid)") + kOrphanedReplicas);
    if (done && lacks_grants(session)) done = grant_for_rewind(session);
    if (done)
        remove_file(trouble_file(instance));
    else
        write_text(trouble_file(instance), done.error().text, Lasting::kUntilReboot);
    for (const auto& role : roles)
        if (!is_in_use(role)) retire(session, role);
}

bool roles_need_repair(Connection& session, const Instance& instance,
                       const std::string& stream_role, const std::string& password) {
    const auto verifier = verifier_of(instance, password);
    return !changes_to(own_roles(session, verifier), stream_role, verifier).empty() ||
           lacks_grants(session) ||
           !session.ask(std::string("SELECT pid") + kOrphanedReplicas).empty();
}

void end_sessions_of_strangers(Connection& session, const Instance& instance) {
    if (const auto& peers = instance.options.peers; peers && instance.options.knows_all_peers)
        end_sessions(session,
                     fmt::format("client_addr <> ALL ('{{{}}}'::inet[])", fmt::join(*peers, ",")));
}

void drop_roles(Connection& session) {
    for (const auto& role : own_roles(session, ""))
        std::ignore = session.attempt(fmt::format("{} DROP OWNED BY {}", kForPeers, role.name));
    for (const auto& role : own_roles(session, ""))
        retire(session, role);
}

std::string role_trouble(const Instance& instance) {
    const auto refusal = read_text(trouble_file(instance));
    if (!refusal) return "";
    return fmt::format(
        "PostgreSQL refused to set up the role {} for the replicas ({}). If a lock is the "
        "cause, end the transaction that holds it; see pg_locks and pg_prepared_xacts",
        kPeerRole, *refusal);
}

}  // namespace hb::postgresql
