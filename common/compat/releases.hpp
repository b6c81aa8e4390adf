// What the earlier releases cannot do, so that hactl and the status can refuse or warn in time. A
// node whose version is not known is taken for a current one.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "common/model/release.hpp"

namespace hb {

[[nodiscard]] inline bool is_older(const Release& release, const std::string& version) {
    return ::strverscmp(release.version.c_str(), version.c_str()) < 0;
}

[[nodiscard]] inline bool is_same_release(const Release& one, const Release& other) {
    return one.version == other.version;
}

// A version as the witness tells it: 1.2.3 is 1002003. What follows the three numbers is ignored.
[[nodiscard]] constexpr std::uint32_t release_number(std::string_view version) {
    std::uint32_t number = 0;
    for (int part = 0; part < 3; ++part) {
        std::uint32_t value = 0;
        for (; !version.empty() && version.front() >= '0' && version.front() <= '9';
             version.remove_prefix(1))
            value = 10 * value + static_cast<std::uint32_t>(version.front() - '0');
        number = 1000 * number + value;
        if (version.starts_with('.')) version.remove_prefix(1);
    }
    return number;
}

// Whether a witness that tells this number is older than the node that has heard it. Up to 0.3.0,
// a witness tells nothing, and a node passes nothing on.
[[nodiscard]] inline bool is_witness_older(std::uint32_t told, const Release& node) {
    return !is_older(node, "0.4.0") && told < release_number(node.version);
}

// Whether another node can send this one new files or keys, and restart it.
[[nodiscard]] inline bool follows_changes(const Release& release) {
    return release.version != kUntoldVersion;
}

// Whether a restart for such a change ends an admin's standby and maintenance.
[[nodiscard]] inline bool forgets_orders_in_change(const Release& release) {
    return release.version == "0.2.0";
}

// Whether an on=owner check that has never passed restarts the service.
[[nodiscard]] inline bool obeys_untried_checks(const Release& release) {
    return release.version == "0.2.0";
}

// Whether the daemons note since when a group in maintenance has been out of sight.
[[nodiscard]] inline bool times_maintenance(const Release& release) {
    return release.version.empty() || !is_older(release, "0.4.0");
}

// Whether a change restarts what stands to the right of a new file system, and stops an OCF
// resource under its old name.
[[nodiscard]] inline bool restarts_for_changes(const Release& release) {
    return release.version.empty() || !is_older(release, "0.5.0");
}

// Whether another node can ask this one to enable and start the units that run on all hosts.
[[nodiscard]] inline bool prepares_units(const Release& release) {
    return release.version.empty() || !is_older(release, "0.5.0");
}

// Whether a shared disk waits for a proof, and both spellings of a DRBD resource are the same.
[[nodiscard]] inline bool waits_for_proof(const Release& release) {
    return release.version.empty() || !is_older(release, "0.6.0");
}

// The earlier releases refuse a `files` line in ha.cf.
[[nodiscard]] inline bool keeps_group_files(const Release& release) {
    return release.version != kUntoldVersion && release.version != "0.2.0";
}

}  // namespace hb
