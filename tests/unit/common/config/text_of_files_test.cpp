// Files that editors saved as something else than UTF-8 with line feeds.
#include <gmock/gmock.h>

#include "common/config/lexer.hpp"

namespace hb::config {
namespace {

std::vector<Diagnostic> findings_in(std::string_view text,
                                    Comments comments = Comments::kAnywhere) {
    Diagnostics found;
    std::ignore = split_lines(text, "ha.cf", comments, found);
    return found.sorted();
}

TEST(TextOfFiles, CommentsAndKeysMayHoldAnyBytes) {
    EXPECT_TRUE(findings_in("\xef\xbb\xbfn\xc3\xb6 # B\xfcro\r\n").empty());
    EXPECT_TRUE(findings_in("1 sha1 \xfc\n", Comments::kWholeLine).empty());
}

TEST(TextOfFiles, AnyOtherFileGetsOneMessageWithItsCause) {
    using namespace std::string_view_literals;
    for (const auto& [text, cause] : {std::pair("\xff\xfen\0\n\0o\0\n\0"sv, "iconv -f UTF-16"),
                                      std::pair("\0n\0\n\0o\0\n"sv, "iconv -f UTF-16"),
                                      std::pair("a\nb \xfc\nc \xdf\n"sv, "iconv -f WINDOWS-1252"),
                                      std::pair("# a\rnode a\rnode b\r"sv, "(CR)")}) {
        const std::vector<Diagnostic> found = findings_in(text);
        ASSERT_EQ(found.size(), 1U) << cause;
        EXPECT_EQ(found[0].severity, Severity::kError);
        EXPECT_THAT(found[0].text, testing::HasSubstr(cause));
    }
}

}  // namespace
}  // namespace hb::config
