#include "daemons/hb-drbd/verdict_file.hpp"

#include <sys/stat.h>

#include <cstdio>
#include <fstream>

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
    const std::string draft = kVerdictDirectory + ("." + resource);
    const std::string path = kVerdictDirectory + resource;
    std::ofstream file(draft);
    file << to_string(verdict) << '\n';
    file.close();
    if (!file || std::rename(draft.c_str(), path.c_str()) != 0) return errno_failure(path);
    return {};
}

}  // namespace hb::drbd
