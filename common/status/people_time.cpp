// The cores need this function too, and link nothing else of incident.hpp.
#include <fmt/format.h>

#include "common/status/incident.hpp"

namespace hb {

std::string people_time(Duration d) {
    using namespace std::chrono;
    if (d < 1s) return fmt::format("{} ms", duration_cast<milliseconds>(d).count());
    if (d < 2min) return fmt::format("{} s", duration_cast<seconds>(d).count());
    if (d < 2h) return fmt::format("{} min", duration_cast<minutes>(d).count());
    if (d < 48h) return fmt::format("{} h", duration_cast<hours>(d).count());
    return fmt::format("{} days", duration_cast<days>(d).count());
}

}  // namespace hb
