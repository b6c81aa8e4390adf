// ShownNames: takes the values of secret parameters out of what the control socket sends. A group
// is named by its first resource, which may have such a value. Nodes and state files keep that
// name, and tools know the group by a name without the value. Pure.
#pragma once

#include <map>
#include <ranges>
#include <string>
#include <type_traits>
#include <utility>

#include "common/base/fields.hpp"
#include "common/config/settings.hpp"
#include "common/model/condition.hpp"

namespace hb::config {

class ShownNames {
  public:
    explicit ShownNames(const Settings& settings);

    // Takes any text. Groups that differ only in a secret get "::1", "::2" and so on.
    [[nodiscard]] std::string shown(const std::string& text) const;
    // A name that is not one of shown() is returned as it is.
    [[nodiscard]] GroupName real(const GroupName& name) const;

    // Goes through all texts of a message, so that a new member cannot be forgotten.
    template <typename T>
    void hide_in(T& value) const {
        if constexpr (std::is_same_v<T, std::string>) {
            if (value.contains('=')) value = shown(value);
        } else if constexpr (std::is_same_v<T, Conditions>) {
            for (Condition condition : std::exchange(value, {})) {
                hide_in(condition.detail);
                value.add(std::move(condition));
            }
        } else if constexpr (HasFields<T>) {
            each_field(&value, value, [this](auto& member, auto&&...) { this->hide_in(member); });
        } else if constexpr (requires { value.has_value(); }) {
            if (value.has_value()) hide_in(*value);
        } else if constexpr (requires { value.second; }) {
            hide_in(value.second);
        } else if constexpr (std::ranges::range<T>) {
            for (auto&& element : value)
                hide_in(element);
        }
    }

  private:
    std::map<GroupName, GroupName> shown_;  // only of the groups whose names have a secret
};

}  // namespace hb::config
