#include "daemons/hb-resource/data/marks_file.hpp"

#include <fmt/format.h>

#include "common/base/text.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kMarksHeading = "ha-suite data-marks 1";

// NAME ERA STAMPED POSITION VOLUME. The volume comes last, because it may have blanks.
std::optional<DataMark> parse_mark(std::string_view line) {
    if (!is_plain_text(line)) return std::nullopt;
    const std::string_view name = take_until(line, ' ');
    const auto era = whole_number<std::uint64_t>(take_until(line, ' '));
    const auto stamped = whole_number<unsigned>(take_until(line, ' '));
    const std::string_view word = take_until(line, ' ');
    const std::optional<DataPosition> position = parse_data_position(word);
    if (name.empty() || name.size() > limits::kGroupNameBytes || !era || !stamped ||
        (!position && word != "-") || line.size() > DataMark::kVolumeBytes)
        return std::nullopt;
    return DataMark{std::string(name), *era, *stamped != 0, position, std::string(line)};
}

}  // namespace

void put_mark(std::vector<DataMark>& marks, const DataMark& mark) {
    std::erase_if(marks, [&](const DataMark& old) { return old.name == mark.name; });
    if (marks.size() == limits::kDataSets) marks.erase(marks.begin());
    marks.push_back(mark);
}

std::string marks_text(const std::vector<DataMark>& marks) {
    std::string text = fmt::format("{}\n", kMarksHeading);
    for (const DataMark& mark : marks)
        text += fmt::format("{} {} {:d} {} {}\n", mark.name, mark.era, mark.is_stamped,
                            mark.acknowledged ? to_string(*mark.acknowledged) : "-", mark.volume);
    return text + "end\n";
}

Result<std::vector<DataMark>> parse_marks_text(std::string_view text) {
    if (take_until(text, '\n') != kMarksHeading)
        return failure(fmt::format("line 1 should be '{}'", kMarksHeading));
    std::vector<DataMark> marks;
    for (std::size_t line = 2; !text.empty(); ++line) {
        if (text == "end\n") return marks;
        const std::optional<DataMark> mark = parse_mark(take_until(text, '\n'));
        if (!mark) return failure(fmt::format("line {} cannot be understood", line));
        put_mark(marks, *mark);
    }
    return failure("the file is truncated");
}

}  // namespace hb::resource
