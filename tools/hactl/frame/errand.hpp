// Errand: steps that belong together, and that the daemons cannot finish by themselves. They go on
// if the terminal is lost. If hactl ends among them, a note stays, and the status asks the admin to
// give the command again.
#pragma once

#include <csignal>
#include <optional>
#include <string>

#include "common/change/errand_note.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/hactl/frame/options.hpp"
#include "tools/hactl/frame/stop.hpp"
#include "tools/hactl/frame/terminal.hpp"

namespace hb::hactl {

class Errand {
  public:
    Errand(const Options& options, const config::ErrandNote& note);
    ~Errand();
    Errand(const Errand&) = delete;
    Errand& operator=(const Errand&) = delete;

    // Until this is called, a failure has changed nothing, and so leaves no new note.
    void must_finish() { must_finish_ = true; }

  private:
    const Options& options_;
    std::string task_;
    Uninterrupted without_terminal_{{SIGHUP}};
    runtime::UniqueFd lock_;
    bool must_finish_ = false;
};

// While this is held, the status takes no work for interrupted. An Errand holds it by itself.
[[nodiscard]] runtime::UniqueFd lock_errands(const Options& options);
[[nodiscard]] std::optional<config::ErrandNote> unfinished(const Options& options,
                                                           const std::string& command);
void forget_errand(const Options& options, const std::string& task);

// Once something has changed, a step that is refused is no refusal of the command.
[[noreturn]] void fail_half_done(const Stop& stop, const std::string& state);

}  // namespace hb::hactl
