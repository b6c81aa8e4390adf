#include "common/runtime/privileges.hpp"

#include <cap-ng.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <grp.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {

namespace {

[[nodiscard]] std::uint64_t mask_of(const std::vector<int>& capabilities) {
    std::uint64_t mask = 0;
    for (const int c : capabilities)
        mask |= std::uint64_t{1} << c;
    return mask;
}

Result<std::string> read_status() {
    const UniqueFd fd(::open("/proc/self/status", O_RDONLY | O_CLOEXEC));
    if (!fd) return errno_failure("/proc/self/status");
    std::string text(16384, '\0');
    const ssize_t n = ::read(fd.get(), text.data(), text.size());
    if (n <= 0) return errno_failure("/proc/self/status");
    text.resize(static_cast<std::size_t>(n));
    return text;
}

// The values of one line, "Uid:\t0\t0\t0\t0".
std::optional<std::vector<std::string_view>> values_of(std::string_view status,
                                                       std::string_view key) {
    while (!status.empty()) {
        const std::string_view line = take_until(status, '\n');
        if (!line.starts_with(key) || line.substr(key.size(), 1) != ":") continue;
        std::vector<std::string_view> values;
        std::string_view rest = line.substr(key.size() + 1);
        while (true) {
            const std::size_t begin = rest.find_first_not_of(" \t");
            if (begin == std::string_view::npos) return values;
            const std::size_t end = std::min(rest.find_first_of(" \t", begin), rest.size());
            values.push_back(rest.substr(begin, end - begin));
            rest.remove_prefix(end);
        }
    }
    return std::nullopt;
}

Result<void> expect_capabilities(std::string_view status, std::string_view key,
                                 std::uint64_t wanted) {
    const auto values = values_of(status, key);
    const auto got = values && values->size() == 1
                         ? whole_number<std::uint64_t>(values->front(), 16)
                         : std::nullopt;
    if (!got) return failure(fmt::format("{} cannot be read", key));
    if (*got != wanted) return failure(fmt::format("{} is {:x}, not {:x}", key, *got, wanted));
    return {};
}

Result<void> expect_ids(std::string_view status, std::string_view key, std::uint64_t id,
                        std::optional<std::uint64_t> saved = {}) {
    constexpr std::size_t kSaved = 2;  // real, effective, saved, for files
    const auto values = values_of(status, key);
    if (!values || values->size() != 4) return failure(fmt::format("{} cannot be read", key));
    for (std::size_t i = 0; i < values->size(); ++i) {
        const std::uint64_t wanted = i == kSaved ? saved.value_or(id) : id;
        if (whole_number<std::uint64_t>(values->at(i)) != wanted)
            return failure(fmt::format("{} is {}, not {}", key, values->at(i), wanted));
    }
    return {};
}

Result<void> drop_ids(const Identity& who, gid_t saved_gid) {
    if (::prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) != 0) return errno_failure("PR_SET_KEEPCAPS");
    if (::setgroups(who.groups.size(), who.groups.data()) != 0) return errno_failure("setgroups");
    if (::setresgid(who.gid, who.gid, saved_gid) != 0) return errno_failure("setresgid");
    if (::setresuid(who.uid, who.uid, who.uid) != 0) return errno_failure("setresuid");
    return {};
}

Result<void> drop_capabilities(const PrivilegePlan& plan) {
    capng_clear(CAPNG_SELECT_CAPS);
    for (const int c : plan.capabilities)
        if (capng_update(CAPNG_ADD, static_cast<capng_type_t>(CAPNG_EFFECTIVE | CAPNG_PERMITTED),
                         static_cast<unsigned>(c)) != 0)
            return failure(fmt::format("capability {} is not known on this host", c));
    if (capng_apply(CAPNG_SELECT_CAPS) != 0) return errno_failure("capset");
    if (::prctl(PR_SET_KEEPCAPS, 0, 0, 0, 0) != 0) return errno_failure("PR_SET_KEEPCAPS");
    return {};
}

}  // namespace

