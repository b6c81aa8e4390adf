// hactl import.
#include "tools/keepalived/import.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <glob.h>
#include <pwd.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <filesystem>

#include "common/config/host/load.hpp"
#include "common/config/parser.hpp"
#include "common/config/values.hpp"
#include "common/net/local_interfaces.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/on_both_edits.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/setup/commands.hpp"
#include "tools/hactl/setup/set_up.hpp"

namespace hb::hactl {

namespace {

using keepalived::ConfFile;
using keepalived::ConfTree;

ConfFile read_conf_file(const std::string& path) {
    const auto text = runtime::read_state_file(path);
    if (!text) return {path, {}, text.error().text};
    if (!*text) return {path, {}, "there is no such file"};
    return {path, **text};
}

std::vector<ConfFile> find_files(const std::string& pattern, const std::string& from) {
    const std::string path = (std::filesystem::path(from).parent_path() / pattern).string();
    std::vector<ConfFile> files;
    std::size_t bytes = 0;  // the reader refuses the file that passes its limit
    glob_t found{};
    if (::glob(path.c_str(), GLOB_BRACE, nullptr, &found) == 0)
        for (std::size_t i = 0; i < found.gl_pathc && bytes <= keepalived::kMostConfBytes; ++i) {
            const std::string name = found.gl_pathv[i];
            std::error_code error;
            if (std::filesystem::is_directory(name, error)) continue;
            // Opening a FIFO would wait for ever.
            files.push_back(std::filesystem::is_other(name, error)
                                ? ConfFile{name, {}, "it is not a regular file"}
                                : read_conf_file(name));
            bytes += files.back().text.size();
        }
    ::globfree(&found);
    return files;
}

// The order is that of the PATH which systemd gives keepalived.
std::string find_program(const std::string& name) {
    for (const char* directory :
         {"/usr/local/sbin/", "/usr/local/bin/", "/usr/sbin/", "/usr/bin/", "/sbin/", "/bin/"})
        if (::access((directory + name).c_str(), X_OK) == 0) return directory + name;
    return {};
}

// Reads the keepalived.conf of each node.
class ConfReader {
  public:
    const ConfTree& of_this_host(const Options& options, const std::string& node) {
        own_file_ = noted(read_conf_file(std::filesystem::absolute(options.file)));
        if (!options.instance.empty()) return read(own_file_, options.instance);
        struct utsname host{};
        ::uname(&host);
        const ConfTree& conf = read(own_file_, keepalived::instance_of_host(host.nodename));
        // The file `nodeinfo` may give the node another name than its host has.
        if (config::to_lower(host.nodename) == node || names(conf, conf.instance)) return conf;
        const std::string instance = keepalived::instance_of_host(node);
        return names(conf, instance) ? read(own_file_, instance) : conf;
    }

    // Without a file of its own, a peer shares that of this host if lines there are meant for it.
    const ConfTree* of_peer(const Options& options, std::size_t index, const ConfTree& ours) {
        const std::string instance = keepalived::instance_of_host(options.peers[index]);
        if (index < options.peer_files.size())
            return &read(
                noted(read_conf_file(std::filesystem::absolute(options.peer_files[index]))),
                instance);
        const bool is_shared = std::ranges::any_of(ours.host_lines, [&](const auto& line) {
            return line.host == instance || (line.host == ours.instance && !line.applies);
        });
        return is_shared && !ours.diagnostics.has_errors() ? &read(own_file_, instance) : nullptr;
    }

    // Commands and their passwords go from the files that are read into those that are written.
    [[nodiscard]] bool all_were_open() const { return all_were_open_; }

  private:
    static bool names(const ConfTree& conf, const std::string& host) {
        return std::ranges::contains(conf.host_lines, host, &keepalived::HostLine::host);
    }
    ConfFile noted(ConfFile file) {
        if (runtime::mode_for_copy(file.path) != runtime::kOpenFile) all_were_open_ = false;
        return file;
    }
    const ConfTree& read(const ConfFile& file, const std::string& instance) {
        const auto find = [this](const std::string& pattern, const std::string& from) {
            std::vector<ConfFile> files = find_files(pattern, from);
            for (ConfFile& one : files)
                one = noted(std::move(one));
            return files;
        };
        return trees_.emplace_back(keepalived::read_conf(file, instance, find));
    }

