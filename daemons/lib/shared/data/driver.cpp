#include "daemons/lib/shared/data/driver.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"

namespace hb::resource {
namespace {

constexpr int kExitDiverged = 20;
constexpr int kExitAhead = 21;
constexpr int kExitNeedsAdmin = 22;
constexpr std::size_t kMostReplicaLines = 64;

template <typename Enum>
Enum named_among(std::string_view word, std::initializer_list<std::pair<const char*, Enum>> all) {
    for (const auto& [name, value] : all)
        if (word == name) return value;
    return Enum{};
}

// A database may have other replicas too, with any name; their lines are skipped.
void read_replica_line(std::string_view value, DriverStatus& status) {
    const std::vector<std::string_view> words = split(value, ' ');
    const auto lag = whole_number<std::uint64_t>(words.back());
    if (words.size() == 3 && lag && status.replicas.size() < kMostReplicaLines)
        status.replicas.push_back({std::string(words[0]), std::string(words[1]), *lag});
}

void read_status_line(std::string_view key, std::string_view value, DriverStatus& status) {
    const std::string word = is_data_word(value) ? std::string(value) : std::string();
    if (key == "role")
        status.role = named_among<DataRole>(value, {{"stopped", DataRole::kStopped},
                                                    {"replica", DataRole::kReplica},
                                                    {"primary", DataRole::kPrimary}});
    if (key == "data")
        status.data = named_among<CopyState>(value, {{"good", CopyState::kGood},
                                                     {"none", CopyState::kMissing},
                                                     {"broken", CopyState::kBroken}});
    if (key == "lineage") status.lineage = word;
    if (key == "empty") status.is_empty = value == "yes";
    if (key == "token") status.token = word;
    if (key == "waits") status.waits = word;
    if (key == "replicas") status.knows_replicas = value != "unknown";
    if (key == "replica") read_replica_line(value, status);
    if (key == "receiving") status.is_receiving = value == "yes";
    if (key == "tls") status.has_tls = value == "yes";
    if (key == "unfinished") status.is_unfinished = value == "yes";
    if (key == "problem") status.problem = shortened(value, limits::kDataProblemBytes);
    if (const auto percent = whole_number<std::uint32_t>(value); percent && key == "progress")
        status.progress = std::min(*percent, 100U);
}

void read_timeline_line(std::string_view value, std::vector<DataTimeline>& timelines) {
    const auto number = whole_number<std::uint64_t>(take_until(value, ' '));
    const auto begin = whole_number<std::uint64_t>(take_until(value, ' '));
    if (!number || !begin || !is_data_word(value)) return;
    if (timelines.size() == DataHistory::kMostReported) timelines.erase(timelines.begin());
    timelines.push_back({*number, *begin, std::string(value == "-" ? "" : value)});
}

// The line `end=` closes the history.
void read_copy_line(std::string_view key, std::string_view value,
                    std::vector<DataTimeline>& timelines, DriverStatus& status) {
    const auto number = whole_number<std::uint64_t>(value);
    if (key == "stamp") status.stamp = number;
    if (key == "timeline") read_timeline_line(value, timelines);
    if (key == "end" && number && !timelines.empty()) status.history = {timelines, *number};
    if (key == "acknowledged") status.acknowledged = parse_data_position(value);
    if (key == "volume") status.volume = plain_text(value, DataMark::kVolumeBytes);
    if (key == "log_volume") status.log_volume = plain_text(value, DataMark::kVolumeBytes);
    if (key == "hold") status.is_held = value == "yes";
    if (key == "caution") status.caution = shortened(value, limits::kDataProblemBytes);
}

void read_server_line(std::string_view key, std::string_view value, DriverStatus& status) {
    DataServer& server = status.server;
    const auto sentence = [&] { return shortened(value, limits::kDataProblemBytes); };
    if (key == "server" && !value.empty()) server.id = fingerprint64(value) | 1U;
    if (key == "unready") server.unready = sentence();
    if (key == "unapplied") server.unapplied = whole_number<std::uint64_t>(value).value_or(0);
    if (key == "restart") server.restart_due = sentence();
    if (key == "no_restart") server.no_restart = sentence();
    if (key == "upgraded") {
        server.has_old_programs = value == "manual" || value == "auto";
        server.restarts_unasked = value == "auto";
    }
    if (key == "blocked") status.is_blocked = value == "yes";
    if (key == "committing") status.is_committing = value == "yes";
    if (key == "chores") status.has_chores = value == "yes";
    if (key == "prepare") status.can_prepare = value == "yes";
    if (key == "crashed") status.has_crashed = value == "yes";
    if (key == "remedy") status.remedy = sentence();
    if (key != "trait" || server.traits.size() == limits::kDataTraits) return;
    // A short mark tells values apart, and is of little use for guessing a secret.
    if (const std::string_view name = take_until(value, ' '); !name.empty() && is_data_word(name))
        server.traits.push_back(
            {std::string(name), static_cast<std::uint32_t>(fingerprint64(value) & 0xffffffU)});
}

bool has_line(std::string_view text, std::string_view line) {
    return std::ranges::contains(split(text, '\n'), line);
}

void read_mirror_line(std::string_view key, std::string_view value, DriverStatus& status) {
    MirrorState& mirror = status.mirror;
    if (key == "disk") mirror.disk = mirror_value<DiskState>(value).value_or(DiskState::kUnknown);
    if (key == "peer_disk")
        mirror.peer_disk = mirror_value<DiskState>(value).value_or(DiskState::kUnknown);
    if (key == "link") mirror.link = mirror_value<MirrorLink>(value).value_or(MirrorLink::kUnknown);
    if (key == "peer_role") mirror.peer_is_primary = value == "primary";
    if (key == "frozen") mirror.is_frozen = value == "yes";
    if (key == "own_writes") mirror.has_own_writes = value == "yes";
    if (key == "behind") status.behind = whole_number<std::uint64_t>(value).value_or(0);
    if (key == "state" && is_data_word(value)) status.state = value;
    if (key == "opens") status.opens = shortened(value, limits::kDataProblemBytes);
    if (key == "weakness") status.weakness = shortened(value, limits::kDataProblemBytes);
}

}  // namespace

const char* to_string(Verb verb) {
    using enum Verb;
    return word_of(verb, {{kStatus, "status"},
                          {kPromote, "promote"},
                          {kWait, "wait"},
                          {kProbe, "probe"},
                          {kDemote, "demote"},
                          {kFollow, "follow"},
                          {kStop, "stop"},
                          {kRejoin, "rejoin"},
                          {kDiscard, "discard"},
                          {kStamp, "stamp"},
                          {kRestart, "restart"},
                          {kTend, "tend"},
                          {kPrepare, "prepare"},
                          {kWatch, "watch"},
                          {kBringUp, "up"},
                          {kOutdate, "outdate"},
                          {kAbandon, "abandon"}});
}

const char* purpose_of(Verb verb) {
    using enum Verb;
    return word_of(verb, {{kStatus, "report its status"},
                          {kPromote, "be promoted to primary"},
                          {kWait, "change its replication mode"},
                          {kProbe, "complete a test write"},
                          {kDemote, "be demoted"},
                          {kFollow, "run as a replica"},
                          {kStop, "be stopped"},
                          {kRejoin, "be resynchronized"},
                          {kDiscard, "delete the backup of its old data"},
                          {kStamp, "store its number and its acknowledged position"},
                          {kRestart, "be restarted"},
                          {kTend, "do its housekeeping"},
                          {kPrepare, "be prepared for its stop"},
                          {kWatch, "be monitored for changes"},
                          {kBringUp, "be brought up"},
                          {kOutdate, "be marked as outdated"},
                          {kAbandon, "abort its blocked writes"}});
}

std::vector<std::string> arguments_of(const DriverAction& action) {
    std::vector<std::string> words = action.stamp;
    if (action.verb == Verb::kDemote) words.emplace_back(action.is_drastic ? "now" : "clean");
    const bool takes_token = action.verb == Verb::kPromote || action.verb == Verb::kWatch;
    if (takes_token && !action.token.empty()) words.push_back(action.token);
    if (!action.host.empty()) words.push_back(action.host);
    if (!action.name.empty()) words.push_back(action.name);
    if (action.verb == Verb::kRejoin && action.is_drastic) words.emplace_back("full");
    const bool takes_force = action.verb == Verb::kPromote || action.verb == Verb::kOutdate;
    if (takes_force && action.is_drastic) words.emplace_back("force");
    return words;
}

std::vector<std::string> driver_environment(const config::DataSpec& spec, const std::string& node,
                                            const DriverAction& action) {
    std::vector<std::string> all = {
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HA_DATA_NODE=" + node,
        fmt::format("HA_DATA_COPIES={}", spec.nodes.size())};
    for (const auto& [key, value] : spec.options)
        all.push_back(fmt::format("HA_DATA_OPTION_{}={}", key, value));
    if (action.needs_tls) all.emplace_back("HA_DATA_TLS=yes");
    if (action.deletes_first) all.emplace_back("HA_DATA_DELETE_FIRST=yes");
    if (action.required) all.push_back("HA_DATA_ACKNOWLEDGED=" + to_string(*action.required));
    if (!action.admission) return all;
    std::string peers;
    for (const IpAddress& source : action.admission->sources)
        peers += (peers.empty() ? "" : " ") + source.to_string();
    all.push_back("HA_DATA_PEERS=" + peers);
    if (action.admission->is_complete) all.emplace_back("HA_DATA_PEERS_COMPLETE=yes");
    return all;
}

std::string replica_name(const DataMember& member, const std::string& token) {
    return fmt::format("ha_{}_{:x}_{}", rank(member.node) + 1, member.copy, token);
}

DriverDone::End end_of(Verb verb, int exit_code) {
    using enum DriverDone::End;
    if (exit_code == 0) return kOk;
    if (verb == Verb::kFollow && exit_code == kExitDiverged) return kDiverged;
    if (verb == Verb::kFollow && exit_code == kExitNeedsAdmin) return kNeedsAdmin;
    return verb == Verb::kFollow && exit_code == kExitAhead ? kAhead : kFailed;
}

std::optional<DataWork> parse_advance(std::string_view line) {
    if (take_until(line, '=') != "advancing") return std::nullopt;
    const std::string_view phase = take_until(line, ' ');
    const auto done = whole_number<std::uint64_t>(take_until(line, ' '));
    const auto total = line.empty() ? 0 : whole_number<std::uint64_t>(line);
    if (phase.empty() || !is_data_word(phase) || !done || !total) return std::nullopt;
    return DataWork{std::string(phase), *done, *total};
}

Result<DriverStatus> parse_driver_status(std::string_view text) {
    DriverStatus status;
    // A driver without this line may print the later keys with another meaning.
    const bool has_later_lines = has_line(text, "contract=2");
    const bool says_ready = has_later_lines && has_line(text, "ready=yes");
    std::vector<DataTimeline> timelines;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        const std::string_view key = take_until(line, '=');
        read_status_line(key, line, status);
        read_mirror_line(key, line, status);
        if (!has_later_lines) continue;
        read_copy_line(key, line, timelines, status);
        read_server_line(key, line, status);
    }
    // A driver that does not tell the two apart may mean a replica that cannot be promoted.
    if (status.role == DataRole::kReplica && !says_ready && status.server.unready.empty())
        status.server.unready = status.problem;
    if (status.role == DataRole::kUnknown)
        return failure(
            "the driver's status output must include role=stopped, role=replica or role=primary");
    if (status.data == CopyState::kUnknown)
        return failure(
            "the driver's status output must include data=good, data=none or data=broken");
    if (status.data == CopyState::kGood && status.lineage.empty())
        return failure(
            fmt::format("the driver's status output must include lineage= followed by a database "
                        "identifier of at most {} characters",
                        limits::kDataWordBytes));
    return status;
}

}  // namespace hb::resource
