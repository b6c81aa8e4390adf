#include "daemons/agents/hb-postgresql/installation.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/runtime/package_manager.hpp"
#include "common/runtime/program.hpp"

namespace hb::postgresql {
namespace {

constexpr const char* kDebianVersions = "/usr/lib/postgresql";

Path debian_programs(int version) {
    return Path(kDebianVersions) / std::to_string(version) / "bin";
}

}  // namespace

Path programs_of(int version) {
    const Path of_debian = debian_programs(version);
    const Path of_pgdg = fmt::format("/usr/pgsql-{}/bin", version);
    if (is_present(of_debian / "postgres")) return debian_programs(version);
    return is_present(of_pgdg) || runtime::uses_dnf() ? of_pgdg : of_debian;
}

bool is_any_version_installed() {
    return !names_in(kDebianVersions).empty() ||
           std::ranges::any_of(names_in("/usr"),
                               [](const std::string& name) { return name.starts_with("pgsql-"); });
}

bool shares_libpq(int version) {
    return programs_of(version) == debian_programs(version);
}

std::string how_to_install(int version) {
    if (runtime::uses_dnf())
        return fmt::format(
            "Add the PostgreSQL project's repository (PGDG) and run 'dnf install "
            "postgresql{}-server', or use the distribution's own server with bindir=/usr/bin",
            version == 0 ? kNewestVersion : version);
    if (version == 0) return "Run 'apt install postgresql'";
    return fmt::format(
        "Run 'apt install postgresql-{}'. If apt does not know that version, first add the "
        "PostgreSQL project's repository (PGDG)",
        version);
}

std::string why_unsupported(const std::string& who, int version) {
    if (version < kOldestVersion)
        return fmt::format("{} uses PostgreSQL {}. Upgrade it to a version from {} to {}", who,
                           version, kOldestVersion, kNewestVersion);
    if (version > kNewestVersion)
        return fmt::format(
            "{} uses PostgreSQL {}, whose files this version of ha-suite cannot read. Use "
            "PostgreSQL {} to {}, or upgrade ha-suite",
            who, version, kOldestVersion, kNewestVersion);
    return "";
}

PackageLocks::PackageLocks() {
    for (const char* path :
         {"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/rpm/.rpm.lock"})
        files_.emplace_back(::open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK));
}

bool PackageLocks::is_any_held() const {
    return std::ranges::any_of(files_, [](const runtime::UniqueFd& file) {
        struct flock wanted{};
        wanted.l_type = F_RDLCK;
        return file && ::fcntl(file.get(), F_GETLK, &wanted) == 0 && wanted.l_type != F_UNLCK;
    });
}

bool is_half_installed(const Path& program) {
    const auto version = program.parent_path().parent_path();
    std::string state;
    return version.parent_path() == kDebianVersions &&
           runtime::run_program(
               {"/usr/bin/dpkg-query", "--show", "--showformat=${db:Status-Status}",
                "postgresql-" + version.filename().string()},
               &state) == 0 &&
           !state.starts_with("installed") && !state.starts_with("triggers");
}

}  // namespace hb::postgresql
