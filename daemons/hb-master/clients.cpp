#include "daemons/hb-master/clients.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <optional>
#include <set>
#include <utility>

#include "common/config/command_words.hpp"
#include "common/config/rc_scripts.hpp"
#include "common/config/redaction.hpp"
#include "common/config/script_environment.hpp"
#include "common/runtime/private_words.hpp"
#include "daemons/hb-master/start.hpp"
#include "daemons/skeleton/arguments.hpp"
#include "daemons/skeleton/checker_start.hpp"
#include "daemons/skeleton/line_command.hpp"

namespace hb::master {

namespace {

using skeleton::Role;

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
        for (const config::NotifyLine& line : loaded_.settings.notify)
            add_notifier(line);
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
        return clients_.emplace_back(RespawnClient{std::move(line), std::move(start)});
    }

    // Empty if it is not there. `loss` says what is missing then.
    std::string find(const char* name, const char* loss) {
        std::string path = find_program(options_.libexec_dir, name);
        if (path.empty())
            log_.log(Level::kError, "no-program",
                     fmt::format("{}/{}: not there, or not executable: {}", options_.libexec_dir,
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
        if (std::optional<runtime::Identity> user = runtime::login_of(line.user))
            add(line.user, line.command,
                {.argv = {"/bin/sh", "-c", "exec " + line.command}, .identity = std::move(user)});
    }

    void add_notifier(const config::NotifyLine& line) {
        const std::string path = find("hb-notify", "no program is told what happens");
        const auto login = line.user.empty() ? std::nullopt : runtime::login_of(line.user);
        if (path.empty() || (!line.user.empty() && !login)) return;  // errors, said before
        const Role role = role_of_line(line);
        runtime::ChildSpec start = listener(path);
        start.identity = skeleton::identity_of(role, accounts_, login);
        start.is_confined = skeleton::row_of(role).is_confined;
        skeleton::give_lines({{line.command}, line.secrets}, start);
        add(line.user, fmt::format("{} for {}", path, config::shown_command(line.command)),
            std::move(start));
    }

    void add_hooks() {
        const std::string directory = options_.config_dir + "/rc.d";
        if (config::find_rc_scripts(directory).empty() || !loaded_.self) return;
        const std::string path = find("hb-notify", "no hook is run");
        if (path.empty()) return;
        runtime::ChildSpec start = listener(path);
        start.argv.insert(start.argv.end(), {"--rc-dir", directory});
        start.identity = skeleton::identity_of(Role::kHooks, accounts_);
        start.environment =
            config::script_environment(loaded_.settings, *loaded_.self, options_.config_dir);
        add("root", fmt::format("{} for {}", path, directory), std::move(start));
    }

    // One process serves all addresses. It opens them as root, and then confines itself.
    void add_status_page() {
        if (loaded_.settings.status_pages.empty()) return;
        const std::string path = find("hb-web", "there is no status page");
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
        add(skeleton::kReaderAccount, std::move(shown), std::move(start)).has_memory = true;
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

}  // namespace hb::master
