// What the command line says. The table of commands says which command reads which member.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/version.hpp"

namespace hb::hactl {

inline constexpr unsigned kSetUpPort = 694;

struct Options {
    std::string run_dir = kRunDir;
    std::string config_dir = kConfigDir;
    std::string state_dir = kStateDir;
    std::string libexec_dir = kLibexecDir;
    bool json = false;
    bool dry_run = false;
    bool is_sure = false;
    bool force = false;
    unsigned timeout = 60;  // in seconds
    bool is_timeout_given = false;
    std::string group;  // as people call it
    std::string node;
    std::string path;
    std::vector<std::string> names;  // of files or of hosts

    // Inspecting.
    bool watch = false;
    bool details = false;
    bool check = false;
    bool awaits_health = false;
    bool nagios = false;
    std::optional<unsigned> level;
    std::string directive;
    unsigned seconds = 0;
    std::string since = "7d";
    std::string html;
    std::string log_file;

    // Requests.
    std::string target;
    std::string scope = "all";
    bool back = false;
    bool stay = false;
    bool persist = false;
    bool wait = true;
    bool waits_drained = false;
    bool accepts_data_loss = false;
    bool only_this_node = false;
    bool has_hands = false;

    // The configuration.
    std::string as;
    bool alone = false;
    bool agents = false;
    std::string print;
    bool restart = false;
    bool cancel = false;
    bool resolve = false;
    bool applies = false;
    bool new_key = false;
    std::string method = "hmac-sha256";
    unsigned key_id = 1;

    // Replicated data.
    bool deletes_first = false;
    std::string command;
    std::string time;

    // Setting up.
    std::string address;
    std::vector<std::string> resources;
    std::vector<std::string> on_both;
    std::vector<std::string> local_data;
    std::vector<std::string> files;
    bool sets_up_certbot = false;
    std::vector<std::string> heartbeats;
    std::string replicated;
    std::string witness;
    std::string peer;
    std::string secret;
    unsigned port = kSetUpPort;
    bool no_start = false;
    bool keeps_data = false;
    bool keeps_files = false;
    bool replaces_files = false;
    std::string new_name;
    bool rotates_key = false;
    std::string file = "/etc/keepalived/keepalived.conf";
    std::string role_dir = kLibexecDir;
    std::string instance;
    std::vector<std::string> peers;
    std::vector<std::string> peer_files;
    bool only_prints = false;
    std::string daemon;
    std::vector<std::string> neighbors;
    unsigned own_as = 0;
    unsigned neighbor_as = 0;
    bool bfd = false;
};

}  // namespace hb::hactl
