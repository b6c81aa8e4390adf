// Keeps control codes out of all that hactl prints. Texts and names of files, and what other
// programs have said, could otherwise steer root's terminal.
#pragma once

#include <string>
#include <string_view>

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

}  // namespace hb::hactl
