// Candidate: a file that is to replace one of the installed ones, as Ansible's `validate:` has it.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/config/checks/assess.hpp"

namespace hb::hactl {

// Returns "ha.cf", "haresources" or "authkeys". Pure.
[[nodiscard]] std::string kind_of_file(std::string_view text);

// `as` may be empty. A file that is not installed yet is no error, so that they can come one by
// one.
[[nodiscard]] Result<config::Loaded> assess_candidate(config::Inquiry inquiry,
                                                      const std::string& path, std::string as);

}  // namespace hb::hactl
