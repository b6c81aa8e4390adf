#include <fmt/format.h>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/base/words.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/frame.hpp"
#include "common/model/program.hpp"

namespace hb {

std::string to_string(WitnessWord word) {
    static constexpr const char* kSteps[] = {"none", "with", "parting", "without"};
    const char* const step = kSteps[static_cast<std::size_t>(word.step())];
    return word.number == 0 ? step : fmt::format("{} {}", step, word.round());
}

std::string to_string(Duration d) {
    const auto ns = d.count();
    if (ns % 1'000'000'000 == 0) return fmt::format("{}s", ns / 1'000'000'000);
    if (ns % 1'000'000 == 0) return fmt::format("{}ms", ns / 1'000'000);
    return fmt::format("{}us", ns / 1'000);
}

std::string rounded(Duration d) {
    const std::int64_t ms = to_ms(d);
    if (ms < 1000) return fmt::format("{}ms", ms);
    const std::int64_t tenths = (ms + 50) / 100;
    return tenths % 10 == 0 ? fmt::format("{}s", tenths / 10)
                            : fmt::format("{}.{}s", tenths / 10, tenths % 10);
}

const char* to_string(Severity s) {
    using enum Severity;
    return word_of(s, {{kError, "error"}, {kWarning, "warning"}, {kNote, "note"}});
}

const char* to_string(GroupState s) {
    using enum GroupState;
    return word_of(s, {{kUnknown, "unknown"},
                       {kStopped, "stopped"},
                       {kStarting, "starting"},
                       {kRunning, "running"},
                       {kStopping, "stopping"},
                       {kFailed, "failed"}});
}

std::string to_string(const ConfigDifference& d) {
    if (!d.any()) return {};
    return !d.haresources ? "ha.cf" : d.ha_cf ? "ha.cf and haresources" : "haresources";
}

const char* to_string(NodeStatus s) {
    using enum NodeStatus;
    return word_of(s, {{kInit, "init"}, {kUp, "up"}, {kActive, "active"}, {kDead, "dead"}});
}

const char* to_string(PingState s) {
    using enum PingState;
    return word_of(s, {{kInit, "init"}, {kPing, "ping"}, {kDead, "dead"}});
}

const char* to_string(Topic t) {
    using enum Topic;
    return word_of(t, {{kView, "view"},
                       {kReport, "report"},
                       {kTable, "table"},
                       {kFiles, "files"},
                       {kChecks, "checks"},
                       {kIpfail, "ipfail"}});
}

std::string to_string(const ViewId& id) {
    return fmt::format("{}/{}/{}.{}", id.number, rank(id.coordinator),
                       id.coordinator_incarnation.generation, id.coordinator_incarnation.respawn);
}

namespace ipc {

const char* to_string(Program p) {
    using enum Program;
    return word_of(p, {{kMaster, "hb-master"},
                       {kComm, "hb-comm"},
                       {kMembership, "hb-membership"},
                       {kResource, "hb-resource"},
                       {kIpfail, "hb-ipfail"},
                       {kFence, "hb-fence"},
                       {kHealth, "hb-health"}});
}

std::optional<Program> program_of(std::string_view name) {
    for (const Program p :
         {Program::kMaster, Program::kComm, Program::kMembership, Program::kResource,
          Program::kIpfail, Program::kFence, Program::kHealth})
        if (name == to_string(p)) return p;
    return std::nullopt;
}

}  // namespace ipc

}  // namespace hb
