#include "daemons/agents/hb-drbd/verdict_file.hpp"

#include <sys/stat.h>

#include <fstream>

#include "common/runtime/state_file.hpp"

namespace hb::drbd {
namespace {

// DRBD starts the handler, which therefore cannot be told the suite's run directory. systemd would
// also remove that directory while the suite is restarted.
const char* const kVerdictDirectory = "/run/ha-suite-drbd/";

}  // namespace

std::optional<PeerVerdict> read_verdict(const std::string& resource) {
    std::string word;
    std::getline(std::ifstream(kVerdictDirectory + resource), word);
    return mirror_value<PeerVerdict>(word);
}

Result<void> write_verdict(const std::string& resource, PeerVerdict verdict) {
    if (::mkdir(kVerdictDirectory, 0700) != 0 && errno != EEXIST)
        return errno_failure(kVerdictDirectory);
    return runtime::replace_state_file(kVerdictDirectory + resource,
                                       std::string(to_string(verdict)) + '\n');
}

}  // namespace hb::drbd
