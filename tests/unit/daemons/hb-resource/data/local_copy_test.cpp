#include "daemons/hb-resource/data/local_copy.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

TEST(LocalCopy, ForgetsAFailureToFollowWhenTheDriversOwnRemedyIsNoLongerNeeded) {
    const config::DataSpec spec{.driver = "postgresql"};
    LocalCopy copy;
    DataOutput out;
    const auto answer_status = [&](const std::string& more) {
        copy.look_again();
        ASSERT_TRUE(copy.poll(spec, 1s, MonoTime{}, out));
        ASSERT_TRUE(
            copy.take(DriverDone{.id = out.last_id,
                                 .text = "contract=2\nrole=stopped\ndata=good\nlineage=1\n" + more},
                      MonoTime{}));
    };
    copy.begin({.verb = Verb::kFollow, .host = "10.0.0.1"}, spec, MonoTime{}, out);
    ASSERT_TRUE(
        copy.take(DriverDone{.id = out.last_id, .end = DriverDone::End::kFailed}, MonoTime{}));
    for (const char* more : {"", "problem=full\nremedy=enlarge\n"}) {
        answer_status(more);
        EXPECT_TRUE(copy.has_failed(Verb::kFollow));
    }
    answer_status("");
    EXPECT_EQ(copy.problem(), "");
}

}  // namespace
}  // namespace hb::resource
