#include "daemons/hb-resource/host/call_cgroups.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "common/base/secret_values.hpp"
#include "common/runtime/cgroup_tree.hpp"

namespace hb::resource {

namespace {

// Names that are taken are of a predecessor: services that it had not moved yet.
constexpr int kMostTries = 1000;
constexpr int kMostMoves = 10;
constexpr std::size_t kMostOrigins = 32;

}  // namespace

CallCgroups::CallCgroups(std::string tree, OnEvent on_event)
    : tree_(std::move(tree)), on_event_(std::move(on_event)) {}

void CallCgroups::complain(const std::string& problem) {
    if (std::exchange(has_complained_, true)) return;
    on_event_({"cgroup-failed",
               Level::kWarn,
               fmt::format("cannot track the processes of a resource script with a cgroup, so a "
                           "process group is used instead. Reason: {}",
                           problem),
               {}});
}

CallCgroups::Place CallCgroups::make() {
    if (tree_.empty()) return {};
    std::string problem;
    for (int i = 0; i < kMostTries; ++i) {
        if (++last_ == 0) ++last_;
        const std::string path = runtime::call_cgroup(tree_, last_);
        if (auto made = runtime::Cgroup::make(path)) return {last_, std::move(*made)};
        if (errno == EEXIST) continue;
        // An idle suite's tree is tidied when another one ends.
        problem = fmt::format("{}: {}", path, std::strerror(errno));
        if (errno != ENOENT || ::mkdir(tree_.c_str(), 0755) != 0) break;
    }
    complain(problem);
    return {};
}

// Every user can list the control groups.
std::string CallCgroups::path_of(std::string_view group) const {
    return tree_.empty() ? "" : runtime::group_cgroup(tree_, log::without_secret_values(group));
}

std::deque<std::uint64_t> CallCgroups::origins_of(std::string_view group) const {
    const auto found = origins_.find(path_of(group));
    return found == origins_.end() ? std::deque<std::uint64_t>() : found->second;
}

// A process that is just exiting can be neither moved nor left behind, so it gets more chances.
void CallCgroups::settle(const Place& place, std::string_view group) {
    if (place.cgroup) unsettled_.push_back({place.cgroup, path_of(group)});
    std::erase_if(unsettled_, [this](Unsettled& call) {
        const bool is_moved = move_to_group(call);
        if (!is_moved && ++call.tries < kMostMoves) return false;
        // If it cannot be moved it stays where it is: a finished call is not killed.
        if (!is_moved)
            complain(fmt::format("some processes cannot be moved out of {}", call.from->path()));
        call.from->remove();
        ::rmdir(call.to.c_str());  // refused while a service lives in it
        return true;
    });
}

bool CallCgroups::move_to_group(const Unsettled& call) {
    if (call.from->is_empty()) return true;
    std::deque<std::uint64_t>& origins = origins_[call.to];
    origins.push_back(call.from->id());
    if (origins.size() > kMostOrigins) origins.pop_front();
    auto own = runtime::Cgroup::make(call.to);
    if (!own) own = runtime::Cgroup::open(call.to);
    if (!own) complain(own.error().text);
    return own && call.from->move_all(**own);
}

}  // namespace hb::resource
