// The text of the file `data` in the state directory: this node's records of the in-sync sets, and
// its word about the witness. Nodes stand in it by name. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/ipc/data.hpp"

namespace hb::master {

// Fails if an entry names a rank that `nodes` lacks.
[[nodiscard]] Result<std::string> data_text(const ipc::DataFile& file,
                                            const std::vector<std::string>& nodes);
// An entry that names an unknown node is left out, so the node learns that record again (D10).
[[nodiscard]] Result<ipc::DataFile> parse_data_text(std::string_view text,
                                                    const std::vector<std::string>& nodes);

}  // namespace hb::master
