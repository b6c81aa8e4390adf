// The users of keepalived's scripts, and its notify scripts as hb-role calls them. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/keepalived/router.hpp"

namespace hb::keepalived {

class Scripts {
  public:
    Scripts(const Block& globals, const Site& site, Ledger& ledger);

    // Takes "USER [GROUP]" from that word on; without them the default counts. None: the word
    // cannot be a user, and keepalived would not run the script.
    [[nodiscard]] std::optional<std::string> user_at(const Statement* statement, std::size_t index);

    // `conf` is a vrrp_instance ("INSTANCE") or a vrrp_sync_group ("GROUP").
    void add_notify(const Statement& conf, const char* type, double priority,
                    std::vector<Script>& scripts);

  private:
    const Site& site_;
    Ledger& ledger_;
    std::string default_user_;
};

}  // namespace hb::keepalived
