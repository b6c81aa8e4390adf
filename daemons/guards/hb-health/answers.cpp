#include "daemons/guards/hb-health/answers.hpp"

#include <algorithm>

#include "common/base/text.hpp"

namespace hb::health {

void WordSearch::take(std::string_view piece) {
    if (is_found_) return;
    tail_ += piece;
    is_found_ = tail_.contains(word_);
    tail_.erase(0, tail_.size() - std::min(tail_.size(), word_.size() - 1));
}

bool is_accepted(long status, const std::vector<config::StatusRange>& accepted) {
    const auto has_it = [status](const config::StatusRange& range) {
        return std::cmp_greater_equal(status, range.from) && std::cmp_less_equal(status, range.to);
    };
    return accepted.empty() ? has_it({200, 399}) : std::ranges::any_of(accepted, has_it);
}

std::string_view plugin_text(std::string_view line) {
    line = line.substr(0, line.find('|'));
    return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

}  // namespace hb::health
