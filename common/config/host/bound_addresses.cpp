#include "common/config/host/bound_addresses.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "common/config/files_lines.hpp"
#include "common/config/lexer.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::config {
namespace {

std::string contents_or_nothing(const std::string& path) {
    return runtime::read_state_file(path).value_or(std::nullopt).value_or("");
}

const char* sysctl_family(const IpAddress& address) {
    return address.is_v4() ? "ipv4" : "ipv6";
}

}  // namespace

std::string file_that_binds(const KnownProgram& server, const std::string& directory,
                            const IpAddress& address, const FilesLine& line) {
    const FilesLine narrow = without_leftovers(line);
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator at(directory, error), end;
         !error && at != end; at.increment(error)) {
        std::string path = at->path();
        std::error_code dangling;
        // Debian's servers read sites-available only through the links in sites-enabled.
        if (path.ends_with("-available") || is_excepted(narrow, path))
            at.disable_recursion_pending();
        else if (path.ends_with(server.ending) && at->is_regular_file(dangling) &&
                 binds_address(contents_or_nothing(path), address))
            return path;
    }
    return {};
}

bool allows_absent_address(const IpAddress& address) {
    return contents_or_nothing(
               fmt::format("/proc/sys/net/{}/ip_nonlocal_bind", sysctl_family(address)))
        .starts_with('1');
}

std::string why_it_cannot_start(const KnownProgram& server, const std::string& file,
                                const IpAddress& address) {
    return fmt::format(
        "{} has to start without {}, but binds it{}. Listen on all addresses, or set the sysctl "
        "net.{}.ip_nonlocal_bind=1 on each host",
        server.name, address.to_string(), file.empty() ? "" : " in " + printable(file),
        sysctl_family(address));
}

}  // namespace hb::config
