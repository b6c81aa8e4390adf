#include "tools/keepalived/remarks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace hb::keepalived {

void Remarks::add(Severity severity, const config::Position& at, std::string text) {
    // Words of the input go to a terminal.
    std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
    const auto [known, is_new] = index_.try_emplace(text, remarks_.size());
    if (is_new) return remarks_.push_back({severity, at, std::move(text), {}});
    Remark& first = remarks_[known->second];
    if (first.at.file != at.file || first.at.line != at.line)
        first.further_lines[at.file].insert(at.line);
}

bool Remarks::has_errors() const {
    return std::ranges::contains(remarks_, Severity::kError, &Remark::severity);
}

config::Diagnostics Remarks::all() const {
    config::Diagnostics all;
    for (const Remark& remark : remarks_) {
        std::vector<std::string> places;
        for (const auto& [file, lines] : remark.further_lines)
            places.push_back(fmt::format("{} {}{}", lines.size() > 1 ? "lines" : "line",
                                         fmt::join(lines, ", "),
                                         file != remark.at.file ? " of " + file : std::string()));
        const std::string text = places.empty()
                                     ? remark.text
                                     : fmt::format("{} (this also applies to {})", remark.text,
                                                   fmt::join(places, " and to "));
        if (remark.severity == Severity::kError)
            all.error(remark.at, text);
        else if (remark.severity == Severity::kWarning)
            all.warning(remark.at, text);
        else
            all.note(remark.at, text);
    }
    return all;
}

}  // namespace hb::keepalived
