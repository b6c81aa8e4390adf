#include "daemons/hb-master/change/file_rules.hpp"

#include <fmt/format.h>
#include <sodium.h>

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/config/parser.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/wire/sealed_text.hpp"

namespace hb::master {

namespace {

using config::FileSet;
using config::SharedFile;
using config::TextHistory;

constexpr std::string_view kHistoryFirstLine = "ha-suite file history 1";

// Comments in authkeys do not count: they would make a key rotation a conflict.
std::uint64_t digest_of(const SharedFile& file) {
    std::string text = file.text;
    if (file.name == config::kAuthkeysFile) {
        config::wipe(text);
        config::ParsedKeys parsed = config::parse_authkeys(file.text);
        text = config::print_authkeys(parsed.keys);
        config::wipe(parsed.keys);
    }
    std::array<unsigned char, crypto_generichash_BYTES_MIN> hash{};
    const void* const bytes = text.data();
    ::crypto_generichash(hash.data(), hash.size(), static_cast<const unsigned char*>(bytes),
                         text.size(), nullptr, 0);
    config::wipe(text);
    std::uint64_t digest = 0;
    for (std::size_t i = 0; i < sizeof digest; ++i)
        digest = digest << 8 | hash.at(i);
    return digest;
}

bool is_in(const TextHistory& history, std::uint64_t digest) {
    return std::ranges::contains(history, digest);
}

void make_newest(TextHistory& history, std::uint64_t digest) {
    std::erase(history, digest);
    history.push_back(digest);
    if (history.size() > config::kMostEarlierTexts) history.erase(history.begin());
}

enum class Age : std::uint8_t { kOlderHere, kNewerHere, kDiverged };

// F7
Age age_of(const SharedFile& here, const SharedFile& offered, const TextHistory& own_history) {
    const TextHistory& theirs = offered.history;
    const auto ours_there = std::ranges::find(theirs, digest_of(here));
    if (ours_there != theirs.end())
        return ours_there <= std::ranges::find(theirs, digest_of(offered)) ? Age::kOlderHere
                                                                           : Age::kNewerHere;
    if (is_in(own_history, digest_of(offered))) return Age::kNewerHere;
    if (std::ranges::find_first_of(own_history, theirs) != own_history.end()) return Age::kDiverged;
    // The two nodes never had the same text, so only the clocks are left.
    return here.edited_ms > offered.edited_ms ? Age::kDiverged : Age::kOlderHere;
}

// An admin who takes a change back writes the file again. A restored backup has its old time.
bool is_restored_copy(const SharedFile& here, const SharedFile& offered,
                      const TextHistory& own_history) {
    return offered.name != config::kAuthkeysFile && is_in(own_history, digest_of(offered)) &&
           offered.edited_ms < here.edited_ms;
}

enum class Fate : std::uint8_t { kLeftAlone, kThereAlready, kWritten, kConflict };

Fate fate_of(const SharedFile& file, const FileSet& offered, const OwnFiles& own, bool is_trial) {
    const bool is_asked = file.count == offered.in_force.count;
    const SharedFile* const taken = own.stored.find(file.name);
    if (!is_asked && taken != nullptr && taken->count == file.count && taken->text == file.text)
        return Fate::kLeftAlone;
    const SharedFile* const here = own.on_disk.find(file.name);
    if (here != nullptr && here->text == file.text)
        return file.is_closed && !here->is_closed && own.accepts_files ? Fate::kWritten
                                                                       : Fate::kThereAlready;
    if (here == nullptr || (is_asked && offered.is_forced)) return Fate::kWritten;
    const TextHistory history = own.history.of(file.name);
    // A stored set may lack the history. Then its number counts.
    if (file.history.empty()) return Fate::kWritten;
    switch (age_of(*here, file, history)) {
        case Age::kOlderHere:
            return is_asked && is_trial && is_restored_copy(*here, file, history) ? Fate::kConflict
                                                                                  : Fate::kWritten;
        case Age::kNewerHere:
            return is_asked && is_trial ? Fate::kConflict : Fate::kLeftAlone;
        case Age::kDiverged:
            break;
    }
    // A conflict in one file must not hold up a change of another one.
    return is_asked ? Fate::kConflict : Fate::kLeftAlone;
}

// F8
std::string why_keys_do_not_fit(const SharedFile& authkeys, const config::AuthKeys& in_effect) {
    config::ParsedKeys parsed = config::parse_authkeys(authkeys.text);
    std::string why = config::why_no_files_travel(parsed.keys);
    const auto signing = parsed.keys.keys.find(parsed.keys.sign_with);
    if (why.empty() && signing != parsed.keys.keys.end()) {
        const auto known = in_effect.keys.find(signing->first);
        if (known == in_effect.keys.end() || known->second != signing->second)
            why = fmt::format(
                "the new authkeys signs with key {}, which is not installed on every node yet. Add "
                "the key on all nodes before you make it the signing key, or use 'hactl key "
                "rotate'",
                signing->first);
    }
    config::wipe(parsed.keys);
    return why;
}

}  // namespace

void FileHistory::note(const SharedFile& file) {
    const std::uint64_t newest = digest_of(file);
    TextHistory& history = files_[file.name];
    for (const std::uint64_t digest : file.history) {
        if (digest == newest) break;
        make_newest(history, digest);
    }
    make_newest(history, newest);
}

TextHistory FileHistory::of(const std::string& name) const {
    const auto file = files_.find(name);
    return file == files_.end() ? TextHistory() : file->second;
}

std::string FileHistory::text() const {
    std::string text = fmt::format("{}\n", kHistoryFirstLine);
    for (const auto& [name, history] : files_)
        text += fmt::format("{} {}\n", name, config::to_text(history));
    return text;
}

Result<FileHistory> FileHistory::parse(std::string_view text) {
    if (take_until(text, '\n') != kHistoryFirstLine)
        return failure("the first line of the file is not a recognised header");
    FileHistory all;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        const std::string name(take_until(line, ' '));
        auto history = config::parse_text_history(line);
        if (!history) return std::unexpected(history.error());
        all.files_[name] = std::move(*history);
    }
    return all;
}

