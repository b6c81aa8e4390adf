#include "tools/hactl/frame/terminal.hpp"

#include <gtest/gtest.h>

namespace hb::hactl {
namespace {

TEST(ControlCodes, AreSpeltOutWhereverTheTextIsCut) {
    const std::string_view text = "a\t\033[2J\x7f \xc2\x9b \x9b \xe2\x82\xac \xe4\033 \rb\r\n";
    for (std::size_t cut = 0; cut <= text.size(); ++cut) {
        ControlCodeFilter filter;
        std::string shown = filter.pass(text.substr(0, cut));
        shown += filter.pass(text.substr(cut));
        EXPECT_EQ(shown,
                  "a\t\\u001b[2J\\u007f \\u009b \\u009b \xe2\x82\xac \xe4\\u001b \\u000db\r\n");
    }
}

}  // namespace
}  // namespace hb::hactl