Result<void> drop_privileges(const PrivilegePlan& plan) {
    if (capng_get_caps_process() != 0)
        return failure("the process cannot read its own capabilities");
    std::vector<std::string> missing;
    for (const int c : plan.capabilities)
        if (!capng_have_capability(CAPNG_PERMITTED, static_cast<unsigned>(c)))
            missing.push_back(capability_name(c));
    if (!missing.empty())
        return failure(
            fmt::format("the process lacks the capabilities {}. Grant them in the "
                        "settings of the container or systemd unit",
                        fmt::join(missing, ", ")));

    // The bounding set goes first: to shrink it takes a capability that goes next.
    if (!plan.keep_bounding_set) {
        capng_clear(CAPNG_SELECT_BOUNDS);
        if (const int rc = capng_apply(CAPNG_SELECT_BOUNDS); rc != 0)
            return failure(fmt::format(
                "the capability bounding set cannot be dropped (libcap-ng error {})", rc));
    }
    if (::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0) != 0 && errno != EINVAL)
        return errno_failure("PR_CAP_AMBIENT_CLEAR_ALL");
    if (plan.identity.uid != 0)
        if (Result<void> done = drop_ids(plan.identity, plan.saved_gid.value_or(plan.identity.gid));
            !done)
            return done;
    if (Result<void> done = drop_capabilities(plan); !done) return done;
    if (plan.no_new_privileges && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
        return errno_failure("PR_SET_NO_NEW_PRIVS");

    if (Result<void> done = verify_privileges(plan); !done) return done;
    if (plan.profile == SyscallProfile::kNone) return {};
    return load_syscall_filter(plan.profile, plan.explain_denied);
}

Result<void> verify_privileges(const PrivilegePlan& plan) {
    const Result<std::string> status = read_status();
    if (!status) return std::unexpected(status.error());
    if (Result<void> good = check_status_text(*status, plan); !good) return good;
    if (plan.identity.uid == 0) return {};
    // Every way back to root has to be shut, not only written down as shut.
    if (::setuid(0) == 0 || ::setresuid(0, 0, 0) == 0 || ::seteuid(0) == 0)
        return failure("the process could still regain root");
    if (::setgid(0) == 0 || ::setresgid(0, 0, 0) == 0)
        return failure("the process could still regain group ID 0 (root)");
    return {};
}

Result<void> check_status_text(std::string_view status, const PrivilegePlan& plan) {
    const std::uint64_t kept = mask_of(plan.capabilities);
    for (const auto& [key, wanted] : {std::pair{"CapInh", std::uint64_t{0}},
                                      {"CapPrm", kept},
                                      {"CapEff", kept},
                                      {"CapAmb", std::uint64_t{0}}})
        if (Result<void> good = expect_capabilities(status, key, wanted); !good) return good;
    if (!plan.keep_bounding_set)
        if (Result<void> good = expect_capabilities(status, "CapBnd", 0); !good) return good;
    if (Result<void> good = expect_ids(status, "Uid", plan.identity.uid); !good) return good;
    if (plan.identity.uid != 0) {
        if (Result<void> good = expect_ids(status, "Gid", plan.identity.gid, plan.saved_gid); !good)
            return good;
        const auto groups = values_of(status, "Groups");
        if (!groups) return failure("cannot read the process's list of supplementary groups");
        for (const std::string_view g : *groups) {
            const auto gid = whole_number<std::uint64_t>(g);
            if (!gid || std::ranges::find(plan.identity.groups, static_cast<gid_t>(*gid)) ==
                            plan.identity.groups.end())
                return failure(fmt::format("the process is still in group {}", g));
        }
    }
    if (plan.no_new_privileges) {
        const auto flag = values_of(status, "NoNewPrivs");
        if (!flag || flag->size() != 1 || flag->front() != "1")
            return failure("the NoNewPrivs flag is not set for the process");
    }
    return {};
}

bool has_capability(int capability) {
    return capng_get_caps_process() == 0 &&
           capng_have_capability(CAPNG_EFFECTIVE, static_cast<unsigned>(capability)) != 0;
}

std::string capability_name(int capability) {
    const char* const known = capng_capability_to_name(static_cast<unsigned>(capability));
    std::string name = known == nullptr ? std::to_string(capability) : known;
    for (char& c : name)
        c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    return "CAP_" + name;
}

std::optional<Identity> login_of(const std::string& name) {
    const passwd* user = ::getpwnam(name.c_str());
    if (user == nullptr) return std::nullopt;
    Identity who{.uid = user->pw_uid, .gid = user->pw_gid, .groups = {}};
    int count = 64;
    who.groups.resize(static_cast<std::size_t>(count));
    if (::getgrouplist(name.c_str(), who.gid, who.groups.data(), &count) < 0) {
        who.groups.resize(static_cast<std::size_t>(count));
        ::getgrouplist(name.c_str(), who.gid, who.groups.data(), &count);
    }
    who.groups.resize(static_cast<std::size_t>(count));
    return who;
}

}  // namespace hb::runtime
