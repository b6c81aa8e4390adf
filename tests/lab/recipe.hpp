// The files that the recipes in docs/ tell people to write.
#pragma once

#include <string>
#include <vector>

namespace hb::lab {

// The lines of the block that begins with `first`, in the recipe of that title in docs/`page`.
// Throws LabError.
[[nodiscard]] std::vector<std::string> recipe(const std::string& title, const std::string& first,
                                              const std::string& page = "recipes.md");

}  // namespace hb::lab
