// The Disk of file_store.hpp on the file systems of this host. It has no state.
#pragma once

#include "daemons/hb-master/change/file_store.hpp"

namespace hb::master {

[[nodiscard]] Disk& host_disk();

}  // namespace hb::master
