#include "tools/hactl/wanted_data.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/find_agent.hpp"
#include "common/runtime/package_manager.hpp"
#include "daemons/hb-resource/data/driver.hpp"
#include "tools/hactl/ask_driver.hpp"

namespace hb::hactl {
namespace {

constexpr const char* kDebianClusters = "/etc/postgresql";
// The rpms of PGDG keep their data in VERSION/data, and those of RHEL itself in data.
constexpr const char* kRpmClusters = "/var/lib/pgsql";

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

}  // namespace

Result<resource::DriverStatus> status_of_copy(const config::DataSpec& spec,
                                              const std::string& config_dir) {
    const Result<std::string> lines =
        ask_driver(to_string(resource::Verb::kStatus), spec, config_dir);
    if (!lines) return std::unexpected(lines.error());
    return resource::parse_driver_status(*lines);
}

Result<std::string> with_instance(const std::string& replicated) {
    if (replicated != config::kPostgresqlDriver) return replicated;
    const std::vector<std::string> found = installed_databases();
    if (found.size() == 1) return fmt::format("{}::{}", replicated, found.front());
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

std::string unit_of_database(const config::DataSpec& spec) {
    if (spec.driver != config::kPostgresqlDriver) return {};
    if (!spec.instance.starts_with('/'))
        return fmt::format("postgresql@{}.service", fmt::join(split(spec.instance, '/'), "-"));
    const auto data = (std::filesystem::path(spec.instance) / "").lexically_normal().parent_path();
    const auto home = data.parent_path();
    if (data.filename() != "data") return {};
    if (home == kRpmClusters) return "postgresql.service";
    if (home.parent_path() != kRpmClusters) return {};
    return fmt::format("postgresql-{}.service", home.filename().string());
}

std::vector<std::string> data_problems_here(const config::Settings& settings,
                                            const std::string& config_dir, bool is_first_host) {
    std::vector<std::string> problems;
    for (const config::DataSpec& spec : config::data_specs(settings)) {
        const auto status = status_of_copy(spec, config_dir);
        const bool is_good = status && status->data == CopyState::kGood;
        std::string why = status ? "" : status.error().text;
        if (status && !is_good) why = status->problem;
        if (why.empty() && !is_good && is_first_host) why = "this host has no such database";
        if (is_good && !is_first_host && !status->is_empty)
            why =
                "the database on this host contains user data, which would be replaced with the "
                "first host's data. Choose one of the following:\n"
                "  - To use this host's data for the cluster, run 'hactl init' here instead.\n"
                "  - To discard this host's data, remove the database and join again.\n"
                "  - To decide later, join with --keep-data. 'hactl data rebuild' can replace this "
                "host's data afterwards";
        if (!why.empty())
            problems.push_back(
                fmt::format("cannot set up the replication of {}: {}", spec.name, why));
    }
    return problems;
}

}  // namespace hb::hactl
