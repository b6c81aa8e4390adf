// The suite's roles in a primary. The database's users can hold locks on roles and grant privileges
// to them, so nothing here waits for long, and no refusal of the server fails an action.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/connection.hpp"
#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// Gives the peers their roles, ends the sessions that logged in with another password or as a role
// that is gone, and retires the roles of earlier promotions.
void set_up_roles(Connection& session, const Instance& instance, const std::string& stream_role,
                  const std::string& password);

// Would set_up_roles() change the two roles or their grants, or end a replica's session?
[[nodiscard]] bool roles_need_repair(Connection& session, const Instance& instance,
                                     const std::string& stream_role, const std::string& password);

// Ends the sessions of these roles that come from no node. pg_hba.conf must be in force already.
void end_sessions_of_strangers(Connection& session, const Instance& instance);

// A role that still has a privilege in some database only loses its login.
void drop_roles(Connection& session);

// What the last set_up_roles() could not do for the peers; empty if nothing is left.
[[nodiscard]] std::string role_trouble(const Instance& instance);

}  // namespace hb::postgresql
