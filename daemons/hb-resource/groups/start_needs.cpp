#include "daemons/hb-resource/groups/start_needs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/fingerprint.hpp"
#include "common/model/cluster_state.hpp"

namespace hb::resource {
namespace {

constexpr unsigned kPortBits = 16;
// The families of a unit on all hosts have bits of their own.
constexpr unsigned kShiftOfUnit = 2;
constexpr std::uint32_t kHeldByHelper = 16;

constexpr std::uint64_t kServiceOfMark = 0xffff'ffff'0000'0000;
constexpr std::uint64_t kContentOfMark = 0xffff'fffe;
constexpr std::uint64_t kMarkIsPulled = 1;

// The lower half of an account's mark is its number.
constexpr std::uint64_t kAccountOfMark = 0xffff'fffe'0000'0000;
constexpr std::uint64_t kMarkHasFiles = 0x1'0000'0000;

std::uint64_t image_mark(std::uint64_t service, const ServiceImage& image) {
    return (service & kServiceOfMark) | (image.content & kContentOfMark) |
           (image.is_pulled ? kMarkIsPulled : 0);
}

}  // namespace

std::uint32_t wide_port(const TcpListener& listener, PortHolder holder) {
    const std::uint32_t marks = holder == PortHolder::kHelper ? kHeldByHelper
                                : holder == PortHolder::kUnitOnAllHosts
                                    ? listener.families << kShiftOfUnit
                                    : listener.families;
    return marks << kPortBits | listener.port;
}

bool is_in_the_way(const TcpListener& other, const ServicePlan& service) {
    if (!service.ports.contains(other.port)) return false;
    std::uint32_t wide = 0;
    for (const std::uint32_t one : service.wide_ports)
        if (static_cast<std::uint16_t>(one) == other.port) wide |= one >> kPortBits;
    // Nothing tells this host's helper from another program.
    if ((wide & kHeldByHelper) != 0) return false;
    if (other.address && std::ranges::contains(service.addresses, *other.address)) return true;
    if (wide != 0) return ((wide | wide >> kShiftOfUnit) & other.families) != 0;
    if (service.checked_ports.contains(other.port)) return false;  // the owner has not told
    // The service binds the group's addresses, or its owner has not told.
    const auto is_covered = [&](const IpAddress& one) {
        return (family_bit(one) & other.families) != 0;
    };
    return !other.address &&
           (service.addresses.empty() || std::ranges::any_of(service.addresses, is_covered));
}

Ports narrow_ports(const std::vector<TcpListener>& own, const ServicePlan& service) {
    Ports narrow;
    for (const TcpListener& one : own)
        for (const std::uint32_t wide : service.wide_ports)
            if (static_cast<std::uint16_t>(wide) == one.port &&
                (wide >> kPortBits & kHeldByHelper) == 0)
                narrow.insert(one.port);
    // One port that differs may be that of a statistics page, which must not stop a failover.
    const auto takes_clients = [&](const TcpListener& one) {
        return !one.address || std::ranges::contains(service.addresses, *one.address);
    };
    return std::ranges::any_of(own, takes_clients) ? Ports() : narrow;
}

std::vector<std::uint64_t> image_marks(const StartNeeds& needs) {
    std::vector<std::uint64_t> marks;
    for (const auto& [service, image] : needs.images)
        if (marks.size() < GroupReport::kMostNeeds) marks.push_back(image_mark(service, image));
    return marks;
}

std::string other_image(const StartNeeds& own, const std::vector<std::uint64_t>& owners) {
    for (const auto& [service, image] : own.images)
        for (const std::uint64_t theirs : owners) {
            const std::uint64_t ours = image_mark(service, image);
            if (((ours ^ theirs) & kServiceOfMark) == 0 &&
                ((ours ^ theirs) & kContentOfMark) != 0 && ((ours | theirs) & kMarkIsPulled) != 0)
                return image.name;
        }
    return {};
}

std::vector<std::uint64_t> account_marks(const StartNeeds& needs) {
    std::vector<std::uint64_t> marks;
    for (const auto& [name, account] : needs.accounts)
        if (account.is_of_service && marks.size() < GroupReport::kMostNeeds)
            marks.push_back((fingerprint64(name) & kAccountOfMark) |
                            (account.has_files ? kMarkHasFiles : 0) | account.number);
    return marks;
}

std::string other_account(const StartNeeds& own, const std::vector<std::uint64_t>& owners) {
    for (const std::uint64_t theirs : owners)
        for (const auto& [name, account] : own.accounts)
            if (const auto number = static_cast<std::uint32_t>(theirs);
                number != account.number && (account.has_files || (theirs & kMarkHasFiles) != 0) &&
                ((fingerprint64(name) ^ theirs) & kAccountOfMark) == 0)
                return fmt::format("the account {} has the number {}, but {} on the owner", name,
                                   account.number, number);
    return {};
}

}  // namespace hb::resource
