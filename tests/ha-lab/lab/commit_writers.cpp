#include "tests/ha-lab/lab/commit_writers.hpp"

#include <fmt/format.h>

#include <ranges>

#include "tests/ha-lab/lab/sql_session.hpp"

namespace hb::lab {
namespace {

// The kernel ends a connection to a host that is silent, and keeps one to a server that waits.
constexpr const char* kLeavesSoon =
    "tcp_user_timeout=300 keepalives_idle=1 keepalives_interval=1 keepalives_count=1";
constexpr const char* kLeavesLate =
    "tcp_user_timeout=5000 keepalives_idle=1 keepalives_interval=1 keepalives_count=5";

// A replica gives no row. A promotion begins a timeline, but two promotions can get one number.
constexpr const char* kAskPromotion =
    "SELECT btrim(pg_read_file('/etc/hostname'), E'\\n') || ', timeline ' || "
    "left(pg_walfile_name(pg_current_wal_lsn()), 8) || ', started ' || pg_postmaster_start_time() "
    "WHERE NOT pg_is_in_recovery()";

}  // namespace

CommitWriters::CommitWriters(Lab& lab, const std::string& address, Pace pace, long base)
    : pace_(pace), last_number_(base) {
    std::vector<std::string> targets = {address, address};
    for (unsigned n = 1; n <= lab.size(); ++n)
        targets.push_back(lab.node(n).address(Cable::kService));
    for (const std::string& target : targets)
        threads_.emplace_back([this, &lab, target, is_group_address = target == address] {
            lab.client().inside([&] {
                for (; !stop_; std::this_thread::sleep_for(pace_.before_retry))
                    write_while_connected(target, is_group_address);
            });
        });
}

void CommitWriters::stop() {
    stop_ = true;
    for (std::thread& thread : threads_)
        if (thread.joinable()) thread.join();
}

void CommitWriters::write_while_connected(const std::string& address, bool is_group_address) {
    const SqlSession::GivesUp is_stopped = [this] { return stop_.load(); };
    SqlSession session(address, is_stopped, is_group_address ? kLeavesSoon : kLeavesLate);
    SqlAnswer promotion = session.ask(kAskPromotion, is_stopped);
    while (!stop_ && promotion.error.empty() && promotion.values.empty()) {
        std::this_thread::sleep_for(pace_.before_retry);
        promotion = session.ask(kAskPromotion, is_stopped);
    }
    if (promotion.values.empty()) return;
    AcknowledgedCommit commit{.promotion = promotion.values.front(),
                              .is_through_address = is_group_address};
    commit.node =
        static_cast<unsigned>(std::stoul(commit.promotion.substr(std::string_view("node").size())));
    for (; !stop_; std::this_thread::sleep_for(pace_.between_commits)) {
        commit.number = ++last_number_;
        commit.begun = LabClock::now();
        const SqlAnswer answer =
            session.ask(fmt::format("INSERT INTO commits VALUES ({})", commit.number), is_stopped);
        if (!answer.error.empty() || !answer.warning.empty()) return;
        const std::lock_guard lock(mutex_);
        commit.acknowledged = LabClock::now();
        acknowledged_.push_back(commit);
    }
}

AcknowledgedCommits CommitWriters::acknowledged() const {
    const std::lock_guard lock(mutex_);
    return acknowledged_;
}

std::optional<AcknowledgedCommit> CommitWriters::begun_after(LabTime time,
                                                             bool only_through_address) const {
    const std::lock_guard lock(mutex_);
    for (const AcknowledgedCommit& commit : acknowledged_ | std::views::reverse) {
        if (commit.acknowledged <= time) break;
        if (commit.begun > time && (commit.is_through_address || !only_through_address))
            return commit;
    }
    return std::nullopt;
}

}  // namespace hb::lab
