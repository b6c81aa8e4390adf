#include "daemons/agents/hb-drbd/events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "common/base/text.hpp"

namespace hb::drbd {
namespace {

// "exists device name:r0 volume:0 minor:0 disk:UpToDate"
struct EventLine {
    std::string_view action;
    std::string_view object;
    std::map<std::string_view, std::string_view> fields;

    explicit EventLine(std::string_view line)
        : action(take_until(line, ' ')), object(take_until(line, ' ')) {
        while (!line.empty()) {
            std::string_view value = take_until(line, ' ');
            const std::string_view key = take_until(value, ':');
            fields[key] = value;
        }
    }
    [[nodiscard]] std::string_view operator[](std::string_view key) const {
        const auto found = fields.find(key);
        return found == fields.end() ? std::string_view() : found->second;
    }
    [[nodiscard]] std::uint64_t kibibytes(std::string_view key) const {
        constexpr std::uint64_t kMost = std::uint64_t{1} << 40;  // so that no sum overflows
        return std::min(whole_number<std::uint64_t>((*this)[key]).value_or(0), kMost);
    }
};

// A disk that is being attached or detached, or has failed, is of no more use than none.
DiskState disk_named(std::string_view word) {
    return mirror_value<DiskState>(word).value_or(DiskState::kDiskless);
}

// Every other word is a step on the way from one connection to the next.
MirrorLink link_named(std::string_view word) {
    if (word == "Connected") return MirrorLink::kConnected;
    return word == "StandAlone" ? MirrorLink::kStandAlone : MirrorLink::kConnecting;
}

// Lowers `worst` to `value`.
template <typename Enum>
void keep_worst(std::optional<Enum>& worst, Enum value) {
    worst = std::min(worst.value_or(value), value);
}

class StateReader {
  public:
    explicit StateReader(const std::vector<EventLine>& lines) {
        // DRBD 9 may have a third node without a disk, which only serves its quorum.
        for (const EventLine& line : lines)
            if (line["peer-client"] == "yes") clients_.emplace(line["name"], line["conn-name"]);
        for (const EventLine& line : lines)
            if (!clients_.contains({line["name"], line["conn-name"]})) read(line);
    }

    [[nodiscard]] State state(const Words& resources) const {
        const auto all_in = [&](const std::set<std::string_view>& names) {
            return !resources.empty() && std::ranges::all_of(resources, [&](std::string_view name) {
                return names.contains(name);
            });
        };
        State result = state_;
        result.has_primary = !primaries_.empty();
        result.is_all_primary = all_in(primaries_);
        MirrorState& mirror = result.mirror;
        mirror.disk = all_in(with_device_) ? disk_.value_or(DiskState::kDown) : DiskState::kDown;
        mirror.peer_disk = peer_disk_.value_or(DiskState::kUnknown);
        mirror.link = all_in(with_connection_) ? link_.value_or(MirrorLink::kStandAlone)
                                               : MirrorLink::kStandAlone;
        if (is_target_ && size_ > 0)
            result.progress =
                static_cast<std::uint32_t>(100 - std::min(missing_, size_) * 100 / size_);
        result.behind = missing_ * 1024;
        return result;
    }

  private:
    void read(const EventLine& line) {
        if (line.object == "resource") {
            if (line["role"] == "Primary") primaries_.insert(line["name"]);
            if (line["suspended"].contains("fencing")) state_.mirror.is_frozen = true;
        } else if (line.object == "connection") {
            with_connection_.insert(line["name"]);
            keep_worst(link_, link_named(line["connection"]));
            if (line["role"] == "Primary") state_.mirror.peer_is_primary = true;
            if (const auto id = whole_number<unsigned>(line["peer-node-id"]))
                state_.peers.push_back({*id, line["connection"] == "StandAlone"});
        } else if (line.object == "device") {
            with_device_.insert(line["name"]);
            keep_worst(disk_, disk_named(line["disk"]));
            if (line["disk"] != "Diskless") state_.is_detached = false;
            size_ += line.kibibytes("size");
            if (const auto minor = whole_number<unsigned>(line["minor"]))
                state_.devices.push_back(
                    {whole_number<unsigned>(line["volume"]).value_or(0), *minor});
        } else if (line.object == "peer-device") {
            read_peer_device(line);
        }
    }

    // Right after the handshake both disks may still be called UpToDate, although a resync is due.
    void read_peer_device(const EventLine& line) {
        const std::string_view replication = line["replication"];
        const bool is_equal = replication == "Established" || replication.starts_with("Verify");
        const bool is_target = replication.ends_with('T') || replication == "SyncTarget" ||
                               replication == "WFSyncUUID" || replication == "Behind";
        DiskState peer_disk = disk_named(line["peer-disk"]);
        if (!is_equal && is_target) keep_worst(disk_, DiskState::kInconsistent);
        if (!is_equal && !is_target) peer_disk = std::min(peer_disk, DiskState::kConsistent);
        keep_worst(peer_disk_, peer_disk);
        is_target_ = is_target_ || (is_target && !is_equal);
        missing_ += line.kibibytes("out-of-sync");
    }

