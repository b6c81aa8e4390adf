#include "daemons/agents/hb-postgresql/archive.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <map>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

constexpr const char* kArchiveStatus = "archive_status";
constexpr std::size_t kMostOutput = 65536;
constexpr auto kArchiveRetry = 10s;
constexpr auto kFormerPrimaryTakes = 20s;

// It is on the volume of the WAL, as a link needs. pg_rewind does not copy such a name.
Path linked_place(const Instance& instance) {
    return instance.data / "pg_wal/pgsql_tmp.unarchived";
}

Path rescued_place(const Instance& instance) {
    return instance.own / "unarchived";
}

Path archive_trouble_file(const Instance& instance) {
    return instance.own / "archive-trouble";
}

// It has a file for each promotion before which the archive may have a gap.
Path unproven_place(const Instance& instance) {
    return instance.own / "archive-gaps";
}

Path status_file(const Path& directory, const std::string& name, const char* state) {
    return directory / kArchiveStatus / fmt::format("{}.{}", name, state);
}

Words files_in_place(const Path& place) {
    auto names = names_in(place);
    std::erase_if(names, [](const std::string& name) {
        return name == kArchiveStatus || name.starts_with("pgsql_tmp");
    });
    return names;
}

// A crash or a base backup can leave a full segment without its flag, and PostgreSQL then archives
// it at a later checkpoint. On a replica that includes the last segment, which is not streamed
// again if it ends with a switch.
Words waiting_for_archiver(const Instance& instance, bool is_replica) {
    const auto wal = instance.data / "pg_wal";
    const auto local = read_local_wal(instance);
    const auto last = wal_file_name(0, local.end, read_wal_tail(instance, local).segment_bytes);
    auto names = names_in(wal);
    std::erase_if(names, [&](const std::string& name) {
        if (is_present(status_file(wal, name, "ready"))) return false;
        return name.size() != last.size() || name.substr(8) > last.substr(8) ||
               (name.substr(8) == last.substr(8) && !is_replica) ||
               is_present(status_file(wal, name, "done"));
    });
    return names;
}

// PostgreSQL gives its commands a path that is relative to the data directory, in which they run.
Path as_seen_from_data(const Instance& instance, const Path& file) {
    auto inner = file.lexically_relative(instance.data);
    return *inner.begin() == ".." ? std::filesystem::relative(file, instance.data) : inner;
}

std::string with_placeholders(std::string_view command, const std::map<char, std::string>& values) {
    std::string text;
    for (std::size_t at = 0; at < command.size(); ++at) {
        const char next = command[at] == '%' && at + 1 < command.size() ? command[at + 1] : '\0';
        const auto value = values.find(next);
        text += value == values.end() ? command.substr(at, 1) : value->second;
        if (value != values.end() || next == '%') ++at;
    }
    return text;
}

std::string word_of_command(const std::string& text) {
    std::string word;
    for (const char c : shell_word(text))
        word.append(c == '%' ? 2 : 1, c);
    return word;
}

struct ShellEnd {
    int code = 0;
    std::string complaint;
};

// The server sets these locales for its children, and lets the group read if the data allows that.
ShellEnd run_as_server_would(const Instance& instance, const std::string& command) {
    auto variables = Server(instance).environment();
    for (const std::string name : {"LC_MONETARY=", "LC_NUMERIC=", "LC_TIME="}) {
        std::erase_if(variables, [&](const std::string& one) { return one.starts_with(name); });
        variables.push_back(name + "C");
    }
    const bool is_shared = (std::filesystem::status(instance.data).permissions() &
                            std::filesystem::perms::group_read) != std::filesystem::perms::none;
    std::string output;
    const int code = runtime::follow_program({.words = {"/bin/sh", "-c", command},
                                              .bond = runtime::Invocation::Bond::kDiesWithCaller,
                                              .environment = variables,
                                              .directory = instance.data,
                                              .prepare =
                                                  [is_shared] {
                                                      ::umask(is_shared ? 027 : 077);
                                                      return true;
                                                  }},
                                             [&](std::string_view line) {
                                                 if (output.size() < kMostOutput)
                                                     output.append(line) += '\n';
                                                 return true;
                                             });
    return {code, last_complaint(output)};
}

// As for the server, an exit code above 125 says that the command is broken, and not that the
// archive lacks the file. No restartpoint is named, so the command must clean nothing up.
bool can_fetch(const Instance& instance, const std::string& name, const Path& to) {
    constexpr int kHighestOwnCode = 125;
    ::unlink(to.c_str());
    const auto end = run_as_server_would(
        instance,
        with_placeholders(
            restore_command_of(instance),
            {{'f', name}, {'p', as_seen_from_data(instance, to)}, {'r', std::string(24, '0')}}));
    if (end.code > kHighestOwnCode) fail("restore_command does not work: {}", end.complaint);
    return end.code == 0 && is_present(to);
}

