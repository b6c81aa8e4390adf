// What other users of the host may read of the configuration. They get the file `here` for `hactl
// here`, and lose the files that have a secret. This waits for the disk.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

// Makes `here` follow haresources. The first time on a host, it then closes the files with a secret
// and the suite's copies of them, and returns a sentence about each. After that, a file is closed
// whenever the suite writes it.
[[nodiscard]] Result<std::vector<std::string>> publish_groups(const Options& options);

}  // namespace hb::master
