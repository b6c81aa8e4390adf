#include "tests/ha-lab/lab/bgp_network.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "common/base/text.hpp"

namespace hb::lab {
namespace {

std::string bgp_address(unsigned node, int version) {
    return version == 4 ? fmt::format("10.0.{}.1", node) : fmt::format("fd00:{}::1", node);
}

std::size_t lines_with(const std::string& text, std::string_view word) {
    return static_cast<std::size_t>(std::ranges::count_if(
        split(text, '\n'), [&](std::string_view line) { return line.contains(word); }));
}

}  // namespace

ClusterConfig BgpNetwork::cluster_config() {
    return {.keepalive = "200ms",
            .media = {"ucast eth0 10.0.1.1", "ucast eth0 10.0.2.1"},
            .auto_failback = "off",
            .groups = {{1, fmt::format("web = RoutedAddress::{} RoutedAddress::{}", kRoutedVip,
                                       kRoutedVipV6)}}};
}

BgpNetwork::BgpNetwork(Lab& lab, BgpOptions options) : lab_(lab), options_(std::move(options)) {
    namespace fs = std::filesystem;
    if (!fs::exists(is_frr() ? "/usr/lib/frr/bgpd" : "/usr/sbin/bird"))
        throw LabError(options_.daemon + " is not installed (tools/install-deps test)");
    for (const char* which : {"all", "eth0"})
        lab.router().sysctl(fmt::format("ipv4/conf/{}/send_redirects", which), "0");
    lab.router().sysctl("ipv6/conf/all/forwarding", "1");
    lab.router().ip("addr add fd88::fe/64 dev eth1 nodad\n");
    lab.far().ip("addr add fd88::c8/64 dev eth0 nodad\nroute add ::/0 via fd88::fe\n");
    for (unsigned n = 1; n <= lab.size(); ++n) {
        lab.router().ip(fmt::format(
            "addr add 10.0.{0}.254/24 dev eth0\naddr add fd00:{0}::fe/64 dev eth0 nodad\n", n));
        if (lab.node(n).is_on()) connect(n);
    }
    std::string name = fs::temp_directory_path() / "router-XXXXXX";
    if (::mkdtemp(name.data()) == nullptr) throw_errno("a directory for the router");
    run_ = name;
    fs::permissions(run_, fs::perms::others_exec, fs::perm_options::add);
    std::ofstream(run_ / "router.conf") << router_config();
    pid_ = lab.router().start({"/usr/bin/unshare", "--mount", "--pid", "--kill-child", "sh", "-ec",
                               fmt::format("mount --bind {} /run; mount -t tmpfs none /var/tmp; "
                                           "{}; touch /run/ready; exec sleep infinity",
                                           shell_word(name), start_script("/run/router.conf"))},
                              run_ / "log");
    if (!lab.wakeup().wait(Cluster::kGenerous, [&] { return fs::exists(run_ / "ready"); }, 20ms))
        throw LabError(fmt::format("the router does not start: see {}/log", name));
}

BgpNetwork::~BgpNetwork() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
    std::error_code ignored;
    std::filesystem::remove_all(run_, ignored);
}

// Only the waits before a new connection are shorter than by default.
std::string BgpNetwork::router_config() const {
    std::string text =
        is_frr() ? "router bgp 65000\n no bgp ebgp-requires-policy\n no bgp default ipv4-unicast\n"
                 : "protocol device {}\nprotocol kernel { ipv4 { export all; }; }\n"
                   "protocol kernel { ipv6 { export all; }; }\n";
    if (options_.bfd && !is_frr()) text += "protocol bfd {}\n";
    for (unsigned n = 1; n <= lab_.size(); ++n)
        for (const int version : {4, 6}) {
            const std::string address = bgp_address(n, version);
            if (!is_frr()) {
                text += fmt::format(
                    "protocol bgp node{0}_{1} {{ local as 65000; neighbor {2} as 65001; bfd {3};\n"
                    " connect delay time 1; connect retry time 1; error wait time 1, 1;\n"
                    " ipv{1} {{ import all; export none; }}; }}\n",
                    n, version, address, options_.bfd ? "on" : "off");
                continue;
            }
            text += fmt::format(
                " neighbor {0} remote-as 65001\n neighbor {0} timers connect 1\n"
                " address-family ipv{1} unicast\n  neighbor {0} activate\n  maximum-paths 1\n"
                " exit-address-family\n",
                address, version);
            if (options_.bfd) text += fmt::format(" neighbor {} bfd\n", address);
        }
    return text;
}

