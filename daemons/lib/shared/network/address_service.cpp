#include "daemons/lib/shared/network/address_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <set>
#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::resource {

namespace {

// Finding the next deadline means going through all addresses. While batches follow each other,
// deadlines are checked this often instead.
constexpr Duration kBusyDeadlineCheck = 50ms;

}  // namespace

AddressService::AddressService(runtime::EventLoop& loop, Callbacks callbacks)
    : callbacks_(std::move(callbacks)),
      turn_end_(loop, [this]() noexcept { end_turn(); }),
      timer_(loop,
             [this]() noexcept {
                 agent_.on_deadline(runtime::now(), actions_);
                 act();
             }),
      rounds_timer_(loop, [this]() noexcept { announce_the_next(); }) {}

Result<std::unique_ptr<AddressService>> AddressService::open(runtime::EventLoop& loop,
                                                             Callbacks callbacks) {
    std::unique_ptr<AddressService> service(new AddressService(loop, std::move(callbacks)));
    AddressService* const self = service.get();
    auto announcer = Announcer::open(loop, [self](const Announce& first, int error) noexcept {
        self->callbacks_.on_event(
            {"announcement-failed",
             Level::kWarn,
             fmt::format("Cannot announce {}: {} (send failures so far: {}); retrying soon",
                         first.address.to_string(), std::strerror(error),
                         self->announcer_->failed()),
             {{"HB_ADDRESS", first.address.to_string()}}});
    });
    if (!announcer) return std::unexpected(announcer.error());
    service->announcer_ = std::move(*announcer);

    auto netlink = NetlinkSocket::open(
        loop, {.on_update =
                   [self](const KernelUpdate& update) noexcept {
                       const bool was_synced = self->synced();
                       self->agent_.handle(update, runtime::now(), self->actions_);
                       self->act();
                       if (const auto* seen = std::get_if<AddressSeen>(&update);
                           seen != nullptr && self->callbacks_.on_address)
                           self->callbacks_.on_address(seen->address.address);
                       if (!was_synced && self->synced())
                           self->callbacks_.on_synced();
                       else
                           self->callbacks_.on_change();
                   },
               .on_answer =
                   [self](std::uint32_t request, int error) noexcept {
                       self->answered(request, error);
                       self->act();
                   },
               .on_answers_lost =
                   [self]() noexcept {
                       self->agent_.answers_lost(self->batches_.lost(), runtime::now(),
                                                 self->actions_);
                       self->act();
                   }});
    if (!netlink) return std::unexpected(netlink.error());
    service->netlink_ = std::move(*netlink);
    return service;
}

void AddressService::run(const AddressOperation& operation) {
    look();
    agent_.run(operation, runtime::now(), actions_);
    act();
}

void AddressService::let_be(const config::AddressSpec& spec) {
    agent_.let_be(spec);
}

void AddressService::hold(const config::AddressSpec& spec) {
    agent_.hold(spec, runtime::now(), actions_);
    act();
}

void AddressService::announce(const config::AddressSpec& spec) {
    look();
    agent_.announce(spec, actions_);
    act();
}

void AddressService::keep_quiet(const IpAddress& address, bool on) {
    agent_.keep_quiet(address, on, actions_);
    act();
}

void AddressService::announce_foreign(const PlacedAddress& place) {
    if (const KernelLink* const link = kernel().link(place.interface); link && link->can_arp)
        announcer_->repeat({place.address, link->index, link->mac, link->infiniband});
}

void AddressService::keep_announcing(bool on) {
    rounds_.turn(on, runtime::now());
    rounds_timer_.arm(rounds_.next_deadline());
}

void AddressService::announce_the_next() noexcept {
    if (const auto due = rounds_.take_due(runtime::now(), [&] { return agent_.held_addresses(); }))
        for (const Announce& each : agent_.announcements(*due))
            announcer_->repeat(each);
    rounds_timer_.arm(rounds_.next_deadline());
}

// What the kernel has said by now counts, not what the loop happens to have read.
void AddressService::look() {
    if (looked_) return;
    looked_ = true;
    netlink_->read_reports();
}

// Callbacks may add to the actions; they are carried out in order, never one inside another.
void AddressService::act() noexcept {
    if (acting_) return;
    acting_ = true;
    turn_end_.schedule();  // before what the callbacks schedule
    while (!actions_.empty())
        for (const AddressAction& action : std::exchange(actions_, {}))
            carry_out(action);
    acting_ = false;
}

void AddressService::carry_out(const AddressAction& action) {
    if (const auto* request = std::get_if<AddressRequest>(&action)) {
        batches_.push(*request);
    } else if (const auto* done = std::get_if<AddressDone>(&action)) {
        callbacks_.on_done(*done);
    } else if (const auto* announce = std::get_if<Announce>(&action)) {
        announcer_->start(*announce);
    } else if (const auto* stop = std::get_if<StopAnnouncing>(&action)) {
        announcer_->stop(stop->address);
    } else if (const auto* arrived = std::get_if<AddressArrived>(&action)) {
        arrived_.insert(arrived->address);
    } else if (const auto* event = std::get_if<Event>(&action)) {
        callbacks_.on_event(*event);
    }
}

void AddressService::answered(std::uint32_t request, int error) {
    batches_.answered(request);
    agent_.answered(request, error, runtime::now(), actions_);
}

// Also resets the clients of the addresses that this batch removes from their last place.
void AddressService::send(const std::vector<AddressRequest>& batch) {
    const auto send_all = [&] {
        for (const auto& [request, error] : netlink_->send(batch))
            answered(request, error);
    };
    if (std::ranges::count(batch, AddressRequest::What::kDelete, &AddressRequest::what) == 0)
        return send_all();
    std::map<IpAddress, std::ptrdiff_t> changes;
    for (const AddressRequest& request : batch) {
        if (request.what == AddressRequest::What::kAdd) ++changes[request.address.address];
        if (request.what == AddressRequest::What::kDelete) --changes[request.address.address];
    }
    std::set<IpAddress> leaving;
    for (const auto& [address, change] : changes)
        if (change < 0 && std::ssize(agent_.kernel().find(address)) + change <= 0)
            leaving.insert(address);
    for (const auto& [address, count] : clients_.reset(leaving, runtime::now(), send_all))
        callbacks_.on_event(clients_reset_event(address, count));
}

void AddressService::end_turn() noexcept {
    looked_ = false;
    // Clients wait for the announcement: it goes before the next batch, and before the work that
    // follows the start of a group.
    announcer_->more_to_come(!batches_.idle());
    announcer_->send_due();
    if (batches_.idle() && !arrived_.empty())
        for (const auto& [address, count] : end_own_connections(std::exchange(arrived_, {})))
            callbacks_.on_event(own_connections_event(address, count));
    for (auto batch = batches_.take(); !batch.empty(); batch = batches_.take()) {
        send(batch);
        if (!actions_.empty()) act();
    }
    announcer_->more_to_come(!batches_.idle());
    timer_.arm(batches_.idle() ? agent_.next_deadline()
                               : std::min(timer_.armed(), runtime::now() + kBusyDeadlineCheck));
}

}  // namespace hb::resource
