#include "daemons/hb-postgresql/configuration.hpp"

#include "daemons/hb-postgresql/failure.hpp"
#include "daemons/hb-postgresql/server.hpp"

namespace hb::postgresql {
namespace {

void read_settings(const Path& file, bool with_own, int depth, Settings& settings) {
    if (depth > 10) return;  // PostgreSQL has the same limit, and reports it
    for (const auto& [name, value] : parse_settings(read_text(file).value_or(""))) {
        if (name == "include" || name == "include_if_exists") {
            if (with_own || !value.ends_with(".ha-suite/settings.conf"))
                read_settings(file.parent_path() / value, with_own, depth + 1, settings);
        } else if (name == "include_dir") {
            for (const auto& entry : names_in(file.parent_path() / value))
                if (entry.ends_with(".conf") && !entry.starts_with('.'))
                    read_settings(file.parent_path() / value / entry, with_own, depth + 1,
                                  settings);
        } else {
            settings[name] = value;
        }
    }
}

Settings read_all_settings(const Instance& instance, bool with_own) {
    Settings settings;
    read_settings(instance.config / "postgresql.conf", with_own, 0, settings);
    if (!instance.data.empty())
        read_settings(instance.data / "postgresql.auto.conf", with_own, 0, settings);
    return settings;
}

std::string required_text(const Path& file) {
    auto text = read_text(file);
    if (!text)
        fail(
            "{} is missing. If this is a Debian PostgreSQL cluster, specify the instance by its "
            "cluster name (such as 15/main)",
            file.string());
    return std::move(*text);
}

}  // namespace

Settings admin_settings(const Instance& instance) {
    return read_all_settings(instance, false);
}

Settings effective_settings(const Instance& instance) {
    return read_all_settings(instance, true);
}

std::string port_of(const Instance& instance) {
    if (!instance.options.port.empty()) return instance.options.port;
    return value_of(admin_settings(instance), "port", "5432");
}

void make_standby(const Instance& instance) {
    const auto signal = instance.data / "standby.signal";
    if (is_present(signal)) return;
    if (Server(instance).ran_outside()) write_text(instance.outside_marker(), "");
    write_text(signal, "");
}

bool configure(const Instance& instance, const Part& part) {
    const auto main_file = instance.config / "postgresql.conf";
    const auto main_text = required_text(main_file);
    make_standby(instance);
    const auto admin = admin_settings(instance);
    const auto own = own_settings(admin, part, instance.options.port, instance.own);
    bool changed = write_text(instance.settings_file(), settings_text(own));
    changed |= write_text(main_file, with_include(main_text, instance.settings_file().string()));
    const auto auto_file = instance.data / "postgresql.auto.conf";
    if (const auto text = read_text(auto_file))
        changed |= write_text(auto_file, without_overrides(*text, own));
    const auto access_file = instance.config / value_of(admin, "hba_file", "pg_hba.conf");
    changed |= write_text(access_file, with_access_lines(required_text(access_file), instance.user,
                                                         part.stream_role, instance.options.peers));
    if (!instance.cluster.empty()) {
        const auto start_file = instance.config / "start.conf";
        try {
            write_text(start_file, with_manual_start(read_text(start_file).value_or("")));
        } catch (const Failure& trouble) {
            // A server that starts at boot is only a standby, so this is worth no failed promotion.
            fmt::print("{}\n", trouble.what());
        }
    }
    return changed;
}

void store_password(const Instance& instance, const std::string& password) {
    // In primary_conninfo the server would log the password at each reload.
    write_text(instance.password_file(), fmt::format("*:*:*:*:{}\n", password));
}

}  // namespace hb::postgresql
