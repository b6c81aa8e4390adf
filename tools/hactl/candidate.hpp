// Candidate: a file that is to replace one of the installed ones, as Ansible's `validate:` has it.
// It is read in a private directory beside links to the others.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.hpp"
#include "common/config/load.hpp"

namespace hb::hactl {

// Returns "ha.cf", "haresources" or "authkeys". Pure.
[[nodiscard]] std::string kind_of_file(std::string_view text);

// `as` may be empty. A file that is not installed yet is no error, so that they can come one by
// one. With `is_alone`, haresources counts as not installed.
[[nodiscard]] Result<config::Loaded> load_with_candidate(const std::string& config_dir,
                                                         const std::string& path, std::string as,
                                                         const std::string& node, bool is_alone);

}  // namespace hb::hactl
