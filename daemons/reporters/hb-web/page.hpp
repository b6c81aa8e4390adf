// The status page, and the answer to a load balancer. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/model/cluster_status.hpp"
#include "daemons/reporters/hb-web/incidents.hpp"

namespace hb::web {

// One file, readable without a script; with it, it renews itself. `said_ms`: when that was the
// status.
[[nodiscard]] std::string page(const ClusterStatus& status, std::int64_t said_ms,
                               const Incidents& incidents, std::int64_t now_ms);

// What the page has between <style> and </style>, and between <script> and </script>.
[[nodiscard]] std::string_view page_style();
[[nodiscard]] std::string_view page_script();

struct HealthAnswer {
    int code = 503;  // 200: yes; 404: there is no such group
    std::string text;
};
// `group` empty: does this node take part? Else: does the group run here, for clients?
[[nodiscard]] HealthAnswer health(const ClusterStatus& status, std::string_view group);

}  // namespace hb::web
