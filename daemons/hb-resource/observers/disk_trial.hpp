// DiskTrial: has an hb-selftest try one directory at intervals, and notices when it does not answer
// (H1). The test of the state directory writes only now and then; a volume is written every time.
// A device is only read (H9).
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/model/self_test.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-resource/groups/findings.hpp"

namespace hb::resource {

class DiskTrial {
  public:
    // `on_change` must not destroy the object. `kind` is kRead for the state directory.
    DiskTrial(runtime::EventLoop& loop, const TestPlan& plan, std::string directory, SelfTest kind,
              std::function<void()> on_change);

    [[nodiscard]] const Finding& finding() const { return finding_; }

  private:
    void on_time() noexcept;
    void begin();
    void exited(const runtime::ChildEnd& last);
    void read(std::string_view bytes);
    void end(Finding found);
    void tell(Finding found);

    const TestPlan& plan_;
    std::string directory_;
    SelfTest kind_;
    std::function<void()> on_change_;
    Finding finding_;
    std::optional<Duration> waited_;  // for the test that is under way
    unsigned tests_ = 0;
    runtime::Child process_;
    runtime::Timer timer_;
};

}  // namespace hb::resource
