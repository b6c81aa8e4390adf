#include "tests/ha-lab/lab/naming_server.hpp"

#include <string>

#include "tests/ha-lab/lab/python_server.hpp"

namespace hb::lab {
namespace {

constexpr const char* kNamingServer = R"(
import socket, socketserver, sys
class Names(socketserver.BaseRequestHandler):
    def handle(self):
        while question := self.request.recv(1):
            self.request.sendall(sys.argv[2].encode() * (100000 if question == b'*' else 1))
class Server(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6
    allow_reuse_address = True
    request_queue_size = 128
    def handle_error(self, *_): pass
server = Server(('::', int(sys.argv[1])), Names)
)";

}  // namespace

std::shared_ptr<Process> start_naming_server(Node& node) {
    return start_python_server(node, kNamingServer,
                               {std::to_string(kNamingPort), std::to_string(node.number())});
}

}  // namespace hb::lab
