// The README's pair as a client sees it. The hosts of the lab have no systemd, so the story writes
// the lines of `hactl init --on-both` itself, with a check of the port, and starts the web servers.
// They are no nginx, so the story has no clients that keep their connections: see test_moves.py.
#include <fmt/format.h>

#include "tests/ha-lab/lab/python_server.hpp"
#include "tests/ha-lab/lab/web_service.hpp"
#include "tests/ha-lab/scenarios/scenarios.hpp"

namespace hb::lab {
namespace {

constexpr std::size_t kMegabyte = 1'000'000;
// This is far more than the buffers of both kernels hold, so the old host has to go on sending.
constexpr std::size_t kLargeFile = 30 * kMegabyte;

constexpr const char* kWebServer = R"(
import http.server, socket, socketserver, sys, time
class Pages(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(0.2)
        body = bytes(int(sys.argv[1])) if self.path == '/large' else socket.gethostname().encode()
        self.send_response(200)
        self.send_header('Content-Length', len(body))
        self.end_headers()
        self.wfile.write(body)
    def log_message(self, *_): pass
class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 512
    def handle_error(self, *_): pass
server = Server(('', 80), Pages)
)";

// Returns the number of failed requests.
std::size_t tell_visits(Narrator& n, Visitor& visitor, unsigned owner) {
    n.cluster().wait_owner(owner);
    n.cluster().wait("the client is answered by the new owner",
                     [&] { return visitor.last_answer() == n.node(owner).name(); });
    n.watch(500ms);
    const Visitor::Report report = visitor.finish();
    n.tell(fmt::format("{} answers now. Of {} requests, {} failed.", n.node(owner).name(),
                       report.requests, report.failed));
    n.tell(fmt::format("The longest time without an answer was {:.0f} ms.", to_ms(report.outage)));
    return report.failed;
}

void move_during_download(Narrator& n) {
    n.step(
        "Every 10 ms, a new client asks for a page that takes 0.2 s. Another one downloads 30 MB.");
    Visitor visitor(n.lab().client(), kVip);
    Download download(n.lab().client(), kVip, "/large");
    n.keeps(download.read_up_to(kLargeFile / 5), "the download has not begun");
    n.step(fmt::format("After {} MB, the admin moves the address: hactl move web node2",
                       download.received() / kMegabyte));
    n.cluster().ask(1, {"move", "web", "node2"});
    const bool is_whole = download.read_up_to(kLargeFile);
    n.keeps(tell_visits(n, visitor, 2) == 0, "a planned move has failed requests");
    n.keeps(is_whole, "the download has broken off");
    if (is_whole) n.tell("The download has finished on node1, with all of its 30 MB.");
}

void lose_owner(Narrator& n) {
    n.cluster().wait("node1 has drained",
                     [&] { return !n.node(1).holds(AddressWatch::drained(kVip)); });
    Visitor visitor(n.lab().client(), kVip);
    n.step("node2 has the address, and loses its power.");
    n.node(2).power_off();
    tell_visits(n, visitor, 1);
    n.cluster().wait("the status names the dead node",
                     [&] { return n.cluster().node_status(1, 2) == "dead"; });
    n.show_status(1);
}

}  // namespace

ClusterConfig web_pair_files() {
    return {.keepalive = "200ms",
            .media = {"ucast eth0 10.77.0.1", "ucast eth0 10.77.0.2"},
            .auto_failback = "off",
            .more = {"health web interval=500ms fall=4 tcp 127.0.0.1:80", "drain 30s"},
            .groups = {{.resources = "web = 10.77.0.100/24/eth0"}}};
}

void web_pair(Narrator& n) {
    n.step(
        fmt::format("Two hosts run a web server and the suite. node1 has the address {}.", kVip));
    for (const unsigned node : {1U, 2U})
        start_python_server(n.node(node), kWebServer, {std::to_string(kLargeFile)});
    n.cluster().run();
    n.cluster().wait("all is well",
                     [&] { return n.cluster().hactl(1, {"status", "--check"}).exit_code == 0; });
    n.show_status(1);
    move_during_download(n);
    lose_owner(n);
}

}  // namespace hb::lab
