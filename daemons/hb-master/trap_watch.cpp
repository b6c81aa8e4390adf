#include "daemons/hb-master/trap_watch.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <iterator>
#include <utility>

#include "common/base/doubling.hpp"
#include "common/base/text.hpp"
#include "common/config/resolved.hpp"
#include "common/config/secrets.hpp"
#include "daemons/hb-master/files_watch.hpp"
#include "daemons/lib/shared/local_data.hpp"

namespace hb::master {
namespace {

constexpr const char* kTrapsCheck = "hb-traps-check";
// A service makes its first files soon after the suite has started it.
constexpr Doubling kBetweenTrapLooks{1s, 1min};
constexpr Duration kTrapLookWithin = 5min;
constexpr std::size_t kMostTrapsOfAKind = 4;  // the host's other troubles need room too

// Each line of the child has this word and two texts, with tabs between them.
constexpr std::string_view kDataStays = "stays";

void tell_trap(std::string_view kind, const std::string& about, const std::string& text) {
    fmt::print("{}\t{}\t{}\n", kind, plain_text(about, 1000), plain_text(text, 1000));
    std::fflush(stdout);
}

bool can_have_traps(const config::Group& group) {
    return std::ranges::any_of(group.resources, config::runs_processes);
}

void add_trap(std::vector<HostTrouble>& all, const HostTrouble& trap) {
    const auto of_kind = std::ranges::count(all, trap.kind, &HostTrouble::kind);
    if (std::cmp_less(of_kind, kMostTrapsOfAKind) &&
        !std::ranges::contains(all, trap.about, &HostTrouble::about))
        all.push_back(trap);
}

}  // namespace

int find_traps(const Options& options, const std::string& cgroup_tree) {
    ::prctl(PR_SET_NAME, kTrapsCheck);
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);  // it reads the keys
    const auto texts =
        config::parse_file_set(std::string(std::istreambuf_iterator<char>(std::cin), {}));
    if (!texts) return kExitUsage;
    const config::Settings settings =
        config::load_directory(options.config_dir, options.node, {&*texts}).settings;
    for (const LocalData& data : find_local_data(settings, {}, options.config_dir, cgroup_tree))
        tell_trap(kDataStays, data.word, data.text);
    return 0;
}

TrapWatch::TrapWatch(Suite& suite, std::function<void()> on_change)
    : suite_(suite),
      on_change_(std::move(on_change)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      timer_(suite.loop, [this]() noexcept { look(); }),
      child_(suite.loop, {.on_end = [this](const runtime::ChildEnd& end) { looked(end); },
                          .on_line = [this](std::string_view line) { take_line(line); }}) {
    timer_.arm(runtime::now());
}

void TrapWatch::look_soon() {
    pause_ = {};
    if (!child_.runs()) timer_.arm(runtime::now() + kBetweenTrapLooks.first);
}

void TrapWatch::reloaded() {
    child_.stop();
    forgets_data_ = true;
    pause_ = {};
    timer_.arm(runtime::now());
}

void TrapWatch::look() noexcept {
    const Prepared& prepared = suite_.prepared;
    if (suite_.core.is_stopping() || program_.empty()) return;
    if (std::ranges::none_of(prepared.loaded.settings.groups, can_have_traps)) {
        if (!std::exchange(troubles_, {}).empty()) on_change_();
        return;
    }
    runtime::ChildSpec spec = helper_of_master(prepared.options, program_, "--find-traps");
    if (!prepared.cgroup_tree.empty())
        spec.argv.insert(spec.argv.end(), {"--cgroup-tree", prepared.cgroup_tree});
    spec.timeout = kTrapLookWithin;
    spec.input = to_text(prepared.loaded.texts);
    found_.clear();
    child_.start(spec);
    config::wipe(spec.input);
}

void TrapWatch::take_line(std::string_view line) {
    using enum HostTrouble::Kind;
    const std::string_view kind = take_until(line, '\t');
    const std::string about(take_until(line, '\t'));
    if (kind == kDataStays) add_trap(found_, {kLocalData, about, std::string(line)});
}

void TrapWatch::looked(const runtime::ChildEnd& end) {
    using enum HostTrouble::Kind;
    if (end.ok()) {
        const bool forgets_data = std::exchange(forgets_data_, false);
        std::erase_if(troubles_, [&](const HostTrouble& trouble) {
            return forgets_data || trouble.kind != kLocalData;
        });
    }
    for (const HostTrouble& trap : found_)
        add_trap(troubles_, trap);
    if (std::exchange(has_failed_, !end.ok()) && !end.ok())
        add_trap(troubles_, {kProgramFails, kTrapsCheck, end.how});
    pause_ = kBetweenTrapLooks.after(pause_);
    timer_.arm(runtime::now() + pause_);
    on_change_();
}

}  // namespace hb::master
