#include "common/config/drivers/postgresql.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

constexpr std::array<std::string_view, 9> kPostgresqlOptions = {
    "copies", "failover", "link", "nodes", "patience", "bindir", "port", "user", "upgrade"};

Result<void> check_postgresql_option(const std::string& key, const std::string& value) {
    if (!std::ranges::contains(kPostgresqlOptions, key))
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

void complete_postgresql_line(const DataSpec& spec, const std::string& program, FilesLine& line) {
    const auto command = [&](const char* action) {
        std::string text;
        for (const auto& [key, value] : spec.options)
            text += fmt::format("HA_DATA_OPTION_{}={} ", key, shell_word(value));
        return text +
               fmt::format("{} {} {}", shell_word(program), action, shell_word(spec.instance));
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
                                   .has_monitor = true,
                                   .product = "PostgreSQL",
                                   .service = "postgresql",
                                   .check_instance = check_postgresql_instance,
                                   .check_option = check_postgresql_option,
                                   .identity = postgresql_directory,
                                   .unit = postgresql_unit,
                                   .files = postgresql_files,
                                   .complete_files_line = complete_postgresql_line,
                                   .moved_files = "*hba*"};

}  // namespace hb::config
