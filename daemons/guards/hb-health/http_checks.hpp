// HttpChecks: the checks `http` and `https`, by libcurl's multi interface on our loop. Each check
// is one GET of HTTP/1.1 on a connection of its own. No name is resolved, no redirect is followed,
// and no proxy is used but that of the line.
#pragma once

#include <memory>
#include <string>

#include "common/runtime/events.hpp"
#include "daemons/guards/hb-health/curl_library.hpp"
#include "daemons/guards/hb-health/library_sockets.hpp"
#include "daemons/guards/hb-health/running_check.hpp"

namespace hb::health {

class HttpChecks {
  public:
    explicit HttpChecks(runtime::EventLoop& loop);
    ~HttpChecks();  // after all its checks
    HttpChecks(const HttpChecks&) = delete;
    HttpChecks& operator=(const HttpChecks&) = delete;

    void prepare();
    [[nodiscard]] std::unique_ptr<RunningCheck> start(const config::HealthCheck& check, Made made);

  private:
    class Transfer;
    static int on_socket(CURL* easy, curl_socket_t socket, int what, void* self, void*) noexcept;
    static int on_timer(CURLM* multi, long milliseconds, void* self) noexcept;
    void act(curl_socket_t socket, int events);

    CurlLibrary curl_{};
    CURLM* multi_ = nullptr;
    std::string problem_;  // why there is no `multi_`
    LibrarySockets sockets_;
    runtime::Timer timer_;
};

}  // namespace hb::health
