// The report of an import. A note says that something has another form here; a warning says that it
// is left out or acts differently. Each text is printed once, with all lines that it is about.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/config/diagnostic.hpp"

namespace hb::keepalived {

class Remarks {
  public:
    void add(Severity severity, const config::Position& at, std::string text);
    void note(const config::Position& at, std::string text) {
        add(Severity::kNote, at, std::move(text));
    }
    void warning(const config::Position& at, std::string text) {
        add(Severity::kWarning, at, std::move(text));
    }
    void error(const config::Position& at, std::string text) {
        add(Severity::kError, at, std::move(text));
    }

    [[nodiscard]] bool has_errors() const;
    [[nodiscard]] config::Diagnostics all() const;

  private:
    struct Remark {
        Severity severity = Severity::kNote;
        config::Position at;
        std::string text;
        std::map<std::string, std::set<unsigned>> further_lines;  // by file
    };
    std::vector<Remark> remarks_;
    std::map<std::string, std::size_t> index_;  // by text
};

}  // namespace hb::keepalived
