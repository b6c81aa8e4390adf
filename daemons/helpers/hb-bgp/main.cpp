// hb-bgp: asks BIRD or FRR for its sessions and for the routed addresses that it announces, and
// tells hb-resource. It needs root only to connect, and gives that up before it reads or waits.
// So it ends with its connection or its one attempt, and hb-resource starts another.
#include <fmt/format.h>
#include <sys/socket.h>

#include <thread>
#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/command_line.hpp"
#include "daemons/helpers/hb-bgp/connection.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "daemons/programs.hpp"
#include "proto/codec.hpp"

namespace hb::bgp {
namespace {

// Only people look at the routes, and each of them costs a question.
constexpr unsigned kRoundsBetweenRoutes = 5;
// The daemon has to write out its whole configuration for this question.
constexpr unsigned kRoundsBetweenConfigurations = 5 * kRoundsBetweenRoutes;

// Each attempt costs hb-resource a new process.
constexpr Duration kAfterFailedConnect = 800ms;

// Returns false when hb-resource is gone.
bool report(const BgpState& state) {
    const std::string bytes = proto::encode(state);
    return ::send(runtime::kParentFd, bytes.data(), bytes.size(), MSG_NOSIGNAL) > 0;
}

void watch(Connection& daemon, const std::vector<std::string_view>& neighbors,
           const std::vector<IpAddress>& addresses) {
    const Dialect& dialect = daemon.dialect();
    const Ask ask = [&](const std::string& command) { return daemon.ask(command); };
    daemon.greet();
    BgpState state;
    Sessions before;
    for (unsigned round = 0;; ++round) {
        const Sessions sessions = sessions_that_count(dialect.sessions(ask), neighbors);
        const bool has_changed = std::exchange(before, sessions) != sessions;
        if (has_changed || round % kRoundsBetweenConfigurations == 0)
            state = state_of_sessions(dialect, ask, sessions, addresses);
        if (has_changed || round % kRoundsBetweenRoutes == 0) {
            daemon.ask_companion();
            state.routes.clear();
            for (const IpAddress& address : addresses)
                if (const auto med = dialect.announced(ask, sessions, address))
                    state.routes.push_back({address, *med});
        }
        if (!daemon.trouble().empty()) break;
        if (!report(state)) return;
        daemon.pause(kBetweenBgpQuestions);
    }
    report({.trouble = daemon.trouble()});
}

Result<void> run(const std::string& socket, const std::vector<std::string_view>& neighbors,
                 const std::vector<IpAddress>& addresses) {
    Result<Connection> daemon = Connection::open(socket);
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    if (!accounts) return std::unexpected(accounts.error());
    Result<void> dropped =
        runtime::drop_privileges(skeleton::privileges_of(skeleton::Role::kBgp, *accounts));
    if (!dropped) return dropped;
    if (daemon)
        watch(*daemon, neighbors, addresses);
    else if (report({.trouble = daemon.error().text}))
        std::this_thread::sleep_for(kAfterFailedConnect);
    return {};
}

}  // namespace
}  // namespace hb::bgp

int hb::bgp_main(int argc, char** argv) {
    std::string socket;
    std::string named;
    std::vector<std::string> words;
    const runtime::CommandLine line = {
        .program = "hb-bgp",
        .about =
            "hb-bgp is an internal program of ha-suite, started by hb-resource.\n"
            "Each word is an IP address whose BGP announcement hb-bgp checks.",
        .options = {{"socket", "the value of bgp_socket in ha.cf", &socket},
                    {"neighbors", "the value of bgp_neighbors in ha.cf", &named}},
        .rest = &words};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    std::vector<IpAddress> addresses;
    for (const std::string& word : words)
        if (const auto address = IpAddress::parse(word)) addresses.push_back(*address);
    std::vector<std::string_view> neighbors = split(named, ' ');
    std::erase(neighbors, "");
    const Result<void> done = bgp::run(socket, neighbors, addresses);
    if (!done) fmt::print("{}\n", done.error().text);
    return done ? 0 : 1;
}
