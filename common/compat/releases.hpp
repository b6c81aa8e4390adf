// What the earlier releases cannot do, so that hactl and the status can refuse or warn in time. A
// node whose version is not known is taken for a current one.
#pragma once

#include <cstring>
#include <string>

#include "common/model/release.hpp"

namespace hb {

[[nodiscard]] inline bool is_older(const Release& release, const std::string& version) {
    return ::strverscmp(release.version.c_str(), version.c_str()) < 0;
}

[[nodiscard]] inline bool is_same_release(const Release& one, const Release& other) {
    return one.version == other.version;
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

// The earlier releases refuse a `files` line in ha.cf.
[[nodiscard]] inline bool keeps_group_files(const Release& release) {
    return release.version != kUntoldVersion && release.version != "0.2.0";
}

}  // namespace hb
