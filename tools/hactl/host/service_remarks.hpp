// What `hactl init` and `hactl check` say about how each service is checked. It adds what only this
// host knows to common/config/coverage.hpp. No connection is made to a service.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/config/coverage.hpp"

namespace hb::hactl {

struct ServiceRemark {
    std::string group;
    config::Service service;
    config::Coverage coverage;
    std::string line = {};  // of ha.cf, which would notice a hang; empty: none is needed or known
    std::string request = {};  // likewise, which would notice a web server's errors

    [[nodiscard]] std::string text() const;  // with its line ends
};

enum class UnitPorts : std::uint8_t {
    kTried,      // by `hactl init`, so one that ha.cf lacks has not passed
    kSuggested,  // a running unit without a check gets the line for its port
    kUnknown     // the files are for another host
};

[[nodiscard]] std::vector<ServiceRemark> service_remarks(const config::Settings& settings,
                                                         const std::string& config_dir,
                                                         UnitPorts ports);

}  // namespace hb::hactl
