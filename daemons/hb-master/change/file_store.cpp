#include "daemons/hb-master/change/file_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>
#include <vector>

#include "common/config/secret_lines.hpp"
#include "common/config/secrets.hpp"
#include "common/model/state_table.hpp"
#include "daemons/hb-master/change/file_rules.hpp"

namespace hb::master {

namespace {

using config::SharedFile;

std::string stored_files_path(const std::string& state_dir) {
    return state_path(state_dir, StateFile::kFiles);
}

// The most that the copy may have. Within that, a file that is there keeps its mode.
Disk::Mode widest_mode(const Disk& disk, const std::string& path, const SharedFile& file) {
    using enum Disk::Mode;
    if (file.name == config::kAuthkeysFile || file.name == config::kWitnessKeyFile) return kClosed;
    // The former text stays beside the file, with the same readers.
    const bool has_secret =
        config::secret_in(file.name, file.text) ||
        config::secret_in(file.name, disk.read(path).value_or(std::nullopt).value_or(""));
    if (!file.is_closed && !has_secret)
        return disk.look_at(path).kind == Disk::Kind::kNone ? kOpen : kAny;
    return !file.group.empty() && file.group == disk.reading_group(path) ? kOwnerAndGroup : kClosed;
}

bool is_step_of_rotation(const Disk& disk, const std::string& path, const SharedFile& file) {
    if (file.name != config::kAuthkeysFile) return false;
    std::string before = disk.read(path).value_or(std::nullopt).value_or("");
    const bool has_mark =
        before.contains(config::kRotationMark) || file.text.contains(config::kRotationMark);
    config::wipe(before);
    return has_mark;
}

Result<void> put_in_place(Disk& disk, const std::string& config_dir, const SharedFile& file,
                          const char* copy_suffix = kBeforeApply) {
    const std::string path = fmt::format("{}/{}", config_dir, file.name);
    if (!is_step_of_rotation(disk, path, file))
        return disk.rewrite_keeping(path, file.text, copy_suffix, widest_mode(disk, path, file));
    for (const char* suffix : kCopySuffixes)
        if (auto done = disk.remove(path + suffix); !done) return done;
    return disk.rewrite(path, file.text, widest_mode(disk, path, file));
}

Result<void> try_writing_beside(Disk& disk, const std::string& path, std::size_t bytes) {
    const std::string trial = path + ".trial";
    Result<void> done = disk.replace(trial, std::string(bytes, '\n'));
    std::ignore = disk.remove(trial);
    return done;
}

// A rename fails on these although the directory can be written.
Result<void> expect_replaceable(const Disk& disk, const std::string& path) {
    const Disk::Entry entry = disk.look_at(path);
    if (entry.kind == Disk::Kind::kDirectory) return failure(path + " is a directory");
    if (entry.is_immutable) return failure(path + " is immutable");
    if (entry.is_mount_point)
        return failure(path +
                       " is a mount point and cannot be replaced: mount the directory that "
                       "contains the file instead");
    return {};
}

// The files that the change alters, with the texts of its phase.
std::vector<const SharedFile*> altered_files(const config::ClusterChange& change) {
    const config::FileSet& others =
        config::runs_new_files(change.phase) ? change.before : change.after;
    std::vector<const SharedFile*> files;
    for (const SharedFile& file : config::texts_of_phase(change).files)
        if (const SharedFile* const other = others.find(file.name);
            other == nullptr || other->text != file.text)
            files.push_back(&file);
    return files;
}

// N7
Result<void> store_texts_of_phase(Disk& disk, const std::string& state_dir,
                                  const config::ClusterChange& change) {
    Result<config::FileSet> set = read_stored_files(disk, state_dir);
    if (!set || !set->in_force) return {};  // this node has no number that it could pass on
    bool differs = false;
    for (const SharedFile* const altered : altered_files(change)) {
        const SharedFile* const stored = set->find(altered->name);
        if (stored != nullptr && stored->text == altered->text) continue;
        SharedFile file = stored != nullptr ? *stored : *altered;
        file.text = altered->text;
        file.count = set->in_force.count;
        file.edited_ms = 0;  // that of the file on disk will be sent
        if (!config::runs_new_files(change.phase)) make_unasked(file);
        set->put(std::move(file));
        differs = true;
    }
    Result<void> done =
        differs ? disk.replace(stored_files_path(state_dir), to_text(*set)) : Result<void>();
    wipe(*set);
    return done;
}

Result<void> put_change_in_place(Disk& disk, const std::string& state_dir,
                                 const std::string& config_dir, const config::ClusterChange& change,
                                 const std::string& self) {
    if (config::is_outsider(change, self)) {
        const std::string path = config_dir + "/ha.cf";
        if (const auto text = disk.read(path).value_or(std::nullopt))
            if (auto kept = disk.replace(path + ".removed", *text); !kept) return kept;
        if (auto removed = disk.remove(path); !removed) return removed;
        return disk.remove(config::change_path(state_dir));
    }
    if (auto stored = store_texts_of_phase(disk, state_dir, change); !stored) return stored;
    const char* const suffix = config::runs_new_files(change.phase) ? kBeforeApply : kNotApplied;
    for (const SharedFile* const file : altered_files(change))
        if (auto done = put_in_place(disk, config_dir, *file, suffix); !done) return done;
    return {};
}

}  // namespace

Result<config::FileSet> read_config_files(const Disk& disk, const std::string& config_dir) {
    config::FileSet set;
    for (const std::string_view name : config::kSharedFiles) {
        const std::string path = fmt::format("{}/{}", config_dir, name);
        const Disk::Entry entry = disk.look_at(path);
        if (entry.kind != Disk::Kind::kNone && entry.kind != Disk::Kind::kPlain)
            return failure(path + ": must be a regular file");
        auto read = disk.read(path);
        if (!read) return std::unexpected(read.error());
        std::optional<std::string>& text = *read;
        if (!text) continue;
        const bool is_closed = disk.is_closed(path);
        set.put({.name = std::string(name),
                 .text = std::move(*text),
                 .is_closed = is_closed,
                 .group = is_closed ? disk.reading_group(path) : std::string(),
                 .edited_ms = entry.edited_ms});
    }
    return set;
}

Result<config::FileSet> read_stored_files(const Disk& disk, const std::string& state_dir) {
    const auto read = disk.read(stored_files_path(state_dir));
    if (!read) return std::unexpected(read.error());
    const std::optional<std::string>& text = *read;
    if (!text) return config::FileSet{};
    auto set = config::parse_file_set(*text);
    if (!set) return failure(fmt::format("{}: {}", stored_files_path(state_dir), set.error().text));
    return set;
}

void take_converted_texts(const Disk& disk, const std::string& config_dir, config::FileSet& set) {
    for (SharedFile& file : set.files) {
        const std::string path = fmt::format("{}/{}", config_dir, file.name);
        if (disk.read(path + ".before-utf8").value_or(std::nullopt) != file.text) continue;
        if (auto text = disk.read(path).value_or(std::nullopt)) file.text = std::move(*text);
    }
}

Result<void> store_files(Disk& disk, const std::string& state_dir, const std::string& config_dir,
                         config::FileSet set) {
    if (auto kept = disk.replace(stored_files_path(state_dir), to_text(set)); !kept) return kept;
    if (is_in_place(set)) return {};
    for (const SharedFile& file : set.files)
        if (file.is_pending)
            if (auto done = put_in_place(disk, config_dir, file); !done) return done;
    mark_in_place(set);
    return disk.replace(stored_files_path(state_dir), to_text(set));
}

Result<void> try_storing_files(Disk& disk, const std::string& state_dir,
                               const std::string& config_dir, const config::FileSet& set) {
    if (auto done = try_writing_beside(disk, stored_files_path(state_dir), to_text(set).size());
        !done)
        return done;
    for (const SharedFile& file : set.files) {
        if (!file.is_pending) continue;
        const std::string path = fmt::format("{}/{}", config_dir, file.name);
        const Result<std::string> behind_links = disk.behind_links(path);
        if (!behind_links) return std::unexpected(behind_links.error());
        for (const std::string& place : {*behind_links, path + kBeforeApply})
            if (auto done = expect_replaceable(disk, place); !done) return done;
        // The backup is written beside the link, the new text beside what it leads to.
        for (const std::string& place : {path, *behind_links})
            if (auto done = try_writing_beside(disk, place, 2 * file.text.size() + 1); !done)
                return done;
    }
    return {};
}

Result<config::ClusterChange> read_change(const Disk& disk, const std::string& state_dir) {
    const std::string path = config::change_path(state_dir);
    auto read = disk.read(path);
    if (!read) return std::unexpected(read.error());
    std::optional<std::string>& text = *read;
    if (!text) return config::ClusterChange{};
    auto change = config::parse_cluster_change(*text);
    config::wipe(*text);
    if (!change) return failure(fmt::format("{}: {}", path, change.error().text));
    return change;
}

Result<std::string> follow_change_on_disk(Disk& disk, const std::string& state_dir,
                                          const std::string& config_dir,
                                          config::ClusterChange& change, const std::string& self) {
    take_converted_texts(disk, config_dir, change.before);
    take_converted_texts(disk, config_dir, change.after);
    const Result<void> done = put_change_in_place(disk, state_dir, config_dir, change, self);
    if (done) return std::string();
    if (change.phase == ChangePhase::kSwitched) {  // N4
        change.phase = ChangePhase::kReverted;
        if (auto kept = disk.replace(config::change_path(state_dir), to_text(change)); !kept)
            return std::unexpected(kept.error());
        std::ignore = put_change_in_place(disk, state_dir, config_dir, change, self);
    }
    // The node runs with the texts in the record. New texts that stay on disk are only a draft.
    if (config::runs_new_files(change.phase) || config::is_outsider(change, self))
        return std::unexpected(done.error());
    if (auto stored = store_texts_of_phase(disk, state_dir, change); !stored)
        return std::unexpected(stored.error());
    return done.error().text;
}

bool is_in_place(const config::FileSet& set) {
    return std::ranges::none_of(set.files, &SharedFile::is_pending);
}

void mark_in_place(config::FileSet& set) {
    for (SharedFile& file : set.files)
        file.is_pending = false;
}

}  // namespace hb::master
