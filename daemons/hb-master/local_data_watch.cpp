#include "daemons/hb-master/local_data_watch.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <iostream>
#include <iterator>
#include <utility>

#include "common/base/doubling.hpp"
#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/secrets.hpp"
#include "daemons/hb-master/files_watch.hpp"
#include "daemons/lib/shared/local_data.hpp"

namespace hb::master {
namespace {

constexpr const char* kDataCheck = "hb-data-check";
// A service makes its first files soon after the suite has started it.
constexpr Doubling kBetweenDataLooks{1s, 1min};
constexpr Duration kDataLookWithin = 5min;
// The pause is so many times as long as the last look, which leaves the search 0.4 % of a core.
constexpr int kPausePerCost = 250;
constexpr std::size_t kMostReportedPlaces = 4;  // the host's other troubles need room too

// The child's lines have these marks, because the programs that it calls may write too.
constexpr std::string_view kMemoryMark = "memory\t";
constexpr std::string_view kCostMark = "cost\t";

Duration processor_time_so_far() {
    Duration sum{};
    for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
        rusage used{};
        ::getrusage(who, &used);
        for (const timeval& time : {used.ru_utime, used.ru_stime})
            sum += std::chrono::seconds(time.tv_sec) + std::chrono::microseconds(time.tv_usec);
    }
    return sum;
}

}  // namespace

int find_data(const Options& options, const std::string& cgroup_tree) {
    ::prctl(PR_SET_NAME, kDataCheck);
    ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);  // it reads the keys
    const std::string input(std::istreambuf_iterator<char>(std::cin), {});
    std::string_view rest = input;
    const auto before = LocalDataMemory::parse(take_until(rest, '\0'));
    const auto texts = config::parse_file_set(std::string(rest));
    if (!before || !texts) return kExitUsage;
    const config::Settings settings =
        config::load_directory(options.config_dir, options.node, {&*texts}).settings;
    const std::string after =
        look_for_writes(settings, *before, options.config_dir, cgroup_tree).text();
    for (std::string_view lines = after; !lines.empty();)
        fmt::print("{}{}\n", kMemoryMark, take_until(lines, '\n'));
    fmt::print("{}{}\n", kCostMark, processor_time_so_far().count());
    return 0;
}

LocalDataWatch::LocalDataWatch(Suite& suite, std::function<void()> on_change)
    : suite_(suite),
      on_change_(std::move(on_change)),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      memory_(suite.state.load(StateFile::kLocalData, LocalDataMemory::parse)
                  .value_or(LocalDataMemory())),
      timer_(suite.loop, [this]() noexcept { look(); }),
      child_(suite.loop, {.on_end = [this](const runtime::ChildEnd& end) { looked(end); },
                          .on_line = [this](std::string_view line) { take_line(line); }}) {
    timer_.arm(runtime::now());
}

std::vector<HostTrouble> LocalDataWatch::troubles() const {
    using enum HostTrouble::Kind;
    std::vector<HostTrouble> all;
    for (const RememberedPlace& place : memory_.places)
        if (const LocalData data = local_data_of(place);
            all.size() < kMostReportedPlaces &&
            !std::ranges::contains(all, data.word, &HostTrouble::about))
            all.push_back({data.is_bound ? kWrittenMount : kLocalData, data.word, data.text});
    if (keeps_failing_ && failure_) all.push_back({kProgramFails, kDataCheck, *failure_});
    return all;
}

void LocalDataWatch::reloaded() {
    child_.stop();
    pause_ = {};
    timer_.arm(runtime::now());
}

// A look that is under way would bring back what the admin has just dismissed.
void LocalDataWatch::clean_up(const std::vector<GroupName>& groups) {
    if (!can_have_local_data(suite_.prepared.loaded.settings)) return;
    if (child_.runs()) reloaded();
    LocalDataMemory memory = memory_;
    for (const config::Group& group : suite_.prepared.loaded.settings.groups)
        if (std::ranges::contains(groups, group.name))
            memory.clean_up(config::files_key(group.name), file_time_now());
    remember(std::move(memory));
}

void LocalDataWatch::look() noexcept {
    const Prepared& prepared = suite_.prepared;
    if (suite_.core.is_stopping() || program_.empty()) return;
    if (!can_have_local_data(prepared.loaded.settings)) {
        failure_.reset();
        return remember({});
    }
    runtime::ChildSpec spec = helper_of_master(prepared.options, program_, "--find-data");
    if (!prepared.cgroup_tree.empty())
        spec.argv.insert(spec.argv.end(), {"--cgroup-tree", prepared.cgroup_tree});
    spec.timeout = kDataLookWithin;
    spec.most_lines = 100'000;
    spec.line_bytes = 2'000;
    spec.input = memory_.text() + '\0' + to_text(prepared.loaded.texts);
    said_.clear();
    cost_.reset();
    child_.start(spec);
    config::wipe(spec.input);
}

void LocalDataWatch::take_line(std::string_view line) {
    if (line.starts_with(kMemoryMark))
        said_.append(line.substr(kMemoryMark.size())).push_back('\n');
    if (line.starts_with(kCostMark))
        cost_ = Duration(whole_number<Duration::rep>(line.substr(kCostMark.size())).value_or(0));
}

void LocalDataWatch::looked(const runtime::ChildEnd& end) {
    Result<LocalDataMemory> memory = LocalDataMemory::parse(said_);
    const bool is_whole = end.ok() && memory && cost_;
    keeps_failing_ = !is_whole && failure_;
    failure_ = is_whole ? std::nullopt : std::optional(end.how);
    pause_ = kBetweenDataLooks.after(pause_);
    timer_.arm(runtime::now() + std::max(pause_, kPausePerCost * cost_.value_or(Duration())));
    remember(is_whole ? std::move(*memory) : memory_);
}

void LocalDataWatch::remember(LocalDataMemory memory) {
    if (std::exchange(memory_, std::move(memory)) != memory_)
        suite_.state.save(StateFile::kLocalData, memory_.text());
    on_change_();
}

}  // namespace hb::master
