// RoleMemory: keeps KnownStates for the next hb-role, a file for each script, in a directory that
// hb-master has made below /run. What cannot be read or written is forgotten, and told again.
#pragma once

#include <string>

#include "daemons/reporters/hb-role/role_scripts.hpp"

namespace hb::role {

class RoleMemory {
  public:
    // With an empty `directory` nothing is kept.
    RoleMemory(std::string directory, RoleScripts& scripts);

    void keep(const KnownStates& states);

  private:
    std::string directory_;
    KnownStates kept_;
};

}  // namespace hb::role
