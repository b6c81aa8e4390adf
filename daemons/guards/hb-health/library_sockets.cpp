#include "daemons/guards/hb-health/library_sockets.hpp"

namespace hb::health {

void LibrarySockets::watch(int socket, bool reads, bool writes) {
    using runtime::Interest;
    const auto on_ready = [this, socket](runtime::Readiness ready) noexcept {
        ready_(socket, ready);
    };
    runtime::FdEvent& event = events_.try_emplace(socket, loop_, on_ready).first->second;
    if (!reads && !writes) return event.cancel();
    event.watch(socket, !writes ? Interest::kRead : reads ? Interest::kBoth : Interest::kWrite);
}

}  // namespace hb::health