// An archiver works in order, so the last full segment before a promotion stands for all of them.
// Returns the empty text if no recovery needs that segment.
std::string last_segment_before(const Instance& instance, const std::string& history_name) {
    const auto history = instance.history();
    const auto begun = std::ranges::find(
        history, history_name, [](const Timeline& one) { return history_file_name(one.number); });
    if (begun == history.end() || begun == history.begin() || std::prev(begun)->token.empty())
        return "";
    for (const auto& name : names_in(instance.data / "pg_wal"))
        if (name.ends_with(".backup") && name >= history_name.substr(0, 8)) return "";
    const Lsn size = read_wal_tail(instance, read_local_wal(instance)).segment_bytes;
    if (begun->begin < 2 * size) return "";
    const Lsn last_byte = begun->begin - (begun->begin % size) - 1;
    return wal_file_name(timeline_at(history, last_byte), last_byte, size);
}

// The archiver may have been stopped just after it had stored the file, and the usual commands
// refuse to store it again.
bool is_in_archive(const Instance& instance, const Path& file) {
    const auto fetched = file.parent_path() / "pgsql_tmp.fetched";
    bool is_equal = false;
    try {
        is_equal = can_fetch(instance, file.filename(), fetched);
        if (is_equal) run_tool({"/usr/bin/cmp", fetched, file}, {});
    } catch (const Failure&) {
        is_equal = false;
    }
    ::unlink(fetched.c_str());
    return is_equal;
}

// Returns why it has failed, or the empty text.
std::string archive_one(const Instance& instance, const std::string& command, const Path& file) {
    const std::string name = file.filename();
    try {
        // pgBackRest's asynchronous mode looks for this flag beside the file.
        make_directory(file.parent_path() / kArchiveStatus);
        write_text(status_file(file.parent_path(), name, "ready"), "", Lasting::kUntilReboot);
        const auto end = run_as_server_would(
            instance,
            with_placeholders(command, {{'f', name}, {'p', as_seen_from_data(instance, file)}}));
        if (end.code != 0) fail("archive_command failed: {}", end.complaint);
    } catch (const Failure& refusal) {
        if (!is_present(file)) return "";  // a rejoin has moved it meanwhile
        if (!is_in_archive(instance, file)) return refusal.what();
    }
    // With this order, rescue_unarchived() cannot leave a second copy behind.
    for (const auto& place : {linked_place(instance), rescued_place(instance)}) {
        remove_file(place / name);
        ::unlink(status_file(place, name, "ready").c_str());
    }
    return "";
}

}  // namespace

std::string archive_command_of(const Settings& admin) {
    if (!is_on(value_of(admin, "archive_mode"))) return "";
    const auto library = value_of(admin, "archive_library");
    if (library.empty()) return value_of(admin, "archive_command");
    if (library != "basic_archive") return "";
    return fmt::format(
        "if test -e {0}/%f; then cmp %p {0}/%f; else cp %p {0}/archtemp.%f && sync {0}/archtemp.%f "
        "&& mv {0}/archtemp.%f {0}/%f && sync {0}; fi",
        word_of_command(value_of(admin, "basic_archive.archive_directory")));
}

void set_unarchived_aside(const Instance& instance) {
    const auto control = instance.control();
    // With archive_mode = always, the replica has archived everything that it has received.
    if (!control || !is_on(value_of(admin_settings(instance), "archive_mode"))) return;
    // Such a database is either about to be promoted, or has nothing to do with the archive.
    if (is_before_suite(instance.history())) return;
    const auto wal = instance.data / "pg_wal";
    const bool is_replica = control->state == ClusterState::kInArchiveRecovery ||
                            control->state == ClusterState::kShutDownInRecovery ||
                            is_present(instance.data / "backup_label");
    const auto names = waiting_for_archiver(instance, is_replica);
    if (names.empty()) return;
    // What a replica has, also from a rejoin, is the primary's to archive.
    if (!is_replica) {
        make_directory(linked_place(instance));
        for (const auto& name : names)
            if (::link((wal / name).c_str(), (linked_place(instance) / name).c_str()) != 0 &&
                errno != EEXIST)
                fail_with_errno("link", wal / name);
        sync_directory(linked_place(instance));
    }
    // Otherwise this server would archive them as well once it is the primary, and the usual
    // commands refuse a file that the archive has.
    for (const auto& name : names) {
        const auto done = status_file(wal, name, "done");
        if (::rename(status_file(wal, name, "ready").c_str(), done.c_str()) != 0)
            write_text(done, "", Lasting::kUntilReboot);
    }
    sync_directory(wal / kArchiveStatus);
}

bool shares_unarchived(const Instance& instance) {
    return !files_in_place(linked_place(instance)).empty();
}

bool has_unarchived(const Instance& instance) {
    return shares_unarchived(instance) || !files_in_place(rescued_place(instance)).empty();
}

