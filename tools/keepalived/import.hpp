// The ha.cf and haresources with which some hosts do what their keepalived.conf files say. Each
// word of those files is carried over or reported (ledger.hpp). Unless the report has an error, the
// suite's parser accepts the result. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/config/diagnostic.hpp"
#include "tools/keepalived/check_command.hpp"
#include "tools/keepalived/conf_tree.hpp"

namespace hb::keepalived {

struct Node {
    std::string name;                // as ha.cf has it
    const ConfTree* conf = nullptr;  // none: its preferences are guessed
};

struct Site {
    std::vector<Node> nodes;  // at least two; the first is this host, and has its file
    FindProgram find_program;
    FindFiles find_files;              // for the scripts that checks run
    std::string script_user = "root";  // of scripts, where keepalived.conf names none
    std::string libexec_dir = "/usr/lib/ha-suite";
    std::multimap<std::string, std::string> own_addresses = {};  // of the first node, by interface
};

struct Imported {
    std::string ha_cf;
    std::string haresources;
    // The virtual servers, by the name of their file: keepalived.conf, and keepalived.conf.NODE for
    // a peer that has other ones.
    std::map<std::string, std::string> balancers;
    config::Diagnostics remarks;  // with the diagnostics of the nodes' files
};
[[nodiscard]] Imported import(const Site& site);

}  // namespace hb::keepalived
