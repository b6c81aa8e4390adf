#include "tests/sim/process.hpp"

#include <algorithm>

#include "common/base/overloaded.hpp"
#include "daemons/lib/skeleton/messages.hpp"
#include "tests/sim/cluster.hpp"

namespace hb::sim {

Process::Process(Node& node, Kind kind, ipc::Setup setup, Make make)
    : node_(node),
      kind_(kind),
      make_(std::move(make)),
      setup_(std::move(setup)),
      clock_(node),
      gap_limit_(clock_, [this](Duration limit) { gaps_.set_threshold(limit); }) {}

void Process::born() {
    shell_ = make_(*this, setup_);
    const Duration limit = gap_limit_.begin(setup_.settings.deadtime);
    if (const unsigned looks = shell_->looks_for_gaps(); looks > 0)
        gaps_.watch(limit, looks, [this](Duration gap) noexcept { shell_->on_gap(gap); }, now());
    tell_master(ipc::Ready{});
}

void Process::on_deadline() {
    clock_.fire_due();
    turns_ = clock_.next_deadline() <= now() ? turns_ + 1 : 0;
    if (turns_ == 100)
        node_.cluster().violated("a core spins",
                                 node_.who(kind_) + " has a deadline that never passes");
    handled();
}

void Process::handled() {
    if (clock_.next_deadline() > now() || turn_ends_ > now()) return;
    turn_ends_ = now() + node_.cluster().config().channel.draw(node_.cluster().world().prng());
}

MonoTime Process::next_deadline() const {
    return std::min(std::max(clock_.next_deadline(), turn_ends_), gaps_.next_look());
}

void Process::hear_master(const ipc::MasterToDaemon& message) {
    std::visit(Overloaded{
                   [&](const ipc::Stop&) { shell_->on_stop(*this); },
                   [&](const ipc::CommitSettings&) { adopt_settings(); },
                   [&](const ipc::AbandonSettings&) { prepared_.reset(); },
                   [&](const ipc::AreYouThere&) { tell_master(ipc::StillHere{}); },
                   [&](const auto&) { shell_->on_master(message); },
               },
               message);
}

void Process::prepare_settings(ipc::Setup fresh) {
    prepared_ = std::move(fresh);
    tell_master(ipc::SettingsPrepared{shell_->prepare_settings(*prepared_)});
}

void Process::adopt_settings() {
    if (!prepared_)
        return node_.cluster().violated(
            "no faulty message", node_.who(kind_) + " is to adopt settings that it has not got");
    const ipc::Setup before = setup_;
    setup_.settings = std::move(prepared_->settings);
    setup_.digests = prepared_->digests;
    prepared_.reset();
    if (kind_ == Kind::kComm) node_.announces(setup_.settings.deadtime);
    gap_limit_.change(setup_.settings.deadtime);
    shell_->adopt_settings(before);
    tell_master(ipc::SettingsAdopted{});
}

MonoTime ProcessClock::now() const {
    return node_.local_now();
}

runtime::WallTime ProcessClock::wall_time() const {
    const std::uint64_t ms = node_.unix_time();
    return {.seconds = static_cast<std::int64_t>(ms / 1000),
            .nanoseconds = static_cast<std::int32_t>(ms % 1000 * 1'000'000)};
}

void Process::log(const Event& event) {
    World& world = node_.cluster().world();
    if (world.tracing()) world.say(node_.who(kind_), "[{}] {}", event.id, event.text);
    // No simulated fault damages a file.
    for (const std::string_view id :
         {"state-lost", "data-marks-lost", "memory-unreadable", "groups-unknown"})
        if (event.id == id) node_.cluster().violated("stored files open", event.text);
}

skeleton::SendResult Process::send(Kind to, ipc::Message message) {
    if (!has(to) || !node_.before_action(kind_)) return skeleton::SendResult::kClosed;
    if (queued_bytes(to) > 0 || !node_.has_room(kind_, to)) {
        waiting_[index(to)].push_back(std::move(message));
        return skeleton::SendResult::kQueued;
    }
    deliver(to, std::move(message));
    return skeleton::SendResult::kSent;
}

void Process::deliver(Kind to, ipc::Message message) {
    says(message);
    if (node_.cluster().config().codecs) {
        auto decoded = skeleton::decode(kind_, to, skeleton::encode(message));
        // What the shells make can be sent.
        if (!decoded) node_.cluster().violated("messages decode", decoded.error().text);
        if (decoded) message = std::move(*decoded);
    }
    node_.send(kind_, to, std::move(message));
}

void Process::flush(Kind to) {
    for (ipc::Message& message : std::exchange(waiting_[index(to)], {}))
        deliver(to, std::move(message));
}

void Process::neighbour_gone(Kind who) {
    // A message that waited for room is lost like one that the neighbour had not read.
    for (const ipc::Message& message : std::exchange(waiting_[index(who)], {}))
        says(message);
    shell_->on_neighbour_gone(who);
}

bool Process::has(Kind neighbour) const {
    return node_.leads_to(kind_, neighbour);
}

void Process::drain(Kind neighbour) {
    node_.drain(neighbour, kind_);
}

void Process::fault(Kind neighbour, std::string_view reason) {
    node_.cluster().violated(
        "no faulty message",
        fmt::format("{} finds fault with {}: {}", node_.who(kind_), to_string(neighbour), reason));
}

skeleton::SendResult Process::tell_master(const ipc::DaemonToMaster& message) {
    if (!node_.before_action(kind_)) return skeleton::SendResult::kClosed;
    node_.tell_master(kind_, message);
    return skeleton::SendResult::kSent;
}

void Process::exit(int code) {
    if (code == ipc::kNeverAgain)  // no two hosts of the simulator have one name
        node_.cluster().violated("no clone", "a node took its own past for another host");
    node_.exits(kind_, code);
}

}  // namespace hb::sim
