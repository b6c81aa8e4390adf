#include "tests/ha-lab/chaos/programs.hpp"

#include <cstring>
#include <sstream>

#include "tests/ha-lab/lab/lab.hpp"

namespace hb::chaos {

Programs::Programs(std::string directory) : directory_(std::move(directory)) {
    if (directory_.empty()) return;
    lab::Lab::check_programs(directory_);
    std::istringstream words(lab::run_command({directory_ + "/usr/bin/hactl", "--version"}).out);
    for (std::string word; words >> word;)
        version_ = word;
}

bool Programs::are_at_least(std::string_view version) const {
    return directory_.empty() || ::strverscmp(version_.c_str(), std::string(version).c_str()) >= 0;
}

}  // namespace hb::chaos
