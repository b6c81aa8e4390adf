#include "daemons/agents/hb-postgresql/configuration.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "common/model/own_lines.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/exposure.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"
#include "daemons/agents/hb-postgresql/slots.hpp"

namespace hb::postgresql {
namespace {

// A forgotten descriptor must not keep the driver's lines out for ever.
constexpr std::chrono::minutes kLongestPauseOfWriter{5};

enum class Sources { kShared, kOfAdmin, kAll };

struct ReadSettings {
    Settings settings;
    std::vector<Path> files;
};

Path data_note_file(const Instance& instance) {
    return instance.own / "data-directory";
}

bool is_forbidden(const Path& path) {
    return ::access(path.c_str(), R_OK) != 0 && errno == EACCES;
}

void read_settings(const Path& file, Sources sources, int depth, ReadSettings& read) {
    // PostgreSQL has the same limit, and reports it.
    if (depth > 10 || (sources == Sources::kShared && file.filename() == kHostFile)) return;
    read.files.push_back(file);
    for (const auto& [name, value] : parse_settings(text_for_server(file))) {
        if (name == "include" || name == "include_if_exists") {
            if (sources == Sources::kAll || !value.ends_with(".ha-suite/settings.conf"))
                read_settings(file.parent_path() / value, sources, depth + 1, read);
        } else if (name == "include_dir" && is_forbidden(file.parent_path() / value)) {
            read.files.push_back(file.parent_path() / value);
        } else if (name == "include_dir") {
            for (const auto& entry : names_in(file.parent_path() / value))
                if (entry.ends_with(".conf") && !entry.starts_with('.'))
                    read_settings(file.parent_path() / value / entry, sources, depth + 1, read);
        } else {
            read.settings[name] = value;
        }
    }
}

ReadSettings read_all_settings(const Instance& instance, Sources sources) {
    ReadSettings read;
    read_settings(instance.config / "postgresql.conf", sources, 0, read);
    if (!instance.data.empty() && sources != Sources::kShared)
        read_settings(instance.data / "postgresql.auto.conf", sources, 0, read);
    return read;
}

Path access_lines_file(const Instance& instance) {
    return instance.own / "access-lines";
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

bool edit_required(const Path& file, const std::function<std::string(std::string_view)>& edit) {
    return edit_text(file, [&](std::string_view text) {
        if (text.empty()) std::ignore = required_text(file);
        return edit(text);
    });
}

// Returns true if a file has changed.
bool write_settings(const Instance& instance, const Settings& admin, const Part& part) {
    const auto main_file = instance.config / "postgresql.conf";
    std::ignore = required_text(main_file);
    auto own = own_settings(admin, part, instance.options.port, instance.own);
    if (!was_opened(instance) && !open_trust(instance, admin).empty())
        own.erase("listen_addresses");
    if (!admin.contains("max_slot_wal_keep_size"))
        own["max_slot_wal_keep_size"] = slot_limit(instance);
    if (!admin.contains("wal_keep_size")) own["wal_keep_size"] = wal_to_keep(instance);
    if (shares_unarchived(instance) && is_on(value_of(admin, "wal_recycle", "on")))
        own["wal_recycle"] = "off";
    if (is_on(value_of(admin, "archive_mode")))
        own["recovery_end_command"] =
            command_to_hide_history(instance) + "; " + value_of(admin, "recovery_end_command");
    for (const auto& [name, value] : failover_settings(instance, part))
        if (own.contains(name) || !admin.contains(name) ||
            (value == "on" && !is_on(admin.at(name))))
            own[name] = value;
    bool changed = write_with_reserve(instance.settings_file(), settings_text(own));
    changed |= edit_required(main_file, [&](std::string_view text) {
        return with_include(text, instance.settings_file().string());
    });
    changed |= edit_text(instance.data / "postgresql.auto.conf", [&](std::string_view text) {
        return without_overrides(text, own, admin);
    });
    return changed;
}

}  // namespace

std::string text_for_server(const Path& file) {
    return is_forbidden(file) ? "" : read_text(file).value_or("");
}

std::string unreadable_file(const Instance& instance) {
    auto read = read_all_settings(instance, Sources::kOfAdmin);
    std::ranges::copy(access_files(instance, read.settings), std::back_inserter(read.files));
    const auto found = std::ranges::find_if(read.files, is_forbidden);
    return found == read.files.end()
               ? ""
               : fmt::format("the user {} cannot read {}", instance.user, found->string());
}

// A file that cannot be read might name another directory. A guess could make a running server
// pass for stopped.
Path data_directory_of(const Instance& instance, const std::string& usual) {
    const auto read = read_all_settings(instance, Sources::kOfAdmin);
    if (std::ranges::none_of(read.files, is_forbidden))
        return instance.config / value_of(read.settings, "data_directory", usual);
    auto noted = read_text(data_note_file(instance)).value_or("");
    if (noted.empty()) fail("{}", unreadable_file(instance));
    return noted;
}

Settings admin_settings(const Instance& instance) {
    return read_all_settings(instance, Sources::kOfAdmin).settings;
}

Settings effective_settings(const Instance& instance) {
    return read_all_settings(instance, Sources::kAll).settings;
}

Settings shared_settings(const Instance& instance) {
    return read_all_settings(instance, Sources::kShared).settings;
}

std::vector<Path> configuration_files(const Instance& instance) {
    return read_all_settings(instance, Sources::kOfAdmin).files;
}

std::vector<Path> access_files(const Instance& instance, const Settings& settings) {
    return {instance.config / value_of(settings, "hba_file", "pg_hba.conf"),
            instance.config / value_of(settings, "ident_file", "pg_ident.conf")};
}

std::vector<Path> tls_files(const Instance& instance, const Settings& settings) {
    std::vector<Path> files{instance.data / value_of(settings, "ssl_cert_file", "server.crt"),
                            instance.data / value_of(settings, "ssl_key_file", "server.key")};
    for (const auto* name : {"ssl_ca_file", "ssl_crl_file", "ssl_dh_params_file"})
        if (const auto file = value_of(settings, name); !file.empty())
            files.push_back(instance.data / file);
    return files;
}

std::string restore_command_of(const Instance& instance) {
    auto command = value_of(admin_settings(instance), "restore_command");
    const auto altered = read_text(instance.data / "postgresql.auto.conf").value_or("");
    for (auto line : split(altered, '\n')) {
        if (line.starts_with(kDisabledLine)) line.remove_prefix(kDisabledLine.size());
        for (const auto& [name, value] : parse_settings(line))
            if (name == "restore_command") command = value;
    }
    return command;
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
    const Lock only_one(instance.own);
    std::ignore = required_text(instance.config / "postgresql.conf");
    make_standby(instance);
    const auto admin = admin_settings(instance);
    bool changed = write_settings(instance, admin, part);
    std::string rules;
    changed |= edit_required(access_files(instance, admin)[0], [&](std::string_view text) {
        rules = with_access_lines(text, instance.user, part.stream_role, instance.options.peers);
        return rules;
    });
    for (const auto& [file, text] :
         {std::pair(access_lines_file(instance), part_own_lines(rules).first),
          std::pair(data_note_file(instance), instance.data.string())}) {
        try {
            write_text(file, text, Lasting::kUntilReboot);
        } catch (const Failure&) {
            ::unlink(file.c_str());  // an older text must not be used
        }
    }
    if (!instance.cluster.empty()) {
        try {
            edit_text(instance.config / "start.conf", [](std::string_view text) {
                return with_start_mode(text, "auto", "manual");
            });
        } catch (const Failure& trouble) {
            // A server that starts at boot is only a standby, so this is worth no failed promotion.
            fmt::print("{}\n", trouble.what());
        }
    }
    return changed;
}

bool is_wait_overridden(const Instance& instance) {
    const auto settings = effective_settings(instance);
    for (const auto* name : {"synchronous_commit", "fsync"})
        if (weakens_commits(name, value_of(settings, name, "on"))) return true;
    // A file that is unreadable, or has lost the driver's include line, sets nothing.
    const auto own = value_of(read_record(instance.settings_file()), "synchronous_standby_names");
    return value_of(settings, "synchronous_standby_names", own) != own;
}

bool refresh_configuration(const Instance& instance) {
    const Lock only_one(instance.own);
    const auto own = read_record(instance.settings_file());
    if (own.empty() || !unreadable_file(instance).empty()) return false;
    // The status must show this first, or the suite would never learn that the wait was lost.
    const auto note = Server(instance).note();
    if (note && note->commits_wait && is_wait_overridden(instance)) return false;
    Part part{.waits_for = value_of(own, "synchronous_standby_names"),
              .upstream = value_of(own, "primary_conninfo"),
              .restore_command = value_of(own, "restore_command")};
    std::erase(part.waits_for, '"');
    const auto admin = admin_settings(instance);
    const bool changed = write_settings(instance, admin, part);
    if (!lacks_access_lines(instance)) return changed;
    const auto put_back = [&](std::string_view text) {
        return required_text(access_lines_file(instance)) + part_own_lines(text).others;
    };
    return edit_required(access_files(instance, admin)[0], put_back) || changed;
}

bool lacks_access_lines(const Instance& instance) {
    const auto file = access_files(instance, admin_settings(instance))[0];
    const auto rules = is_forbidden(file) ? std::nullopt : read_text(file);
    return rules && !rules->starts_with(read_text(access_lines_file(instance)).value_or(""));
}

bool lacks_include(const Instance& instance) {
    const auto file = instance.config / "postgresql.conf";
    const auto text = is_forbidden(file) ? std::nullopt : read_text(file);
    return text && !text->contains(with_include("", instance.settings_file().string()));
}

bool is_being_written(const Instance& instance) {
    const auto has_writer = [](const Path& file) {
        return age_of(file) < kLongestPauseOfWriter && is_open_for_writing(file);
    };
    return has_writer(instance.config / "postgresql.conf") ||
           has_writer(access_files(instance, admin_settings(instance))[0]);
}

void store_password(const Instance& instance, const std::string& password) {
    // In primary_conninfo the server would log the password at each reload.
    write_text(instance.password_file(), fmt::format("*:*:*:*:{}\n", password));
}

}  // namespace hb::postgresql
