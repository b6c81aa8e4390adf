// Tells the suite that long work advances, so that its time limit begins again
// (docs/interfaces/drivers.md).
//
// Many phases of a recovery have no position, and a server that recovers takes no connections. So
// the kernel is asked whether the server's working processes still get something done.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

// `done` and `total` are in bytes, and `total` is 0 if it is not known.
void report_advance(const Instance& instance, std::string_view phase, std::uint64_t done,
                    std::uint64_t total = 0);

// Only a wait that the server's work will end may use one. A replica always has work to do.
class Progress {
  public:
    explicit Progress(const Instance& instance) : instance_(instance) {}

    // Waits without a limit, and reports the server's progress meanwhile.
    template <typename Condition>
    void await(const Condition& is_met) {
        wait_until(kUnlimited, [&] {
            look();
            return is_met();
        });
    }
    // It may be called as often as one likes, and costs nothing in the first half second.
    void look();
    [[nodiscard]] bool stands_still_for(Milliseconds time) const {
        return runtime::now() >= advanced_at_ + time;
    }

  private:
    struct Activity {
        Child kind{};
        std::string title;
        std::uint64_t read = 0;
        std::uint64_t written = 0;
        std::uint64_t waits = 0;
        bool is_active = false;  // it runs, or waits for a disk
        bool is_idle = false;    // it waits for something to do
    };

    [[nodiscard]] static Activity activity_of(int pid, Child kind);
    [[nodiscard]] static bool has_advanced(const Activity& before, const Activity& now);
    void report(const Activity& worker);

    const Instance& instance_;
    MonoTime looked_at_ = runtime::now();
    MonoTime advanced_at_ = looked_at_;
    std::map<int, Activity> seen_;
    std::uint64_t checkpointed_ = 0;
    std::optional<std::pair<Lsn, Lsn>> replay_;  // where it begins and ends
    Lsn segment_bytes_ = 0;
};

// Runs CHECKPOINT to its end.
void checkpoint(const Instance& instance, Connection& session);

}  // namespace hb::postgresql
