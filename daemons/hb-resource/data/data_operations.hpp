// DataOperations: the starts, stops and statuses of one set of data that wait for their answer.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

// A start, stop or status of the resource, from the group's runner. One DataAnswer follows.
struct DataOperation {
    std::uint64_t id = 0;
    config::DataSpec spec;
    Operation operation{};
    Duration timeout{};
};
// The runner no longer waits for this start or status.
struct DataOperationCancelled {
    std::uint64_t id = 0;
};

class DataOperations {
  public:
    void add(const DataOperation& operation, MonoTime now);
    void cancel(const DataOperationCancelled& cancelled, DataOutput& out);
    // D28: the time of each start and stop begins again.
    void extend(MonoTime now);
    // Answers all of that kind.
    void answer(Operation operation, OperationDone::Outcome outcome, const std::string& detail,
                DataOutput& out);
    // `why` tells the reason for an operation whose time is up, or returns the empty text.
    void expire(MonoTime now, const std::function<std::string(Operation)>& why, DataOutput& out);

    [[nodiscard]] bool has(Operation operation) const;
    [[nodiscard]] bool is_empty() const { return waiting_.empty(); }
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    struct Waiting {
        std::uint64_t id = 0;
        Operation operation{};
        Duration timeout{};
        MonoTime deadline{};
    };
    std::vector<Waiting> waiting_;
};

}  // namespace hb::resource
