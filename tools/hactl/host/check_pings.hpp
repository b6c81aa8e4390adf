// Whether the ping nodes answer this host now. Warnings all: one may be down, or come later. Who
// may open no ICMP socket learns nothing.
#pragma once

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

void check_pings(const config::Settings& settings, config::Diagnostics& diagnostics);

// Returns one of the addresses that answer a ping, if any does.
[[nodiscard]] std::optional<std::string> first_to_answer(const std::vector<std::string>& addresses);

}  // namespace hb::hactl
