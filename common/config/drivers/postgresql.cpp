#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/values.hpp"
#include "common/runtime/package_manager.hpp"

namespace hb::config {
namespace {

constexpr std::array<std::string_view, 9> kPostgresqlOptions = {
    "copies", "failover", "link", "nodes", "patience", "bindir", "port", "user", "upgrade"};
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

Result<void> check_postgresql_option(const std::string& key, const std::string& value) {
    if (std::ranges::find(kPostgresqlOptions, key) == kPostgresqlOptions.end())
        return failure(
            fmt::format("the known options are {}", fmt::join(kPostgresqlOptions, ", ")));
    if (key == "bindir" && !value.starts_with('/')) return failure("write an absolute path");
    if (key == "user" && value == "root")
        return failure("PostgreSQL cannot run as root; choose another user");
    if (key == "upgrade" && value != "auto" && value != "manual")
        return failure("write upgrade=auto or upgrade=manual");
    if (key != "port") return {};
    if (const auto port = parse_number(value, 1, UINT16_MAX); !port)
        return std::unexpected(port.error());
    return {};
}

// Debian calls a cluster VERSION/NAME.
Result<void> check_postgresql_instance(const std::string& instance) {
    const std::vector<std::string_view> parts = split(instance, '/');
    if ((instance.starts_with('/') && instance.size() > 1) ||
        (parts.size() == 2 && whole_number<unsigned>(parts[0]) && !parts[1].empty()))
        return {};
    return failure(
        fmt::format("'{}' must be a PostgreSQL cluster name such as 15/main (see pg_lsclusters), "
                    "or an absolute path",
                    instance));
}

// A cluster of Debian can also be named by its directory.
std::string postgresql_directory(const std::string& instance) {
    return (std::filesystem::path("/var/lib/postgresql") / instance / "").lexically_normal();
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

std::string postgresql_unit(const std::string& instance) {
    if (!instance.starts_with('/'))
        return fmt::format("postgresql@{}.service", fmt::join(split(instance, '/'), "-"));
    const auto data = (std::filesystem::path(instance) / "").lexically_normal().parent_path();
    const auto home = data.parent_path();
    if (data.filename() != "data") return {};
    if (home == kRpmClusters) return "postgresql.service";
    if (home.parent_path() != kRpmClusters) return {};
    return fmt::format("postgresql-{}.service", home.filename().string());
}

std::vector<std::string> postgresql_files(const std::string& instance) {
    if (!instance.starts_with('/')) return {fmt::format("{}/{}", kDebianClusters, instance)};
    std::vector<std::string> files;
    for (const char* name : {"postgresql.conf", "pg_hba.conf", "pg_ident.conf"})
        files.push_back((std::filesystem::path(instance) / name).lexically_normal());
    return files;
}

void complete_postgresql_line(const DataSpec& spec, FilesLine& line) {
    const auto command = [&](const char* action) {
        std::string text;
        for (const auto& [key, value] : spec.options)
            text += fmt::format("HA_DATA_OPTION_{}={} ", key, shell_word(value));
        return text + fmt::format("{} {} {}", shell_word(driver_path(spec.driver, {})), action,
                                  shell_word(spec.instance));
    };
    const auto user = spec.options.find("user");
    if (line.user.empty()) line.user = user == spec.options.end() ? "postgres" : user->second;
    if (line.test.empty()) line.test = command("test");
    if (line.reload.empty()) line.reload = command("reload");
    line.reloads_everywhere = true;
    // The driver changes start.conf, and its drafts have the third name.
    line.exceptions.insert(line.exceptions.end(), {"host.conf", "start.conf", "pgsql_tmp.*"});
}

}  // namespace

constexpr DriverRow kPostgresqlRow{.name = "postgresql",
                                   .needs_strong_key = true,
                                   .product = "PostgreSQL",
                                   .service = "postgresql",
                                   .check_instance = check_postgresql_instance,
                                   .check_option = check_postgresql_option,
                                   .identity = postgresql_directory,
                                   .host_warnings = postgresql_warnings,
                                   .only_instance = only_postgresql,
                                   .unit = postgresql_unit,
                                   .files = postgresql_files,
                                   .complete_files_line = complete_postgresql_line};

}  // namespace hb::config
