// hactl import.
#include "tools/keepalived/import.hpp"

#include <fmt/format.h>
#include <glob.h>
#include <pwd.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>

#include "common/config/load.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"
#include "tools/hactl/files.hpp"
#include "tools/hactl/set_up.hpp"

namespace hb::hactl {

namespace {

using keepalived::ConfFile;

std::vector<ConfFile> find_files(const std::string& pattern, const std::string& from) {
    const std::string path = pattern.starts_with('/')
                                 ? pattern
                                 : (std::filesystem::path(from).parent_path() / pattern).string();
    std::vector<ConfFile> files;
    glob_t found{};
    if (::glob(path.c_str(), 0, nullptr, &found) == 0)
        for (std::size_t i = 0; i < found.gl_pathc; ++i)
            if (auto text = runtime::read_state_file(found.gl_pathv[i]); text && *text)
                files.push_back({found.gl_pathv[i], **text});
    ::globfree(&found);
    return files;
}

std::string find_program(const std::string& name) {
    for (const char* directory : {"/usr/bin/", "/usr/sbin/", "/usr/local/bin/", "/usr/local/sbin/"})
        if (::access((directory + name).c_str(), X_OK) == 0) return directory + name;
    return {};
}

// Nothing where it cannot be read; that was said.
std::optional<keepalived::ConfTree> read_tree(const std::string& path, const std::string& node,
                                              const keepalived::FindFiles& find) {
    const std::vector<ConfFile> files = find(std::filesystem::absolute(path), "");
    if (files.size() != 1) {
        fmt::print(stderr, "hactl import: {} cannot be read\n", path);
        return std::nullopt;
    }
    return keepalived::read_conf(files.front(), node, find);
}

void say(const config::Diagnostics& diagnostics) {
    for (const config::Diagnostic& d : diagnostics.sorted())
        fmt::print(stderr, "{}\n", config::to_string(d));
}

}  // namespace

ExitCode run_import(const ImportOptions& options) {
    // Commands and their passwords go from the files that are read into those that are written.
    bool is_open = true;
    const auto find = [&is_open](const std::string& pattern, const std::string& from) {
        std::vector<ConfFile> files = find_files(pattern, from);
        for (const ConfFile& file : files)
            if (runtime::mode_for_copy(file.path) != runtime::kOpenFile) is_open = false;
        return files;
    };
    keepalived::Pair pair{.here = config::load_directory(options.config_dir).own_node,
                          .peer = options.peer,
                          .find_program = &find_program,
                          .find_files = find,
                          .libexec_dir = options.libexec_dir};
    if (::getpwnam("keepalived_script") != nullptr) pair.script_user = "keepalived_script";
    const auto conf =
        read_tree(options.file, options.instance.empty() ? pair.here : options.instance, find);
    std::optional<keepalived::ConfTree> there;
    if (!options.peer_file.empty()) there = read_tree(options.peer_file, options.peer, find);
    if (!conf || (!options.peer_file.empty() && !there)) return ExitCode::kBadConfig;
    if (there) pair.peer_conf = &*there;
    const keepalived::Imported imported = keepalived::import(*conf, pair);
    say(conf->diagnostics);
    if (there) say(there->diagnostics);
    say(imported.remarks);
    if (conf->diagnostics.has_errors() || imported.remarks.has_errors())
        return ExitCode::kBadConfig;

    if (options.print) {
        fmt::print("{}\n{}", imported.ha_cf, imported.haresources);
        return ExitCode::kDone;
    }
    for (const char* name : {"ha.cf", "haresources", "authkeys"})
        if (::access((options.config_dir + "/" + name).c_str(), F_OK) == 0) {
            fmt::print(stderr,
                       "hactl import: {}/{} is there already, and stays (--print shows "
                       "what would be written)\n",
                       options.config_dir, name);
            return ExitCode::kRefused;
        }
    const auto written = write_files({{"ha.cf", {imported.ha_cf, is_open}},
                                      {"haresources", {imported.haresources, is_open}},
                                      {"authkeys", {new_authkeys("hmac-sha256", 1), false}}},
                                     options.config_dir);
    if (!written) {
        fmt::print(stderr, "hactl import: {}\n", written.error().text);
        return ExitCode::kBadConfig;
    }
    fmt::print(
        "ha.cf, haresources and authkeys are in {}. Next: hactl check, then 'hactl init "
        "--no-start' gives them to {}\n",
        options.config_dir, options.peer);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
