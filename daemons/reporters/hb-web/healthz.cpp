#include "daemons/reporters/hb-web/healthz.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/secret_values.hpp"
#include "common/base/text.hpp"
#include "common/model/group_name.hpp"

namespace hb::web {
namespace {

std::optional<std::uint64_t> lag_limit(std::string_view text) {
    const unsigned shift = text.ends_with("MB") ? 20 : 30;
    if (!text.ends_with("MB") && !text.ends_with("GB")) return std::nullopt;
    const auto number = whole_number<std::uint32_t>(text.substr(0, text.size() - 2));
    if (!number || *number == 0) return std::nullopt;
    return std::uint64_t{*number} << shift;
}

// Returns the empty text if readers may use the copy on this node.
std::string why_not_readable(const DataSummary& data, NodeId self, std::uint64_t most_lag) {
    const auto copy = std::ranges::find(data.copies, self, &CopySummary::node);
    if (copy == data.copies.end() || !copy->report || copy->report->role != DataRole::kReplica ||
        copy->report->state != CopyState::kGood || copy->report->is_down)
        return "has no working replica here";
    const std::optional<std::uint64_t> unsent = data.lag_of(*copy);
    if (!unsent && !data.is_in_sync(*copy)) return "has a replica here that is cut off";
    // The figures are rounded down to a power of two, and may come from another node.
    const std::uint64_t half = most_lag / 2;
    const std::uint64_t unapplied = copy->report->server.unapplied;
    return unapplied > half || unsent.value_or(0) > half - unapplied
               ? "has a replica here that is too far behind"
               : "";
}

}  // namespace

std::optional<HealthAnswer> replica_health(const ClusterStatus& status, std::string_view path) {
    constexpr std::string_view kReplica = "/replica";
    const std::size_t at = path.rfind(kReplica);
    // The name of a group may contain a path.
    if (at == std::string_view::npos || health(status, path).code != 404) return std::nullopt;
    const std::string_view rest = path.substr(at + kReplica.size());
    if (!rest.empty() && !rest.starts_with('/')) return std::nullopt;
    const auto most_lag = rest.empty() ? UINT64_MAX : lag_limit(rest.substr(1));
    if (!most_lag) return HealthAnswer{400, "write the limit of the lag like 16MB or 1GB\n"};
    const auto group = std::ranges::find_if(status.groups, [&](const GroupSummary& g) {
        return is_called(path.substr(0, at), g.name, g.label);
    });
    if (group == status.groups.end()) return std::nullopt;
    if (!std::ranges::contains(status.data, group->name, &DataSummary::group))
        return HealthAnswer{404, "that group has no replicated data\n"};
    for (const DataSummary& data : status.data) {
        if (data.group != group->name) continue;
        if (const std::string why = why_not_readable(data, status.self, *most_lag); !why.empty())
            return HealthAnswer{503, fmt::format("{} {}\n", group->shown(), why)};
    }
    return HealthAnswer{200, fmt::format("{} has a replica here\n", group->shown())};
}

void Healthz::see(const ClusterStatus& status, MonoTime now) {
    if (!is_fresh(now)) yes_until_.clear();
    heard_ = now;
    std::map<GroupName, MonoTime> next;
    const auto note = [&](const GroupName& name, bool is_yes, bool is_unknown) {
        const auto before = yes_until_.find(name);
        if (is_yes)
            next[name] = kForever;
        else if (is_unknown && before != yes_until_.end())
            next[name] = std::min(before->second, now + kDoubtFor);
    };
    const NodeSummary& self = status.nodes.at(rank(status.self));
    note("", health(status, "").code == 200, !self.leaving);
    for (const GroupSummary& group : status.groups) {
        const auto here = group.by_node.find(status.self);
        const bool is_elsewhere = group.owner && group.owner != status.self;
        const bool is_unknown = here == group.by_node.end() || here->second == GroupState::kUnknown;
        note(group.name, health(status, group.name).code == 200, is_unknown && !is_elsewhere);
    }
    yes_until_ = std::move(next);
}

HealthAnswer Healthz::answer(const ClusterStatus& status, std::string_view group,
                             MonoTime now) const {
    if (const auto of_replica = replica_health(status, group)) return *of_replica;
    HealthAnswer said = health(status, group);
    if (said.code != 503) return said;
    const auto named = std::ranges::find_if(status.groups, [&](const GroupSummary& g) {
        return is_called(log::without_secret_values(group), g.name, g.label);
    });
    const auto yes =
        yes_until_.find(group.empty() || named == status.groups.end() ? "" : named->name);
    if (yes == yes_until_.end() || yes->second == kForever || now >= yes->second) return said;
    return {200, "a daemon is restarting, so the previous answer is repeated\n"};
}

}  // namespace hb::web
