// The scripts, processes, files and interfaces that keepalived tracks, as health checks. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/keepalived/router.hpp"
#include "tools/keepalived/scripts.hpp"

namespace hb::keepalived {

class Tracking {
  public:
    Tracking(const Block& top, Scripts& scripts, const Site& site, Ledger& ledger);

    // `places` are the instances and the sync group of one line, `links` the interfaces that it
    // follows besides those of track_interface, and `resources` its addresses.
    [[nodiscard]] std::vector<Check> checks_of(const Block& places,
                                               const std::vector<Placed>& links,
                                               const std::vector<Resource>& resources);
    void report_unused();

  private:
    enum class Kind : std::uint8_t { kScript, kProcess, kFile };
    struct Weight {
        double value = 0;
        bool is_reversed = false;
    };
    struct Definition {
        const Statement* conf = nullptr;
        std::optional<Check> check = {};  // once it is used; of a file, the text is its path
        Weight weight = {};
    };

    void add_tracked(Kind kind, const Statement& entry, const Statement& place, const Block& places,
                     std::vector<Check>& checks);
    [[nodiscard]] Weight weight_in(const Statement& statement, std::size_t index, Weight weight);
    [[nodiscard]] Check script_check(const Statement& conf);
    [[nodiscard]] Check process_check(const Statement& conf);
    [[nodiscard]] Check file_check(const std::string& path, const Statement& entry, Weight weight);
    [[nodiscard]] Check usable(Check check, const std::string& name, bool is_reversed);
    void look_into(const std::string& command, const config::Position& at);

    Scripts& scripts_;
    const Site& site_;
    Ledger& ledger_;
    std::map<std::pair<Kind, std::string>, Definition> definitions_;
};

}  // namespace hb::keepalived