// As the units of Debian do it, but without watchfrr, which would restart what a test has killed.
std::string BgpNetwork::start_script(const std::string& config) const {
    if (!is_frr())
        return "install -d -o bird -g bird /run/bird; /usr/sbin/bird -u bird -g bird -c " + config;
    return fmt::format(
        "install -d -o frr -g frr /run/frr; cd /usr/lib/frr; [ ! -e mgmtd ] || ./mgmtd -d -P 0; "
        "for daemon in zebra {} bgpd; do ./$daemon -d -P 0 -f /dev/null; done; vtysh -f {}",
        options_.bfd ? "bfdd" : "", config);
}

std::string BgpNetwork::config_path() const {
    return is_frr() ? "/etc/frr/frr.conf" : "/etc/bird/bird.conf";
}

void BgpNetwork::connect(unsigned n) {
    Node& node = lab_.node(n);
    if (!options_.keeps_segment) {
        node.network().ip("addr flush dev eth0 scope global\nlink set eth1 down\n");
        lab_.switch_network().ip(
            fmt::format("link set {} type bridge_slave isolated on\n", node.port(Cable::kService)));
    }
    node.network().ip(
        fmt::format("addr add 10.0.{0}.1/24 dev eth0\naddr add fd00:{0}::1/64 dev eth0\n"
                    "route replace default via 10.0.{0}.254\nroute add ::/0 via fd00:{0}::fe\n",
                    n));
}

void BgpNetwork::configure(unsigned n, std::string lines) {
    Node& node = lab_.node(n);
    if (lines.empty()) {
        const CommandResult printed =
            node.run({"sh", "-c",
                      fmt::format("/media/bin/hactl bgp {0} --as 65001 --neighbor-as 65000 "
                                  "--neighbor 10.0.{1}.254 --neighbor fd00:{1}::fe {2}",
                                  options_.daemon, n, options_.bfd ? "--bfd" : "")});
        if (printed.exit_code != 0) throw LabError(printed.err);
        lines = printed.out;
    }
    if (!is_frr()) lines.insert(0, node.run({"sh", "-c", "cat /usr/share/bird?/bird.conf"}).out);
    node.write_file(config_path(), lines);
}

void BgpNetwork::reconnect(unsigned n) {
    connect(n);
    allow_sessions(n, false);
    allow_sessions(n, true);
}

void BgpNetwork::start_daemon(unsigned n) {
    lab_.node(n).spawn({"sh", "-ec", start_script(config_path())}, options_.daemon);
}

void BgpNetwork::kill_daemon(unsigned n) {
    for (const char* name : {"bird", "bgpd", "bfdd", "mgmtd", "zebra"})
        lab_.node(n).kill(name);
}

std::string BgpNetwork::ask_router(const std::string& command) const {
    return run_command(is_frr() ? Argv{"vtysh", "--vty_socket", run_ / "frr", "-c", command}
                                : Argv{"/usr/sbin/birdc", "-s", run_ / "bird/bird.ctl", command})
        .out;
}

void BgpNetwork::allow_sessions(unsigned n, bool allowed) const {
    std::ignore = ask_router(
        is_frr() ? fmt::format(
                       "configure\nrouter bgp\n{0}neighbor {1} shutdown\n{0}neighbor {2} shutdown",
                       allowed ? "no " : "", bgp_address(n, 4), bgp_address(n, 6))
                 : fmt::format("{} \"node{}_*\"", allowed ? "enable" : "disable", n));
}

unsigned BgpNetwork::next_hop(const std::string& address) const {
    const int version = address.contains(':') ? 6 : 4;
    const std::string route =
        lab_.router().run({"ip", fmt::format("-{}", version), "route", "show", address}).out;
    for (unsigned n = 1; n <= lab_.size(); ++n)  // FRR prefers the link-local address
        if (route.contains(fmt::format("via {} ", bgp_address(n, version))) ||
            route.contains(fmt::format("via fe80::aff:fe4d:{:x} ", n)))
            return n;
    return 0;
}

bool BgpNetwork::has_all_sessions() const {
    const std::size_t all = std::size_t{2} * lab_.size();
    const std::string sessions = ask_router(is_frr() ? "show bgp summary json" : "show protocols");
    if (lines_with(sessions, is_frr() ? "\"Established\"" : "Established") < all) return false;
    return !options_.bfd || (is_frr() ? lines_with(ask_router("show bfd peers"), "Status: up")
                                      : lines_with(ask_router("show bfd sessions"), " Up ")) >= all;
}

}  // namespace hb::lab
