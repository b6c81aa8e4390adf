// What hactl does with the configuration files.
#pragma once

#include <string>
#include <vector>

#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

using control::ExitCode;

struct CheckOptions {
    std::string config_dir;
    std::string path;     // instead of it: a directory, or a file in one; may be empty
    std::string node;     // empty: this host
    bool agents = false;  // ask OCF agents, too
    std::string print;    // this file in canonical form, on standard output; the rest on error
    std::string peer;     // "NODE=DIRECTORY": compare with the files of that node
    std::string as = {};  // the installed file that `path` is to replace; empty: by its content
    bool alone = false;   // a candidate for ha.cf is not compared with the installed haresources
    bool json = false;
    std::string run_dir = {};
};
[[nodiscard]] ExitCode run_check(const CheckOptions& options);

// The manual's entry of a directive of ha.cf; empty: the list of all.
[[nodiscard]] ExitCode run_explain(const std::string& directive, bool json);

struct HealthOptions {
    std::string config_dir;
    std::string libexec_dir;  // where hb-health is
    std::string group;        // empty: all
    std::string run_dir = {};  // of the suite that says where groups run
    bool json = false;
};
// Where the daemons of this hactl are: installed, or beside it in a build directory.
[[nodiscard]] std::string own_libexec_dir();
// Makes the health checks of this node once, now, as hb-health does, and says how each went.
[[nodiscard]] ExitCode run_health_test(const HealthOptions& options);

struct ImportOptions {
    std::string config_dir;
    std::string libexec_dir;  // where hb-role is
    std::string file = "/etc/keepalived/keepalived.conf";
    std::string instance;                 // whose @NAME lines count; empty: this host's
    std::vector<std::string> peers;       // the names of the other nodes
    std::vector<std::string> peer_files;  // their keepalived.conf, copied here; may be fewer
    bool print = false;     // and write nothing
    bool dry_run = false;
};
// keepalived's configuration in the words of ha.cf and haresources.
[[nodiscard]] ExitCode run_import(const ImportOptions& options);

struct KeygenOptions {
    std::string method;
    unsigned id = 1;
    std::string output;  // a new file; empty: standard output
    bool dry_run = false;
};
[[nodiscard]] ExitCode run_keygen(const KeygenOptions& options);
[[nodiscard]] std::string new_key();  // random, in hexadecimal digits
// The text of an authkeys with one new key; empty: there is no chance to be had.
[[nodiscard]] std::string new_authkeys(const std::string& method, unsigned id);

struct KeyRotateOptions {
    std::string config_dir;
    std::string run_dir;
    bool dry_run = false;
};
[[nodiscard]] ExitCode run_key_rotate(const KeyRotateOptions& options);

struct DiffOptions {
    std::string config_dir;
    std::string run_dir;
    std::string node;  // empty: all
    bool json = false;
};
[[nodiscard]] ExitCode run_diff(const DiffOptions& options);

}  // namespace hb::hactl
