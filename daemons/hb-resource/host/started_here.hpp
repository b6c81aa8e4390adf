// StartedHere: which resources this suite has started on this host and not stopped since. What it
// has not started does not run here, whatever the error with which an agent answers: half of them
// fail to say "not running", and fail to stop, where their software is not installed. (Who was not
// asked, or did not answer, has not said that.) What may run
// here is believed to be stopped only when its agent says so: by a stop that succeeds or, where no
// start has succeeded since it last stopped, by a status after a stop that fails.
//
// A resource is its word of haresources. One that is found running counts as started. Addresses are
// not asked for: the kernel's answer is no error.
//
// Kept in a small file of the run directory, which goes at the next boot, as resources do. It is
// written before the agent is called. Without it (a suite that kept none has run, or the disk was
// full) everything may be here if there is a groups file, else nothing.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "common/base/event.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

class StartedHere {
  public:
    using OnEvent = std::move_only_function<void(const Event&) noexcept>;
    // Of an empty directory nothing is read or written.
    StartedHere(std::string run_dir, OnEvent on_event);

    [[nodiscard]] bool may_run(const std::string& word) const;
    // It may run, and all that was heard of its starts is that they failed.
    [[nodiscard]] bool never_came_up(const std::string& word) const;
    // The error with which its agent last answered a status while it certainly did not run: there
    // that is its word for "not running". Empty: it had none.
    [[nodiscard]] std::string error_when_stopped(const std::string& word) const;
    // Its agent is about to be told to start it.
    void starting(const std::string& word);
    // For a resource whose agent's answers do not count.
    void note(const std::string& word, bool is_started) {
        set(word, is_started ? Mark::kStarted : Mark::kStopped);
    }
    // Its agent has answered. An error that means nothing here becomes "not running".
    void judge(const std::string& word, const GroupName& group, Operation operation,
               OperationDone& done);

  private:
    enum class Mark : char {
        kStarted = '+',
        kStarting = '?',  // for the first time: the agent may refuse to try
        kTried = '!',     // it failed to; for the next life of hb-resource that is kStarted
        kStopped = '-',
    };
    void read();
    void set(const std::string& word, Mark mark);
    void write() const;

    std::string run_dir_;
    OnEvent on_event_;
    std::map<std::string, Mark> marks_;  // by word; of the empty word: all others
    std::map<std::string, std::string> errors_when_stopped_;
};

}  // namespace hb::resource