    std::set<std::pair<std::string_view, std::string_view>> clients_;
    std::set<std::string_view> primaries_, with_device_, with_connection_;
    State state_{.mirror = {}, .is_detached = true};
    std::optional<DiskState> disk_, peer_disk_;
    std::optional<MirrorLink> link_;
    std::uint64_t size_ = 0;     // KiB
    std::uint64_t missing_ = 0;  // KiB
    bool is_target_ = false;
};

bool is_about(const EventLine& line, const Words& resources) {
    return std::ranges::contains(resources, line["name"]);
}

const char* yes_or_no(bool value) {
    return value ? "yes" : "no";
}

}  // namespace

State state_of(std::string_view events, const Words& resources) {
    std::vector<EventLine> lines;
    while (!events.empty())
        if (EventLine line(take_until(events, '\n'));
            line.action == "exists" && is_about(line, resources))
            lines.push_back(std::move(line));
    return StateReader(lines).state(resources);
}

Words resources_in(std::string_view events, std::string_view instance) {
    Words by_name;
    Words by_device;
    while (!events.empty()) {
        const EventLine line(take_until(events, '\n'));
        if (line.object == "resource" && (instance == kAllOfDrbd || instance == line["name"]))
            by_name.emplace_back(line["name"]);
        if (line.object == "device" && instance == fmt::format("drbd{}", line["minor"]))
            by_device.emplace_back(line["name"]);
    }
    return by_name.empty() ? by_device : by_name;
}

std::string state_word(const State& state) {
    const MirrorState& mirror = state.mirror;
    return fmt::format("{}{}{}{:d}{:d}{:d}{:d}", unsigned(mirror.disk), unsigned(mirror.peer_disk),
                       unsigned(mirror.link), mirror.peer_is_primary, mirror.is_frozen,
                       state.has_primary, state.is_all_primary);
}

std::string status_lines(const State& state) {
    const MirrorState& mirror = state.mirror;
    const char* const role = state.has_primary                 ? "primary"
                             : mirror.disk == DiskState::kDown ? "stopped"
                                                               : "replica";
    const char* const data = mirror.disk > DiskState::kInconsistent    ? "good"
                             : mirror.disk == DiskState::kInconsistent ? "broken"
                                                                       : "none";
    // DRBD itself refuses a peer with unrelated data, so all copies have one lineage.
    std::string text = fmt::format(
        "role={}\ndata={}\nlineage=drbd\ndisk={}\npeer_disk={}\nlink={}\npeer_role={}\nfrozen={}"
        "\nown_writes={}\nbehind={}\nstate={}\n",
        role, data, to_string(mirror.disk), to_string(mirror.peer_disk), to_string(mirror.link),
        mirror.peer_is_primary ? "primary" : "other", yes_or_no(mirror.is_frozen),
        yes_or_no(mirror.has_own_writes), state.behind, state_word(state));
    if (state.is_all_primary) text += "token=drbd\n";
    if (state.progress) text += fmt::format("progress={}\n", *state.progress);
    return text;
}

bool ends_first_state(std::string_view line) {
    return line == "exists -";
}

bool concerns(std::string_view line, const Words& resources) {
    const EventLine event(line);
    return event.object != "helper" && is_about(event, resources);
}

bool has_own_writes(std::string_view identifiers) {
    while (!identifiers.empty()) {
        const std::vector<std::string_view> parts = split(take_until(identifiers, '\n'), ':');
        // The lowest bit tells the role, and is no part of the identifier.
        if (parts.size() > 3 && whole_number<std::uint64_t>(parts[1], 16).value_or(0) > 1)
            return true;
    }
    return false;
}

std::optional<int> handler_exit(std::optional<PeerVerdict> verdict, const State& state) {
    constexpr int kRefused = 1;
    constexpr int kPeerIsInconsistent = 3;
    constexpr int kPeerIsOutdated = 4;
    constexpr int kPeerIsUnreachable = 5;
    constexpr int kPeerIsNewer = 6;
    constexpr int kPeerIsFenced = 7;
    if (verdict == PeerVerdict::kInconsistent) return kPeerIsInconsistent;
    if (verdict == PeerVerdict::kFenced) return kPeerIsFenced;
    // DRBD ignores this code unless its own disk is UpToDate.
    if (verdict == PeerVerdict::kUnreachable && state.mirror.disk == DiskState::kUpToDate)
        return kPeerIsUnreachable;
    if (releases(verdict)) return kPeerIsOutdated;
    if (verdict == PeerVerdict::kStale) return kPeerIsNewer;
    // The suite gives its answer before it promotes, so only a primary has something to wait for.
    const bool may_be_answered =
        state.has_primary && !state.mirror.is_connected() && verdict != PeerVerdict::kAbandoned;
    return may_be_answered ? std::nullopt : std::optional(kRefused);
}

}  // namespace hb::drbd
