#include "tests/ha-lab/lab/waiting_clients.hpp"

#include <fmt/format.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "common/runtime/socket_address.hpp"

namespace hb::lab {
namespace {

constexpr Duration kToGreetAll = 60s;

constexpr const char* kSilentServer = R"(
import resource, select, socket, sys
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
server = socket.create_server(('', int(sys.argv[1])), family=socket.AF_INET6, backlog=4096,
                              dualstack_ipv6=True)
poll, clients = select.epoll(), {}
poll.register(server, select.EPOLLIN)
open('/run/silent-server', 'w').close()
while True:
    for fd, _ in poll.poll():
        if fd in clients:
            clients.pop(fd).close()
            continue
        client = server.accept()[0]
        clients[client.fileno()] = client
        poll.register(client, select.EPOLLRDHUP)
        try:
            client.send(b'!')
        except OSError:
            pass
)";

constexpr const char* kIntoContainer = R"(
ip link add engine0 type bridge forward_delay 0; ip address add 172.17.0.1/16 dev engine0
ip netns add box; ip link add veth0 type veth peer name eth0 netns box
ip link set veth0 master engine0 up; ip link set engine0 up
ip -n box address add 172.17.0.2/16 dev eth0; ip -n box link set eth0 up
ip -n box route add default via 172.17.0.1
nft "table ip engine { chain in { type nat hook prerouting priority dstnat;
    fib daddr type local tcp dport $2 dnat to 172.17.0.2; }; }"
exec nsenter --net=/run/netns/box python3 "$@"
)";

}  // namespace

std::shared_ptr<Process> start_silent_server(Node& node, bool in_container) {
    if (in_container) node.network().sysctl("ipv4/ip_forward", "1");
    node.write_file("/run/silent-server.py", kSilentServer);
    auto server = node.spawn({"sh", "-ec", in_container ? kIntoContainer : "exec python3 \"$@\"",
                              "sh", "/run/silent-server.py", std::to_string(kSilentPort)},
                             "server");
    for (; !node.has_file("/run/silent-server"); std::this_thread::sleep_for(10ms))
        if (server->has_ended()) throw LabError("the silent server has ended");
    return server;
}

void drop_invalid_packets(const NetNamespace& network) {
    std::string rules = "table inet strict {\n";
    for (const char* hook : {"input", "forward"})
        rules += fmt::format(
            "chain {0} {{ type filter hook {0} priority 0; meta l4proto tcp ct state invalid drop; "
            "}}\n",
            hook);
    network.run({"nft", "-f", "-"}, rules + "}\n");
}

WaitingClients::WaitingClients(const NetNamespace& network, const std::string& address,
                               std::size_t count, std::uint16_t port)
    : address_(IpAddress::parse(address).value_or(IpAddress())),
      port_(port),
      epoll_(must(::epoll_create1(EPOLL_CLOEXEC), "epoll")),
      sockets_(count),
      greeted_(count) {
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
    for (std::size_t client = 0; client < count; client++)
        to_connect_.push_back(client);
    const LabTime began = LabClock::now();
    thread_ = std::jthread([this, inside = network.fd()](const std::stop_token& stop) {
        if (::setns(inside, CLONE_NEWNET) == 0) serve(stop);
    });
    for (; greeted_since(began).size() < count; std::this_thread::sleep_for(10ms))
        if (LabClock::now() > began + kToGreetAll) throw LabError("the clients are not greeted");
}

std::vector<LabTime> WaitingClients::greeted_since(LabTime since) const {
    const std::scoped_lock lock(mutex_);
    std::vector<LabTime> all = greeted_;
    std::erase_if(all, [&](LabTime at) { return at < since; });
    std::ranges::sort(all);
    return all;
}

void WaitingClients::connect(std::size_t client) {
    const runtime::SocketAddress to = runtime::socket_address(address_, port_, 0);
    Fd& socket = sockets_[client];
    socket = Fd(::socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    epoll_event wanted{.events = EPOLLIN, .data = {.u64 = client}};
    if (::connect(socket.get(), &to.any, runtime::size_of(to)) != 0 && errno != EINPROGRESS)
        to_connect_.push_back(client);
    else
        ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, socket.get(), &wanted);
}

void WaitingClients::serve(const std::stop_token& stop) {
    constexpr std::size_t kAtOnce = 256;
    std::array<epoll_event, kAtOnce> ready{};
    std::size_t oldest = 0;
    for (LabTime replaced = LabClock::now(); !stop.stop_requested();) {
        const unsigned rate = replaced_each_second_;
        if (rate == 0) replaced = LabClock::now();
        for (; rate > 0 && replaced < LabClock::now(); replaced += Duration(1s) / rate)
            to_connect_.push_back(oldest++ % sockets_.size());
        for (std::size_t left = std::min(to_connect_.size(), kAtOnce); left > 0; left--) {
            connect(to_connect_.front());
            to_connect_.pop_front();
        }
        const int count = ::epoll_wait(epoll_.get(), ready.data(), kAtOnce, 5);
        for (int i = 0; i < count; i++) {
            const std::size_t client = ready.at(static_cast<std::size_t>(i)).data.u64;
            if (char greeting = 0; ::recv(sockets_[client].get(), &greeting, 1, 0) == 1) {
                const std::scoped_lock lock(mutex_);
                greeted_[client] = LabClock::now();
            } else {
                sockets_[client].reset();
                to_connect_.push_back(client);
            }
        }
    }
}

}  // namespace hb::lab
