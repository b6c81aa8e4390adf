// The contents of the file `data-marks`. These functions are pure; a damaged text is refused whole.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/model/data_record.hpp"

namespace hb::resource {

// Data that has left haresources keeps its mark until the room is needed.
void put_mark(std::vector<DataMark>& marks, const DataMark& mark);

[[nodiscard]] std::string marks_text(const std::vector<DataMark>& marks);
[[nodiscard]] Result<std::vector<DataMark>> parse_marks_text(std::string_view text);

}  // namespace hb::resource
