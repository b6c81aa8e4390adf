#include "daemons/reporters/hb-web/incident_file.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::web {

namespace {

constexpr Duration kGather = 200ms;  // a takeover is several incidents
constexpr Duration kSign = 60s;      // of life
constexpr const char* kRecordBegins = "this node began to record incidents";
constexpr Duration kLast = 2s;

std::string path_in(const std::string& directory) {
    return directory + "/incidents.json";
}

std::int64_t wall_ms() {
    const runtime::WallTime wall = runtime::wall_time();
    return wall.seconds * 1000 + wall.nanoseconds / 1'000'000;
}

}  // namespace

IncidentFile::IncidentFile(runtime::EventLoop& loop, log::Logger& log, const std::string& directory,
                           Incidents& incidents)
    : log_(log), incidents_(incidents), due_(loop, [this]() noexcept { write(); }) {
    if (directory.empty() || ::access(directory.c_str(), F_OK) != 0) {
        incidents_.recall({remark(wall_ms(), kRecordBegins)});
        return;
    }
    recall(path_in(directory), wall_ms());
    Result<runtime::UniqueFd> channel = start_incident_writer(path_in(directory));
    if (!channel) {
        ended(channel.error().text);
        return;
    }
    writer_.emplace(loop, std::move(*channel),
                    IncidentWriter::Callbacks{
                        .on_ended = [this](const std::string& why) noexcept { ended(why); },
                        .on_gone = [&loop]() noexcept { loop.stop(); }});
    due_.arm(runtime::now());
}

void IncidentFile::recall(const std::string& path, std::int64_t now_ms) {
    const auto text = runtime::read_state_file(path);
    if (text && !*text) return incidents_.recall({remark(now_ms, kRecordBegins)});
    auto kept = text ? parse_episodes(**text) : std::unexpected(text.error());
    if (!kept) {
        log_.log(Level::kWarn, "incidents-lost",
                 // An error from reading the file already begins with its path.
                 fmt::format("the status page has lost its list of incidents. It cannot read {}{}",
                             text ? path + ": " : std::string(), kept.error().text));
        return incidents_.recall(
            {remark(now_ms, "the earlier incidents could not be read from disk")});
    }
    struct stat there{};
    const bool is_known = ::stat(path.c_str(), &there) == 0;
    const std::int64_t until_ms = std::int64_t{there.st_mtim.tv_sec} * 1000;
    if (is_known && now_ms - until_ms > Incidents::kGapMs)
        kept->push_back(unwatched(until_ms, now_ms));
    // A gap that an earlier release has stored lasts until the next entry, so there has to be one.
    if (kept->empty() || (is_remark(kept->back().event) && !interval_ms_of(kept->back().event)))
        kept->push_back(remark(now_ms, "the status page was started"));
    incidents_.recall(std::move(*kept));
}

void IncidentFile::changed() {
    if (writer_ && !std::exchange(is_due_, true)) due_.arm(runtime::now() + kGather);
}

void IncidentFile::write() noexcept {
    if (done_) return std::exchange(done_, nullptr)();
    is_due_ = false;
    due_.arm(runtime::now() + kSign);
    if (writer_) writer_->keep(incidents_.text(wall_ms()));
}

void IncidentFile::ended(const std::string& trouble) noexcept {
    if (!trouble.empty() && trouble_.empty())
        log_.log(
            Level::kWarn, "incidents-not-kept",
            fmt::format("the status page cannot save its list of incidents to disk: {}", trouble));
    trouble_ = trouble;
    if (done_ && writer_ && !writer_->is_busy()) due_.arm(runtime::now());
}

void IncidentFile::finish(std::move_only_function<void() noexcept> done) {
    if (!writer_) return done();
    writer_->keep(incidents_.text(wall_ms()));
    done_ = std::move(done);
    due_.arm(runtime::now() + kLast);
}

}  // namespace hb::web
