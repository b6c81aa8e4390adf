// BIRD 2 and 3. A line of an answer begins with four digits and a hyphen, or with a blank if it has
// the code of the line before. The last line has a blank behind its code.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "daemons/helpers/hb-bgp/dialect.hpp"

namespace hb::bgp {
namespace {

constexpr std::string_view kProtocolCode = "1002-";
constexpr std::string_view kRouteCode = "1007-";

bool has_code(std::string_view line) {
    return line.size() > 4 && whole_number<unsigned>(line.substr(0, 4));
}

// Without its code. There are always three words, some of which may be empty.
std::vector<std::string_view> first_words(std::string_view line) {
    if (has_code(line)) line.remove_prefix(5);
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
    std::vector<std::string_view> words = split(line, ' ');
    std::erase(words, "");
    words.resize(3);
    return words;
}

bool is_whole_for_bird(std::string_view answer) {
    if (!answer.ends_with('\n')) return false;
    answer.remove_suffix(1);
    const std::string_view last = answer.substr(answer.rfind('\n') + 1);
    return has_code(last) && last[4] == ' ';
}

Sessions sessions_of_bird(const Ask& ask) {
    const std::string answer = ask("show protocols all");
    Sessions all;
    bool is_bgp = false;
    std::string_view channel;
    for (const std::string_view line : split(answer, '\n')) {
        const std::vector<std::string_view> words = first_words(line);
        if (line.starts_with(kProtocolCode)) {
            is_bgp = words[1] == "BGP";
            channel = {};
            if (is_bgp) all.push_back({std::string(words[0]), {}});
            continue;
        }
        if (!is_bgp) continue;
        BgpSession& session = all.back().shown;
        if (words[0] == "BGP" && words[1] == "state:") session.state = words[2];
        if (words[0] == "Neighbor" && words[1] == "address:") session.neighbor = words[2];
        if (words[0] == "Channel") channel = words[1];
        if (words[0] != "State:" || words[1] != "UP" || session.state != kEstablished) continue;
        if (channel == "ipv4") session.ipv4 = true;
        if (channel == "ipv6") session.ipv6 = true;
    }
    // A protocol with a range of neighbours only listens, and spawns the sessions.
    std::erase_if(all, [](const Session& session) { return session.shown.neighbor.empty(); });
    return all;
}

// Each session has its own filter. The lowest MED is the one that a later owner has to beat.
std::optional<std::uint32_t> announced_by_bird(const Ask& ask, const Sessions& sessions,
                                               const IpAddress& address) {
    std::optional<std::uint32_t> lowest;
    for (const Session& session : sessions) {
        if (!session.shown.carries(address)) continue;
        const std::string answer =
            ask(fmt::format("show route {} export '{}' all", host_prefix(address), session.name));
        if (!answer.starts_with(kRouteCode)) continue;
        std::uint32_t med = 0;
        for (const std::string_view line : split(answer, '\n'))
            if (const auto words = first_words(line);
                words[0] == "BGP.med:" || words[0] == "bgp_med:")
                med = whole_number<std::uint32_t>(words[1]).value_or(0);
        lowest = std::min(lowest.value_or(med), med);
    }
    return lowest;
}

}  // namespace

const Dialect kBird = {.daemon = "BIRD",
                       .socket = "/run/bird/bird.ctl",
                       .companion = nullptr,
                       .greets = true,
                       .first_command = "restrict",
                       .end_of_command = '\n',
                       .is_whole = is_whole_for_bird,
                       .sessions = sessions_of_bird,
                       .announced = announced_by_bird,
                       .export_mistake = nullptr};

}  // namespace hb::bgp
