// The files that come from the peer's database: its history, and with a copy its control data and
// its configuration.
#include "common/base/assert.hpp"
#include "daemons/agents/hb-postgresql/config_text.hpp"
#include "daemons/agents/hb-postgresql/history.hpp"
#include "daemons/agents/hb-postgresql/server_files.hpp"

int fuzz_postgresql(const std::uint8_t* data, std::size_t size) {
    namespace pg = hb::postgresql;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    if (const auto history = pg::parse_history(9, text)) {
        HB_ASSERT(history->size() >= 2 && history->back().number == 9);
        HB_ASSERT(pg::relate(*history, size, *history, size) == pg::Relation::kContained);
        HB_ASSERT(pg::timeline_at(*history, size) <= 9);
        const auto marked =
            pg::parse_history(9, std::string(text) + "\n" + pg::promotion_mark("node", "token"));
        HB_ASSERT(marked && marked->back().token == "token");
        HB_ASSERT(*marked == *history ||
                  pg::relate(*marked, size, *history, size) != pg::Relation::kContained);
        HB_ASSERT(!pg::rewind_finds_fork(*marked, *history));
    }
    static_cast<void>(pg::parse_control_data(text));
    static_cast<void>(pg::parse_wal_sizes(text));
    HB_ASSERT(pg::end_in_wal_page(text, 0) < size + 8);
    static_cast<void>(pg::parse_pid_file(text));
    const auto lines = pg::parse_settings(text);
    const pg::Settings admin(lines.rbegin(), lines.rend());
    const auto own = pg::own_settings(admin, {}, "", "/own");
    const auto edited = pg::without_overrides(text, own, admin);
    HB_ASSERT(pg::without_overrides(edited, own, admin) == edited);
    const std::vector<std::string> peers{"10.0.0.2", "fd00::2"};
    const auto access = pg::with_access_lines(text, "postgres", "role", peers);
    HB_ASSERT(pg::with_access_lines(access, "postgres", "role", peers) == access);
    return 0;
}
