#include "common/config/host/installed_data.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "common/config/drivers/postgresql.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/runtime/package_manager.hpp"

namespace hb::config {
namespace {

std::vector<std::string> installed_databases() {
    namespace fs = std::filesystem;
    std::vector<std::string> found;
    std::error_code missing;  // a directory that is not there has no clusters
    const auto is_cluster = [&](const fs::path& directory) {
        return fs::exists(directory / "postgresql.conf", missing);
    };
    for (const fs::path& version : fs::directory_iterator(kDebianClusters, missing))
        for (const fs::path& cluster : fs::directory_iterator(version, missing))
            if (is_cluster(cluster)) found.push_back(cluster.lexically_relative(kDebianClusters));
    for (const fs::path& version : fs::directory_iterator(kRpmClusters, missing))
        if (is_cluster(version / "data")) found.push_back(version / "data");
    if (is_cluster(fs::path(kRpmClusters) / "data"))
        found.push_back(fmt::format("{}/data::bindir=/usr/bin", kRpmClusters));
    std::ranges::sort(found);
    return found;
}

std::vector<std::string> postgresql_warnings(const DataSpec& spec) {
    std::vector<std::string> all;
    if (!spec.instance.starts_with('/') &&
        ::access(("/etc/postgresql/" + spec.instance).c_str(), F_OK) != 0)
        all.push_back(
            fmt::format("this host has no PostgreSQL cluster {}; run 'pg_lsclusters' to list the "
                        "existing clusters",
                        spec.instance));
    if (const auto bindir = spec.options.find("bindir");
        bindir != spec.options.end() && !is_executable_file(bindir->second + "/postgres"))
        all.push_back(fmt::format(
            "the directory in the option bindir={} does not contain the program 'postgres'",
            bindir->second));
    return all;
}

Result<std::string> only_postgresql() {
    const std::vector<std::string> found = installed_databases();
    if (found.size() == 1) return found.front();
    if (found.empty())
        return failure(fmt::format(
            "--replicated: no PostgreSQL cluster was found in {}. {}, or specify a data directory: "
            "--replicated postgresql::/PATH",
            runtime::uses_dnf() ? kRpmClusters : kDebianClusters,
            runtime::uses_dnf() ? "Install the server and run its setup command"
                                : "Install the package postgresql"));
    return failure(
        fmt::format("--replicated: this host has several PostgreSQL clusters ({}). Choose one, for "
                    "example --replicated postgresql::{}",
                    fmt::join(found, ", "), found.front()));
}

}  // namespace

InstalledData installed_data(std::string_view driver) {
    if (driver == kPostgresqlRow.name) return {postgresql_warnings, only_postgresql};
    return {};
}

}  // namespace hb::config
