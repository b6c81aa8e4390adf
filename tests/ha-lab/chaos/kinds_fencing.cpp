// The rows of the table of kinds for a shared disk and its fence devices.
#include "tests/ha-lab/chaos/kind_rows.hpp"

namespace hb::chaos {
namespace {

bool has_shared_disk(const Profile& profile) {
    return profile.has_disk();
}

bool has_devices(const Profile& profile) {
    return profile.has_devices;
}

template <Controller::Manner kManner>
void set_manner(Hands& h, const Step& s) {
    h.set_controller(s.node, {.manner = kManner});
}

Kind device_kind(Kind kind) {
    kind.fits = has_devices;
    kind.effects |= kHarmsDevice;
    kind.length = Length::kLong;
    kind.occupies = "the controller of {node}";
    kind.told_repair = "the controller of {node} works again";
    kind.repair = set_manner<Controller::Manner::kHonest>;
    return kind;
}

}  // namespace

std::vector<Kind> fencing_kinds() {
    using enum Controller::Manner;
    return {// Both are slower than fence_delay, and the second is slower than fence_timeout.
            device_kind({.name = "device-slow",
                         .weight = 3,
                         .choices = {"4", "9"},
                         .told = "the controller of {node} needs {choice} s to switch it off",
                         .begin =
                             [](Hands& h, const Step& s) {
                                 h.set_controller(s.node, {kHonest, std::stoi(s.choice)});
                             },
                         .remedies = {{"fence-slow", "fence test node1"},
                                      {"fence-slow", "fence test node2"}}}),
            device_kind({.name = "device-dead",
                         .told = "the controller of {node} answers nobody",
                         .begin = set_manner<kDead>}),
            device_kind({.name = "device-says-off",
                         .effects = kAlwaysLies,
                         .told = "the controller of {node} always says \"off\"",
                         .begin = set_manner<kSaysOff>}),
            device_kind({.name = "device-plays-along",
                         .told = "the controller of {node} only pretends to switch it off",
                         .begin = set_manner<kPlaysAlong>}),
            {.name = "stop-hangs",
             .fits = has_shared_disk,
             .effects = kMovesAny | kSlowsService | kHangsStop,
             .length = Length::kLong,
             .occupies = "the stops of {node}",
             .brings = "standby",
             .told = "stops on {node} hang",
             .begin = [](Hands& h, const Step& s) { h.hang_stops(s.node, true); },
             .told_repair = "stops on {node} end again",
             .repair = [](Hands& h, const Step& s) { h.hang_stops(s.node, false); },
             .remedies = {{"stop-too-slow", kCleanup}, {"group-failed", kCleanup}}},
            {.name = "path-hangs",
             .fits = has_shared_disk,
             .effects = kMovesAny | kHangsPath,
             .length = Length::kSickness,
             .occupies = "the disks of {node}",
             .group = kDataGroup,
             .aim = Aim::kOwner,
             .told = "the path of {node} to the shared disk hangs",
             .begin = [](Hands& h, const Step& s) { h.hang_path(s.node, true); },
             .told_repair = "the path of {node} works again",
             .repair = [](Hands& h, const Step& s) { h.hang_path(s.node, false); }}};
}

}  // namespace hb::chaos
