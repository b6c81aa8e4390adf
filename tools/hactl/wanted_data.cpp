#include "tools/hactl/wanted_data.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "common/config/data_spec.hpp"
#include "common/config/find_agent.hpp"
#include "daemons/hb-resource/data/driver.hpp"
#include "tools/hactl/ask_driver.hpp"

namespace hb::hactl {

Result<resource::DriverStatus> status_of_copy(const config::DataSpec& spec,
                                              const std::string& config_dir) {
    const Result<std::string> lines =
        ask_driver(to_string(resource::Verb::kStatus), spec, config_dir);
    if (!lines) return std::unexpected(lines.error());
    return resource::parse_driver_status(*lines);
}

Result<std::string> with_instance(const std::string& replicated, const std::string& clusters) {
    namespace fs = std::filesystem;
    if (replicated != config::kPostgresqlDriver) return replicated;
    std::vector<std::string> found;
    std::error_code missing;  // a directory that is not there has no clusters
    for (const fs::directory_entry& version : fs::directory_iterator(clusters, missing))
        for (const fs::directory_entry& cluster : fs::directory_iterator(version.path(), missing))
            if (fs::exists(cluster.path() / "postgresql.conf", missing))
                found.push_back(cluster.path().lexically_relative(clusters).string());
    std::ranges::sort(found);
    if (found.size() == 1) return fmt::format("{}::{}", replicated, found.front());
    if (found.empty())
        return failure(
            fmt::format("--replicated: no PostgreSQL cluster was found in {}. Install the package "
                        "postgresql, or specify a data directory: --replicated postgresql::/PATH",
                        clusters));
    return failure(
        fmt::format("--replicated: this host has several PostgreSQL clusters ({}). Choose one, for "
                    "example --replicated postgresql::{}",
                    fmt::join(found, ", "), found.front()));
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
