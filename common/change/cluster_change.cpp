#include "common/change/cluster_change.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/base/text.hpp"
#include "common/model/state_table.hpp"

namespace hb::config {
namespace {

constexpr std::string_view kChangeHeading = "ha-suite change 1";

ChangePhase phase_named(std::string_view word) {
    for (auto number = std::to_underlying(values_of(ChangePhase{}).last); number > 0; --number)
        if (word == to_string(ChangePhase{number})) return ChangePhase{number};
    return ChangePhase::kUnknown;
}

}  // namespace

ClusterChange prepare_change(const ChangeNotice& notice, const FileSet& running,
                             const FileSet& fresh) {
    ClusterChange change{.notice = notice, .phase = ChangePhase::kPrepared};
    for (const SharedFile& file : running.files)
        change.before.put({.name = file.name, .text = file.text});
    change.after = change.before;
    for (const SharedFile& file : fresh.files) {
        const SharedFile* const old = running.find(file.name);
        if (old != nullptr && old->text == file.text) continue;
        change.after.put({.name = file.name,
                          .text = file.text,
                          .is_closed = file.is_closed,
                          .group = file.group});
    }
    return change;
}

bool runs_new_files(ChangePhase phase) {
    using enum ChangePhase;
    return phase == kSwitched || phase == kArrived || phase == kFinishing || phase == kDone;
}

const FileSet& texts_of_phase(const ClusterChange& change) {
    return runs_new_files(change.phase) ? change.after : change.before;
}

bool holds_groups_still(const ClusterChange& change, const std::string& self) {
    using enum ChangePhase;
    if (change.phase == kPrepared) return change.notice.leaving == self;
    return is_open(change.phase) && change.phase != kFinishing && change.phase != kReturning;
}

bool is_outsider(const ClusterChange& change, const std::string& self) {
    return (change.notice.leaving == self && change.phase == ChangePhase::kDone) ||
           (change.notice.joining == self && change.phase == ChangePhase::kReverted);
}

Duration change_patience(Duration deadtime) {
    constexpr Duration kForRestart = 15s;
    return kForRestart + 2 * deadtime;
}

std::string change_path(const std::string& state_dir) {
    return state_path(state_dir, StateFile::kChange);
}

std::string cancel_path(const std::string& run_dir, const ChangeNotice& notice) {
    return fmt::format("{}/cancel-{}", run_dir, notice.id);
}

std::string to_text(const ClusterChange& change) {
    const bool has_files = is_open(change.phase);
    const std::string before = to_text(has_files ? change.before : FileSet{});
    FileSet after = has_files ? change.after : FileSet{};
    after.change = change.notice;
    return fmt::format("{}\n{} {}\n{}{}", kChangeHeading, to_string(change.phase), before.size(),
                       before, to_text(after));
}

Result<ClusterChange> parse_cluster_change(std::string_view text) {
    if (take_until(text, '\n') != kChangeHeading)
        return failure("its first line is not a recognised header");
    const ChangePhase phase = phase_named(take_until(text, ' '));
    const auto size = whole_number<std::size_t>(take_until(text, '\n'));
    if (phase == ChangePhase::kUnknown || !size || *size > text.size())
        return failure("its second line is damaged");
    Result<FileSet> before = parse_file_set(text.substr(0, *size));
    Result<FileSet> after = parse_file_set(text.substr(*size));
    if (!before || !after) return std::unexpected(before ? after.error() : before.error());
    std::optional<ChangeNotice> notice = std::exchange(after->change, std::nullopt);
    if (!notice) return failure("the file does not say which configuration change it belongs to");
    return ClusterChange{std::move(*notice), phase, std::move(*before), std::move(*after)};
}

}  // namespace hb::config
