// Which kinds of step a campaign has really played, and which it should play next. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

// A fault counts if it has struck. A command counts if it has succeeded, or has ended as its step
// intends.
[[nodiscard]] std::set<std::string> kinds_played(const Record& record);

class Coverage {
  public:
    // All kinds that suit one of the profiles are due, except those that are left out.
    Coverage(const std::vector<Profile>& profiles, const std::vector<std::string>& left_out);

    void note(const std::set<std::string>& played);
    // A few of the missing kinds for the next history. They take turns.
    [[nodiscard]] std::vector<std::string> take_turn(const Profile& profile);

    [[nodiscard]] std::size_t due() const { return due_; }
    [[nodiscard]] std::vector<std::string> missing() const;

  private:
    std::map<std::string, unsigned> turns_;  // of each missing kind
    std::size_t due_ = 0;
};

}  // namespace hb::chaos
