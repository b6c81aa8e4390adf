// virtual_routes and virtual_rules as words of haresources. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/config/agents/routing.hpp"
#include "tools/keepalived/conf_tree.hpp"
#include "tools/keepalived/remarks.hpp"

namespace hb::keepalived {

// keepalived gives an instance up when the interface of one of its routes is down.
[[nodiscard]] std::vector<std::string> tracked_by_routes(const Statement& instance);

class RoutingWords {
  public:
    explicit RoutingWords(Remarks& remarks) : remarks_(remarks) {}

    // The routes of a vrrp_instance, then its rules; each behind a blank.
    std::string of(const Statement& instance);

  private:
    std::string word_of(config::RoutingKind kind, const Statement& entry);

    Remarks& remarks_;
    unsigned next_priority_ = 16384;  // keepalived counts down from here for rules without one
};

}  // namespace hb::keepalived
