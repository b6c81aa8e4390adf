#include "daemons/hb-resource/ownership/device_trust.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kFalseDevicesHeading = "ha-suite false-devices 1";

}  // namespace

Result<std::set<std::uint64_t>> parse_false_devices(std::string_view text) {
    if (take_until(text, '\n') != kFalseDevicesHeading) return failure("unknown format");
    std::set<std::uint64_t> marks;
    while (!text.empty()) {
        const auto mark = whole_number<std::uint64_t>(take_until(text, '\n'));
        if (!mark) return failure("each line after the first should be a number");
        marks.insert(*mark);
    }
    return marks;
}

DeviceTrust::DeviceTrust(const Situation& known, Outbox& outbox, const Contact& contact)
    : known_(known),
      outbox_(outbox),
      contact_(contact),
      false_(outbox.recall(StateFile::kFalseDevices, parse_false_devices)) {}

// Each with its name for people.
std::map<std::uint64_t, std::string> DeviceTrust::own_devices() const {
    const config::Fencing& fencing = known_.s.config.fencing;
    std::map<std::uint64_t, std::string> all;
    for (std::size_t d = 0; d < fencing.devices.size(); ++d)
        for (const config::FenceTarget& target : fencing.devices[d].targets)
            if (fencing.devices[d].serves(known_.s.self, target.node))
                all[fencing.mark_of(d, target.node, known_.name_of(target.node))] =
                    fmt::format("{} for {}", fencing.devices[d].type, known_.name_of(target.node));
    return all;
}

void DeviceTrust::save() {
    const auto own = own_devices();
    std::erase_if(false_, [&](std::uint64_t mark) { return !own.contains(mark); });
    std::string text = fmt::format("{}\n", kFalseDevicesHeading);
    for (const std::uint64_t mark : false_)
        text += fmt::format("{}\n", mark);
    outbox_.before_publish(ipc::Store{StateFile::kFalseDevices, std::move(text)});
}

void DeviceTrust::heard(const ipc::DeviceAnswer& m, MonoTime now) {
    const auto peer = known_.peers.find(m.peer);
    if (peer == known_.peers.end() || m.generation != peer->second.known_generation) return;
    if (m.is_off) {
        if (!known_.s.dropped.g14_lies) said_off_[m.device] = {m.peer, m.generation, now};
    } else if (peer->second.is_heard() && false_.erase(m.device) > 0) {
        said_off_.erase(m.device);  // or the peer's next frame would undo the repair
        save();
        outbox_.say(Level::kNotice, "device-true-again",
                    fmt::format("fence device {} says \"on\" again, and is believed from now on",
                                own_devices()[m.device]),
                    {{"HB_NODE", known_.name_of(m.peer)}});
    }
}

// Packets may still have been on their way. A host that boots at once listens for a deadtime before
// its suite sends any such packet.
void DeviceTrust::saw_life(NodeId peer, MonoTime when) {
    const Duration deadtime = known_.short_deadtime(when);
    for (auto& [device, said] : said_off_)
        if (said.peer == peer && when > said.at + deadtime / 4 && when < said.at + deadtime * 3 / 4)
            said.is_refuted = true;
}

// The acknowledgements that come behind the peer's status are those of the run that it names.
void DeviceTrust::judge() {
    std::erase_if(said_off_, [this](const auto& entry) {
        const auto& [device, said] = entry;
        const PeerFacts& peer = known_.peers.at(said.peer);
        if (peer.known_generation != said.generation) return true;
        if (!said.is_refuted && contact_.behind_reports().newest(said.peer) <= said.at &&
            peer.status.last_heard <= said.at + known_.s.config.deadtime / 4)
            return false;
        if (!false_.insert(device).second) return true;
        save();
        outbox_.say(Level::kError, "device-false",
                    fmt::format("fence device {} has said \"off\" while that node was running. It "
                                "proves nothing until it passes 'hactl fence test {}'",
                                own_devices()[device], known_.name_of(said.peer)),
                    {{"HB_NODE", known_.name_of(said.peer)}});
        return true;
    });
}

bool DeviceTrust::is_any_false(const std::vector<std::uint64_t>& devices) const {
    return std::ranges::any_of(devices, [this](std::uint64_t one) { return false_.contains(one); });
}

std::string DeviceTrust::trouble() const {
    if (false_.empty()) return {};
    std::string text;
    for (const auto& [mark, name] : own_devices())
        if (false_.contains(mark))
            text += fmt::format("{}{} has said \"off\" while that node was running",
                                text.empty() ? "" : "; ", name);
    return text;
}

// An acknowledgement alone makes this process conclude nothing.
MonoTime DeviceTrust::next_deadline(MonoTime from) const {
    const bool awaits_answer = std::ranges::any_of(said_off_, [this](const auto& entry) {
        return known_.peers.at(entry.second.peer).is_heard();
    });
    return awaits_answer ? from + known_.s.config.keepalive : kForever;
}

}  // namespace hb::resource
