#include "tests/sim/fence_agents.hpp"

#include <utility>

#include "tests/sim/cluster.hpp"
#include "tests/sim/process.hpp"

namespace hb::sim {

FenceAgents::~FenceAgents() {
    for (auto& [id, call] : calls_)
        call->killed = true;
}

void FenceAgents::start(const fence::RunAgent& run, Done done) {
    if (!node_.before_action(Kind::kFence)) return;
    // The regular test of a device names no node.
    // It may end after its hb-fence, which is not there to hear of it then.
    calls_[run.call] = node_.cluster().fence().run(
        node_.id(), run.target.value_or(node_.id()), run.action,
        [this, &node = node_, life = node_.life(Kind::kFence), call = run.call,
         done = std::move(done)](fence::Outcome outcome, const std::string& text) {
            node.post(Kind::kFence, life, Duration(0),
                      [this, call, done, outcome, text](auto&&...) {
                          calls_.erase(call);
                          done({call, outcome, text});
                      });
        });
}

void FenceAgents::kill(std::uint64_t call) {
    if (const auto at = calls_.find(call); at != calls_.end()) at->second->killed = true;
}

}  // namespace hb::sim
