// The Disk of file_store.hpp on the file systems of this host. It has no state.
#pragma once

#include "daemons/hb-master/file_store.hpp"

namespace hb::master {

[[nodiscard]] Disk& host_disk();

}  // namespace hb::master
