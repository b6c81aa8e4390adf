#include "common/config/data_guards.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/reload_plan.hpp"

namespace hb::config {
namespace {

constexpr const char* kRandomKey = "6b1f0c9d4e7a2358b0d6c1e9f4a7325d81c3e07a95f2d64b";
constexpr const char* kDatabaseLine = "a db = Replicated::postgresql::/db 10.0.0.5";

Loaded files_with(const std::string& line, const std::string& key = kRandomKey) {
    Parsed parsed = parse_ha_cf("bcast eth0\nnode a b c\n");
    parse_haresources(line + "\n", parsed.settings, parsed.diagnostics);
    EXPECT_FALSE(parsed.diagnostics.has_errors()) << line;
    Loaded loaded;
    loaded.settings = std::move(parsed.settings);
    loaded.keys = parse_authkeys("auth 1\n1 hmac-sha256 " + key + "\n").keys;
    return loaded;
}

bool may_change(const Loaded& running, const Loaded& fresh) {
    Diagnostics found;
    check_data_changes(running, fresh, found);
    return !found.has_errors();
}

TEST(DataGuards, OnlyADatabaseThatHasAWeakKeyMayKeepOne) {
    for (const char* key : {"somerandomstring", "2aae6c35c94fcfb415dbe95f408b9ce91ee846ed",
                            "123456781234567812345678123456781234567812345678",
                            "put-the-very-secret-key-of-your-own-cluster-here"}) {
        const Loaded weak = files_with(kDatabaseLine, key);
        EXPECT_FALSE(may_change(files_with("a 10.0.0.6", key), weak)) << key;
        EXPECT_FALSE(may_change(files_with(kDatabaseLine), weak)) << key;
        EXPECT_TRUE(may_change(weak, weak)) << key;
        EXPECT_TRUE(may_change(weak, files_with(kDatabaseLine))) << key;
    }
}

TEST(DataGuards, DataIsNotExchangedInOneStep) {
    const Loaded running = files_with(kDatabaseLine);
    for (const char* line :
         {"a db = Replicated::postgresql::/db:patience=9s 10.0.0.5",
          "a db = Replicated::postgresql::15/main 10.0.0.6",
          "a 10.0.0.5 Replicated::postgresql::/other", "a Replicated::postgresql::/db:copies=2"})
        EXPECT_FALSE(may_change(running, files_with(line))) << line;
    for (const char* line : {"a db = Replicated::postgresql::/db::patience=9s 10.0.0.6",
                             "a db = 10.0.0.5", "a shop = Replicated::postgresql::/other 10.0.0.6"})
        EXPECT_TRUE(may_change(running, files_with(line))) << line;
}

TEST(DataGuards, ALostDatabaseIsNoNewAddress) {
    const auto changes = plan_reload(files_with(kDatabaseLine), files_with("a db = 10.0.0.5"));
    ASSERT_EQ(changes.size(), 1U);
    EXPECT_TRUE(is_refused(changes));
    EXPECT_FALSE(changes.front().is_new_address);
}

TEST(DataGuards, ThePrimaryAndTheLastCopyStay) {
    ClusterStatus status;
    DataSummary& data = status.data.emplace_back();
    data.name = "postgresql::/db";
    data.record = {.id = {1, 1}, .set = {{node_id(0), 1}, {node_id(1), 1}}};
    for (const char* name : {"a", "b", "c"}) {
        data.copies.push_back(
            {node_id(status.nodes.size()),
             DataReport{.role = DataRole::kReplica, .token = "t", .ends = {.hosts = {name}}}});
        status.nodes.emplace_back().name = name;
    }
    const auto may_keep = [&](const std::string& nodes) {
        return why_copies_must_stay(
                   status, files_with("c Replicated::postgresql::/db::nodes=" + nodes).settings)
            .empty();
    };
    EXPECT_FALSE(may_keep("a,c")) << "no primary can drop b";
    data.copies[0].report.value().role = DataRole::kPrimary;
    EXPECT_TRUE(may_keep("a,c"));
    EXPECT_FALSE(may_keep("b,c"));
    data.copies[1].report.value().ends = {};
    EXPECT_FALSE(may_keep("a,c")) << "b runs 0.2.0";
    data.record.set.pop_back();
    data.copies[0].report.reset();
    EXPECT_TRUE(may_keep("a,c"));
    EXPECT_FALSE(may_keep("b,c"));
}

}  // namespace
}  // namespace hb::config
