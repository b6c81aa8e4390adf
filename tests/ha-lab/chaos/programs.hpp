// The programs that a history tests: those of the build, or those of an unpacked package.
#pragma once

#include <string>
#include <string_view>

#include "tests/ha-lab/chaos/profile.hpp"

namespace hb::chaos {

inline constexpr const char* kHactl = "/media/bin/hactl";
// A busy machine runs a small command within this time.
inline constexpr Time kPatience = 120s;

class Programs {
  public:
    Programs() = default;
    // An empty directory means the build. Throws std::invalid_argument if it has no package.
    explicit Programs(std::string directory);

    [[nodiscard]] const std::string& directory() const { return directory_; }
    [[nodiscard]] bool are_at_least(std::string_view version) const;

  private:
    std::string directory_;
    std::string version_;
};

}  // namespace hb::chaos
