#include "daemons/agents/hb-drbd/options.hpp"

#include <gmock/gmock.h>

#include "tests/unit/daemons/agents/hb-drbd/recordings.hpp"

namespace hb::drbd {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(DrbdOptions, ASafeResourceHasNoWeakness) {
    for (const char* name : {"safe.dump", "safe.show", "safe-with-defaults.show"})
        EXPECT_THAT(weaknesses(parse_options(recorded(name)), false), IsEmpty()) << name;
    EXPECT_THAT(weaknesses_of_file(parse_options(recorded("safe.dump"))), IsEmpty());
}

TEST(DrbdOptions, TheHandlerMayHaveEitherOfItsNames) {
    for (const char* handler :
         {"/usr/lib/heartbeat/drbd-fence-peer", "/usr/lib/heartbeat/drbd-peer-outdater -t 5"})
        EXPECT_THAT(weaknesses_of_file({{"fence-peer", handler}}), IsEmpty()) << handler;
}

TEST(DrbdOptions, EachWeaknessComesWithTheLineToWrite) {
    const Options options = parse_options(recorded("unsafe.dump"));
    EXPECT_THAT(weaknesses(options, false),
                ElementsAre(EndsWith("'net { allow-two-primaries no; }'"),
                            EndsWith("'disk { fencing resource-and-stonith; }'"),
                            EndsWith("'net { after-sb-1pri disconnect; }'")));
    EXPECT_THAT(weaknesses_of_file(options),
                ElementsAre(HasSubstr("become-primary-on"), HasSubstr("handlers { fence-peer")));
}

TEST(DrbdOptions, TheResourceOverridesTheCommonSection) {
    const Options options = parse_options(
        "# a comment; with {\ncommon { net { protocol A; fencing resource-only; } }\n"
        "resource r0 { net { protocol C; } handlers { fence-peer \"a; \\\"b\\\" }\"; } }");
    EXPECT_EQ(options.at("protocol"), "C");
    EXPECT_EQ(options.at("fencing"), "resource-only");
    EXPECT_THAT(weaknesses_of_file(options), ElementsAre(HasSubstr("does not consult ha-suite")));
    EXPECT_THAT(weaknesses(options, true),
                ElementsAre(EndsWith("'net { fencing resource-and-stonith; }'"),
                            EndsWith("'options { auto-promote no; }'")));
}

}  // namespace
}  // namespace hb::drbd
