// T10: faults that follow a service to both nodes have the same result for every kind of service
// and check. docs/guide/failing-service.md says what that result is.
#include <algorithm>
#include <utility>

#include "tests/sim/data_scripts.hpp"
#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

enum class Service : std::uint8_t { kOnlyUnit, kSecondUnit, kOnlyScript, kSecondScript, kDatabase };

class FailingService : public Scene, public testing::WithParamInterface<Service> {
  protected:
    static constexpr Duration kLook = 200ms;
    struct Seen {
        Duration down{};
        Duration longest{};  // without service
        unsigned moves = 0;
    };

    void begin(config::CheckKind check = config::CheckKind::kTcp) {
        const Service kind = GetParam();
        build(2, [&](ClusterConfig& c) {
            c.groups[0].resources =
                kind == Service::kSecondUnit || kind == Service::kSecondScript ? 3 : 2;
            if (kind == Service::kDatabase) profiles::give_data(c, profiles::Arbiter::kVote);
            c.agents.are_scripts = kind == Service::kOnlyScript || kind == Service::kSecondScript;
            c.agents.restarts = config::Monitoring{}.restarts;
            c.agents.restart_window = config::Monitoring{}.restart_window;
            c.health = c.owner_check = true;
            c.owner_check_kind = check;
        });
        cluster_->boot_all();
        run_for(30s);
        ASSERT_EQ(server(), &node('a'));
    }
    [[nodiscard]] std::size_t last() const { return cluster_->config().groups[0].resources - 1; }
    Node* server() {
        for (const char name : {'a', 'b'})
            if (node(name).kernel().all_up(0) &&
                (GetParam() != Service::kDatabase ||
                 cluster_->stores().front()->can_acknowledge(id(name))))
                return &node(name);
        return nullptr;
    }
    void crash(Node& on) {
        cluster_->disturbed();
        if (GetParam() == Service::kDatabase)
            cluster_->data().front().kill_backend(on.id());
        else
            on.kernel().dies(0, last());
    }
    // The service crashes whenever it has served for `life`.
    Seen watch(Duration time, Duration life = 24h) {
        Seen seen;
        Duration up{};
        Duration down{};
        for (Duration passed{}; passed < time && !world_.stopped(); passed += kLook) {
            run_for(kLook);
            Node* const now = server();
            up = now == nullptr ? Duration{} : up + kLook;
            down = now == nullptr ? down + kLook : Duration{};
            seen.longest = std::max(seen.longest, down);
            if (now == nullptr) seen.down += kLook;
            if (now == nullptr) continue;
            if (const Node* before = std::exchange(server_, now);
                before != nullptr && before != now)
                ++seen.moves;
            if (up < life) continue;
            up = {};
            crash(*now);
        }
        return seen;
    }
    bool reports_outage() {
        const Conditions& all = node('b').resource()->published()->groups.at("g").conditions;
        return all.first(Impact::kInterrupted) != nullptr;
    }
    void check_fails_everywhere(config::CheckKind kind) {
        begin(kind);
        cluster_->set_backend_down(true);
        cluster_->disturbed();
        const Seen seen = watch(45min);
        EXPECT_EQ(seen.moves, 1U);
        EXPECT_LT(seen.longest, 10s) << "it is never left stopped";
        EXPECT_TRUE(reports_outage());
        cluster_->set_backend_down(false);
        EXPECT_EQ(watch(1min).down, 0s);
        EXPECT_FALSE(reports_outage());
    }

    const Node* server_ = nullptr;
};

TEST_P(FailingService, ThatCrashesEveryHalfMinuteMovesOnceAndIsThenRestarted) {
    begin();
    const Seen seen = watch(30min, 30s);
    EXPECT_EQ(seen.moves, 1U);
    EXPECT_LT(seen.down, Duration(30min) / 20);
    EXPECT_LT(seen.longest, 15s);
}

TEST_P(FailingService, WhoseOwnCheckFailsEverywhereMovesOnceAndKeepsRunning) {
    check_fails_everywhere(config::CheckKind::kTcp);
}

TEST_P(FailingService, WhoseServiceCheckFailsEverywhereMovesOnceAndKeepsRunning) {
    check_fails_everywhere(config::CheckKind::kService);
}

TEST_P(FailingService, ThatDoesNotStartForAnHourIsBackWithinAMinute) {
    begin();
    for (const char name : {'a', 'b'})
        node(name).kernel().faults(0) = {.start_fails = true, .only = last()};
    cluster_->disturbed();
    node('a').kernel().dies(0, last());
    run_for(1h);
    for (const char name : {'a', 'b'})
        node(name).kernel().faults(0) = {};
    run_for(1min);
    EXPECT_EQ(watch(1min).down, 0s);
}

TEST_P(FailingService, ReturnsToTheNodeThatItHasLeftIfTheOtherOneDies) {
    begin();
    while (server() != &node('b') && !world_.stopped())
        watch(10s, 5s);
    run_for(10s);
    node('b').power_off();
    run_for(15s);
    EXPECT_EQ(server(), &node('a'));
}

INSTANTIATE_TEST_SUITE_P(Kinds, FailingService,
                         testing::Values(Service::kOnlyUnit, Service::kSecondUnit,
                                         Service::kOnlyScript, Service::kSecondScript,
                                         Service::kDatabase));

}  // namespace
}  // namespace hb::sim
