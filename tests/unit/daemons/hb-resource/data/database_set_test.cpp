#include "daemons/hb-resource/data/database_set.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

TEST(ForcedCopy, IsWhatIsOnTheDiskAfterTheCommand) {
    const config::DataSpec spec{.driver = "postgresql"};
    const DataRulesDropped dropped;
    DataFacts facts{.spec = spec, .dropped = dropped, .self = node_id(0)};
    DatabaseSet set(node_id(0), {}, {});
    DataOutput out;
    const auto answer_status = [&](const std::string& lineage) {
        set.act(facts, out);
        set.take(DriverDone{.id = out.last_id,
                            .text = "role=stopped\ndata=good\nlineage=" + lineage + "\n"},
                 facts, out);
    };
    answer_status("replaced");
    EXPECT_TRUE(set.force(facts));
    EXPECT_FALSE(set.wish(facts));
    answer_status("restored");
    const ipc::DataWish wish = set.wish(facts).value_or(ipc::DataWish{});
    EXPECT_EQ(wish.step, ipc::DataStep::kForce);
    EXPECT_EQ(wish.lineage, "restored");
}

}  // namespace
}  // namespace hb::resource
