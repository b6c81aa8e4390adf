// What IPsrcaddr remembers of the routes that it changes: a file in /run for each resource, written
// before the first change and removed when all is as it was. A line for each route: its message in
// hexadecimal digits, behind "left " what a stop could not add again.
#pragma once

#include "common/base/result.hpp"
#include "common/net/kernel_table.hpp"
#include "daemons/agents/hb-agent/agent.hpp"
#include "daemons/agents/hb-agent/source_core.hpp"

namespace hb::agent {

inline constexpr std::string_view kSourceAgent = "IPsrcaddr";

class SourceMemory {
  public:
    SourceMemory(const Call& call, const KernelTable& kernel);

    // Lines that are none are left out.
    [[nodiscard]] SourceMemo read() const;
    [[nodiscard]] SourceRoutes of_others() const;                    // what they have changed
    [[nodiscard]] Result<void> write(const SourceMemo& memo) const;  // nothing: no file

  private:
    [[nodiscard]] SourceMemo read_file(const std::string& path) const;

    const KernelTable& kernel_;
    std::string path_;
};

}  // namespace hb::agent
