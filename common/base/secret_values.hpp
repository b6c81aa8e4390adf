// Finds the values of secret parameters, such as the X of "share::user=web,password=X", in any
// text. docs/reference/security.md lists the names. It goes by the form alone, so it also works for
// a resource that only a peer has, or that a reload has removed. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hb::log {

[[nodiscard]] bool is_secret_name(std::string_view name);
// The results are parts of `text`, in order.
[[nodiscard]] std::vector<std::string_view> secret_values(std::string_view text);
// "share::user=web,password=...". The result is never longer than the text.
[[nodiscard]] std::string without_secret_values(std::string_view text);

}  // namespace hb::log
