#include "common/model/own_lines.hpp"

#include <gtest/gtest.h>

namespace hb {
namespace {

TEST(OwnLines, KeepTheirPlacesInAnotherText) {
    const std::string first = "host a # managed by ha-suite\n";
    const std::string last = "include b # managed by ha-suite\n";
    EXPECT_EQ(with_own_lines_of(first + "old\n" + last + "appended\n", "new\n"),
              first + "new\n" + last);
}

TEST(OwnLines, LeaveEveryByteOfTheOthers) {
    using namespace std::string_literals;
    const std::string old = "a # managed by ha-suite\nold\nb # managed by ha-suite";
    for (const std::string& fresh : {""s, "no end"s, "one\r\ntwo"s, "\n\n"s, "nul\0\n"s}) {
        EXPECT_EQ(part_own_lines(fresh).others, fresh);
        EXPECT_EQ(part_own_lines(with_own_lines_of(old, fresh)).others, fresh);
    }
}

}  // namespace
}  // namespace hb
