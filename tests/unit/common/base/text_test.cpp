#include "common/base/text.hpp"

#include <gtest/gtest.h>

namespace hb {
namespace {

TEST(Shortened, EndsWithAWholeSentenceOrSaysThatItDoesNot) {
    const std::string text = "the link is dead. Check the cable of eth0";
    EXPECT_EQ(shortened(text, text.size()), text);
    EXPECT_EQ(shortened(text, text.size() - 1), "the link is dead");
    EXPECT_EQ(shortened(text, 16), "the link is dead");
    EXPECT_EQ(shortened(text, 15), "the link is ...");
    EXPECT_EQ(shortened("no. The second sentence says all that matters", 30),
              "no. The second sentence ...");
}

TEST(Shortened, IsPlainAndWithinItsLimitAndStaysSo) {
    const std::string text = "one\nline. \xc3\xa4\xc3\xa4\xff two\xf0\x9f\x98\x80three. And four";
    for (std::size_t limit = 0; limit <= text.size(); ++limit) {
        const std::string cut = shortened(text, limit);
        EXPECT_LE(cut.size(), limit);
        EXPECT_TRUE(is_plain_text(cut)) << limit;
        EXPECT_EQ(shortened(cut, limit), cut);
    }
}

}  // namespace
}  // namespace hb
