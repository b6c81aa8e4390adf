#include "daemons/helpers/hb-bgp/dialect.hpp"

#include <algorithm>

#include "common/base/text.hpp"

namespace hb::bgp {

BgpState state_of_sessions(const Dialect& dialect, const Ask& ask, const Sessions& sessions,
                           const std::vector<IpAddress>& addresses) {
    BgpState state{.daemon = dialect.daemon};
    for (const Session& session : sessions)
        state.sessions.push_back(session.shown);
    if (dialect.export_mistake == nullptr) return state;
    for (const bool is_v4 : {true, false}) {
        if (!std::ranges::contains(addresses, is_v4, &IpAddress::is_v4)) continue;
        std::string mistake = dialect.export_mistake(ask, is_v4);
        if (mistake.empty()) continue;
        state.trouble = std::move(mistake);
        for (BgpSession& session : state.sessions)
            (is_v4 ? session.ipv4 : session.ipv6) = false;
    }
    return state;
}

Sessions sessions_that_count(Sessions all, const std::vector<std::string_view>& neighbors) {
    // BIRD writes a link-local neighbour as fe80::1%eth0, and either part may name it.
    std::erase_if(all, [&](const Session& session) {
        const std::vector<std::string_view> names = split(session.shown.neighbor, '%');
        return !neighbors.empty() && std::ranges::find_first_of(names, neighbors) == names.end();
    });
    if (all.size() <= limits::kBgpSessions) return all;
    std::ranges::stable_partition(all,
                                  [](const Session& s) { return s.shown.ipv4 || s.shown.ipv6; });
    // The sessions of one family must not crowd out the only one of the other.
    for (const bool BgpSession::* family : {&BgpSession::ipv4, &BgpSession::ipv6}) {
        const auto first = std::ranges::find_if(all, family, &Session::shown);
        if (first != all.end()) std::rotate(all.begin(), first, first + 1);
    }
    all.resize(limits::kBgpSessions);
    return all;
}

}  // namespace hb::bgp
