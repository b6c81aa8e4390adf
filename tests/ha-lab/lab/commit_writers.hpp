// The clients of a PostgreSQL group. Two write through the group's address. One for each node
// writes to that node's own address, so a deposed primary is asked even without the group's.
//
// Each commit inserts a new number. A client waits for its answer as long as the connection holds,
// because a late answer is the dangerous one.
#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tests/ha-lab/lab/commit_judge.hpp"
#include "tests/ha-lab/lab/lab.hpp"

namespace hb::lab {

class CommitWriters {
  public:
    static constexpr const char* kTable = "CREATE TABLE commits (n bigint PRIMARY KEY)";

    struct Pace {
        Duration between_commits = 40ms;
        Duration before_retry = 100ms;
    };

    // The numbers count up from `base`.
    CommitWriters(Lab& lab, const std::string& address, Pace pace, long base = 0);
    ~CommitWriters() { stop(); }
    CommitWriters(const CommitWriters&) = delete;
    CommitWriters& operator=(const CommitWriters&) = delete;

    void stop();
    [[nodiscard]] long last_sent() const { return last_number_; }
    // In the order of their answers.
    [[nodiscard]] AcknowledgedCommits acknowledged() const;
    // The newest acknowledged commit that began after `time`.
    [[nodiscard]] std::optional<AcknowledgedCommit> begun_after(
        LabTime time, bool only_through_address = false) const;

  private:
    void write_while_connected(const std::string& address, bool is_group_address);

    const Pace pace_;
    std::atomic<bool> stop_ = false;
    std::atomic<long> last_number_;
    mutable std::mutex mutex_;
    AcknowledgedCommits acknowledged_;
    std::vector<std::thread> threads_;
};

}  // namespace hb::lab
