// The status of a driver, which repeats what a database says, and the files of records and marks.
#include "common/base/assert.hpp"
#include "daemons/hb-resource/data/marks_file.hpp"
#include "daemons/lib/shared/data/data_file.hpp"
#include "daemons/lib/shared/data/driver.hpp"

int fuzz_data(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    if (const auto status = hb::resource::parse_driver_status(text))
        HB_ASSERT(status->data != hb::CopyState::kGood || hb::is_data_word(status->lineage));
    if (const auto work = hb::resource::parse_advance(text))
        HB_ASSERT(hb::is_data_word(work->phase) && work->percent().value_or(0) <= 100);
    const auto one = hb::resource::parse_driver_status(text.substr(0, size / 2))
                         .value_or(hb::resource::DriverStatus{})
                         .history;
    const auto other =
        hb::resource::parse_driver_status(text).value_or(hb::resource::DriverStatus{}).history;
    if (one && other)
        HB_ASSERT((hb::kinship(*one, *other) == hb::Kinship::kBehind) ==
                  (hb::kinship(*other, *one) == hb::Kinship::kAhead));
    if (const auto marks = hb::resource::parse_marks_text(text))
        HB_ASSERT(hb::resource::parse_marks_text(hb::resource::marks_text(*marks)) == *marks);
    const std::vector<std::string> nodes = {"node1", "node2", "node3"};
    if (const auto file = hb::master::parse_data_text(text, nodes)) {
        const auto written = hb::master::data_text(*file, nodes);
        HB_ASSERT(written && hb::master::parse_data_text(*written, nodes) == *file);
    }
    return 0;
}
