#include "daemons/reporters/hb-notify/program_record.hpp"

#include <utility>

namespace hb::notify {

void ProgramRecord::ended_well() {
    failures_ = good_looks_ = stuck_looks_ = 0;
}

void ProgramRecord::failed(std::string how) {
    ++failures_;
    how_ = std::move(how);
    good_looks_ = stuck_looks_ = 0;
}

bool ProgramRecord::look(bool has_unread, std::uint64_t read) {
    const bool is_stuck = std::exchange(read_, read) == read && has_unread;
    stuck_looks_ = is_stuck ? stuck_looks_ + 1 : 0;
    if (!is_stuck && ++good_looks_ >= kLongWhile) failures_ = 0;
    return reads_at_once_ && stuck_looks_ >= kShortWhile;
}

std::optional<HostTrouble> ProgramRecord::trouble() const {
    constexpr HostTrouble::Kind kKind = HostTrouble::Kind::kNotifyFails;
    if (stuck_looks_ >= (reads_at_once_ ? kShortWhile / 2 : kLongWhile))
        return HostTrouble{.kind = kKind, .detail = "the program does not read its input"};
    if (failures_ >= kKeepsFailing && good_looks_ < kShortWhile)
        return HostTrouble{.kind = kKind, .detail = how_};
    return std::nullopt;
}

}  // namespace hb::notify
