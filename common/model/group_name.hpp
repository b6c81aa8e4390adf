// By which names people know a group: its label, its first resource, or the address in that.
#pragma once

#include <string_view>

namespace hb {

// "10.0.0.5" of "10.0.0.5/24/eth0", "IPaddr2::10.0.0.5/24" and "IPv6addr::2001:db8::5/64".
[[nodiscard]] constexpr std::string_view address_in(std::string_view name) {
    if (const std::size_t mark = name.find("::");
        mark != std::string_view::npos && name.substr(0, mark).starts_with("IP"))
        name.remove_prefix(mark + 2);
    return name.substr(0, name.find('/'));
}

[[nodiscard]] constexpr bool is_called(std::string_view text, std::string_view name,
                                       std::string_view label) {
    return !text.empty() && (label == text || name == text || address_in(name) == text);
}

}  // namespace hb
