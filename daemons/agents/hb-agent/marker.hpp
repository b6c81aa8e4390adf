// A file that says that a resource runs which has nothing else to show for it: Delay, MailTo,
// ProviderAddress, SendArp. In /run, so that no boot inherits it.
#pragma once

#include <string>
#include <string_view>

#include "daemons/agents/hb-agent/agent.hpp"

namespace hb::agent {

// A file of its own for each resource, and the directory where they are.
[[nodiscard]] std::string marker_path(std::string_view type, const Call& call);
[[nodiscard]] bool make_marker_directory();  // false: errno says why

class Marker {
  public:
    Marker(std::string_view type, const Call& call);

    [[nodiscard]] bool is_set() const;
    [[nodiscard]] Answer set() const;
    [[nodiscard]] Answer clear() const;

  private:
    std::string path_;
};

}  // namespace hb::agent
