#include "daemons/reporters/hb-notify/program_record.hpp"

#include <gtest/gtest.h>

namespace hb::notify {
namespace {

TEST(ProgramRecord, KeepsFailingUntilItHasRunWell) {
    ProgramRecord record(false);
    record.failed("first");
    EXPECT_FALSE(record.trouble());
    record.failed("second");
    EXPECT_EQ(record.trouble(), (HostTrouble{HostTrouble::Kind::kNotifyFails, "", "second"}));
    for (unsigned i = 0; i < ProgramRecord::kShortWhile; ++i) {
        EXPECT_TRUE(record.trouble());
        EXPECT_FALSE(record.look(false, 3));
    }
    EXPECT_FALSE(record.trouble());
    record.failed("soon again");
    EXPECT_TRUE(record.trouble());
    record.ended_well();
    EXPECT_FALSE(record.trouble());
}

TEST(ProgramRecord, OfOneThatDoesNotReadKillsOnlyOurOwn) {
    for (const bool is_ours : {false, true}) {
        ProgramRecord record(is_ours);
        bool is_killed = false;
        for (std::uint64_t read = 1; read < 100; ++read)
            is_killed = record.look(true, read) || is_killed;
        EXPECT_FALSE(is_killed || record.trouble()) << "it is only slow";
        for (unsigned i = 0; i < ProgramRecord::kLongWhile; ++i)
            is_killed = record.look(true, 99) || is_killed;
        EXPECT_TRUE(record.trouble());
        EXPECT_EQ(is_killed, is_ours);
    }
}

}  // namespace
}  // namespace hb::notify
