#include "common/model/reservation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"

namespace hb {

std::string to_text(const DiskAnswer& answer) {
    return fmt::format("{}\n{}\n{}\n{}\n{} {}", static_cast<int>(answer.result), answer.error,
                       answer.state.id, answer.state.unfit, answer.state.holder,
                       fmt::join(answer.state.keys, " "));
}

DiskAnswer parse_disk_answer(std::string_view text) {
    const auto number = [&](char end) {
        return whole_number<std::uint64_t>(take_until(text, end)).value_or(0);
    };
    DiskAnswer answer{.result = static_cast<DiskResult>(number('\n'))};
    for (std::string* line : {&answer.error, &answer.state.id, &answer.state.unfit})
        *line = take_until(text, '\n');
    answer.state.holder = number(' ');
    while (!text.empty())
        answer.state.keys.push_back(number(' '));
    return answer;
}

std::vector<std::uint64_t> keys_in(std::span<const std::uint8_t> answer) {
    constexpr std::size_t kSize = 8;  // of the heading, and of each key
    const auto number_at = [&](std::size_t at) {
        std::uint64_t number = 0;
        for (const std::uint8_t byte : answer.subspan(at, kSize))
            number = number << 8U | byte;
        return number;
    };
    std::vector<std::uint64_t> keys;
    if (answer.size() < kSize) return keys;
    const std::size_t end = std::min(answer.size(), kSize + (number_at(0) & 0xffffffffU));
    for (std::size_t at = kSize; at + kSize <= end; at += kSize)
        keys.push_back(number_at(at));
    return keys;
}

}  // namespace hb
