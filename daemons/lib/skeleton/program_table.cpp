#include "daemons/lib/skeleton/program_table.hpp"

#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>

#include <algorithm>

#include "common/base/assert.hpp"

namespace hb::skeleton {

using ipc::Program;

static_assert(std::ranges::all_of(kProgramTable,
                                  [](const ProgramRow& row) { return &row_of(row.role) == &row; }),
              "the rows are in the order of Role");

namespace {

// None: it is missing, or is root's.
std::optional<uid_t> uid_of(const char* name) {
    const passwd* const user = ::getpwnam(name);
    return user == nullptr || user->pw_uid == 0 ? std::nullopt : std::optional(user->pw_uid);
}

std::optional<gid_t> gid_of(const char* name) {
    const group* const members = ::getgrnam(name);
    return members == nullptr || members->gr_gid == 0 ? std::nullopt
                                                      : std::optional(members->gr_gid);
}

runtime::Identity login_for(RunsAs user, const Accounts& accounts,
                            const std::optional<runtime::Identity>& of_line) {
    runtime::Identity hacluster{accounts.hacluster, accounts.haclient, {}};
    runtime::Identity reader{accounts.reader, accounts.readers, {}};
    switch (user) {
        case RunsAs::kRoot:
            return {};
        case RunsAs::kHacluster:
            return hacluster;
        case RunsAs::kHaclusterReading:
            return {accounts.hacluster, accounts.readers, {}};
        case RunsAs::kReader:
            return reader;
        case RunsAs::kLineOrHacluster:
            return of_line.value_or(hacluster);
        case RunsAs::kLineOrReader:
            return of_line.value_or(reader);
    }
    HB_UNREACHABLE();
}

}  // namespace

Result<Accounts> find_accounts() {
    const std::optional<uid_t> user = uid_of(kSuiteUser);
    const std::optional<gid_t> members = gid_of(kSuiteGroup);
    if (!user || !members)
        return failure(fmt::format(
            "{0} {1} does not exist. To create it, run systemd-sysusers (which reads "
            "ha-suite.conf) or: groupadd -r {2} && useradd -r -g {2} -d /nonexistent -s "
            "/usr/sbin/nologin {3}",
            user ? "group" : "user", user ? kSuiteGroup : kSuiteUser, kSuiteGroup, kSuiteUser));
    return Accounts{.hacluster = *user,
                    .haclient = *members,
                    .reader = uid_of(kReaderAccount).value_or(kNobody),
                    .readers = gid_of(kReaderAccount).value_or(kNobody)};
}

Role role_of(Program daemon) {
    switch (daemon) {
        case Program::kMaster:
            return Role::kMaster;
        case Program::kComm:
            return Role::kComm;
        case Program::kMembership:
            return Role::kMembership;
        case Program::kResource:
            return Role::kResource;
        case Program::kIpfail:
            return Role::kIpfail;
        case Program::kFence:
            return Role::kFence;
        case Program::kHealth:
            return Role::kHealth;
    }
    HB_UNREACHABLE();
}

runtime::Identity identity_of(Role role, const Accounts& accounts,
                              const std::optional<runtime::Identity>& of_line) {
    const ProgramRow& row = row_of(role);
    runtime::Identity who = login_for(row.user, accounts, of_line);
    const auto join = [&who](gid_t group) {
        if (!std::ranges::contains(who.groups, group)) who.groups.push_back(group);
    };
    if (row.user == RunsAs::kRoot || row.rights == ControlRights::kNone) return who;
    // The control socket belongs to haclient. A check has the rights of its user, and no more.
    if (role != Role::kCheckOfUser) join(accounts.haclient);
    if (row.rights == ControlRights::kAdmin) return who;
    join(accounts.readers);
    if (of_line && who.gid == accounts.haclient) who.gid = accounts.readers;
    return who;
}

runtime::PrivilegePlan privileges_of(Role role, const Accounts& accounts, bool binds_low_port) {
    const ProgramRow& row = row_of(role);
    runtime::PrivilegePlan plan{.identity = identity_of(role, accounts),
                                .keep_bounding_set = !row.is_confined,
                                .no_new_privileges = row.is_confined,
                                .profile = row.filter};
    for (int number = 0; number <= CAP_LAST_CAP; ++number)
        if ((row.keeps >> number & 1) != 0 && (number != CAP_NET_BIND_SERVICE || binds_low_port))
            plan.capabilities.push_back(number);
    // It is not root, so it can give its checks only a group that it has kept.
    if (role == Role::kHealth) plan.saved_gid = identity_of(Role::kCheck, accounts).gid;
    return plan;
}

int realtime_priority(Program program, int least) {
    if (least == 0) return 0;
    switch (program) {
        case Program::kComm:
            return std::min(least + 2, 99);
        case Program::kMembership:
            return std::min(least + 1, 99);
        case Program::kResource:
            return least;
        case Program::kIpfail:
        case Program::kFence:
        case Program::kHealth:
        case Program::kMaster:
            return 0;
    }
    HB_UNREACHABLE();
}

}  // namespace hb::skeleton
