// hb-finish: ends a rehearsal. hb-master starts it, and logs each line that it prints.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>
#include <unistd.h>

#include <thread>

#include "common/runtime/command_line.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/helpers/hb-finish/way_home.hpp"
#include "daemons/lib/control/client.hpp"
#include "daemons/programs.hpp"

namespace hb::finish {
namespace {

constexpr Duration kLookAtGroups = 250ms;
constexpr Duration kHomeWithin = 5min;

struct Errand {
    std::string state_dir;
    std::string run_dir;
    std::string node;
};

// A request that is refused or lost is made again after the next look at the status.
void ask_suite(const Errand& errand, const ipc::AdminRequest& request) {
    if (auto client = control::Client::connect(errand.run_dir))
        std::ignore = client->request(request);
}

// Returns the groups that have not come back. A move that hactl asked for at its last moment shows
// only in the second look.
std::vector<GroupName> bring_home(const Errand& errand, const config::RehearsalNote& note) {
    std::vector<GroupName> away;
    int quiet_looks = 0;
    const MonoTime until = runtime::now() + kHomeWithin;
    for (; runtime::now() < until; std::this_thread::sleep_for(kLookAtGroups)) {
        const std::optional<ClusterStatus> status = control::present_status(errand.run_dir);
        if (!status) continue;
        const WayHome way = way_home(note.places, *status);
        away = way.away;
        quiet_looks = away.empty() ? quiet_looks + 1 : 0;
        if (quiet_looks == 2) break;
        for (const ipc::AdminRequest& request : way.requests)
            ask_suite(errand, request);
    }
    return away;
}

Result<void> end_rehearsal(const Errand& errand) {
    const std::string lock_path = config::rehearsal_lock_path(errand.run_dir);
    const runtime::UniqueFd lock(::open(lock_path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (!lock || ::flock(lock.get(), LOCK_EX) != 0) return errno_failure(lock_path);
    const std::string path = config::rehearsal_path(errand.run_dir);
    const auto text = runtime::read_state_file(path);
    if (!text) return std::unexpected(text.error());
    const config::RehearsalNote note = config::parse_rehearsal_note(text->value_or(""));
    if (auto client = control::Client::connect(errand.run_dir)) std::ignore = client->silence({});
    const std::vector<GroupName> away = bring_home(errand, note);
    const bool has_passed = note.passed != 0 && away.empty();
    if (has_passed)
        if (auto kept = runtime::replace_durably(config::rehearsed_path(errand.state_dir),
                                                 fmt::format("{}\n", note.passed));
            !kept) {
            // hb-master reports the failure and tries again, and the groups may move meanwhile.
            std::ignore =
                runtime::replace_state_file(path, to_text(config::RehearsalNote{{}, note.passed}));
            return kept;
        }
    fmt::print("the rehearsal has {}; {}\n", has_passed ? "passed" : "ended without passing",
               away.empty()
                   ? "every group is on its original node"
                   : fmt::format("these groups could not be moved back to their original nodes: {}",
                                 fmt::join(away, ", ")));
    return runtime::replace_state_file(path, "");
}

}  // namespace
}  // namespace hb::finish

int hb::finish_main(int argc, char** argv) {
    finish::Errand errand;
    bool is_rehearsal = false;
    const runtime::CommandLine line = {
        .program = "hb-finish",
        .about = "hb-finish is an internal program of ha-suite, started by hb-master.",
        .options = {
            {"rehearsal", "wait for the end of the rehearsal, and clean up", &is_rehearsal},
            {"state-dir", "the state directory of ha-suite", &errand.state_dir, true},
            {"run-dir", "the runtime directory of ha-suite", &errand.run_dir, true},
            {"node", "name of this node", &errand.node, true},
        }};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    const Result<void> done =
        is_rehearsal ? finish::end_rehearsal(errand) : failure("specify --rehearsal");
    if (!done) fmt::print("{}\n", done.error().text);
    return done ? 0 : 1;
}
