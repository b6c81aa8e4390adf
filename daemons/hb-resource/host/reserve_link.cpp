#include "daemons/hb-resource/host/reserve_link.hpp"

#include <fmt/format.h>

#include <csignal>
#include <utility>

namespace hb::resource {

void ReserveLink::order(const OrderDisk& m) {
    helpers_.try_emplace(m.paths.front(), loop_, sink_).first->second.order(m);
}

ReserveLink::Helper::Helper(runtime::EventLoop& loop, const Sink& sink)
    : sink_(sink),
      process_(loop,
               {.on_end =
                    [this](const runtime::ChildEnd& end) {
                        answer({DiskResult::kFailed, "hb-reserve has ended: " + end.why()});
                    },
                .on_message = [this](std::string_view text) { answer(parse_disk_answer(text)); }}),
      idle_(loop, [this]() noexcept { process_.stop(); }) {}

// The paths go with each order, because a reload can change them.
void ReserveLink::Helper::order(const OrderDisk& m) {
    idle_.disarm();
    paths_ = m.paths;
    if (!process_.runs())
        process_.start({.argv = {"hb-reserve", paths_.front()},
                        .program = runtime::kOwnProgram,
                        .death_signal = SIGKILL});
    is_asked_ = true;
    process_.send(fmt::format("{}\n{}\n{}\n{}", static_cast<int>(m.order.command), m.order.key,
                              m.order.victim, fmt::join(paths_, "\n")));
}

void ReserveLink::Helper::answer(const DiskAnswer& answer) {
    constexpr Duration kIdleTime = 3s;
    if (!std::exchange(is_asked_, false)) return;
    idle_.arm(runtime::now() + kIdleTime);
    sink_(DiskAnswered{paths_.front(), answer});
}

}  // namespace hb::resource
