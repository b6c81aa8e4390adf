// WitnessAddress: where the witness has answered last, on disk. A node that starts alone needs the
// witness before it starts any group, and the name server may be one of these groups.
#pragma once

#include <optional>
#include <string>

#include "common/base/ip_address.hpp"
#include "common/base/result.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/background_writer.hpp"

namespace hb::master {

class WitnessAddress {
  public:
    // `program`: hb-master.
    WitnessAddress(runtime::EventLoop& loop, log::Logger& log, const std::string& program,
                   const std::string& state_dir);

    // None: no witness of that name has answered.
    [[nodiscard]] std::optional<IpAddress> of(const std::string& host) const;
    void remember(const std::string& host, const IpAddress& address);
    void check() noexcept { writer_.check(); }

  private:
    std::string text_;  // "HOST ADDRESS\n"
    runtime::BackgroundWriter writer_;
};

// For "hb-master --keep-witness-address", which does the writing.
[[nodiscard]] Result<void> write_witness_address(const std::string& state_dir,
                                                 const std::string& text);

}  // namespace hb::master
