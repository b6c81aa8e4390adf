// hactl timeline: reads the journal and the files of other nodes, and writes the picture.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <iterator>
#include <utility>

#include "common/base/version.hpp"
#include "common/config/parser.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/trusted_path.hpp"
#include "daemons/lib/control/client.hpp"
#include "proto/codec.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/journal.hpp"
#include "tools/hactl/diagnose/log_file.hpp"
#include "tools/hactl/diagnose/timeline.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {

namespace {

constexpr std::size_t kMostEntries = 50'000;  // of the journal

bool is_standard_output(const std::string& path) {
    struct stat named{};
    struct stat output{};
    return ::stat(path.c_str(), &named) == 0 && ::fstat(STDOUT_FILENO, &output) == 0 &&
           named.st_dev == output.st_dev && named.st_ino == output.st_ino;
}

// As a shell's '>' does it: the path may be a link, a pipe or a device, and stays one.
Result<void> write_report(const std::string& path, const std::string& text) {
    auto fd =
        runtime::open_trusted(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOCTTY, runtime::kOpenFile);
    if (!fd) return failure(path + ": " + fd.error().text);
    std::FILE* const file = ::fdopen(fd->release(), "w");
    if (file == nullptr) return errno_failure(path);
    const bool is_written = std::fputs(text.c_str(), file) >= 0;
    if (std::fclose(file) != 0 || !is_written) return errno_failure(path);
    return {};
}

Result<JournalPart> read_log_file(const std::string& path, std::int64_t since_ms,
                                  std::int64_t now_ms) {
    std::ifstream file(path);
    if (!file) return errno_failure(path);
    return incidents_in_log(file, since_ms, now_ms, kMostEntries);
}

Result<JournalPart> read_own_log(const Options& options, std::int64_t since_ms,
                                 std::int64_t now_ms) {
    if (!options.log_file.empty()) return read_log_file(options.log_file, since_ms, now_ms);
    Result<JournalPart> journal = read_journal(since_ms, kMostEntries);
    if (journal && !journal->incidents.empty()) return journal;
    const auto ha_cf =
        runtime::read_state_file(options.config_dir + "/ha.cf").value_or(std::nullopt);
    const std::string path = config::parse_ha_cf(ha_cf.value_or("")).settings.logfile;
    if (!path.empty() && ::access(path.c_str(), R_OK) == 0)
        return read_log_file(path, since_ms, now_ms);
    if (journal) return journal;
    return failure(journal.error().text +
                   ".\nIf this host does not use the systemd journal, set 'logfile' in ha.cf. This "
                   "command will then read that file.");
}

// While the suite is stopped, it is not known whether an outage has gone on.
std::optional<OutageRecord> stored_outages() {
    const auto bytes =
        runtime::read_state_file(state_path(kStateDir, StateFile::kOutages)).value_or(std::nullopt);
    auto record = proto::decode<OutageRecord>(bytes.value_or(""));
    if (!record) return std::nullopt;
    if (const auto last = std::exchange(record->ongoing, std::nullopt))
        record->ended.push_back(*last);
    return std::move(*record);
}

// Returns the time at which this node's record of outages begins, if there is a record.
std::optional<std::int64_t> add_outages(const Options& options, Period period,
                                        std::vector<Incident>& incidents) {
    // A file that the admin names may come from another host.
    if (!options.log_file.empty()) return std::nullopt;
    const std::optional<ClusterStatus> status = control::present_status(options.run_dir);
    const std::optional<OutageRecord> record = status ? status->outages : stored_outages();
    // Scripts get an event for each group that is down. People need not read of an outage twice.
    if (status && (options.json || !record || !record->ongoing))
        std::ranges::move(open_outages(*status, period.to_ms), std::back_inserter(incidents));
    if (!record) return std::nullopt;
    const std::string self = status              ? status->nodes.at(rank(status->self)).name
                             : incidents.empty() ? ""
                                                 : incidents.back().seen_by;
    const auto groups = status ? status->groups : std::vector<GroupSummary>();
    for (Incident& incident : recorded_incidents(*record, groups, period)) {
        incident.seen_by = self;
        incidents.push_back(std::move(incident));
    }
    return record->began_ms;
}

}  // namespace

ExitCode run_timeline(const Options& options) {
    const runtime::WallTime now = runtime::wall_time();
    const auto since = parse_since(options.since, now.seconds * 1000);
    if (!since)
        fail(ExitCode::kUsage,
             fmt::format("'{}' is not a valid value for --since. Give a time such as 90min, "
                         "12h, 7d or \"2026-12-24 03:00\"",
                         options.since));
    auto found = read_own_log(options, *since, now.seconds * 1000);
    if (!found) fail(ExitCode::kRefused, found.error().text);
    const Period period{*since, now.seconds * 1000 + now.nanoseconds / 1'000'000};
    const std::optional<std::int64_t> recorded_ms = add_outages(options, period, found->incidents);
    for (const std::string& path : options.names) {
        const std::string text = path == "-"
                                     ? std::string(std::istreambuf_iterator<char>(std::cin), {})
                                     : must(text_of_file(path), ExitCode::kUsage);
        auto more = parse_episodes(text);
        if (!more) fail(ExitCode::kUsage, path + ": " + more.error().text);
        found->incidents.insert(found->incidents.end(), more->begin(), more->end());
    }
    const std::vector<Episode> episodes = timeline_of(std::move(found->incidents));
    const std::optional<std::int64_t> begins_ms = found->begins_ms;
    // Scripts may read both outputs as one.
    if (options.json && begins_ms && ::isatty(STDERR_FILENO) != 0)
        fmt::print(stderr, "hactl timeline: {}\n", unknown_before(*begins_ms));
    const std::string figures =
        recorded_ms ? "\n" + show_figures(episodes, period, *recorded_ms) : "";
    const std::string text = options.json ? episodes_json(episodes) + "\n"
                             : options.html.empty()
                                 ? show_timeline(episodes, begins_ms) + figures
                                 : timeline_html(episodes, period, begins_ms, recorded_ms);
    if (!options.html.empty() && !is_standard_output(options.html)) {
        must(write_report(options.html, text));
        fmt::print("{}\n", options.html);
        return ExitCode::kDone;
    }
    std::fputs(text.c_str(), stdout);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
