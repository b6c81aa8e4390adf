#include "daemons/lib/shared/files_command.hpp"

#include <fmt/format.h>
#include <grp.h>
#include <netinet/in.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "daemons/lib/shared/clients.hpp"
#include "daemons/lib/shared/tree_access.hpp"

namespace hb::master {
namespace {

constexpr int kCommandSeconds = 30;
constexpr int kTimedOut = 124;  // the exit code of timeout(1)
constexpr std::size_t kMostSaidBytes = 4000;

// Every bind() to an IP address succeeds, and does nothing.
bool pretend_binds() {
    scmp_filter_ctx filter = ::seccomp_init(SCMP_ACT_ALLOW);
    for (const scmp_datum_t length : {sizeof(sockaddr_in), sizeof(sockaddr_in6)}) {
        const scmp_arg_cmp is_address{2, SCMP_CMP_MASKED_EQ, 0xffffffff, length};
        ::seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(0), SCMP_SYS(bind), 1, &is_address);
    }
    return ::seccomp_load(filter) == 0;
}

std::string said_in(int output) {
    std::string said;
    ::lseek(output, 0, SEEK_SET);
    runtime::read_lines(output, [&said](std::string_view line) {
        // nginx and HAProxy print these before the error.
        const bool is_remark =
            line.contains("[warn]") || line.contains("[NOTICE]") || line.contains("[WARNING]");
        if (!is_remark && !line.empty()) said.append(said.empty() ? "" : " ").append(line);
        return said.size() < kMostSaidBytes;
    });
    return shortened(said, kMostSaidBytes);
}

}  // namespace

std::string failure_of_command(std::vector<std::string> words, const std::string& user,
                               bool pretends_binds) {
    const Result<runtime::Identity> who =
        user.empty() ? runtime::Identity{} : identity_of_user(user);
    if (!who) return who.error().text;
    // A daemon that the command starts could keep a pipe open for ever.
    const runtime::UniqueFd output(::memfd_create("output", MFD_CLOEXEC));
    words.insert(words.begin(), {"timeout", "--kill-after=2", std::to_string(kCommandSeconds)});
    const auto prepare = [&] {
        return (!pretends_binds || pretend_binds()) &&
               (user.empty() || (::setgroups(who->groups.size(), who->groups.data()) == 0 &&
                                 ::setgid(who->gid) == 0 && ::setuid(who->uid) == 0));
    };
    const pid_t pid = runtime::start_program({.words = std::move(words),
                                              .bond = runtime::Invocation::Bond::kLivesOn,
                                              .environment = daemon_environment(),
                                              .output = output.get(),
                                              .prepare = prepare});
    int status = 0;
    if (!output || pid < 0 || ::waitpid(pid, &status, 0) < 0)
        return fmt::format("the command cannot be started: {}", std::strerror(errno));
    if (status == 0) return {};
    if (!WIFEXITED(status) || WEXITSTATUS(status) == kTimedOut)
        return fmt::format("the command has not ended within {} s, or was killed", kCommandSeconds);
    const std::string said = said_in(output.get());
    return said.empty() ? fmt::format("the command has exited with {}", WEXITSTATUS(status)) : said;
}

}  // namespace hb::master
