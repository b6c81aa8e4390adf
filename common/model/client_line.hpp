// ClientLine: what tells the programs apart that hb-master runs beside its daemons.
#pragma once

#include <string>

namespace hb::master {

struct ClientLine {
    std::string user;
    std::string command;         // for the log
    std::string arguments = {};  // may be secret; with other ones it is another client
    bool operator==(const ClientLine&) const = default;
};

}  // namespace hb::master
