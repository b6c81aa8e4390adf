#include "daemons/agents/hb-postgresql/progress.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/wal_files.hpp"

namespace hb::postgresql {
namespace {

constexpr Milliseconds kBetweenLooks = 500ms;

// Reads a line such as "wchar: 4096" of a file in /proc.
std::string_view proc_field(std::string_view text, std::string_view name) {
    while (!text.empty())
        if (auto line = take_until(text, '\n'); take_until(line, ':') == name)
            return line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
    return {};
}

std::uint64_t proc_number(std::string_view text, std::string_view name) {
    return whole_number<std::uint64_t>(proc_field(text, name)).value_or(0);
}

// The title of the startup process ends with the name of the segment that it replays.
std::optional<Lsn> segment_in(std::string_view title, Lsn segment_bytes) {
    constexpr std::string_view kBefore = "recovering ";
    const auto at = title.rfind(kBefore);
    if (at == title.npos || title.size() < at + kBefore.size() + 24) return std::nullopt;
    const auto high = whole_number<Lsn>(title.substr(at + kBefore.size() + 8, 8), 16);
    const auto low = whole_number<Lsn>(title.substr(at + kBefore.size() + 16, 8), 16);
    if (!high || !low) return std::nullopt;
    return (*high << 32U) + (*low * segment_bytes);
}

}  // namespace

void report_advance(const Instance& instance, std::string_view phase, std::uint64_t done,
                    std::uint64_t total) {
    if (instance.options.tells_progress) fmt::print("advancing={} {} {}\n", phase, done, total);
}

// The counters of the thread leave out those of the process's children.
Progress::Activity Progress::activity_of(int pid, Child kind) {
    const auto text_of = [pid](const char* name) {
        return read_text(fmt::format("/proc/{0}/task/{0}/{1}", pid, name)).value_or("");
    };
    const auto io = text_of("io");
    const auto status = text_of("status");
    const auto state = proc_field(status, "State");
    const auto waits_in = text_of("wchan");
    return {.kind = kind,
            .title = text_of("cmdline"),
            .read = proc_number(io, "rchar"),
            .written = proc_number(io, "wchar"),
            .waits = proc_number(status, "voluntary_ctxt_switches"),
            .is_active = state.starts_with('R') || state.starts_with('D'),
            .is_idle = waits_in.contains("poll") || waits_in.contains("select")};
}

// A long fsync reads and writes nothing, but wakes up for each part that the disk has done. A
// standby without WAL wakes up too, and reads its last page again.
bool Progress::has_advanced(const Activity& before, const Activity& now) {
    const bool has_moved = now.read != before.read || now.written != before.written;
    if (now.is_active) return has_moved || now.waits != before.waits;
    return has_moved && (!now.is_idle || now.kind == Child::kCheckpointer);
}

void Progress::report(const Activity& worker) {
    if (worker.kind == Child::kCheckpointer)
        return report_advance(instance_, "checkpoint", checkpointed_);
    if (const auto control = instance_.control(); control && !replay_) {
        const auto wal = read_local_wal(instance_);
        segment_bytes_ = read_wal_tail(instance_, wal).segment_bytes;
        replay_.emplace(control->redo, std::max(wal.end, control->redo));
    }
    const auto segment = segment_in(worker.title, segment_bytes_);
    if (!segment || !replay_) return report_advance(instance_, "start-up", 0);
    const auto [begin, end] = *replay_;
    report_advance(instance_, "recovery", std::clamp(*segment, begin, end) - begin, end - begin);
}

void Progress::look() {
    if (runtime::now() < looked_at_ + kBetweenLooks) return;
    looked_at_ = runtime::now();
    try {
        const auto all = Server(instance_).processes();
        std::map<int, Activity> seen;
        const Activity* busiest = nullptr;
        for (const int pid : all) {
            // The postmaster has work of its own only before it has children.
            const Child kind = kind_of_process(pid);
            if (kind != Child::kStartup && kind != Child::kCheckpointer && all.size() > 1) continue;
            const Activity& now = seen[pid] = activity_of(pid, kind);
            const auto before = seen_.find(pid);
            if (before == seen_.end() || !has_advanced(before->second, now)) continue;
            if (kind == Child::kCheckpointer) checkpointed_ += now.written - before->second.written;
            if (busiest == nullptr || kind == Child::kStartup) busiest = &now;
        }
        if (busiest != nullptr) {
            advanced_at_ = looked_at_;
            report(*busiest);
        }
        seen_ = std::move(seen);
    } catch (const Failure&) {
        seen_.clear();  // the action has to go on even if its progress cannot be told
    }
}

void checkpoint(const Instance& instance, Connection& session) {
    session.send("CHECKPOINT");
    Progress(instance).await([&] { return session.has_answer(); });
    session.answer();
}

}  // namespace hb::postgresql
