// The held side of AddressAgent: what the kernel reports, and putting back what is gone.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/doubling.hpp"
#include "daemons/lib/shared/addresses/address_agent.hpp"
#include "daemons/lib/shared/addresses/address_order.hpp"
#include "daemons/lib/shared/addresses/address_words.hpp"

namespace hb::resource {

namespace {

using What = AddressRequest::What;

// Only a program that reacts to the address's return makes a row. A network manager removes the
// address whenever it configures the interface, perhaps a few times in one go.
constexpr Duration kRestoreHasLasted = 500ms;
constexpr unsigned kRestoresAtOnce = 3;
constexpr Duration kRestorePause = 1s;
constexpr Duration kRestorePauseMost = 60s;

// The lowest pause doubles with every further time in a row.
Duration restore_pause(unsigned restored) {
    if (restored < kRestoresAtOnce) return Duration{};
    return Doubling{kRestorePause, kRestorePauseMost}.doubled(restored - kRestoresAtOnce);
}

}  // namespace

// ---- what the kernel reports

void AddressAgent::handle(const KernelUpdate& update, MonoTime now, Out& out) {
    const bool was_synced = kernel_.synced();
    std::optional<KernelLink> before;
    const auto* link_seen = std::get_if<LinkSeen>(&update);
    if (link_seen != nullptr)
        if (const KernelLink* link = kernel_.link(link_seen->link.index)) before = *link;
    if (const auto* address_gone = std::get_if<AddressGone>(&update))
        note_gone(address_gone->address.key());
    const std::vector<KernelAddress> gone = kernel_.apply(update);
    if (link_seen != nullptr) link_changed(before, link_seen->link, now, out);
    for (const KernelAddress& address : gone)
        vanished(address, now, out);
    if (const auto* seen = std::get_if<AddressSeen>(&update)) {
        if (is_duplicate(seen->address)) detection_failed(seen->address, out);
        if (seen->address.secondary && was_synced) let_host_address_lead(seen->address, out);
    }
    if (!was_synced && kernel_.synced()) now_synced(now, out);
}

// An addition that was carried out and undone again before it is answered.
void AddressAgent::note_gone(const KernelAddress::Key& key) {
    const auto under_way = under_way_.find(key);
    if (under_way == under_way_.end() || under_way->second.size() != 1) return;
    requests_.at(*under_way->second.begin()).gone = true;
}

// Another program had added it, with detection, and we took it over as it was.
void AddressAgent::detection_failed(const KernelAddress& address, Out& out) {
    if (!held_.contains(address.address) || newest_under_way(address.key()) != nullptr) return;
    send({.what = What::kDelete, .address = address}, out);
    KernelAddress again = address;
    again.flags = 0;
    send({.what = What::kAdd,
          .address = std::move(again),
          .restored =
              "the kernel had disabled the address after detecting a duplicate on another host"},
         out);
}

bool AddressAgent::is_ours(const KernelAddress& address) const {
    const Request* const request = newest_under_way(address.key());
    return request == nullptr ? held_.contains(address.address) : request->what == What::kAdd;
}

void AddressAgent::let_host_address_lead(const KernelAddress& newcomer, Out& out) {
    if (is_ours(newcomer)) return;
    std::vector<KernelAddress> ours = kernel_.subnet_of(newcomer);
    std::erase_if(ours, [&](const KernelAddress& each) { return !is_ours(each); });
    const auto first = std::ranges::find(ours, false, &KernelAddress::secondary);
    if (first == ours.end()) return;
    const KernelAddress primary = *first;
    for (AddressRequest& step : steps_behind(ours)) {
        const bool takes_others_along =
            step.what == What::kDelete && step.address.key() == primary.key();
        const std::uint32_t number =
            send({.what = step.what, .address = std::move(step.address), .reorder = true}, out);
        if (takes_others_along) remember_bystanders(primary, number);
    }
    out.emplace_back(address_event(
        "host-address-first", Level::kInfo,
        fmt::format(
            "the host address {0} was added to {1} after the floating address {2}. Reordering the "
            "addresses so that outgoing traffic still uses {3} as its source",
            newcomer.address.to_string(), link_name(newcomer.link), primary.address.to_string(),
            newcomer.address.to_string()),
        newcomer.address));
}

void AddressAgent::now_synced(MonoTime now, Out& out) {
    std::vector<std::uint32_t> answered;  // while the table was not whole
    for (const auto& [request, keys] : bystanders_of_)
        if (!requests_.contains(request)) answered.push_back(request);
    for (const std::uint32_t request : answered)
        forget_bystanders(request);
    for (const auto& [request, error] : std::exchange(unjudged_, {}))
        settle(request, error, now, out);
    for (auto& [id, call] : std::exchange(unbegun_, {}))
        begin(std::move(call), out);
    for (auto& [address, held] : held_)
        if (!held.restore_at && expected(held.spec).empty())
            plan_restore(held, held.lost, now, out);
}

void AddressAgent::vanished(const KernelAddress& address, MonoTime now, Out& out) {
    const Request* under_way = newest_under_way(address.key());
    if (under_way != nullptr) return;  // asked for, or on its way back already
    const auto bystander = bystanders_.find(address.key());
    if (bystander != bystanders_.end()) {
        const std::string why = fmt::format(
            "the kernel had removed it together with {}. This happens when "
            "net.ipv4.conf.{}.promote_secondaries is off",
            bystander->second.primary.to_string(), link_name(address.link));
        bystanders_.erase(bystander);
        KernelAddress again = address;
        again.secondary = false;
        send({.what = What::kAdd,
              .address = std::move(again),
              .restored = why,
              .level = Level::kInfo},
             out);
        return;
    }
    const auto held = held_.find(address.address);
    if (held == held_.end() || !is_meant(held->second.spec, address) ||
        !there(held->second.spec).empty())
        return;
    held->second.lost = address;
    if (kernel_.synced()) plan_restore(held->second, address, now, out);
}

// A cable that is plugged in again, or a MAC that changed: the network has to be told. And what had
// nowhere to go back to may have a place now.
void AddressAgent::link_changed(const std::optional<KernelLink>& before, const KernelLink& after,
                                MonoTime now, Out& out) {
    const bool usable = after.up && after.carrier;
    const bool was_usable = before && before->up && before->carrier;
    // IPv6 addresses come back with the link, whatever its cable says.
    if (after.up) down_.erase(after.index);
    const bool came_up = after.up && !(before && before->up);
    const bool other_mac = before && before->mac != after.mac;
    for (auto& [address, held] : held_) {
        if ((came_up || (usable && !was_usable)) && held.restore_at) held.restore_at = now;
        if (!(usable && !was_usable) && !other_mac) continue;
        for (const KernelAddress& place : kernel_.find(address))
            if (place.link == after.index) announce_at(place, out);
    }
}

// ---- putting back

void AddressAgent::plan_restore(Held& held, const std::optional<KernelAddress>& lost, MonoTime now,
                                Out& out) {
    if (held.restored_at != kNever && now - held.restored_at >= kRestoreHasLasted)
        held.restored = 0;
    const Duration pause = restore_pause(held.restored);
    held.lost = lost;
    held.restore_at = now + pause;
    if (pause == Duration{}) return restore(held, now, out);
    if (!held.problem.empty()) return;  // said already
    out.emplace_back(address_event(
        "address-lost", Level::kWarn,
        fmt::format("another program has removed {} again ({} times in a row); the address will be "
                    "restored in {}",
                    held.spec.address.to_string(), held.restored, hb::to_string(pause)),
        held.spec.address));
}

void AddressAgent::restore(Held& held, MonoTime now, Out& out) {
    held.restore_at.reset();
    if (!expected(held.spec).empty()) return;
    const KernelLink* const link = held.lost ? kernel_.link(held.lost->link) : nullptr;
    if (link != nullptr && !link->up && !held.spec.address.is_v4())
        return wait_for_link(held, *link, now, out);
    const bool with_link = std::exchange(held.link_was_down, false);
    if (!with_link) {
        held.restored++;
        held.restored_at = now;
    }
    const std::string why =
        with_link ? "the interface had been brought down" : "another program had removed it";
    const Level level = with_link ? Level::kInfo : Level::kWarn;
    if (held.lost && kernel_.link(held.lost->link) != nullptr) {
        KernelAddress again = *held.lost;
        again.secondary = false;
        send({.what = What::kAdd, .address = std::move(again), .restored = why, .level = level},
             out);
        return;
    }
    const Result<FoundInterface> placement = find_interface(held.spec, kernel_);
    if (placement) {
        send({.what = What::kAdd,
              .address = placed(held.spec, *placement),
              .restored = why,
              .level = level},
             out);
        return;
    }
    if (held.problem != placement.error().text) {
        held.problem = placement.error().text;
        out.emplace_back(
            address_event("address-not-restored", Level::kError,
                          fmt::format("another program removed the address {}, and restoring it "
                                      "failed: {}; ha-suite will try again",
                                      held.spec.address.to_string(), held.problem),
                          held.spec.address));
    }
    retry_restore(held, std::nullopt, now, out);
}

// What has just failed would fail again at once.
void AddressAgent::retry_restore(Held& held, const std::optional<KernelAddress>& lost, MonoTime now,
                                 Out& out) {
    held.restored = std::max(held.restored, kRestoresAtOnce);
    held.restored_at = now;
    plan_restore(held, lost, now, out);
}

// No kernel has IPv6 addresses on a link that is down. link_changed() ends this; nothing is
// counted.
void AddressAgent::wait_for_link(Held& held, const KernelLink& link, MonoTime now, Out& out) {
    held.link_was_down = true;
    held.restore_at = now + kRestorePauseMost;
    if (!down_.insert(link.index).second) return;
    out.emplace_back(address_event(
        "address-lost", Level::kWarn,
        fmt::format("{} was brought down and lost its IPv6 addresses, including {}. The floating "
                    "addresses will be restored when the interface is up again",
                    link.name, held.spec.address.to_string()),
        held.spec.address));
}

void AddressAgent::settle_restore(const Request& request, int error, MonoTime now, Out& out) {
    const IpAddress& address = request.address.address;
    const std::string interface = link_name(request.address.link);
    const auto held = held_.find(address);
    if (error == 0) {
        out.emplace_back(
            address_event("address-restored", request.level,
                          fmt::format("Restored the address {} on {}, because {}",
                                      address.to_string(), interface, request.restored),
                          address));
        if (held == held_.end()) return;
        held->second.problem.clear();
        announce_at(request.address, out);
        // 'ip address flush' can remove the address again before the kernel's answer is read.
        if (request.gone && expected(held->second.spec).empty())
            plan_restore(held->second, request.address, now, out);
        return;
    }
    out.emplace_back(
        address_event("address-not-restored", Level::kError,
                      fmt::format("Cannot restore the address {} on {}: {}", address.to_string(),
                                  interface, refusal_text(request.address, interface, error)),
                      address));
    if (held != held_.end()) retry_restore(held->second, request.address, now, out);
}

}  // namespace hb::resource
