// Entries and trees for the tests of a group's files.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "daemons/hb-master/group_files/tree_rules.hpp"

namespace hb::master::tree_values {

inline TreeEntry directory(std::string path) {
    return {std::move(path), TreeEntry::Kind::kDirectory, 0755, "root", "root"};
}

inline TreeEntry file(std::string path, const std::string& content = "text") {
    TreeEntry entry{std::move(path), TreeEntry::Kind::kFile, 0644, "root", "root"};
    entry.size = content.size();
    entry.mark = hash_of(content);
    entry.content = content;
    return entry;
}

inline TreeEntry link_to(std::string path, std::string target) {
    return {std::move(path), TreeEntry::Kind::kLink, 0777, "root", "root", 0, std::move(target)};
}

inline Tree tree(std::vector<TreeEntry> entries) {
    std::ranges::sort(entries, {}, &TreeEntry::path);
    return {std::move(entries)};
}

inline TreeLetter question_of(const Tree& own, bool is_by_file = false) {
    TreeLetter question{.is_by_file = is_by_file};
    for (const TreeEntry& entry : own.entries)
        question.fingerprints.push_back(fingerprint_of(entry));
    return question;
}

}  // namespace hb::master::tree_values
