// WebServer: answers over HTTP, one request a connection, of so many clients at most.
// Who is slow or says too much is cut off, and a new client never waits for an old one.
#pragma once

#include <list>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/reporters/hb-web/http_reply.hpp"

namespace hb::web {

class WebServer {
  public:
    WebServer(runtime::EventLoop& loop, OnRequest on_request);
    ~WebServer();
    WebServer(const WebServer&) = delete;
    WebServer& operator=(const WebServer&) = delete;

    // "127.0.0.1:9694", "[::]:9694" for both families; also an address that is not here yet.
    // Returns what could not be opened, each with its reason.
    [[nodiscard]] std::vector<std::string> listen(std::vector<std::string> endpoints);

  private:
    [[nodiscard]] Result<void> open(const std::string& endpoint);
    struct Door;
    struct Client;
    void accept(int door);
    void end(Client& client);

    runtime::EventLoop& loop_;
    OnRequest on_request_;
    std::list<Door> doors_;
    std::list<Client> clients_;  // the oldest first
};

}  // namespace hb::web
