// DriverRow: all that the suite knows about a driver of replicated data beyond the contract in
// docs/interfaces/drivers.md. A built-in driver has a row in this folder, and its program in
// daemons/hb-NAME. What looks at this host is in common/config/host/installed_data.hpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace hb::config {

struct DataSpec;
struct FilesLine;

// A script has the default of every member. Each function may be null.
struct DriverRow {
    std::string_view name = {};
    // The kernel replicates the data, and the suite only decides who may go on alone.
    bool is_mirror = false;
    bool needs_strong_key = false;  // its password opens the data to the network
    bool has_monitor = false;       // its action `monitor` answers one status after the other
    std::string_view product = {};  // for people
    std::string_view service = {};  // of the distribution, which must not be in the group

    Result<void> (*check_instance)(const std::string& instance) = nullptr;
    Result<void> (*check_option)(const std::string& key, const std::string& value) = nullptr;
    // Returns the same text for two instances that mean the same data.
    std::string (*identity)(const std::string& instance) = nullptr;
    // The unit by which the distribution runs the instance.
    std::string (*unit)(const std::string& instance) = nullptr;
    // The paths of the instance's settings and access rules, for a `files` line
    // (docs/guide/files.md), and the options that such a line has without saying so.
    std::vector<std::string> (*files)(const std::string& instance) = nullptr;
    void (*complete_files_line)(const DataSpec& spec, const std::string& program,
                                FilesLine& line) = nullptr;
    // The driver adds lines to those files, and to files elsewhere whose names match this pattern.
    std::string_view moved_files = {};

    [[nodiscard]] bool is_built_in() const { return !name.empty(); }
};

extern const DriverRow kPostgresqlRow;
extern const DriverRow kDrbdRow;
inline constexpr const DriverRow* kBuiltInDrivers[] = {&kPostgresqlRow, &kDrbdRow};

[[nodiscard]] inline const DriverRow& driver_row(std::string_view name) {
    static constexpr DriverRow kScript;
    for (const DriverRow* const row : kBuiltInDrivers)
        if (row->name == name) return *row;
    return kScript;
}

}  // namespace hb::config
