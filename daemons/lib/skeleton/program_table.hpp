// The table of programs: every process of the suite is a row, with its user, its capabilities, its
// filter of system calls, and what it may ask on the control socket. docs/reference/security.md
// shows it.
#pragma once

#include <linux/capability.h>
#include <sys/types.h>

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>

#include "common/base/result.hpp"
#include "common/model/program.hpp"
#include "common/runtime/privileges.hpp"

namespace hb::skeleton {

inline constexpr char kSuiteUser[] = "hacluster";
inline constexpr char kSuiteGroup[] = "haclient";
// A user and a group. A process in that group can only read the status, even if it is root's or is
// also in haclient.
inline constexpr char kReaderAccount[] = "hareader";

struct Accounts {
    uid_t hacluster = 0;
    gid_t haclient = 0;
    uid_t reader = 0;
    gid_t readers = 0;
    bool operator==(const Accounts&) const = default;
};
// A host that was upgraded from source may lack hareader. Then nobody and nogroup stand in for it.
inline constexpr uid_t kNobody = 65534;
[[nodiscard]] Result<Accounts> find_accounts();

enum class Role : std::uint8_t {
    kMaster,
    kComm,
    kMembership,
    kResource,
    kAgent,
    kIpfail,
    kFence,
    kHealth,
    kCheck,
    kCheckOfUser,
    kWeb,
    kWebFile,
    kMessage,
    kMessageOfUser,
    kNotify,
    kHooks,
    kBgp,
    kDriver,
    kFinish,
    kSelfTest,
    kGroupFiles,
    kConnections,
    kDrain,
    kReserve,
};

enum class RunsAs : std::uint8_t {
    kRoot,
    kHacluster,
    // hacluster with the primary group hareader: the files of hacluster stay readable, but the
    // kernel keeps the process from tracing the suite's, and its log lines are not believed.
    kHaclusterReading,
    kReader,
    kLineOrHacluster,  // the user whom the line of ha.cf names
    kLineOrReader,
};

enum class ControlRights : std::uint8_t {
    kNone,  // its filter lets it connect to nothing
    kRead,
    kAdmin,
};

using Capabilities = std::uint64_t;
inline constexpr Capabilities kAllCapabilities = ~Capabilities{0};  // that hb-master was given
consteval Capabilities capabilities(std::initializer_list<int> numbers) {
    Capabilities all = 0;
    for (const int number : numbers)
        all |= Capabilities{1} << number;
    return all;
}

struct ProgramRow {
    Role role{};
    const char* what = "";
    RunsAs user{};
    Capabilities keeps = 0;
    // no_new_privs and an empty bounding set. Children inherit both, and a filter as well, so what
    // starts services or set-uid programs cannot have them.
    bool is_confined = false;
    runtime::SyscallProfile filter = runtime::SyscallProfile::kNone;
    ControlRights rights{};
};

inline constexpr auto kProgramTable = [] {
    using enum RunsAs;
    using enum ControlRights;
    using Filter = runtime::SyscallProfile;
    constexpr Filter kOpen = Filter::kNone;
    constexpr Capabilities kAll = kAllCapabilities;
    constexpr Capabilities kOfComm = capabilities({CAP_NET_RAW, CAP_NET_BIND_SERVICE});
    constexpr Capabilities kOfResource = capabilities({CAP_NET_ADMIN, CAP_NET_RAW, CAP_KILL});
    return std::to_array<ProgramRow>({
        {Role::kMaster, "hb-master", kRoot, kAll, false, kOpen, kAdmin},
        {Role::kComm, "hb-comm", kHacluster, kOfComm, true, Filter::kNetwork, kRead},
        {Role::kMembership, "hb-membership", kHacluster, 0, true, Filter::kChannels, kNone},
        {Role::kResource, "hb-resource", kRoot, kOfResource, false, kOpen, kAdmin},
        {Role::kAgent, "resource agents", kRoot, kAll, false, kOpen, kAdmin},
        {Role::kIpfail, "hb-ipfail", kHacluster, 0, true, Filter::kChannels, kNone},
        {Role::kFence, "hb-fence and fence agents", kHacluster, 0, true, kOpen, kRead},
        {Role::kHealth, "hb-health", kHacluster, 0, true, kOpen, kRead},
        {Role::kCheck, "programs of health checks", kHaclusterReading, 0, true, kOpen, kRead},
        {Role::kCheckOfUser, "health checks with user=", kLineOrReader, 0, false, kOpen, kRead},
        {Role::kWeb, "hb-web", kReader, 0, true, Filter::kServer, kRead},
        {Role::kWebFile, "hb-web-file", kReader, 0, true, kOpen, kRead},
        {Role::kMessage, "hb-message", kReader, 0, true, kOpen, kRead},
        {Role::kMessageOfUser, "hb-message for mail or a user", kLineOrReader, 0, false, kOpen,
         kRead},
        {Role::kNotify, "other notify programs", kLineOrHacluster, 0, false, kOpen, kAdmin},
        {Role::kHooks, "hooks in rc.d", kRoot, kAll, false, kOpen, kAdmin},
        {Role::kBgp, "hb-bgp", kReader, 0, true, Filter::kChannels, kNone},
        {Role::kDriver, "drivers of replicated data", kRoot, kAll, false, kOpen, kAdmin},
        {Role::kFinish, "hb-finish", kRoot, kAll, false, kOpen, kAdmin},
        {Role::kSelfTest, "hb-selftest", kRoot, capabilities({CAP_DAC_OVERRIDE}), true, kOpen,
         kAdmin},
        {Role::kGroupFiles, "hb-files and hb-graceful", kRoot, kAll, false, kOpen, kAdmin},
        {Role::kConnections, "hb-connections", kHacluster,
         capabilities({CAP_NET_ADMIN, CAP_NET_RAW}), true, Filter::kNetwork, kRead},
        {Role::kDrain, "hb-drain", kHacluster, capabilities({CAP_NET_ADMIN, CAP_NET_RAW}), true,
         Filter::kNetwork, kRead},
        {Role::kReserve, "hb-reserve", kRoot, capabilities({CAP_SYS_RAWIO}), true, kOpen, kAdmin},
    });
}();

[[nodiscard]] constexpr const ProgramRow& row_of(Role role) {
    return kProgramTable.at(static_cast<std::size_t>(role));
}
[[nodiscard]] Role role_of(ipc::Program daemon);

// `of_line`: the login of the user whom its line of ha.cf names, if it names one.
[[nodiscard]] runtime::Identity identity_of(Role role, const Accounts& accounts,
                                            const std::optional<runtime::Identity>& of_line = {});

// For a process that root has started, and that gives its privileges up by itself. hb-comm keeps
// CAP_NET_BIND_SERVICE only if it `binds_low_port`.
[[nodiscard]] runtime::PrivilegePlan privileges_of(Role role, const Accounts& accounts,
                                                   bool binds_low_port = false);

// hb-comm and those that start or decide must not wait for memory or for other processes.
// `least`: of all daemons', 1 to 99; 0: none. Returns 0 for no priority. Otherwise the higher goes
// first: a heartbeat never waits for the time slice of a process that works on two hundred groups.
[[nodiscard]] int realtime_priority(ipc::Program program, int least);

}  // namespace hb::skeleton
