#include "daemons/agents/hb-postgresql/stamp.hpp"

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

constexpr const char* kStampFile = "ha-suite.stamp";

// The file always has one size, because pg_rewind and backup programs list it before they read it.
void write_stamp(const Instance& instance, const Stamp& stamp) {
    Settings lines{{"copy", std::to_string(stamp.copy)}};
    if (stamp.acknowledged) lines["acknowledged"] = to_string(*stamp.acknowledged);
    write_text(instance.data / kStampFile, fmt::format("{:<255}\n", settings_text(lines)));
}

}  // namespace

Stamp read_stamp(const Instance& instance) {
    const auto lines = read_record(instance.data / kStampFile);
    return {whole_number<std::uint64_t>(value_of(lines, "copy")).value_or(0),
            parse_data_position(value_of(lines, "acknowledged"))};
}

void restamp(const Instance& instance, std::uint64_t expected, Stamp stamp) {
    if (instance.data_state() != Data::kGood)
        fail("the database in {} is missing or incomplete", instance.data.string());
    const auto old = read_stamp(instance);
    if (old.copy != expected && old.copy != stamp.copy)
        fail("the data in {} has been exchanged: it is copy {}, not copy {}",
             instance.data.string(), old.copy, expected);
    if (!stamp.acknowledged) stamp.acknowledged = old.acknowledged;
    write_stamp(instance, stamp);
}

void clear_copy_number(const Instance& instance) {
    write_stamp(instance, {.acknowledged = read_stamp(instance).acknowledged});
}

}  // namespace hb::postgresql
