#include "tests/sim/health_checks.hpp"

#include <utility>

#include "tests/sim/cluster.hpp"
#include "tests/sim/process.hpp"

namespace hb::sim {

void HealthChecks::start(const config::HealthCheck& check, Done done) {
    // What makes it may have died.
    const bool is_made = !node_.cluster().world().prng().chance(20);
    const bool counts = node_.cluster().config().drop_world.t4_made;
    const auto fails = [&node = node_, on_owner = check.on_owner] {
        if (!on_owner) return node.is_ill();
        if (node.cluster().is_backend_down()) return true;
        return node.kernel().service_hangs(0) && !node.cluster().config().drop_world.owner_check;
    };
    if (const Load load = node_.cluster().load();
        load != Load::kUsual && node_.kernel().holds(0) && !check.on_owner && !fails()) {
        const bool is_full = load == Load::kFills && !node_.cluster().config().drop_world.t4_full;
        node_.post(Kind::kHealth, node_.life(Kind::kHealth), check.timeout,
                   [is_full, done = std::move(done)](auto&&...) {
                       done({.problem = "it takes no connection",
                             .stall = is_full ? health::Stall::kServes : health::Stall::kHangs});
                   });
        return;
    }
    const bool hangs = fails() && node_.cluster().world().prng().chance(200);
    const Duration takes =
        hangs ? check.timeout : node_.cluster().world().prng().between(100us, check.timeout / 2);
    node_.post(Kind::kHealth, node_.life(Kind::kHealth), takes,
               [fails, is_made, counts, hangs, done = std::move(done)](auto&&...) {
                   if (!is_made) return done({"the checker process does not answer", counts});
                   done({!fails() ? "" : hangs ? "no answer in time" : "Connection refused"});
               });
}

}  // namespace hb::sim
