// virtual_routes and virtual_rules as words of haresources. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/config/agents/routing.hpp"
#include "tools/keepalived/router.hpp"

namespace hb::keepalived {

class RoutingWords {
  public:
    explicit RoutingWords(Ledger& ledger) : ledger_(ledger) {}

    // Adds the routes of a vrrp_instance, then its rules. keepalived gives an instance up when the
    // interface of one of its routes is down, so those are added to `links`.
    void add(const Statement& instance, std::vector<Resource>& resources,
             std::vector<Placed>& links);

  private:
    std::string word_of(config::RoutingKind kind, const Statement& entry);

    Ledger& ledger_;
    unsigned next_priority_ = 16384;  // keepalived counts down from here for rules without one
};

}  // namespace hb::keepalived
