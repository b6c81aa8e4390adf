// ReserveLink: passes the orders for each shared disk to an hb-reserve, and its answers back (G19).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/runtime/child.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

class ReserveLink {
  public:
    ReserveLink(runtime::EventLoop& loop, Sink sink) : loop_(loop), sink_(std::move(sink)) {}

    // Nothing is answered inside this call.
    void order(const OrderDisk& m);

  private:
    class Helper {
      public:
        Helper(runtime::EventLoop& loop, const Sink& sink);
        void order(const OrderDisk& m);

      private:
        void answer(const DiskAnswer& answer);

        const Sink& sink_;
        std::vector<std::string> paths_;
        bool is_asked_ = false;
        runtime::Child process_;
        runtime::Timer idle_;
    };

    runtime::EventLoop& loop_;
    Sink sink_;
    std::map<std::string, Helper> helpers_;  // by the first path
};

}  // namespace hb::resource
