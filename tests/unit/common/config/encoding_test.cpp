// Files that editors saved as something else than UTF-8.
#include "common/config/encoding.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

std::string utf16(std::u16string_view text, bool big) {
    std::string bytes;
    for (const char16_t unit : text) {
        const char low = static_cast<char>(unit & 0xff);
        const char high = static_cast<char>(unit >> 8);
        bytes += big ? high : low;
        bytes += big ? low : high;
    }
    return bytes;
}

std::string listing(const Diagnostics& diagnostics) {
    std::string all;
    for (const Diagnostic& d : diagnostics.sorted())
        all += to_string(d) + "\n";
    return all;
}

TEST(Encoding, Utf16IsReadInBothOrdersWithAndWithoutItsMark) {
    constexpr std::u16string_view kText = u"node n\u00f6 \U0001F600\r\n";
    for (const bool big : {false, true})
        for (const bool marked : {false, true}) {
            Diagnostics diagnostics;
            const std::string bytes = utf16(marked ? u"\ufeff" : u"", big) + utf16(kText, big);
            const auto text = decode(bytes, "ha.cf", Comments::kAnywhere, diagnostics);
            EXPECT_EQ(text, "node n\xc3\xb6 \xf0\x9f\x98\x80\r\n") << big << marked;
            EXPECT_TRUE(
                listing(diagnostics).starts_with("ha.cf: warning: this file is encoded in UTF-16"));
        }
}

TEST(Encoding, HalfACharacterOfUtf16IsRefusedByTheLexer) {
    for (const std::u16string_view text :
         {u"node a\xd83d", u"node \xde00 b", u"node \xd83d\xd83d"}) {
        const Parsed parsed = parse_ha_cf(utf16(text, false));
        EXPECT_NE(listing(parsed.diagnostics).find("this line is not valid UTF-8 text"),
                  std::string::npos);
    }
}

TEST(Encoding, GoodTextIsLeftAlone) {
    Diagnostics diagnostics;
    for (const char* text : {"", "a", "node a\n", "n\xc3\xb6 # B\xfcro", "\xef\xbb\xbfnode a"})
        EXPECT_EQ(decode(text, "ha.cf", Comments::kAnywhere, diagnostics), std::nullopt) << text;
    EXPECT_EQ(decode("1 sha1 \xfc\n", "authkeys", Comments::kWholeLine, diagnostics), std::nullopt)
        << "a key is of any bytes";
    EXPECT_EQ(listing(diagnostics), "");
}

TEST(Encoding, ALineOfLatin1IsReadAsThatAndOthersAreNot) {
    Diagnostics diagnostics;
    const auto text =
        decode("a \xfc\nb \xc3\xbc # \xfc\nc \xdf\n", "ha.cf", Comments::kAnywhere, diagnostics);
    EXPECT_EQ(text, "a \xc3\xbc\nb \xc3\xbc # \xfc\nc \xc3\x9f\n");
    EXPECT_EQ(listing(diagnostics),
              "ha.cf:1:3: warning: this text is not valid UTF-8, so it is read as Latin-1 "
              "('\xc3\xbc'). Save the "
              "file as UTF-8\n")
        << "once for the file";
}

TEST(Encoding, WhatMakesNoSenseAsLatin1IsNotGuessed) {
    Diagnostics diagnostics;
    for (const char* text : {"\xc4\xe3\xba\xc3", "\xcd\xf8\xb9\xd8", "a\x81", "\xbf"})
        EXPECT_EQ(decode(text, "ha.cf", Comments::kAnywhere, diagnostics), std::nullopt);
    EXPECT_EQ(listing(diagnostics), "");
}

}  // namespace
}  // namespace hb::config
