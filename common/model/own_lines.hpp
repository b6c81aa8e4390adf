// The lines that a driver adds to the admin's files. They differ between the nodes, so the driver's
// files are compared and copied without them. Pure, and a header because drivers link no library.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace hb {

inline constexpr std::string_view kOwnLineEnd = " # managed by ha-suite";

struct PartedText {
    std::string first;  // the driver's lines before all others
    std::string others;
    std::string last;  // the rest of the driver's lines
};

[[nodiscard]] inline PartedText part_own_lines(std::string_view text) {
    if (!text.contains(kOwnLineEnd)) return {.others = std::string(text)};
    PartedText parted;
    while (!text.empty()) {
        const std::string_view line =
            text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
        text.remove_prefix(line.size());
        if (!line.contains(kOwnLineEnd))
            parted.others += line;
        else
            (parted.others.empty() ? parted.first : parted.last)
                .append(line)
                .append(line.ends_with('\n') ? "" : "\n");
    }
    return parted;
}

// Returns `fresh` with the driver's lines of `old`. A last line without its end stays the last.
[[nodiscard]] inline std::string with_own_lines_of(std::string_view old, std::string_view fresh) {
    const PartedText parted = part_own_lines(old);
    const std::size_t whole_lines = fresh.rfind('\n') + 1;
    return std::string(parted.first)
        .append(fresh.substr(0, whole_lines))
        .append(parted.last)
        .append(fresh.substr(whole_lines));
}

}  // namespace hb
