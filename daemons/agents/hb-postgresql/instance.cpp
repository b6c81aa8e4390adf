#include "daemons/agents/hb-postgresql/instance.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/deadline.hpp"
#include "daemons/agents/hb-postgresql/installation.hpp"
#include "daemons/agents/hb-postgresql/privileges.hpp"
#include "daemons/agents/hb-postgresql/volume.hpp"

namespace hb::postgresql {
namespace {

Path without_last_slash(const Path& path) {
    const auto normal = path.lexically_normal();
    return normal.has_filename() ? normal : normal.parent_path();
}

std::string missing_programs(const Instance& instance) {
    if (instance.options.bindir.empty() && instance.version == 0)
        return is_any_version_installed() ? ""
                                          : "PostgreSQL is not installed. " + how_to_install(0);
    if (is_present(instance.program("postgres"))) return "";
    if (instance.options.bindir.empty())
        return fmt::format("PostgreSQL {} is not installed. {}", instance.version,
                           how_to_install(instance.version));
    return fmt::format("{} is missing. Install PostgreSQL, or correct the bindir= option",
                       instance.program("postgres").string());
}

bool enter_user(Instance& instance, const std::vector<Path>& directories) {
    instance.user = instance.options.user;
    if (instance.user.empty()) instance.user = owner_of({instance.config, instance.own});
    if (become(instance.user, directories)) return true;
    instance.missing =
        fmt::format("the user {} does not exist. Install PostgreSQL, or correct the user= option",
                    instance.user);
    return false;
}

// A directory in a bare mount point would hide the fact that the volume is missing.
std::vector<Path> to_make(std::vector<Path> directories, Access access) {
    std::erase_if(directories, [&](const Path& directory) {
        return access == Access::kLook || unmounted_volume_of(directory);
    });
    return directories;
}

void enter_cluster(Instance& instance, const std::string& name, Access access) {
    const auto parts = split(name, '/');
    instance.version = whole_number<int>(parts[0]).value_or(0);
    if (parts.size() != 2 || instance.version <= 0 || parts[1].empty() || parts[1][0] == '.')
        fail("the instance {} is neither a cluster name (such as 15/main) nor an absolute path",
             name);
    instance.cluster = fmt::format("{}-{}", parts[0], parts[1]);
    instance.config = "/etc/postgresql/" + name;
    instance.own = "/var/lib/postgresql/" + name + ".ha-suite";
    instance.missing = missing_programs(instance);
    if (!is_present(instance.config / "postgresql.conf")) {
        if (instance.missing.empty())
            instance.missing = fmt::format(
                "the PostgreSQL cluster {} does not exist. Create it with 'pg_createcluster {} {}'",
                name, parts[0], parts[1]);
        return;
    }
    instance.is_entered = enter_user(instance, to_make({instance.own}, access));
    if (!instance.is_entered) return;
    instance.data = without_last_slash(data_directory_of(instance, "/var/lib/postgresql/" + name));
    // pg_createcluster --logfile leaves a link.
    instance.log = is_present(instance.config / "log")
                       ? instance.config / "log"
                       : Path("/var/log/postgresql/postgresql-" + instance.cluster + ".log");
    if (::access((is_present(instance.log) ? instance.log : instance.log.parent_path()).c_str(),
                 W_OK) != 0)
        instance.log = instance.own / "postgresql.log";
}

void enter_directory(Instance& instance, const std::string& name, Access access) {
    instance.config = instance.data = without_last_slash(name);
    if (!instance.data.has_filename())
        fail("the root directory (/) cannot be used as the data directory");
    instance.own = instance.data.string() + ".ha-suite";
    instance.log = instance.own / "postgresql.log";
    if (!enter_user(instance, to_make({instance.own, instance.data}, access))) return;
    struct stat found{};
    if (::stat(instance.data.c_str(), &found) == 0 ? found.st_uid != ::geteuid()
                                                   : errno == EACCES) {
        instance.missing =
            fmt::format("the user {0} cannot use the data directory {1}. Run 'chown {0}: {1}'",
                        instance.user, instance.data.string());
        // A bare mount point belongs to root.
        if (auto why = instance.missing_volume(); !why.empty()) instance.missing = std::move(why);
        return;
    }
    instance.is_entered = true;
    const auto text = read_text(instance.data / "PG_VERSION").value_or("");
    instance.version = whole_number<int>(split(text, '\n')[0]).value_or(0);
    instance.missing = missing_programs(instance);
}

// Data that the driver cannot read must not pass for damaged, because that would be replaced.
std::string why_unreadable(const Instance& instance, const std::string& name) {
    if (instance.version == 0) return "";
    if (auto why = why_unsupported(name, instance.version); !why.empty()) return why;
    if (!instance.is_entered) return "";
    const auto file = instance.data / "global/pg_control";
    std::optional<std::uint32_t> format;
    try {
        format = unknown_control_format(read_text(file).value_or(""));
    } catch (const Failure&) {
        return "";  // a server on a failing disk must still be stopped
    }
    if (!format) return "";
    return fmt::format("{} has the format {}, which ha-suite cannot read. Use PostgreSQL {} to {}",
                       file.string(), *format, kOldestVersion, kNewestVersion);
}

}  // namespace

Path Instance::program(std::string_view name) const {
    if (!options.bindir.empty()) return Path(options.bindir) / name;
    return programs_of(version) / name;
}

std::optional<ControlData> Instance::control() const {
    std::optional<ControlData> parsed;
    // The server overwrites the file in place, so a read can be torn.
    for (int attempt = 0; attempt < 5 && !parsed; ++attempt) {
        if (attempt > 0) std::this_thread::sleep_for(5ms);
        const auto bytes = read_text(data / "global/pg_control");
        if (!bytes) break;
        parsed = parse_control_data(*bytes);
    }
    return parsed;
}

std::vector<std::string> Instance::data_entries() const {
    auto names = names_in(data);
    std::erase(names, "lost+found");
    std::erase(names, kInnerSpare);
    return names;
}

Data Instance::data_state() const {
    if (is_present(rejoin_marker()) || lacks_backup_wal()) return Data::kBroken;
    if (control() && is_present(data / "PG_VERSION") && is_present(data / "base") &&
        is_present(data / "pg_wal"))
        return Data::kGood;
    return data_entries().empty() ? Data::kNone : Data::kBroken;
}

Settings Instance::current(const Path& marker) const {
    auto lines = read_record(marker);
    const auto base = identity_of(data / "base");
    // If this directory was restored too, the marker has come along with its data.
    if (!base.empty() && value_of(lines, "base", base) != base &&
        value_of(lines, "own") == identity_of(own))
        lines.clear();
    return lines;
}

bool Instance::lacks_backup_wal() const {
    return is_present(data / "backup_label") &&
           std::ranges::none_of(names_in(data / "pg_wal"),
                                [](const std::string& name) { return name.size() == 24; });
}

std::string Instance::missing_volume() const {
    const auto wal = data / "pg_wal";
    if (const auto volume = unmounted_volume_of(wal))
        return fmt::format("the volume {} is not mounted. Mount it, or remove it from /etc/fstab",
                           volume->string());
    if (std::error_code error; is_present(wal) && !std::filesystem::exists(wal, error))
        return fmt::format("the link {} leads nowhere. Mount its volume, or remove the link",
                           wal.string());
    return "";
}

std::string Instance::pending_recovery() const {
    const auto signal = data / "recovery.signal";
    if (!is_present(signal)) return "";
    return fmt::format(
        "{} asks for a recovery, which ha-suite would cut short. To finish it, run 'hactl "
        "maintenance on', put its settings into postgresql.auto.conf, remove standby.signal, and "
        "start PostgreSQL by hand. To give it up, run 'hactl data rebuild'",
        signal.string());
}

History Instance::history() const {
    std::uint32_t newest = 1;
    for (const std::string_view name : names_in(data / "pg_wal"))
        if (name.size() == 16 && name.ends_with(".history"))
            newest =
                std::max(newest, whole_number<std::uint32_t>(name.substr(0, 8), 16).value_or(1));
    const auto text = read_text(data / "pg_wal" / history_file_name(newest));
    auto parsed = parse_history(newest, text.value_or(""));
    if (!parsed) fail("{}/pg_wal/{}", data.string(), parsed.error().text);
    return std::move(*parsed);
}

Instance enter_instance(const std::string& name, const Options& options, Access access) {
    Instance instance{.options = options};
    if (name.starts_with('/'))
        enter_directory(instance, name, access);
    else
        enter_cluster(instance, name, access);
    if (auto why = why_unreadable(instance, name); !why.empty()) instance.missing = std::move(why);
    // Release 0.2.0 may have started a server that is too new, so the driver still stops that.
    if (instance.version != 0 && instance.version < kOldestVersion) instance.is_entered = false;
    if (instance.is_entered && !to_make({instance.own}, access).empty())
        make_directory(instance.own);
    return instance;
}

Settings read_record(const Path& file) {
    const auto lines = parse_settings(read_text(file).value_or(""));
    return {lines.begin(), lines.end()};
}

}  // namespace hb::postgresql
