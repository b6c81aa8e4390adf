// ClientRoutes: notices that this host has lost a default route that it had (H6). A cluster that
// never had one needs none. All sets of families are made of family_bit().
#pragma once

#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class ClientRoutes {
  public:
    ClientRoutes(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {}

    void routes_are(const DefaultRoutes& routes, MonoTime now);
    void judge(MonoTime now);
    // An admin says that the lost routes are not needed. Returns whether there were any.
    bool forget(bool dry_run);

    [[nodiscard]] std::uint32_t lost() const { return had_ & ~present_; }
    [[nodiscard]] bool lacks_route(const Group& g) const;
    [[nodiscard]] MonoTime next_deadline() const { return counts_at_; }

  private:
    void remember(std::uint32_t families);

    const Situation& known_;
    Outbox& outbox_;
    std::uint32_t present_ = ~0U;  // nothing is missed before the kernel has been asked
    std::uint32_t had_ = 0;
    std::uint32_t lacking_ = 0;
    MonoTime counts_at_ = kNever;  // the newest loss
    bool is_changing_ = false;     // a group is starting or stopping here
    MonoTime changing_until_ = kNever;
};

}  // namespace hb::resource
