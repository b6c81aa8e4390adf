#include "daemons/hb-resource/data/data_operations.hpp"

#include <algorithm>

#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {

void DataOperations::add(const DataOperation& operation, MonoTime now) {
    waiting_.push_back(
        {operation.id, operation.operation, operation.timeout, now + operation.timeout});
}

void DataOperations::extend(MonoTime now) {
    for (Waiting& waiting : waiting_)
        if (waiting.operation != Operation::kStatus) waiting.deadline = now + waiting.timeout;
}

void DataOperations::cancel(const DataOperationCancelled& cancelled, DataOutput& out) {
    const auto found = std::ranges::find(waiting_, cancelled.id, &Waiting::id);
    if (found == waiting_.end() || found->operation == Operation::kStop) return;
    waiting_.erase(found);
    out.actions.emplace_back(DataAnswer{
        {cancelled.id, OperationDone::Outcome::kTimeout, "the operation was cancelled"}});
}

void DataOperations::answer(Operation operation, OperationDone::Outcome outcome,
                            const std::string& detail, DataOutput& out) {
    std::erase_if(waiting_, [&](const Waiting& waiting) {
        if (waiting.operation != operation) return false;
        out.actions.emplace_back(DataAnswer{{waiting.id, outcome, detail}});
        return true;
    });
}

void DataOperations::expire(MonoTime now, const std::function<std::string(Operation)>& why,
                            DataOutput& out) {
    for (const Waiting& waiting : std::vector(waiting_)) {
        if (now < waiting.deadline) continue;
        const std::string reason = why(waiting.operation);
        answer(waiting.operation, OperationDone::Outcome::kTimeout,
               reason.empty() ? "the replication driver did not finish in time" : reason, out);
    }
}

bool DataOperations::has(Operation operation) const {
    return std::ranges::contains(waiting_, operation, &Waiting::operation);
}

MonoTime DataOperations::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const Waiting& waiting : waiting_)
        next.at(waiting.deadline);
    return next.get();
}

}  // namespace hb::resource
