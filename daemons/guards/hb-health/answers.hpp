// Judges what a web server or a Nagios plugin has answered. Pure; any bytes may come.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/config/settings.hpp"

namespace hb::health {

// Looks for a word in a body that arrives in pieces, and keeps less than the word's length of it.
class WordSearch {
  public:
    explicit WordSearch(std::string word) : word_(std::move(word)), is_found_(word_.empty()) {}
    void take(std::string_view piece);
    [[nodiscard]] bool is_found() const { return is_found_; }
    [[nodiscard]] const std::string& word() const { return word_; }

  private:
    std::string word_;
    bool is_found_;
    std::string tail_;
};

// `accepted`: empty for the default, 200 to 399.
[[nodiscard]] bool is_accepted(long status, const std::vector<config::StatusRange>& accepted);

// The text in the first line of a plugin's output, without the performance data.
[[nodiscard]] std::string_view plugin_text(std::string_view line);

}  // namespace hb::health
