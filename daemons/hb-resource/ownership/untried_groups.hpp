// UntriedGroups: the groups that prefer this host, but have not run here since it was installed
// anew. They do not fail back to it, because its services may not be set up yet (H8).
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class UntriedGroups {
  public:
    UntriedGroups(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {}

    void judge();
    void has_run(const Group& g);
    // A host without state does not know whether it is rebuilt until a peer has reported.
    [[nodiscard]] bool contains(const Group& g) const {
        return is_in_doubt_ || groups_.contains(g.settings.name);
    }
    void describe(Report& report) const;

  private:
    void save();

    const Situation& known_;
    Outbox& outbox_;
    std::set<GroupName> groups_ = known_.s.untried;
    bool is_in_doubt_ = known_.s.generations && known_.s.generations->empty();
    std::map<NodeId, std::uint64_t> first_generations_ =
        known_.s.generations.value_or(std::map<NodeId, std::uint64_t>());
};

}  // namespace hb::resource
