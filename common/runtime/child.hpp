// Child: looks after a small program of which at most one process runs at a time. It starts the
// process, carries its channel, says why it has ended, and knows whether it keeps failing.
//
// Each start that is not stopped leads to one on_end, also if no process could be made, and never
// inside start(). All output and messages come before it. A callback must not destroy the object.
#pragma once

#include "common/runtime/channel.hpp"
#include "common/runtime/child_process.hpp"

namespace hb::runtime {

inline constexpr int kParentFd = 3;  // the child's end of the channel; it blocks
inline constexpr const char* kOwnProgram =
    "/proc/self/exe";  // of this build, also after an upgrade

struct ChildEnd {
    std::optional<ExitStatus> status;  // none: it could not be started
    std::string how;                   // the status in words, or the error
    std::string last_line;
    Duration lived{};
    [[nodiscard]] bool ok() const { return status && status->ok(); }
    [[nodiscard]] const std::string& why() const { return last_line.empty() ? how : last_line; }
};

class Child {
  public:
    struct Callbacks {
        std::function<void(const ChildEnd&)> on_end;
        std::function<void(std::string_view)> on_line = {};
        std::function<void(std::string_view)> on_message = {};  // without it there is no channel
        std::function<void()> on_start = {};
    };
    Child(EventLoop& loop, Callbacks callbacks);

    // These two need a child that does not run. Only start() keeps no copy of a secret input.
    void start(const ChildSpec& spec);
    void start_at(MonoTime when, ChildSpec spec);
    void kill();  // on_end follows
    void stop();  // kills it or calls its start off, and forgets its failures; nothing follows
    [[nodiscard]] bool runs() const { return process_ || not_started_; }

    void send(std::string_view bytes);  // is lost if no process runs
    [[nodiscard]] std::size_t queued_bytes() const {
        return channel_ ? channel_->queued_bytes() : 0;
    }

    // Why a program that should stay has ended early twice in a row; empty once a process lasts.
    [[nodiscard]] std::string lasting_failure() const;
    void forget_failures() { early_ends_ = 0; }
    void check();  // as ChildProcess

  private:
    [[nodiscard]] Result<void> spawn(const ChildSpec& spec);
    [[nodiscard]] Result<void> spawn_with_channel(ChildSpec spec);
    void ended(std::optional<ExitStatus> status, std::string how);

    EventLoop& loop_;
    Callbacks callbacks_;
    ChildSpec planned_;
    std::optional<std::string> not_started_;  // why; on_end is due
    MonoTime started_{};
    std::string last_line_;
    std::string last_failure_;
    unsigned early_ends_ = 0;
    std::unique_ptr<ChildProcess> process_;
    std::unique_ptr<Channel> channel_;
    Timer timer_;
};

}  // namespace hb::runtime
