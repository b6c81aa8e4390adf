#include "common/config/instance_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "common/base/fingerprint.hpp"
#include "common/config/ocf_call.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

// With the extension, a name is no longer than the longest usual one.
constexpr std::size_t kBytesBeforeExtension = 103;

// A resource that runs through an upgrade should keep its name, so those who need it most are
// first.
enum class NameClaim : std::uint8_t { kOfOtherAgent, kOfContainers, kOfOwnAgent };

std::optional<NameClaim> claim_to_name(const Resource& resource) {
    if (is_address(resource) || role_of(resource) == ResourceRole::kReplicated) return std::nullopt;
    if (depends_on_instance(resource)) return NameClaim::kOfOtherAgent;
    if (!agent_of(resource).is_own()) return std::nullopt;
    return runs_containers(resource) ? NameClaim::kOfContainers : NameClaim::kOfOwnAgent;
}

}  // namespace

std::string instance_of(const GroupName& line, const Resource& resource) {
    return resource.instance.empty() ? ocf_instance(line, resource.word) : resource.instance;
}

void name_instances(std::vector<Group>& groups) {
    struct Claimant {
        NameClaim claim;
        const Group* group;
        Resource* resource;
    };
    std::vector<Claimant> all;
    for (Group& group : groups)
        for (Resource& resource : group.resources)
            if (const auto claim = claim_to_name(resource))
                all.push_back({*claim, &group, &resource});
    std::ranges::stable_sort(all, {}, &Claimant::claim);
    std::map<std::string, std::uint64_t> holders;
    for (const auto& [claim, group, resource] : all) {
        const std::string usual = ocf_instance(group->name, resource->word);
        const std::uint64_t own = fingerprint64(group->name + "\n" + resource->word);
        if (holders.try_emplace(usual, own).first->second != own)
            resource->instance =
                fmt::format("{}-{:016x}", usual.substr(0, kBytesBeforeExtension), own);
    }
}

void keep_instance(const GroupName& line, Resource& resource) {
    if (claim_to_name(resource)) resource.instance = instance_of(line, resource);
}

bool depends_on_instance(const Resource& resource) {
    const ResourceAgent agent = agent_of(resource);
    return agent.spelling != AgentSpelling::kName && !agent.is_own();
}

}  // namespace hb::config
