// hb-web's file of incidents, which is also what `hactl timeline --with` reads. What is taken can
// be kept and read again, adds no markup to a page, and nothing that steers a terminal to a
// timeline.
#include <algorithm>
#include <cstdint>
#include <string>

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
#include "common/status/incident.hpp"
#include "daemons/reporters/hb-web/page.hpp"
#include "tests/unit/tools/control/scene.hpp"
#include "tools/hactl/diagnose/log_file.hpp"
#include "tools/hactl/diagnose/timeline.hpp"

int fuzz_incidents(const std::uint8_t* data, std::size_t size) {
    constexpr std::int64_t kNow = 1'790'000'000'000;
    if (const auto line = hb::hactl::incident_of_line(std::string(data, data + size), kNow))
        HB_ASSERT(line->event.level >= hb::Level::kNotice);
    const auto read = hb::parse_episodes(std::string(data, data + size));
    if (!read) return 0;
    hb::web::Incidents incidents;
    incidents.recall(*read);
    HB_ASSERT(incidents.all().size() <= hb::web::Incidents::kRemembered);
    HB_ASSERT(hb::parse_episodes(incidents.text(kNow)).has_value());
    const std::string page = hb::web::page(hb::control::two_nodes(), kNow, incidents, kNow);
    HB_ASSERT(page.find("<script") == page.rfind("<script"));

    const std::vector<hb::Episode> episodes = hb::hactl::timeline_of(*read);
    const std::string html = hb::hactl::timeline_html(episodes, {0, kNow});
    HB_ASSERT(!html.contains("<script"));
    for (const std::string& output :
         {hb::hactl::show_timeline(episodes), html, hb::episodes_json(episodes)})
        HB_ASSERT(std::ranges::all_of(hb::split(output, '\n'), hb::is_plain_text));
    return 0;
}
