// ClientOutput: what the program of a `respawn` line prints, on its way to the journal. The lines
// get the program's own name, so that `journalctl -t NAME` finds them. They stay out of the log
// files of ha.cf. A flood is counted and dropped, so that it displaces nothing that the suite says.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/log/line_rate.hpp"
#include "common/log/logger.hpp"
#include "common/log/rate_limiter.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::master {

class ClientOutput {
  public:
    ClientOutput(const std::string& program, log::Target target)
        : log_(std::make_unique<log::Logger>(log::LoggerSettings{
              .daemon = program.substr(program.rfind('/') + 1), .host = {}, .target = target})) {}

    void operator()(std::string_view line) noexcept {
        if (const auto more = rate_.allow(runtime::now()))
            log_->log(Level::kInfo, "client-output",
                      std::string(line) + log::more_suffix(*more, kWindow));
    }

  private:
    static constexpr Duration kWindow = 10s;

    std::unique_ptr<log::Logger> log_;
    log::LineRate rate_{200, kWindow};
};

}  // namespace hb::master
