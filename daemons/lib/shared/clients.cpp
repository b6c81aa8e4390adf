#include "daemons/lib/shared/clients.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <limits>
#include <optional>
#include <set>
#include <utility>

#include "common/config/command_words.hpp"
#include "common/config/host/rc_scripts.hpp"
#include "common/config/host/script_environment.hpp"
#include "common/config/redaction.hpp"
#include "common/model/message_ways.hpp"
#include "common/runtime/private_words.hpp"
#include "daemons/lib/shared/program_files.hpp"
#include "daemons/lib/skeleton/arguments.hpp"
#include "daemons/lib/skeleton/checker_start.hpp"
#include "daemons/lib/skeleton/line_command.hpp"

namespace hb::master {

namespace {

using skeleton::Role;

// The way of hb-message tells its lines apart.
std::string name_of_line(const config::NotifyLine& line) {
    const config::CommandWords command = config::split_command(line.command);
    if (skeleton::is_program(command, "hb-message") &&
        is_message_way(std::span(command.words).subspan(1)))
        return "hb-message " + command.words[1];
    return config::first_program(line.command);
}

// sendmail is a set-uid program, and a named user keeps what a login would have.
Role role_of_line(const config::NotifyLine& line) {
    const config::CommandWords command = config::split_command(line.command, line.secrets);
    if (!skeleton::is_program(command, "hb-message")) return Role::kNotify;
    const bool is_mail = command.words.size() > 1 && command.words[1] == "mail";
    return is_mail || !line.user.empty() ? Role::kMessageOfUser : Role::kMessage;
}

class ClientList {
  public:
    ClientList(const Options& options, const config::Loaded& loaded,
               const skeleton::Accounts& accounts, log::Logger& log)
        : options_(options), loaded_(loaded), accounts_(accounts), log_(log) {}

    std::vector<RespawnClient> make() && {
        for (const config::RespawnLine& line : loaded_.settings.respawn)
            add_respawn(line);
        for (std::size_t n = 0; n < loaded_.settings.notify.size(); ++n)
            add_notifier(n);
        add_hooks();
        add_status_page();
        add_checkers();
        return std::move(clients_);
    }

  private:
    RespawnClient& add(const std::string& user, std::string shown, runtime::ChildSpec start) {
        start.capture_output = false;
        start.death_signal = SIGTERM;
        start.is_ordinary = true;
        ClientLine line{user, std::move(shown),
                        runtime::packed_words(start.argv) + start.private_text};
        std::string name = line.command;
        return clients_.emplace_back(RespawnClient{
            .line = std::move(line), .start = std::move(start), .name = std::move(name)});
    }

    // Empty if it is not there. `loss` says what is missing then.
    std::string find(const char* name, const char* loss) {
        std::string path = find_program(options_.libexec_dir, name);
        if (path.empty())
            log_.log(Level::kError, "no-program",
                     fmt::format("{}/{} is missing or not executable, so {}", options_.libexec_dir,
                                 name, loss));
        return path;
    }

    // One of our own programs that listens at the control socket, and logs where we do.
    [[nodiscard]] runtime::ChildSpec listener(const std::string& path) const {
        return {.argv = {path, "--run-dir", options_.run_dir, "--host", loaded_.own_node, "--log",
                         options_.log == log::Target::kStderr ? "stderr" : "journal"},
                .program = program_file(path),
                .inherit_output = true};
    }

    void add_respawn(const config::RespawnLine& line) {
        if (line.is_ipfail || line.is_heartbeat_client) return;
        std::optional<runtime::Identity> user = runtime::login_of(line.user);
        if (!user) return;
        RespawnClient& client =
            add(line.user, line.command,
                {.argv = {"/bin/sh", "-c", "exec " + line.command}, .identity = std::move(user)});
        client.name = config::first_program(line.command);
        // It runs for months, so hb-master limits the rate of its lines, and not their number.
        client.start.capture_output = client.start.owns_output = true;
        client.start.most_lines = std::numeric_limits<std::size_t>::max();
    }

