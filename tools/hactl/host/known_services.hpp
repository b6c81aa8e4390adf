// The services whose `files` line hactl can write by itself: nginx, HAProxy, Apache and a
// replicated PostgreSQL. These functions look at this host's file system, and change nothing.
#pragma once

#include <string>
#include <vector>

#include "common/config/diagnostic.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

struct ServicePlaces {
    config::AgentDirectories agents;
    std::string etc = "/etc";
};

// Whether that unit or init script is one of the web servers above.
[[nodiscard]] bool is_known_service(const std::string& name);

// Returns the lines that ha.cf lacks. Each has the position of the resource or health check that
// names its service, and can be added to the configuration without an error.
[[nodiscard]] std::vector<config::FilesLine> missing_files_lines(const config::Settings& settings,
                                                                 const ServicePlaces& places);

// Returns why the suite would not use these files on this host, with the remedy, or the empty text.
[[nodiscard]] std::string why_files_are_refused(const config::FilesLine& line);

// For `hactl check`. They add only notes.
void suggest_files_lines(const config::Settings& settings, const ServicePlaces& places,
                         config::Diagnostics& to);
void name_absent_paths(const config::Settings& settings, config::Diagnostics& to);

struct FirstFilesLines {
    std::string ha_cf;  // to append to that file
    std::string said;   // to the admin
};
// For `hactl init`. A line that would not work is commented out.
[[nodiscard]] FirstFilesLines first_files_lines(const config::Settings& settings,
                                                const ServicePlaces& places);

}  // namespace hb::hactl
