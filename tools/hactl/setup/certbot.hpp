// The offer of `hactl init` and `hactl join` to let certbot renew only on the group's owner, and to
// copy each new certificate. What it writes has no effect on a host whose suite does not run.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

struct CertbotFile {
    std::string path;
    std::string text;
    mode_t mode = 0644;
};

// Asks the admin if a `files` line has certbot's directory, and this host lacks such files. The
// hook travels with that directory, so only the first host writes it.
[[nodiscard]] std::vector<CertbotFile> wanted_certbot_files(const Session& session,
                                                            const config::Settings& settings,
                                                            bool is_first_host);
// A failure is only a warning.
void write_certbot_files(const std::vector<CertbotFile>& files);

}  // namespace hb::hactl
