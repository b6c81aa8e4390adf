// The words in which the log names a group, its calls and their results.
#include "common/base/words.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

std::string GroupRunner::group_line() const {
    std::string line = settings_.preferred;
    for (const RunnerResource& r : settings_.resources)
        line += (line.empty() ? "" : " ") + r.word;
    return line;
}

HB_VALUES(Operation, kStart, kStatus)
const char* to_string(Operation operation) {
    using enum Operation;
    return word_of(operation, {{kStart, "start"}, {kStop, "stop"}, {kStatus, "status"}});
}

HB_VALUES(OperationDone::Outcome, kOk, kUnknown)
const char* to_string(OperationDone::Outcome outcome) {
    using enum OperationDone::Outcome;
    return word_of(outcome, {{kOk, "ok"},
                             {kRunning, "running"},
                             {kNotRunning, "not running"},
                             {kFailed, "failed"},
                             {kTimeout, "timed out"},
                             {kUnknown, "no usable answer"}});
}

HB_VALUES(GroupAnswer, kRunning, kFailed)
const char* to_string(GroupAnswer answer) {
    using enum GroupAnswer;
    return word_of(answer, {{kRunning, "running"},
                            {kStopped, "stopped"},
                            {kPartial, "partly running"},
                            {kFailed, "failed"}});
}

}  // namespace hb::resource
