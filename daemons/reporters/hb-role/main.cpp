// hb-role: a `notify` program that calls scripts when the role of this node for a group changes.
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/runtime/child_process.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/private_words.hpp"
#include "daemons/lib/skeleton/line_command.hpp"
#include "daemons/lib/skeleton/line_input.hpp"
#include "daemons/programs.hpp"
#include "daemons/reporters/hb-role/role_memory.hpp"
#include "daemons/reporters/hb-role/role_scripts.hpp"

namespace hb::role {
namespace {

constexpr std::size_t kMostRunning = 50;  // then the oldest is killed: they never end

// The scripts have no use for that variable.
std::string take_memory_directory() {
    const char* const given = ::getenv(skeleton::kRoleMemoryVariable);
    std::string directory = given == nullptr ? "" : given;
    ::unsetenv(skeleton::kRoleMemoryVariable);
    return directory;
}

class Caller {
  public:
    explicit Caller(RoleScripts scripts)
        : scripts_(std::move(scripts)),
          memory_(take_memory_directory(), scripts_),
          input_(loop_, {.on_line = [this](std::string_view line) noexcept { scripts_.take(line); },
                         .on_read =
                             [this](bool has_ended) noexcept {
                                 has_ended_ = has_ended;
                                 go_on();
                             }}),
          timer_(loop_, [this]() noexcept { go_on(); }) {
        for (char** each = ::environ; *each != nullptr; ++each)
            environment_.emplace_back(*each);
    }
    void run() { loop_.run(); }

  private:
    void go_on() {
        memory_.keep(scripts_.known_states());
        for (std::vector<Call> calls = scripts_.due(loop_.now()); !calls.empty();
             calls = scripts_.due(loop_.now()))
            for (const Call& call : calls)
                start(call);
        if (has_ended_ && scripts_.is_idle()) return loop_.stop();
        timer_.arm(scripts_.next_deadline());
    }
    // What it prints is in the journal, by hb-notify.
    void start(const Call& call) {
        auto child = runtime::ChildProcess::start(
            loop_,
            {.argv = call.argv,
             .environment = environment_,
             .capture_output = false,
             .inherit_output = true,
             .is_ordinary = true},
            {.on_exit = [this, id = call.id, program = call.argv.front()](
                            const runtime::ExitStatus& end) noexcept { ended(id, program, end); }});
        if (!child) {
            fmt::print(stderr, "cannot run {}: {}\n", call.argv.front(), child.error().text);
            return scripts_.ended(call.id);
        }
        if (children_.size() == kMostRunning) children_.erase(children_.begin());
        children_[call.id] = std::move(*child);
    }
    void ended(std::uint64_t id, const std::string& program, const runtime::ExitStatus& end) {
        if (!end.ok())
            fmt::print(stderr, "{} {}{}\n", program, end.signalled ? "was " : "", end.to_string());
        scripts_.ended(id);
        children_.erase(id);  // with `program`
        go_on();
    }

    RoleScripts scripts_;
    RoleMemory memory_;
    std::vector<std::string> environment_;
    bool has_ended_ = false;
    runtime::EventLoop loop_;
    skeleton::LineInput input_;
    runtime::Timer timer_;
    std::map<std::uint64_t, std::unique_ptr<runtime::ChildProcess>> children_;
};

}  // namespace
}  // namespace hb::role

int hb::role_main(int argc, char** argv) {
    std::vector<std::string> words;
    bool are_private = false;
    const runtime::CommandLine line = {
        .program = "hb-role",
        .about =
            "Runs keepalived-style notify programs when a node becomes MASTER, BACKUP, FAULT or "
            "STOP. "
            "Use it in a 'notify' line of ha.cf. Give one or more rules of this form: "
            "@GROUP:STATE[@NODE] PROGRAM [ARGUMENT...]\n"
            "PROGRAM runs when GROUP enters STATE, which is one of the four states above.\n"
            "With @NODE, the rule applies only on the node of that name.",
        .options = {{runtime::kWordsOption, "", &are_private}},
        .rest = &words};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    if (are_private) words = runtime::read_private_words().value_or(words);
    runtime::erase_arguments(argc, argv);
    Result<role::RoleScripts> scripts = role::RoleScripts::read(words);
    if (!scripts) {
        fmt::print(stderr, "hb-role: {}\n", scripts.error().text);
        return runtime::kWrongUsage;
    }
    ::signal(SIGPIPE, SIG_IGN);
    role::Caller(std::move(*scripts)).run();
    return 0;
}
