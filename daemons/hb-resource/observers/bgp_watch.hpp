// BgpWatch: keeps an hb-bgp running while haresources has routed addresses, and passes on what it
// learns from the routing daemon. The death of hb-bgp changes nothing, because its successor asks
// again. Only a long silence counts as the loss of all sessions.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/routing.hpp"
#include "common/runtime/child.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

class BgpWatch {
  public:
    BgpWatch(runtime::EventLoop& loop, Sink sink);

    void configure(const config::Settings& settings);

  private:
    void start_in(Duration pause);
    void ended(const runtime::ChildEnd& end);
    void read(std::string_view bytes);
    void check_silence() noexcept;
    void tell(const BgpState& state);

    Sink sink_;
    std::vector<std::string> argv_;  // empty while there is no routed address
    std::optional<BgpState> told_;
    std::string complaint_;  // the last sign of why hb-bgp does not work
    unsigned silent_seconds_ = 0;
    runtime::Child child_;
    runtime::Timer silence_;
};

}  // namespace hb::resource
