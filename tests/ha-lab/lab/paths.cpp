#include "tests/ha-lab/lab/paths.hpp"

#include <filesystem>

namespace hb {
namespace {

std::string below(std::string directory, std::string_view relative) {
    if (!relative.empty()) directory.append("/").append(relative);
    return directory;
}

}  // namespace

std::string source_path(std::string_view relative) {
    return below(HB_SOURCE_ROOT, relative);
}

std::string build_path(std::string_view relative) {
    return below(HB_BUILD_ROOT, relative);
}

std::string built_daemon(const std::string& name) {
    std::string folder = "daemons/" + name;
    for (const char* place :
         {"daemons/guards", "daemons/reporters", "daemons/helpers", "daemons/agents"})
        if (std::filesystem::is_directory(source_path(below(place, name))))
            folder = below(place, name);
    return build_path(folder + "/" + name);
}

}  // namespace hb
