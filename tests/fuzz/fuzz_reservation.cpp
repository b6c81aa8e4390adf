// The keys that the storage lists, and the way on which they reach hb-resource.
#include "common/base/assert.hpp"
#include "common/model/reservation.hpp"

int fuzz_reservation(const std::uint8_t* data, std::size_t size) {
    const hb::DiskAnswer answer{.state = {.keys = hb::keys_in({data, size})}};
    HB_ASSERT(answer.state.keys.size() * sizeof(std::uint64_t) <= size);
    HB_ASSERT(hb::parse_disk_answer(to_text(answer)) == answer);
    return 0;
}