    ConfFile own_file_;
    std::deque<ConfTree> trees_;
    bool all_were_open_ = true;
};

ExitCode write_imported(const keepalived::Imported& imported, const Session& session,
                        bool is_open) {
    Files files = {{"ha.cf", {imported.ha_cf, is_open}},
                   {"haresources", {imported.haresources, is_open}},
                   {"authkeys", {new_authkeys("hmac-sha256", 1), false}}};
    for (const auto& [name, text] : imported.balancers)
        files[name] = {text, is_open};
    // authkeys is never the same twice. It is written last, so that an interrupted import can be
    // repeated, and a complete one cannot.
    const auto plan = [&] {
        for (const auto& [name, file] : files)
            if (const std::string path = session.config_dir + "/" + name;
                ::access(path.c_str(), F_OK) == 0 && text_of_file(path).value_or("") != file.text)
                refuse(path +
                       " already exists and will not be overwritten. Use --print to see what the "
                       "import would write");
        if (const auto problems = write_problems(files, session.config_dir, ""); !problems.empty())
            fail(ExitCode::kBadConfig, problems.front());
        return Plan{.would = fmt::format("{} files would be written to {}; --print shows them",
                                         files.size(), session.config_dir)};
    };
    if (!session.decide(plan)) return ExitCode::kDone;
    Files keys;
    keys.insert(files.extract("authkeys"));
    must(write_files(files, session.config_dir), ExitCode::kBadConfig);
    must(write_files(keys, session.config_dir), ExitCode::kBadConfig);
    fmt::print(
        "ha.cf, haresources and authkeys have been written to {}. Next, run 'hactl check'. Then "
        "run 'hactl init --no-start' {}, while keepalived is still running. It sends the files, "
        "and tests the links for heartbeats\n",
        session.config_dir,
        session.peers.size() == 1
            ? "for " + session.peers.front()
            : fmt::format("once for each of {}", fmt::join(session.peers, ", ")));
    config::Parsed made = config::parse_ha_cf(imported.ha_cf);
    config::parse_haresources(imported.haresources, made.settings, made.diagnostics);
    if (const auto units = web_servers_in_checks(made.settings); !units.empty())
        fmt::print(
            "When ha-suite runs on all hosts, this command adds a check that finds a hang, and "
            "lets open connections finish at a move or a reboot:\n\n"
            "  hactl init --on-both {}\n\n",
            fmt::join(units, " --on-both "));
    for (const auto& [name, text] : imported.balancers)
        fmt::print(
            "{}/{} contains your virtual_server definitions. Run keepalived with this file from "
            "now on, so that keepalived does only the load balancing\n",
            session.config_dir, name);
    return ExitCode::kDone;
}

}  // namespace

ExitCode run_import(const Session& session) {
    if (session.peer_files.size() > session.peers.size())
        fail(ExitCode::kUsage, "give one --peer-file for each --peer, in the same order");
    keepalived::Site site{.nodes = {},
                          .find_program = &find_program,
                          .find_files = &find_files,
                          .libexec_dir = session.role_dir};
    if (::getpwnam("keepalived_script") != nullptr) site.script_user = "keepalived_script";
    for (const LocalInterface& interface :
         read_local_interfaces().value_or(std::vector<LocalInterface>()))
        for (const LocalAddress& own : interface.addresses)
            site.own_addresses.emplace(interface.name, own.address.to_string());
    ConfReader reader;
    const std::string here = config::load_directory(session.config_dir).own_node;
    const ConfTree& ours = reader.of_this_host(session, here);
    site.nodes.push_back({here, &ours});
    for (std::size_t i = 0; i < session.peers.size(); ++i) {
        const std::string name = config::to_lower(session.peers[i]);
        if (std::ranges::contains(site.nodes, name, &keepalived::Node::name))
            fail(ExitCode::kUsage,
                 fmt::format("'--peer {}' refers to this host, or was given twice. Give "
                             "each of the other hosts once",
                             name));
        site.nodes.push_back({name, reader.of_peer(session, i, ours)});
    }

    const keepalived::Imported imported = keepalived::import(site);
    for (const config::Diagnostic& d : imported.remarks.sorted())
        fmt::print(stderr, "{}\n", config::to_string(d));
    if (imported.remarks.has_errors()) return ExitCode::kBadConfig;
    if (!session.only_prints) return write_imported(imported, session, reader.all_were_open());
    fmt::print("{}\n{}", imported.ha_cf, imported.haresources);
    for (const auto& [name, text] : imported.balancers)
        fmt::print("\n# {}\n{}", name, text);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
