#include "daemons/hb-resource/data/marks_file.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

constexpr std::string_view kVersionOne =
    "ha-suite data-marks 1\n"
    "postgresql::15/main 57 1 3/1x6bx1x2/50331864 /srv/two words\n"
    "journal::/notes 58 0 - \n"
    "end\n";

TEST(MarksFile, OpensWhole) {
    const std::vector<DataMark> marks{
        {"postgresql::15/main", 57, true, DataPosition{3, "1x6bx1x2", 50331864}, "/srv/two words"},
        {"journal::/notes", 58}};
    EXPECT_EQ(parse_marks_text(kVersionOne).value(), marks);
    EXPECT_EQ(marks_text(marks), kVersionOne);
}

TEST(MarksFile, IsRefusedIfItWasCutOff) {
    for (std::size_t size = 0; size < kVersionOne.size(); ++size)
        EXPECT_FALSE(parse_marks_text(kVersionOne.substr(0, size)).has_value()) << size;
}

TEST(MarksFile, ForgetsTheMarkThatHasRestedLongest) {
    std::vector<DataMark> marks;
    for (std::size_t n = 0; n < limits::kDataSets; ++n)
        put_mark(marks, {std::to_string(n)});
    put_mark(marks, {"0", 5});
    put_mark(marks, {"new"});
    EXPECT_EQ(marks.size(), limits::kDataSets);
    EXPECT_EQ(marks.front().name, "2");
}

}  // namespace
}  // namespace hb::resource