    void add_notifier(std::size_t number) {
        const config::NotifyLine& line = loaded_.settings.notify[number];
        const std::string path = find("hb-notify", "notify programs will not run");
        const auto login = line.user.empty() ? std::nullopt : runtime::login_of(line.user);
        if (path.empty() || (!line.user.empty() && !login)) return;  // errors, said before
        const Role role = role_of_line(line);
        runtime::ChildSpec start = listener(path);
        start.identity = skeleton::identity_of(role, accounts_, login);
        start.is_confined = skeleton::row_of(role).is_confined;
        skeleton::give_lines({{line.command}, line.secrets}, start);
        RespawnClient& client =
            add(line.user, fmt::format("{} for {}", path, config::shown_command(line.command)),
                std::move(start));
        client.is_watched = true;
        client.tells_roles = skeleton::is_program(config::split_command(line.command), "hb-role");
        client.works_for = name_of_line(line);
        client.name = "hb-notify for " + client.works_for;
        if (role != Role::kNotify) client.message_line = number;
    }

    void add_hooks() {
        const std::string directory = options_.config_dir + "/rc.d";
        if (config::find_rc_scripts(directory).empty() || !loaded_.self) return;
        const std::string path = find("hb-notify", "the hooks in rc.d will not run");
        if (path.empty()) return;
        runtime::ChildSpec start = listener(path);
        start.argv.insert(start.argv.end(), {"--rc-dir", directory});
        start.identity = skeleton::identity_of(Role::kHooks, accounts_);
        start.environment =
            config::script_environment(loaded_.settings, *loaded_.self, options_.config_dir);
        RespawnClient& client =
            add("root", fmt::format("{} for {}", path, directory), std::move(start));
        client.is_watched = true;
        client.name = "hb-notify for " + directory;
    }

    // One process serves all addresses. It opens them as root, and then confines itself.
    void add_status_page() {
        if (loaded_.settings.status_pages.empty()) return;
        const std::string path = find("hb-web", "the status page is not available");
        if (path.empty()) return;
        runtime::ChildSpec start = listener(path);
        start.argv.insert(start.argv.end(),
                          {"--state-dir", fmt::format("/proc/self/fd/{}", kMemoryFd)});
        skeleton::add_arguments(accounts_, start.argv);
        std::string shown = path;
        for (const config::StatusPage& page : loaded_.settings.status_pages) {
            start.argv.push_back(page.at);
            shown += " " + page.at;
        }
        RespawnClient& client = add(skeleton::kReaderAccount, std::move(shown), std::move(start));
        client.has_memory = client.is_watched = true;
        client.name = "hb-web";
    }

    void add_checkers() {
        std::set<std::string> users;
        for (const config::HealthCheck& check : loaded_.settings.health)
            if (!check.user.empty()) users.insert(check.user);
        const std::string path = find_program(options_.libexec_dir, "hb-health");
        for (const std::string& user : users) {
            auto start = skeleton::checker_of(user, loaded_.settings.health, path, accounts_);
            if (!start) continue;  // an error, said before
            start->program = program_file(path);
            add(user, fmt::format("{} for the checks of {}", path, user), std::move(*start))
                .is_checker = true;
        }
    }

    const Options& options_;
    const config::Loaded& loaded_;
    const skeleton::Accounts& accounts_;
    log::Logger& log_;
    std::vector<RespawnClient> clients_;
};

}  // namespace

std::vector<RespawnClient> clients_of(const Options& options, const config::Loaded& loaded,
                                      const skeleton::Accounts& accounts, log::Logger& log) {
    return ClientList(options, loaded, accounts, log).make();
}

// The options of sanitizers are for tests.
std::vector<std::string> daemon_environment() {
    std::vector<std::string> to = {std::string("PATH=") + config::kScriptPath, "LANG=C"};
    for (const char* name : {"TZ", "ASAN_OPTIONS", "UBSAN_OPTIONS", "LSAN_OPTIONS"})
        if (const char* value = ::getenv(name)) to.push_back(fmt::format("{}={}", name, value));
    return to;
}

std::vector<std::string> client_environment(const Options& options, const config::Loaded& loaded) {
    std::vector<std::string> to = daemon_environment();
    to.push_back("HA_DIR=" + options.config_dir);
    to.push_back("HA_CURHOST=" + loaded.own_node);
    for (const auto& [name, value] : config::ha_variables(loaded.settings))
        to.push_back(fmt::format("{}={}", name, value));
    return to;
}

void give_role_memory(const std::string& run_dir, runtime::ChildSpec& client) {
    const runtime::Identity who = client.identity.value_or(runtime::Identity{});
    const std::string path = fmt::format("{}/roles-{}", run_dir, who.uid);
    if ((::mkdir(path.c_str(), 0700) == 0 || errno == EEXIST) &&
        ::lchown(path.c_str(), who.uid, who.gid) == 0)
        client.environment.push_back(fmt::format("{}={}", skeleton::kRoleMemoryVariable, path));
}

}  // namespace hb::master
