// What the smaller commands print with --json: one object, with its line end. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/config/directives.hpp"
#include "tools/hactl/diagnose/net_report.hpp"
#include "tools/hactl/diagnose/notify.hpp"

namespace hb::hactl {

struct TestedCheck {
    std::string check;
    std::size_t line = 0;     // of ha.cf
    const char* result = "";  // "passed", "failed", "not-run" or "skipped"
    std::string problem = {};
    double took_ms = 0;
};

[[nodiscard]] std::string health_test_json(bool ok, const std::vector<TestedCheck>& checks);
[[nodiscard]] std::string notify_test_json(const std::vector<TestMessage>& messages);
[[nodiscard]] std::string net_json(const NetFacts& facts, const NetReport& found);
[[nodiscard]] std::string directives_json(std::span<const config::Directive> directives);
[[nodiscard]] std::string log_level_json(unsigned level, bool dry_run);
[[nodiscard]] std::string bgp_lines_json(const std::string& daemon,
                                         const std::vector<IpAddress>& addresses,
                                         const std::string& lines);
[[nodiscard]] std::string node_change_json(const std::string& error, bool has_changed, bool dry_run,
                                           const std::optional<ClusterStatus>& after);

}  // namespace hb::hactl
