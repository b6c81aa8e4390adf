#include "tools/ha-lab/lab/paths.hpp"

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

}  // namespace hb
