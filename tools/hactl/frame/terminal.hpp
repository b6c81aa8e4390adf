// hactl's terminal. It gets no control codes: texts and names of files, and what other programs
// have said, could otherwise steer it. Losing it does not end steps that belong together.
#pragma once

#include <csignal>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace hb::hactl {

// Writes each control code but the tab and the end of a line as JSON does, so JSON keeps its
// meaning. The text may come in pieces of any size.
class ControlCodeFilter {
  public:
    [[nodiscard]] std::string pass(std::string_view piece);

  private:
    std::string begun_;  // what the next byte may complete
};

// From now on, stdout and stderr are filtered. That includes a pipe, which often ends at a
// terminal.
void filter_standard_streams();

// For the status on a terminal. Only its own colours and the clearing of the screen get through.
void print_with_colours(std::string_view text);

// Whether a person can see a question, and answer it.
[[nodiscard]] bool has_terminal();

// While it exists, hactl ignores these signals, and drops the output that it cannot write.
class Uninterrupted {
  public:
    explicit Uninterrupted(std::vector<int> signals = {SIGINT, SIGHUP, SIGTERM});
    ~Uninterrupted();
    Uninterrupted(const Uninterrupted&) = delete;
    Uninterrupted& operator=(const Uninterrupted&) = delete;

  private:
    std::map<int, void (*)(int)> before_;
};

}  // namespace hb::hactl
