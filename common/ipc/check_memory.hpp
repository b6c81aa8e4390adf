// The state of a health check that outlives hb-health. hb-master keeps it and gives it to the next
// hb-health, so that a reload or a crash changes no counter and no verdict.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"

namespace hb::ipc {

struct CheckMemory {
    std::uint64_t line = 0;      // fingerprint of the whole line
    std::uint64_t question = 0;  // fingerprint of the line without its times, counts and names
    bool answered = false;       // it has a verdict
    bool fails = false;
    std::uint32_t against = 0;     // results in a row that contradict the verdict
    MonoTime counted_at = kNever;  // the beginning of the newest of those checks
    std::uint32_t not_made = 0;    // times in a row, counted up to `fall`
    bool is_awaited = false;       // the log has said that it fails within its delay
    MonoTime since = kNever;       // the time of the verdict
    Duration took{};
    std::string problem;  // of the newest failure
    std::string said;
    std::string stale;
    // An hb-health began then, and neither it nor a successor has had a result.
    MonoTime waits_since = kNever;
    // These three are for `on=owner`.
    bool idle = false;
    MonoTime run = kNever;         // as in GroupRun
    MonoTime delay_from = kNever;  // the end of the group's start
    bool is_timeout = false;       // the newest failure is that a server took no connection
    std::uint32_t full = 0;        // results that found the server full, counted up to `fall`
    std::uint32_t with_room = 0;   // passes in a row since then
    HB_FIELDS(CheckMemory, HB_F(line), HB_F(question), HB_F(answered), HB_F(fails), HB_F(against),
              HB_F(counted_at, OrNever{}), HB_F(not_made), HB_F(is_awaited), HB_F(since, OrNever{}),
              HB_F(took), HB_F(problem), HB_F(said), HB_F(stale), HB_F(waits_since, OrNever{}),
              HB_F(idle), HB_F(run, OrNever{}), HB_F(delay_from, OrNever{}), HB_F(is_timeout),
              HB_F(full), HB_F(with_room))
};

}  // namespace hb::ipc
