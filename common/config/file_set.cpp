#include "common/config/file_set.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/config/secrets.hpp"

namespace hb::config {

namespace {

constexpr std::string_view kFirstLine = "ha-suite files 1";

std::optional<std::uint64_t> next_number(std::string_view& line) {
    return whole_number<std::uint64_t>(take_until(line, ' '));
}

bool read_number(std::string_view line, FilesNumber& to) {
    const auto count = next_number(line), by = next_number(line);
    if (!count || !by || *by >= limits::kNodes || !line.empty()) return false;
    to = {*count, node_id(static_cast<std::size_t>(*by))};
    return true;
}

// False: a known word has a value that it cannot have.
bool read_file_words(std::string_view line, SharedFile& file) {
    while (!line.empty()) {
        std::string_view value = take_until(line, ' ');
        const std::string_view name = take_until(value, '=');
        if (name == "closed") file.is_closed = value == "1";
        if (name == "pending") file.is_pending = value == "1";
        if (name == "group") file.group = value;
        if (name == "edited") file.edited_ms = whole_number<std::int64_t>(value).value_or(0);
        if (name != "history") continue;
        auto history = parse_text_history(value);
        if (!history) return false;
        file.history = std::move(*history);
    }
    return true;
}

std::optional<ChangeNotice> read_change_words(std::string_view line) {
    ChangeNotice notice{.id = next_number(line).value_or(0), .author = {}};
    while (!line.empty()) {
        std::string_view value = take_until(line, ' ');
        const std::string_view name = take_until(value, '=');
        if (!is_plain_text(value) || value.size() > limits::kNodeNameBytes) return std::nullopt;
        if (name == "author") notice.author = value;
        if (name == "joining") notice.joining = value;
        if (name == "leaving") notice.leaving = value;
        if (name == "away") notice.is_leaver_away = value == "1";
    }
    return notice.id == 0 ? std::nullopt : std::optional(std::move(notice));
}

std::optional<GroupOffer> read_group_offer(std::string_view line) {
    std::array<std::uint64_t, 6> numbers{};
    for (std::uint64_t& number : numbers) {
        const auto read = next_number(line);
        if (!read) return std::nullopt;
        number = *read;
    }
    const auto [key, urge, is_dry_run, serial, digest, life] = numbers;
    if (urge > std::to_underlying(GroupOffer::Urge::kResolving)) return std::nullopt;
    return GroupOffer{
        key, static_cast<GroupOffer::Urge>(urge), is_dry_run != 0, {serial, digest}, life};
}

// A field of version 1 of the format: no file up to this count is pending.
std::uint64_t count_in_place(const FileSet& set) {
    std::uint64_t count = set.in_force.count;
    for (const SharedFile& file : set.files)
        if (file.is_pending && file.count > 0) count = std::min(count, file.count - 1);
    return count;
}

}  // namespace

std::string to_text(const TextHistory& history) {
    return fmt::format("{:x}", fmt::join(history, ","));
}

Result<TextHistory> parse_text_history(std::string_view text) {
    TextHistory history;
    while (!text.empty()) {
        const auto digest = whole_number<std::uint64_t>(take_until(text, ','), 16);
        if (!digest || history.size() == kMostEarlierTexts)
            return failure("the list of checksums is damaged");
        history.push_back(*digest);
    }
    return history;
}

void FileSet::put(SharedFile file) {
    const auto old = std::ranges::find(files, file.name, &SharedFile::name);
    if (old == files.end())
        files.push_back(std::move(file));
    else
        *old = std::move(file);
}

const SharedFile* FileSet::find(std::string_view name) const {
    const auto file = std::ranges::find(files, name, &SharedFile::name);
    return file == files.end() ? nullptr : &*file;
}

std::string to_text(const FileSet& set) {
    std::string text =
        fmt::format("{}\nin-force {} {}\nseen {} {}\nin-place {} forced={:d}{}\n", kFirstLine,
                    set.in_force.count, rank(set.in_force.by), set.seen.count, rank(set.seen.by),
                    count_in_place(set), set.is_forced, set.is_repair ? " repair=1" : "");
    if (const auto& c = set.change)
        text += fmt::format("change {} author={} joining={} leaving={} away={:d}\n", c->id,
                            c->author, c->joining, c->leaving, c->is_leaver_away);
    if (const auto& g = set.group)
        text += fmt::format("group {} {} {:d} {} {} {}\n", g->key, std::to_underlying(g->urge),
                            g->is_dry_run, g->version.serial, g->version.digest, g->life);
    for (const SharedFile& file : set.files)
        text += fmt::format(
            "file {} {} {} closed={:d} group={} edited={} history={} pending={:d}\n{}\n", file.name,
            file.count, file.text.size(), file.is_closed, file.group, file.edited_ms,
            to_text(file.history), file.is_pending, file.text);
    return text;
}

Result<FileSet> parse_file_set(std::string_view text) {
    FileSet set;
    std::uint64_t in_place = 0;
    if (take_until(text, '\n') != kFirstLine) return failure("the file has an unknown format");
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        const std::string_view kind = take_until(line, ' ');
        if (kind == "in-force" && read_number(line, set.in_force)) continue;
        if (kind == "seen" && read_number(line, set.seen)) continue;
        if (kind == "change") {
            set.change = read_change_words(line);
            if (!set.change) return failure("the file is damaged");
            continue;
        }
        if (kind == "group") {
            set.group = read_group_offer(line);
            if (!set.group) return failure("the file is damaged");
            continue;
        }
        if (kind == "in-place") {
            const auto count = next_number(line);
            if (!count) return failure("the file is damaged");
            in_place = *count;
            set.is_forced = std::ranges::contains(split(line, ' '), "forced=1");
            set.is_repair = std::ranges::contains(split(line, ' '), "repair=1");
            continue;
        }
        SharedFile file{.name = std::string(take_until(line, ' '))};
        const auto count = next_number(line), size = next_number(line);
        const bool is_known = std::ranges::contains(kSharedFiles, file.name);
        file.is_pending = count > in_place;
        if (kind != "file" || !is_known || !count || !size || *size >= text.size() ||
            text[*size] != '\n' || !read_file_words(line, file))
            return failure("the file is damaged");
        file.count = *count;
        file.text = text.substr(0, *size);
        text.remove_prefix(*size + 1);
        set.put(std::move(file));
    }
    return set;
}

std::string proposal_path(const std::string& run_dir, std::uint64_t proposal) {
    return fmt::format("{}/{}{}", run_dir, kProposalPrefix, proposal);
}

void wipe(FileSet& set) {
    for (SharedFile& file : set.files)
        wipe(file.text);
}

}  // namespace hb::config
