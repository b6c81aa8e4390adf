#include "daemons/hb-resource/host/started_here.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <string_view>
#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-resource/host/run_files.hpp"

namespace hb::resource {

using Outcome = OperationDone::Outcome;

StartedHere::StartedHere(std::string run_dir, OnEvent on_event)
    : run_dir_(std::move(run_dir)), on_event_(std::move(on_event)) {
    marks_[""] = Mark::kStopped;
    if (run_dir_.empty()) return;
    read();
    write();
}

void StartedHere::read() {
    const auto text = runtime::read_state_file(state_path(run_dir_, StateFile::kStarted));
    if (!text || !*text) {
        const bool something_ran =
            ::access(state_path(run_dir_, StateFile::kGroups).c_str(), F_OK) == 0;
        marks_[""] = something_ran ? Mark::kStarted : Mark::kStopped;
        return;
    }
    for (std::string_view left = **text; !left.empty();) {
        const std::string_view line = take_until(left, '\n');
        if (line.empty()) continue;
        // A start that was under way when its hb-resource died may have happened.
        marks_[std::string(line.substr(1))] =
            line.front() == static_cast<char>(Mark::kStopped) ? Mark::kStopped : Mark::kStarted;
    }
}

void StartedHere::write() const {
    if (run_dir_.empty()) return;
    std::string text;
    for (const auto& [word, mark] : marks_)
        text += fmt::format("{}{}\n", static_cast<char>(mark), word);
    // An old one would be believed: better none.
    if (!write_run_file(run_dir_, StateFile::kStarted, text))
        ::unlink(state_path(run_dir_, StateFile::kStarted).c_str());
}

void StartedHere::set(const std::string& word, Mark mark) {
    if (const auto it = marks_.find(word); it != marks_.end() && it->second == mark) return;
    const bool reads_the_same = may_run(word) && mark != Mark::kStopped;
    marks_[word] = mark;
    if (!reads_the_same) write();
}

bool StartedHere::may_run(const std::string& word) const {
    const auto it = marks_.find(word);
    return (it == marks_.end() ? marks_.at("") : it->second) != Mark::kStopped;
}

bool StartedHere::never_came_up(const std::string& word) const {
    const auto it = marks_.find(word);
    return it != marks_.end() && it->second == Mark::kTried;
}

std::string StartedHere::error_when_stopped(const std::string& word) const {
    const auto it = errors_when_stopped_.find(word);
    return it == errors_when_stopped_.end() ? "" : it->second;
}

void StartedHere::starting(const std::string& word) {
    if (!may_run(word)) set(word, Mark::kStarting);
}

void StartedHere::judge(const std::string& word, const GroupName& group, Operation operation,
                        OperationDone& done) {
    const bool no_answer = done.outcome == Outcome::kTimeout || done.outcome == Outcome::kUnknown;
    const bool is_error = done.outcome == Outcome::kFailed || no_answer;
    const auto mark = marks_.find(word);
    switch (operation) {
        case Operation::kStart:
            if (mark == marks_.end() ||
                (mark->second != Mark::kStarting && mark->second != Mark::kTried))
                return;
            if (done.outcome != Outcome::kFailed) return set(word, Mark::kStarted);
            if (mark->second == Mark::kStarting)
                set(word, done.refused ? Mark::kStopped : Mark::kTried);
            return;
        case Operation::kStop:
            if (!is_error) return set(word, Mark::kStopped);
            break;
        case Operation::kStatus:
            if (done.outcome == Outcome::kRunning) return set(word, Mark::kStarted);
            if (no_answer) return;  // what was not asked has not said that it cannot tell
            if (!may_run(word)) errors_when_stopped_[word] = is_error ? done.detail : "";
            break;
    }
    if (!is_error || may_run(word)) return;
    on_event_(
        {"resource-cannot-tell",
         Level::kWarn,
         fmt::format("the '{1}' action of {0} failed ({2}). ha-suite assumes that the resource is "
                     "stopped, because it was not started on this node",
                     word, to_string(operation),
                     done.detail.empty() ? to_string(done.outcome) : done.detail),
         {{"HB_GROUP", group}, {"HB_RESOURCE", word}}});
    done.outcome = Outcome::kNotRunning;
}

}  // namespace hb::resource