Result<FilesPlan> plan_files(FileSet offered, const OwnFiles& own, bool is_trial) {
    // F6
    if (offered.in_force <= own.stored.in_force)
        return failure("the files being applied are older than the files already in use");
    FilesPlan plan;
    for (SharedFile& file : offered.files) {
        const Fate fate = fate_of(file, offered, own, is_trial);
        if (fate == Fate::kConflict)
            return failure(fmt::format(
                "{0} has a local edit that would be lost. Run 'hactl diff' to see it. To overwrite "
                "the edit, run 'hactl apply --force {1}' on the node that has the correct file",
                file.name, file.name == config::kWitnessKeyFile ? "ha.cf" : file.name));
        file.is_pending = fate == Fate::kWritten;
        if (file.is_pending && !own.accepts_files)
            return failure(fmt::format(
                "the node is set to 'accept_files off', so you must change its {} by hand "
                "or with your configuration management tool",
                file.name));
        if (fate == Fate::kLeftAlone) continue;
        if (file.name == config::kAuthkeysFile)
            if (std::string why = why_keys_do_not_fit(file, own.keys); !why.empty())
                return failure(std::move(why));
        plan.to_run.put(file);
    }
    plan.to_run.change = std::exchange(offered.change, std::nullopt);
    plan.to_run.is_repair = std::exchange(offered.is_repair, false);
    // N7: a stored set may have the number of a change, and none of its files.
    for (const SharedFile& file : own.stored.files)
        if (offered.find(file.name) == nullptr) offered.put(file);
    plan.to_store = std::move(offered);
    plan.to_store.seen = std::max(own.stored.seen, plan.to_store.in_force);
    // The wish concerned the nodes that were up. One that was away may have an edit of its own.
    plan.to_store.is_forced = false;
    return plan;
}

void make_unasked(SharedFile& file) {
    file.count = 0;
    file.edited_ms = 1;  // older than every file on a disk; 0 would mean "not known"
}

FileSet stored_before_switch(const FilesPlan& plan, const FileSet& running) {
    FileSet set = plan.to_store;
    std::erase_if(set.files,
                  [&](const SharedFile& file) { return running.find(file.name) == nullptr; });
    for (SharedFile& file : set.files) {
        file.is_pending = false;
        const SharedFile* const old = running.find(file.name);
        if (old == nullptr || old->text == file.text || plan.to_run.find(file.name) == nullptr)
            continue;
        config::wipe(file.text);
        file.text = old->text;
        make_unasked(file);
    }
    return set;
}

bool may_give_files(const config::ClusterChange& change) {
    using enum ChangePhase;
    const bool is_undecided =
        change.phase == kSwitched || change.phase == kArrived || change.phase == kLookingBack;
    // Of the nodes without the number, only the new one has the new list of nodes and is heard. It
    // leaves again if the change is rolled back.
    return !is_undecided ||
           (!change.notice.joining.empty() && config::runs_new_files(change.phase));
}

FileSet with_history(FileSet set, const FileHistory& history) {
    for (SharedFile& file : set.files) {
        file.history = history.of(file.name);
        if (is_in(file.history, digest_of(file))) continue;
        // The text is so old that it was forgotten: all that are remembered are newer.
        if (file.history.size() == config::kMostEarlierTexts)
            file.history.erase(file.history.begin());
        file.history.insert(file.history.begin(), digest_of(file));
    }
    return set;
}

bool removes_a_medium(const FileSet& offered, const std::vector<config::Medium>& before) {
    const SharedFile* const ha_cf = offered.find("ha.cf");
    if (ha_cf == nullptr || ha_cf->count != offered.in_force.count) return false;
    const std::vector<config::Medium> after = config::parse_ha_cf(ha_cf->text).settings.media;
    const auto way = [](const config::Medium& m) {
        return std::tie(m.kind, m.interface, m.peer, m.group, m.port);
    };
    return std::ranges::any_of(before, [&](const config::Medium& m) {
        return !std::ranges::contains(after, way(m), way);
    });
}

bool shuts_out_others(const FileSet& offered, const config::AuthKeys& before) {
    const SharedFile* const authkeys = offered.find(config::kAuthkeysFile);
    if (authkeys == nullptr || authkeys->count != offered.in_force.count) return false;
    config::AuthKeys after = config::parse_authkeys(authkeys->text).keys;
    const bool keeps_all = std::ranges::all_of(before.keys, [&](const auto& key) {
        return after.keys.contains(key.first) && after.keys.at(key.first) == key.second;
    });
    config::wipe(after);
    return !keeps_all || after.sign_with != before.sign_with;
}

Result<std::string> seal_files(FileSet set, const config::AuthKeys& keys,
                               const ReaderKeys& readers) {
    std::string text = to_text(set);
    Result<std::string> sealed = wire::seal_text(text, keys, readers);
    config::wipe(text);
    wipe(set);
    if (sealed && sealed->size() > limits::kFilesBytes)
        return failure(fmt::format(
            "the files are larger than {} KiB: copy them to the other nodes, and run 'hactl "
            "reload' on each",
            limits::kFilesBytes / 1024));
    return sealed;
}

}  // namespace hb::master
