// Removes secrets from `health` and `notify` lines before they are shown. Any argument can be a
// password, and any part of a URL behind its host can be a token, so these appear in no page,
// metric or log line. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/config/command_words.hpp"

namespace hb::config {

// "/usr/lib/nagios/plugins/check_mysql ..."
[[nodiscard]] std::string shown_command(std::string_view command);
// "http://127.0.0.1/healthz?...". Any other text is returned as it is.
[[nodiscard]] std::string shown_url(std::string_view text);

// Takes a program's arguments out of what it prints: many repeat them in an error message.
class Redaction {
  public:
    Redaction() = default;
    Redaction(const std::vector<std::string>& arguments, const SecretTexts& secrets);
    [[nodiscard]] std::string operator()(std::string_view output) const;
    [[nodiscard]] bool hides_anything() const { return !parts_.empty(); }

  private:
    void add_parts_of(std::string_view argument);

    std::vector<std::string> parts_;  // the longest first
};

}  // namespace hb::config
