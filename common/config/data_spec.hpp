// The resource `Replicated::DRIVER::INSTANCE[::OPTION=VALUE]...` of haresources, as a value
// (docs/guide/replication.md).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/diagnostic.hpp"
#include "common/config/drivers/driver_row.hpp"
#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/data_record.hpp"
#include "common/model/node_set.hpp"

namespace hb::config {

inline constexpr std::string_view kReplicatedType = "Replicated";
inline constexpr std::string_view kDrbdDriver = "drbd";

struct DataSpec {
    DataName name;
    std::string driver;
    std::string instance;
    NodeSet nodes;              // that have a copy
    bool needs_two = false;     // copies=2: a primary never acknowledges alone
    bool is_risky = false;      // failover=risky: the gate's evidence is enough for a takeover
    bool accepts_risk = false;  // by such a line, also where a proof makes it needless
    Duration patience = 5s;     // for a replica that confirms nothing
    std::string link;  // the interface for replication; empty: that of the first heartbeats
    std::map<std::string, std::string> options;  // the driver's own
    GroupName group;                             // empty unless it comes from data_specs()
    CallTimes times;                             // the same
    [[nodiscard]] const DriverRow& row() const { return driver_row(driver); }
    [[nodiscard]] bool is_mirror() const { return row().is_mirror; }
    bool operator==(const DataSpec&) const = default;
};

[[nodiscard]] inline bool is_replicated(const Resource& resource) {
    return resource.type == kReplicatedType || resource.is_drbd;
}
// The password comes from the signing key, which therefore has to be a secret.
[[nodiscard]] bool needs_data_password(const Settings& settings);

// The options are no part of Resource::word, so that a changed option leaves the resource and its
// group the same. Both functions return the word of any other resource as it is.
[[nodiscard]] std::string_view without_data_options(std::string_view word);
[[nodiscard]] std::string with_data_options(const Resource& resource);
// The word by which two lines have the same resource: Replicated::drbd::r0 for drbddisk::r0.
[[nodiscard]] std::string plain_word(const Resource& resource);

// The error names every option that is wrong.
[[nodiscard]] Result<DataSpec> parse_data_spec(const Resource& resource, const Settings& settings);
// Returns those that are right, in the order of haresources.
[[nodiscard]] std::vector<DataSpec> data_specs(const Settings& settings);

[[nodiscard]] DataFailover failover_of(const DataSpec& spec, const Settings& settings, NodeId self);
// Says that a failover would wait for an admin, and the ways out; empty if it would not.
[[nodiscard]] std::string why_replica_waits(const DataSpec& spec, const Settings& settings);

// Finds what is wrong with these resources, and warns where only an admin can replace a primary.
void check_data_specs(const Settings& settings, Diagnostics& diagnostics);

}  // namespace hb::config
