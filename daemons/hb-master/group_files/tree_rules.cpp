#include "daemons/hb-master/group_files/tree_rules.hpp"

#include <fmt/format.h>
#include <sodium.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"

namespace hb::master {
namespace {

bool is_directory(const TreeEntry& entry) {
    return entry.kind == TreeEntry::Kind::kDirectory;
}

bool others_can_write(const TreeEntry& entry) {
    return entry.owner != "root" || (entry.mode & S_IWOTH) != 0 ||
           ((entry.mode & S_IWGRP) != 0 && entry.group != "root");
}

std::string why_malformed(const TreeEntry& entry) {
    const bool is_good =
        entry.kind == TreeEntry::Kind::kFile
            ? !entry.content ||
                  (entry.content->size() == entry.size && hash_of(*entry.content) == entry.mark)
            : !entry.content && entry.size == 0 && entry.mark.empty() == is_directory(entry) &&
                  !entry.mark.contains('\0');
    return is_good ? "" : entry.path + " has arrived damaged";
}

}  // namespace

std::string hash_of(std::string_view content) {
    std::string hash(crypto_generichash_BYTES, '\0');
    ::crypto_generichash(reinterpret_cast<unsigned char*>(hash.data()), hash.size(),
                         reinterpret_cast<const unsigned char*>(content.data()), content.size(),
                         nullptr, 0);
    return hash;
}

std::uint64_t fingerprint_of(const TreeEntry& entry) {
    return fingerprint64(fmt::format("{1}{0}{2}{0}{3:o}{0}{4}{0}{5}{0}{6}{0}{7}", '\0', entry.path,
                                     std::to_underlying(entry.kind), entry.mode, entry.owner,
                                     entry.group, entry.size, entry.mark));
}

std::uint64_t tree_digest(const Tree& tree) {
    std::string all;
    for (const TreeEntry& entry : tree.entries)
        all += fmt::format("{:016x}", fingerprint_of(entry));
    return std::max<std::uint64_t>(fingerprint64(all), 1);
}

std::vector<TreeRoot> roots_of(const Tree& tree, const FilesLines& lines) {
    std::vector<TreeRoot> roots;
    for (const config::FilesLine& line : lines)
        for (const std::string& root : line.paths) {
            const auto files = std::ranges::count_if(tree.entries, [&](const TreeEntry& entry) {
                return (entry.size > 0 || entry.kind == TreeEntry::Kind::kLink) &&
                       config::is_below(entry.path, root);
            });
            roots.push_back({root, static_cast<std::uint32_t>(files)});
        }
    return roots;
}

std::optional<TreePlace> place_of(const std::string& path, const FilesLines& lines) {
    if (path.contains('\0')) return std::nullopt;
    for (const config::FilesLine& line : lines)
        for (const std::string& root : line.paths) {
            if (!config::is_below(path, root)) continue;
            for (std::string part = path; part != root; part = parent_of(part))
                if (part.ends_with('/') || part.ends_with("/.") || part.ends_with("/..") ||
                    config::is_excepted(line, part))
                    return std::nullopt;
            return TreePlace{&line, root};
        }
    return std::nullopt;
}

std::string why_not_allowed(const TreeEntry& entry, const config::FilesLine& line) {
    if (entry.kind == TreeEntry::Kind::kLink) return {};
    if (!is_directory(entry) && (entry.mode & (S_ISUID | S_ISGID)) != 0)
        return entry.path + " is a setuid or setgid file. Leave it out with except=";
    // Root can safely copy a foreign file in its own directory, but its test would obey that file.
    const bool is_obeyed = !line.test.empty() && !config::is_password_list(entry.path);
    if (line.user.empty() && others_can_write(entry) && (is_directory(entry) || is_obeyed))
        return entry.path +
               " can be written by a user other than root. Give it to root with chown and chmod, "
               "leave it out with except=, or name that user with user= in the files line";
    return {};
}

std::string why_too_large(std::size_t files, std::size_t entries, std::size_t bytes) {
    const char* const advice = ". Name only configuration, and leave data out with except=";
    if (files > limits::kTreeFiles || entries > limits::kTreeEntries)
        return fmt::format("there are more than {} files or directories{}", limits::kTreeFiles,
                           advice);
    if (bytes > limits::kTreeBytes)
        return fmt::format("the files have more than {} MiB{}", limits::kTreeBytes >> 20, advice);
    return {};
}

// Each entry lies in a directory of the same tree, so that no write can pass through a link.
std::string why_not_a_tree(const Tree& tree, const FilesLines& lines) {
    std::size_t files = 0;
    std::size_t bytes = 0;
    std::set<std::string_view> directories;
    for (const TreeEntry& entry : tree.entries) {
        const std::string& path = entry.path;
        const std::optional<TreePlace> place = place_of(path, lines);
        if (!place) return path + " is not among the paths in this node's files line";
        if (is_directory(entry)) directories.insert(path);
        if (path == place->root ? entry.kind == TreeEntry::Kind::kLink
                                : !directories.contains(parent_of(path)))
            return path + " would be reached through a link, or lacks its directory";
        if (std::string why = why_not_allowed(entry, *place->line); !why.empty()) return why;
        files += is_directory(entry) ? 0U : 1U;
        bytes += entry.size;
    }
    return why_too_large(files, tree.entries.size(), bytes);
}

TreeLetter answer_to(const TreeLetter& question, const Tree& own) {
    TreeLetter answer{.about = question.about,
                      .talk = question.talk,
                      .is_answer = true,
                      .digest = tree_digest(own),
                      .is_by_file = question.is_by_file};
    std::set<std::uint64_t> theirs(question.fingerprints.begin(), question.fingerprints.end());
    for (const TreeEntry& entry : own.entries)
        if (theirs.erase(fingerprint_of(entry)) == 0) answer.entries.push_back(entry);
    answer.fingerprints.assign(theirs.begin(), theirs.end());
    return answer;
}

Result<Tree> tree_of_peer(const TreeLetter& answer, const Tree& own, const FilesLines& lines) {
    const std::set<std::uint64_t> obsolete(answer.fingerprints.begin(), answer.fingerprints.end());
    std::map<std::string, TreeEntry> all;
    for (const TreeEntry& entry : own.entries)
        if (!obsolete.contains(fingerprint_of(entry))) all.emplace(entry.path, entry);
    for (const TreeEntry& entry : answer.entries) {
        if (std::string why = why_malformed(entry); !why.empty()) return failure(std::move(why));
        all.insert_or_assign(entry.path, entry);
    }
    Tree theirs;
    for (auto& [path, entry] : all)
        theirs.entries.push_back(std::move(entry));
    if (std::string why = why_not_a_tree(theirs, lines); !why.empty())
        return failure(std::move(why));
    if (tree_digest(theirs) != answer.digest)
        return failure("the files of this node have changed meanwhile; try again");
    return theirs;
}

std::vector<TreeStep> steps_between(const Tree& before, Tree after) {
    std::vector<TreeStep> removals;
    std::vector<TreeStep> others;
    auto old = before.entries.begin();
    for (TreeEntry& entry : after.entries) {
        for (; old != before.entries.end() && old->path < entry.path; ++old)
            removals.push_back({*old, std::nullopt});
        std::optional<TreeEntry> replaced;
        if (old != before.entries.end() && old->path == entry.path) replaced = *old++;
        if (replaced && fingerprint_of(*replaced) == fingerprint_of(entry)) continue;
        if (replaced && is_directory(*replaced) != is_directory(entry))
            removals.push_back({std::exchange(replaced, std::nullopt), std::nullopt});
        others.push_back({std::move(replaced), std::move(entry)});
    }
    for (; old != before.entries.end(); ++old)
        removals.push_back({*old, std::nullopt});
    std::ranges::reverse(removals);
    std::ranges::move(others, std::back_inserter(removals));
    return removals;
}

std::vector<TreeStep> with_writable_directories(std::vector<TreeStep> steps, const Tree& before) {
    const auto is_read_only = [](const TreeEntry& entry) {
        return is_directory(entry) && entry.owner.empty() && (entry.mode & S_IWUSR) == 0;
    };
    const auto writable = [](TreeEntry entry) {
        entry.mode |= S_IWUSR;
        return entry;
    };
    std::set<std::string> changed;
    std::set<std::string> entered;
    std::vector<TreeStep> closing;
    for (TreeStep& step : steps) {
        changed.insert(step.path());
        entered.insert(parent_of(step.path()));
        if (step.before && is_read_only(*step.before)) step.before = writable(*step.before);
        if (!step.after || !is_read_only(*step.after)) continue;
        closing.push_back({writable(*step.after), step.after});
        step.after = closing.back().before;
    }
    std::vector<TreeStep> all;
    for (const TreeEntry& entry : before.entries) {
        const bool is_changed = changed.contains(entry.path);
        if (!is_read_only(entry) || !(is_changed || entered.contains(entry.path))) continue;
        all.push_back({entry, writable(entry)});
        if (!is_changed) closing.push_back({writable(entry), entry});
    }
    std::ranges::move(steps, std::back_inserter(all));
    std::ranges::move(closing, std::back_inserter(all));
    return all;
}

std::string why_not_replaced(const TreeRecord& own, std::uint64_t own_digest,
                             const TreeLetter& answer, const Taking& taking) {
    const TreeRecord& theirs = answer.record;
    if (answer.digest != taking.version.digest)
        return "the files of the other node have changed meanwhile; try again";
    if (taking.urge == Urge::kForced || (own.is_new && !theirs.is_new)) return {};
    if (!taking.is_offer &&
        (theirs.agreed() != taking.version || taking.version.serial <= own.agreed().serial))
        return "the other node has no newer files that were applied";
    if (!theirs.is_new) return {};
    if (own.versions.empty())
        return std::ranges::contains(theirs.versions, own_digest, &TreeVersion::digest)
                   ? ""
                   : "the two nodes have never had equal files";
    if (own_digest != own.agreed().digest) return "this node has changes of its own";
    if (!std::ranges::contains(theirs.versions, own.agreed()))
        return "this node has applied files that the other node has never had";
    return {};
}

std::string why_emptied(const std::vector<TreeRoot>& before, const std::vector<TreeRoot>& after,
                        Urge urge) {
    if (urge == Urge::kForced) return {};
    for (const TreeRoot& now : after) {
        const auto then = std::ranges::find(before, now.path, &TreeRoot::path);
        if (then == before.end() || then->files == 0) continue;
        if (now.files == 0) return now.path + " would be emptied or removed";
        if (urge == Urge::kUnasked && 2 * now.files < then->files)
            return fmt::format("{} would lose {} of its {}", now.path, then->files - now.files,
                               counted(then->files, "file"));
    }
    return {};
}

TreeRecord with_version(TreeRecord record, TreeVersion version, std::vector<TreeRoot> roots,
                        std::uint64_t unix_ns) {
    if (version.serial != 0 && version != record.agreed()) record.versions.push_back(version);
    if (record.versions.size() > TreeRecord::kMostVersions)
        record.versions.erase(record.versions.begin());
    record.agreed_at = unix_ns;
    record.is_new = false;
    record.own_paths.clear();
    record.roots = std::move(roots);
    return record;
}

}  // namespace hb::master
