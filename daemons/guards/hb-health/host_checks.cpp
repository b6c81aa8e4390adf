#include "daemons/guards/hb-health/host_checks.hpp"

#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "common/base/assert.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/guards/hb-health/dns_check.hpp"
#include "daemons/guards/hb-health/unit_check.hpp"

namespace hb::health {

namespace {

class TcpCheck final : public RunningCheck {
  public:
    TcpCheck(runtime::EventLoop& loop, const config::HealthCheck& check, Made made)
        : made_(std::move(made)), event_(loop, [this](runtime::Readiness) noexcept { ready(); }) {
        const runtime::SocketAddress to = runtime::socket_address(check.target);
        socket_.reset(::socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        const bool begins = socket_ && (::connect(socket_.get(), &to.any, size_of(to)) == 0 ||
                                        errno == EINPROGRESS);
        if (begins)
            event_.watch(socket_.get(), runtime::Interest::kWrite);
        else
            made_({.problem = std::strerror(errno)});
    }

  private:
    void ready() {
        int error = 0;
        socklen_t size = sizeof error;
        ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
        event_.cancel();
        made_({.problem = error == 0 ? "" : std::strerror(error)});
    }

    Made made_;
    runtime::UniqueFd socket_;
    runtime::FdEvent event_;
};

}  // namespace

HostChecks::HostChecks(runtime::EventLoop& loop)
    : loop_(loop), units_(loop), http_(loop), children_(loop), deliver_(loop, [this]() noexcept {
          deliver();
      }) {}

HostChecks::~HostChecks() = default;

void HostChecks::prepare(const config::HealthCheck& check) {
    if (check.asks_http()) http_.prepare();
    if (check.runs_program()) children_.prepare();
}

void HostChecks::start(const config::HealthCheck& check, Done done) {
    const std::uint64_t id = next_id_++;
    Call& call = calls_[id];
    call.done = std::move(done);
    call.timeout = std::make_unique<runtime::Timer>(
        loop_, [this, id, &call]() noexcept { ended(id, call.running->overdue()); });
    call.timeout->arm(runtime::now() + check.timeout);
    call.running = make(check, id);
}

std::unique_ptr<RunningCheck> HostChecks::make(const config::HealthCheck& check, std::uint64_t id) {
    const Made made = [this, id](CheckResult result) { ended(id, std::move(result)); };
    switch (check.kind) {
        case config::CheckKind::kTcp:
            return std::make_unique<TcpCheck>(loop_, check, made);
        case config::CheckKind::kHttp:
        case config::CheckKind::kHttps:
            return http_.start(check, made);
        case config::CheckKind::kDns:
            return start_dns_check(loop_, check, made);
        case config::CheckKind::kUnit:
        case config::CheckKind::kService:
            return start_unit_check(loop_, units_, id, check, refusals_[check.target], made);
        case config::CheckKind::kScript:
        case config::CheckKind::kNagios:
        case config::CheckKind::kFile:
        case config::CheckKind::kProcess:
            return children_.start(check, made);
    }
    HB_UNREACHABLE();
}

// The result waits for the loop, because the check cannot be destroyed inside its own callback.
void HostChecks::ended(std::uint64_t id, CheckResult result) {
    ended_.emplace_back(id, std::move(result));
    deliver_.schedule();
}

void HostChecks::deliver() noexcept {
    for (const auto& [id, result] : std::exchange(ended_, {})) {
        auto call = calls_.extract(id);
        if (!call.empty()) call.mapped().done(result);
    }
}

}  // namespace hb::health
