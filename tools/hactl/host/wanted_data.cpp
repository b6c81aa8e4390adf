#include "tools/hactl/host/wanted_data.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/data_spec.hpp"
#include "common/config/host/installed_data.hpp"
#include "daemons/lib/shared/data/driver.hpp"
#include "tools/hactl/host/ask_driver.hpp"

namespace hb::hactl {

Result<resource::DriverStatus> status_of_copy(const config::DataSpec& spec,
                                              const std::string& config_dir) {
    const Result<std::string> lines =
        ask_driver(to_string(resource::Verb::kStatus), spec, config_dir);
    if (!lines) return std::unexpected(lines.error());
    return resource::parse_driver_status(*lines);
}

Result<std::string> with_instance(const std::string& replicated) {
    if (replicated == config::kDrbdDriver)
        return failure(
            "--replicated is for databases. Name a DRBD resource and its file system before your "
            "service instead, as in 'hactl init --address 10.0.0.5/24 drbddisk::r0 "
            "Filesystem::/dev/drbd0::/srv/files::ext4 app.service'. guide/drbd.md has the steps");
    const config::InstalledData row = config::installed_data(replicated);
    if (row.only_instance == nullptr) return replicated;
    const Result<std::string> instance = row.only_instance();
    return instance ? fmt::format("{}::{}", replicated, *instance) : instance;
}

std::string unit_of_database(const config::DataSpec& spec) {
    return spec.row().unit == nullptr ? "" : spec.row().unit(spec.instance);
}

std::vector<std::string> data_problems_here(const config::Settings& settings,
                                            const std::string& config_dir, bool is_first_host) {
    std::vector<std::string> problems;
    for (const config::DataSpec& spec : config::data_specs(settings)) {
        const auto status = status_of_copy(spec, config_dir);
        const bool is_good = status && status->data == CopyState::kGood;
        std::string why = status ? "" : status.error().text;
        if (status && !is_good) why = status->problem;
        if (why.empty() && !is_good && is_first_host)
            why = spec.is_mirror()
                      ? "DRBD is not up on this host, or has no data yet. See guide/drbd.md"
                      : "this host has no such database";
        // DRBD itself knows which copy is newer, and joining replaces nothing.
        if (is_good && !is_first_host && !status->is_empty && !spec.is_mirror())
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

std::vector<std::string> databases_opened(const config::Settings& settings,
                                          const config::Settings& before,
                                          const std::string& config_dir) {
    const std::vector<config::DataSpec> known = config::data_specs(before);
    std::vector<std::string> all;
    for (const config::DataSpec& spec : config::data_specs(settings)) {
        if (spec.is_mirror() || !spec.row().is_built_in() ||
            std::ranges::contains(known, spec.name, &config::DataSpec::name))
            continue;
        if (const auto status = status_of_copy(spec, config_dir); status && !status->opens.empty())
            all.push_back(
                fmt::format("cannot set up the replication of {}: {}", spec.name, status->opens));
    }
    return all;
}

void turn_on_tls(const config::Settings& settings) {
    for (const config::DataSpec& spec : config::data_specs(settings))
        if (!spec.is_mirror() && spec.row().is_built_in() && !run_driver({"use-tls"}, spec))
            fmt::print("Warning: ssl stays off, so {} is replicated in clear text.\n", spec.name);
}

}  // namespace hb::hactl
