#include "tools/hactl/setup/certbot.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {
namespace {

constexpr const char* kCertbotFiles = "/etc/letsencrypt";
constexpr const char* kCertbotHook = "/etc/letsencrypt/renewal-hooks/deploy/ha-suite";

constexpr const char* kHookText =
    "#!/bin/sh\n"
    "# Written by hactl. It reloads the service, and copies the new certificate to the other "
    "nodes.\n"
    "systemctl --quiet is-active ha-suite || exit 0\n"
    "exec hactl apply --files {}\n";
// In doubt certbot runs, because a certificate that nobody renews is worse than a failed attempt.
constexpr const char* kRenewalDropIn =
    "# Written by hactl. Only the host with the floating address gets the authority's requests.\n"
    "[Service]\n"
    "ExecCondition=/bin/sh -c '! systemctl --quiet is-active ha-suite || \\\n"
    "  ! grep -qwF {0} {1}/haresources || ip -o address show to {0} | grep -q .'\n";

// certbot may be installed later, so Debian's unit stands in.
std::vector<std::string> renewal_units() {
    std::vector<std::string> units;
    for (const char* unit :
         {"certbot.service", "certbot-renew.service", "snap.certbot.renew.service"})
        if (config::find_unit(unit, {})) units.emplace_back(unit);
    if (units.empty()) units.emplace_back("certbot.service");
    return units;
}

bool has_certificates(const config::FilesLine& line) {
    return std::ranges::contains(line.paths, kCertbotFiles);
}

std::vector<CertbotFile> certbot_files(const config::Settings& settings, bool is_first_host) {
    std::vector<CertbotFile> files;
    for (const config::Group& group : settings.groups) {
        const auto address = std::ranges::find_if(group.resources, config::is_address);
        if (address == group.resources.end() ||
            std::ranges::none_of(config::files_of(settings, group), has_certificates))
            continue;
        for (const std::string& unit : renewal_units())
            files.push_back(
                {fmt::format("/etc/systemd/system/{}.d/ha-suite-owner.conf", unit),
                 fmt::format(kRenewalDropIn, config::address_of(*address)->address.to_string(),
                             kConfigDir)});
        // A hook that is there may be the admin's own.
        if (is_first_host && ::access(kCertbotHook, F_OK) != 0)
            files.push_back(
                {kCertbotHook, fmt::format(kHookText, shell_word(group.shown())), 0755});
    }
    std::erase_if(files,
                  [](const CertbotFile& file) { return text_of_file(file.path) == file.text; });
    return files;
}

}  // namespace

std::vector<CertbotFile> wanted_certbot_files(const Session& session,
                                              const config::Settings& settings,
                                              bool is_first_host) {
    if (!has_systemd() || session.config_dir != kConfigDir) return {};
    if (session.sets_up_certbot && std::ranges::none_of(settings.files, has_certificates))
        fmt::print(
            stderr,
            "Warning: --certbot has no effect, because no 'files' line in ha.cf has {}. When that "
            "directory exists, add it to the service's line, and repeat this option.\n",
            kCertbotFiles);
    std::vector<CertbotFile> files = certbot_files(settings, is_first_host);
    if (files.empty()) return files;
    std::string paths;
    for (const CertbotFile& file : files)
        paths += "\n  " + file.path;
    if (!session.sets_up_certbot &&
        !session.wants(
            "certbot should renew only on the host that has the address, and new "
            "certificates should reach the other host. hactl can write these files for that:" +
            paths)) {
        fmt::print(
            "To let certbot renew only on the owner and copy each new certificate, run this later "
            "on each host: "
            "hactl init --certbot --peer OTHER-HOST\n");
        files.clear();
    }
    return files;
}

void write_certbot_files(const std::vector<CertbotFile>& files) {
    for (const CertbotFile& file : files)
        if (const auto written = install_file(file.path, file.text, file.mode); written)
            fmt::print("{} has been written for certbot.\n", file.path);
        else
            fmt::print(stderr, "Warning: {}.\n", written.error().text);
    if (!files.empty()) runtime::run_program({"systemctl", "daemon-reload"});
}

}  // namespace hb::hactl
