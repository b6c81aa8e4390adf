#include "daemons/guards/hb-health/page_request.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

#include "common/runtime/events.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/guards/hb-health/answers.hpp"

namespace hb::health {
namespace {

class PageRequest final : public RunningCheck {
  public:
    PageRequest(runtime::EventLoop& loop, const config::CheckedServer& server, Made made)
        : request_("GET / HTTP/1.1\r\nHost: " + server.host() +
                   "\r\nUser-Agent: ha-suite\r\nConnection: close\r\n\r\n"),
          made_(std::move(made)),
          event_(loop, [this](runtime::Readiness) noexcept { ready(); }) {
        const runtime::SocketAddress to = runtime::socket_address(server.endpoint());
        socket_.reset(::socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (socket_ &&
            (::connect(socket_.get(), &to.any, size_of(to)) == 0 || errno == EINPROGRESS))
            event_.watch(socket_.get(), runtime::Interest::kWrite);
    }
    [[nodiscard]] CheckResult overdue() const override {
        return {.http_status = status_in(answer_)};
    }

  private:
    // A shorter answer is read to its end, so that the server logs no broken connection.
    static constexpr std::size_t kEnough = std::size_t{64} * 1024;

    void ready() {
        if (const std::string request = std::exchange(request_, {}); !request.empty()) {
            ::send(socket_.get(), request.data(), request.size(), MSG_NOSIGNAL);
            return event_.watch(socket_.get(), runtime::Interest::kRead);
        }
        std::array<char, 4096> bytes{};
        const ssize_t size = ::recv(socket_.get(), bytes.data(), bytes.size(), 0);
        if (size > 0) answer_.append(bytes.data(), static_cast<std::size_t>(size));
        if (size > 0 && answer_.size() < kEnough) return;
        event_.cancel();
        made_(overdue());
    }

    std::string request_;  // until it is sent
    std::string answer_;
    Made made_;
    runtime::UniqueFd socket_;
    runtime::FdEvent event_;
};

}  // namespace

std::unique_ptr<RunningCheck> start_page_request(runtime::EventLoop& loop,
                                                 const config::CheckedServer& server, Made made) {
    return std::make_unique<PageRequest>(loop, server, std::move(made));
}

}  // namespace hb::health