void rescue_unarchived(const Instance& instance, std::optional<Lsn> rewinds_to) {
    const auto names = files_in_place(linked_place(instance));
    if (names.empty()) return;
    // pg_rewind overwrites files in place, and reads the WAL from the last checkpoint before the
    // fork. Only what it reads has to be copied.
    std::string first_needed;
    if (const auto control = instance.control(); control && control->checkpoint < rewinds_to)
        first_needed =
            wal_file_name(0, control->redo,
                          read_wal_tail(instance, read_local_wal(instance)).segment_bytes)
                .substr(8);
    make_directory(rescued_place(instance));
    for (const auto& name : names) {
        const auto file = linked_place(instance) / name;
        const auto rescued = rescued_place(instance) / name;
        const bool is_unneeded = name.size() == 24 && name.substr(8) < first_needed;
        if (is_unneeded) ::unlink((instance.data / "pg_wal" / name).c_str());
        try {
            duplicate(file, rescued, is_unneeded || !rewinds_to ? Twin::kMayLink : Twin::kCopy);
        } catch (const Failure&) {
            if (is_present(file)) throw;
        }
        if (::unlink(file.c_str()) != 0 && errno == ENOENT) remove_file(rescued);  // it is archived
    }
}

void return_unarchived(const Instance& instance) {
    const auto wal = instance.data / "pg_wal";
    for (const auto& place : {linked_place(instance), rescued_place(instance)}) {
        for (const auto& name : files_in_place(place)) {
            if (!is_present(wal / name)) duplicate(place / name, wal / name, Twin::kMayLink);
            remove_file(status_file(wal, name, "done"));
            write_text(status_file(wal, name, "ready"), "");
        }
        std::filesystem::remove_all(place);
    }
}

void archive_unarchived(const Instance& instance) {
    const auto admin = admin_settings(instance);
    const auto command = archive_command_of(admin);
    const Deadline deadline(8s);
    std::string trouble;
    int failures = 0;
    for (const auto& place : {rescued_place(instance), linked_place(instance)})
        for (const auto& name : files_in_place(place)) {
            // One file that the archive refuses must not hold the others up.
            if (deadline.has_passed() || failures == 3) break;
            const auto why = command.empty() ? "no archive_command is in force"
                                             : archive_one(instance, command, place / name);
            if (!why.empty() && failures++ == 0)
                trouble = fmt::format(
                    "{} has not been archived since this node was the primary ({}). If the archive "
                    "has it or does not need it, delete it",
                    (place / name).string(), shortened(why, 150));
        }
    remove_file(archive_trouble_file(instance));
    if (!trouble.empty())
        write_text(archive_trouble_file(instance), trouble, Lasting::kUntilReboot);
}

bool is_archiving_due(const Instance& instance) {
    return has_unarchived(instance) && age_of(archive_trouble_file(instance)) >= kArchiveRetry;
}

std::string archiving_trouble(const Instance& instance) {
    return has_unarchived(instance) ? read_text(archive_trouble_file(instance)).value_or("") : "";
}

std::string gap_in_archive(const Instance& instance) {
    const auto fetched = instance.own / "fetched";
    for (const auto& name : names_in(unproven_place(instance))) {
        const auto note = unproven_place(instance) / name;
        if (age_of(note) < kFormerPrimaryTakes) continue;
        const auto segment = last_segment_before(instance, name);
        bool is_missing = !segment.empty() && !restore_command_of(instance).empty();
        try {
            is_missing = is_missing && !can_fetch(instance, segment, fetched);
        } catch (const Failure& trouble) {
            return trouble.what();
        }
        if (is_missing)
            return fmt::format(
                "the archive lacks {}, so no backup can be recovered to the present. Start the "
                "former primary, or take a base backup here, or delete {}",
                segment, note.string());
        ::unlink(fetched.c_str());
        remove_file(note);
    }
    return "";
}

bool awaits_archive(const Instance& instance) {
    return !names_in(unproven_place(instance)).empty() ||
           std::ranges::any_of(names_in(instance.data / "pg_wal" / kArchiveStatus),
                               [](const std::string& name) { return name.ends_with(".ready"); });
}

std::string command_to_hide_history(const Instance& instance) {
    return fmt::format("test ! -s {0} || rm -f pg_wal/{1}/$(cat {0}).ready",
                       word_of_command(instance.own / "next-history"), kArchiveStatus);
}

void hide_history(const Instance& instance, std::uint32_t timeline) {
    if (is_on(value_of(admin_settings(instance), "archive_mode")))
        write_text(instance.own / "next-history", history_file_name(timeline),
                   Lasting::kUntilReboot);
}

void show_history(const Instance& instance, std::uint32_t timeline) {
    if (!is_on(value_of(admin_settings(instance), "archive_mode"))) return;
    const auto wal = instance.data / "pg_wal";
    const auto name = history_file_name(timeline);
    if (!is_present(status_file(wal, name, "done")))
        write_text(status_file(wal, name, "ready"), "");
    std::error_code ignored;  // a missing note is worth no failed promotion
    std::filesystem::create_directory(unproven_place(instance), ignored);
    std::filesystem::rename(instance.own / "next-history", unproven_place(instance) / name,
                            ignored);
    ::unlink((instance.own / "next-history").c_str());
}

}  // namespace hb::postgresql
