#include "daemons/guards/hb-health/unit_check.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>

// These come after the C library's, which define some of the same types.
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <ctime>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>

#include "common/config/check_target.hpp"
#include "common/config/known_programs.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/guards/hb-health/control_group.hpp"
#include "daemons/guards/hb-health/listening.hpp"
#include "daemons/guards/hb-health/server_clients.hpp"

namespace hb::health {
namespace {

using config::PortProbe;

// "version.bind CH TXT", without recursion. A name server answers or refuses this by itself, so the
// result depends on no zone and on no other server.
constexpr std::string_view kNameQuery{
    "hb\0\0\0\1\0\0\0\0\0\0"
    "\7version\4bind\0\0\20\0\3",
    30};
constexpr char kStatusOpcode = 2 << 3;  // which is answered with "not implemented"

// The server's end of a connection within this host gets its inode from accept().
bool is_taken_by_server(int client) {
    runtime::SocketAddress own{};
    runtime::SocketAddress server{};
    socklen_t own_size = sizeof own;
    socklen_t server_size = sizeof server;
    if (::getsockname(client, &own.any, &own_size) != 0 ||
        ::getpeername(client, &server.any, &server_size) != 0)
        return false;
    struct {
        nlmsghdr header;
        inet_diag_req_v2 request;
    } question{{.nlmsg_len = sizeof question,
                .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                .nlmsg_flags = NLM_F_REQUEST},
               {.sdiag_family = static_cast<std::uint8_t>(own.any.sa_family),
                .sdiag_protocol = IPPROTO_TCP}};
    inet_diag_sockid& id = question.request.id;
    id.idiag_sport = server.v4.sin_port;
    id.idiag_dport = own.v4.sin_port;
    std::memcpy(id.idiag_src, runtime::ip_address(server).bytes.data(), sizeof id.idiag_src);
    std::memcpy(id.idiag_dst, runtime::ip_address(own).bytes.data(), sizeof id.idiag_dst);
    id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    struct {
        nlmsghdr header;
        inet_diag_msg socket;
    } answer{};
    const runtime::UniqueFd kernel(
        ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    // Without such a connection, the kernel describes the listener, which has no client's port.
    return kernel && ::send(kernel.get(), &question, sizeof question, 0) > 0 &&
           std::cmp_equal(::recv(kernel.get(), &answer, sizeof answer, 0), sizeof answer) &&
           answer.header.nlmsg_type == SOCK_DIAG_BY_FAMILY &&
           answer.socket.id.idiag_dport == id.idiag_dport && answer.socket.idiag_inode != 0;
}

// The kernel drops new connections then, before they reach any server.
bool is_conntrack_full() {
    std::ifstream count("/proc/sys/net/netfilter/nf_conntrack_count");
    std::ifstream limit("/proc/sys/net/netfilter/nf_conntrack_max");
    std::uint64_t used = 0;
    std::uint64_t most = 0;
    return count >> used && limit >> most && most > 0 && used >= most - most / 100;
}

// systemd makes this link at each start of a unit.
bool has_started_within(const std::string& unit, Duration time) {
    struct stat link{};
    return ::lstat(("/run/systemd/units/invocation:" + unit).c_str(), &link) == 0 &&
           std::chrono::abs(std::chrono::seconds(std::time(nullptr) - link.st_mtime)) < time;
}

class UnitCheck final : public RunningCheck {
  public:
    UnitCheck(runtime::EventLoop& loop, UnitStates& units, std::uint64_t id,
              const config::HealthCheck& check, Refusals& refusals, Made made)
        : units_(units),
          refusals_(refusals),
          id_(id),
          unit_(config::checked_unit(check)),
          control_group_(usual_control_group(unit_)),
          server_(config::server_of(check)),
          where_(server_ ? server_->endpoint() : config::checked_socket(check)),
          probe_(check.probe),
          is_monitored_(check.on_owner && !where_.empty()),
          may_visit_(config::visits_idle_server(check)),
          time_to_start_(config::needs_probes(check) ? check.delay : Duration{}),
          interval_(check.interval),
          made_(std::move(made)),
          event_(loop, [this](runtime::Readiness) noexcept { ready(); }),
          half_time_(loop, [this]() noexcept { is_slow(); }),
          waited_(loop, [this]() noexcept { end_wait(); }) {
        waits_ = server_ && probe_ == PortProbe::kConnect && check.timeout > 2 * Refusals::kWait &&
                 refusals_.begin_check(runtime::now());
        if (!where_.empty()) half_time_.arm(runtime::now() + check.timeout / 2);
        if (where_.empty())
            ask_systemd(made_);
        else if (server_ && (probe_ == PortProbe::kConnect ||
                             (probe_ == PortProbe::kDns && is_on_this_host(*server_))))
            connect(where_);
        else
            look_at_listener();
    }
    ~UnitCheck() override { units_.forget(id_); }

    [[nodiscard]] CheckResult overdue() const override {
        if (stage_ == Stage::kAsksSystemd) return without_systemd("systemd did not answer in time");
        if (stage_ == Stage::kSounds || has_accepted()) return {};
        // A restart would hang too, and the self-test judges disks.
        if (is_monitored_ && waits_for_disk(control_group_))
            return {unit_ + " is waiting for a disk", false};
        CheckResult result = judge_silence();
        if (result.stall != Stall::kHangs) return result;
        // That cannot be overload, so it is no timeout that would follow the address.
        if (is_any_stopped(control_group_))
            return {result.problem + ", and a process of it is stopped"};
        // A check that does not connect passes before the server is ready, which ends its delay.
        const MonoTime now = runtime::now();
        if (has_started_within(unit_, now - std::max(refusals_.answered(), now - time_to_start_)))
            return {result.problem + ", but it may still be starting", false};
        return result;
    }

  private:
    enum class Stage : std::uint8_t {
        kConnects,
        kWaits,  // before it ends its connection
        kAwaitsServer,
        kAwaitsAnswer,  // to the DNS query
        kWatchesQueue,  // of a socket to which the check cannot connect
        kAsksSystemd,
        kSounds,  // whether the host still gets anything done
        kHolds,   // its connection, to see whether the other end closes it
    };

    [[nodiscard]] Result<Listening> listening() const {
        return server_ ? listening_at(*server_) : listening_at(where_);
    }

    // The usual control group of a unit that has died stays empty until systemd gets to it.
    [[nodiscard]] CheckResult without_systemd(const std::string& why) const {
        if (where_.empty() || has_process(control_group_)) return {why, false};
        return {fmt::format("{} has no process, and nothing listens on {}", unit_, where_)};
    }

    [[nodiscard]] bool has_queue() const { return listening().value_or(Listening{}).has_queue; }

    // A TCP proxy keeps the connection for as long as its backend does.
    [[nodiscard]] bool has_accepted() const {
        if (probe_ == PortProbe::kListen) return !has_queue();
        if (stage_ == Stage::kWatchesQueue)
            return !listening().value_or(Listening{}).has_bound_queue;
        return stage_ != Stage::kAwaitsAnswer && is_taken_by_server(socket_.get());
    }

    [[nodiscard]] CheckResult judge_silence() const {
        if (!is_half_over_) return {"the check was held up on this host", false};
        if (stage_ == Stage::kAwaitsAnswer)
            return {.problem = fmt::format("{} answers no DNS query on {}", unit_, where_),
                    .stall = Stall::kHangs};
        if (probe_ == PortProbe::kListen)
            return {.problem = fmt::format("{} takes no connection on {}, and systemd is silent",
                                           unit_, where_),
                    .stall = Stall::kHangs};
        if (!clients_) return {};
        if (stage_ == Stage::kConnects && !had_queue_ && !has_queue())
            return {.problem = fmt::format(
                        "this host drops connections to {}{}", where_,
                        is_conntrack_full()
                            ? ", because its conntrack table is full (see nf_conntrack_max)"
                            : ""),
                    .stall = Stall::kHangs};
        // A server that thrashes still moves a byte now and then.
        if (waits_for_disk(control_group_))
            return {.problem = fmt::format("{} takes no connection on {}, and waits for a disk",
                                           unit_, where_),
                    .stall = Stall::kHangs};
        return clients_->judge(unit_, where_, control_group_);
    }

    // A server that keeps nobody waiting is left in peace. Clients that have given up stay in the
    // queue, so a hung server goes on failing after the address has left it.
    void look_at_listener() {
        const Result<Listening> seen = listening();
        if (!seen) return made_({seen.error().text, false});
        if (!seen->is_open) return found_closed();
        if (probe_ == PortProbe::kDns && seen->is_wide)
            return connect(fmt::format("{}:{}", server_->address.is_v4() ? "127.0.0.1" : "[::1]",
                                       server_->port));
        if (probe_ == PortProbe::kListen) return sound_host();
        if (!seen->has_queue && !is_monitored_ && are_all_stopped(control_group_))
            return made_({fmt::format("all processes of {} are stopped", unit_)});
        if (!seen->has_queue && !(may_visit_ && refusals_.is_visit_due(runtime::now())))
            return made_({});
        if (server_ && is_on_this_host(*server_)) return connect(where_);
        if (!seen->has_bound_queue) return made_({});
        stage_ = Stage::kWatchesQueue;
    }

    // The port of a container stays open on a host that thrashes, or whose engine hangs. A
    // connection would show that, but the server may log it, so it is made only if systemd is
    // silent.
    void sound_host() {
        if (is_monitored_ || !server_ || !server_->is_loopback()) return made_({});
        stage_ = Stage::kSounds;
        units_.ask(id_, unit_, [this](const CheckResult&) { made_({}); });
    }

    void connect(const std::string& endpoint) {
        const runtime::SocketAddress to = runtime::socket_address(endpoint);
        const bool is_query = probe_ == PortProbe::kDns;
        socket_.reset(::socket(to.any.sa_family,
                               (is_query ? SOCK_DGRAM : SOCK_STREAM) | SOCK_NONBLOCK | SOCK_CLOEXEC,
                               0));
        if (!socket_ ||
            (::connect(socket_.get(), &to.any, size_of(to)) != 0 && errno != EINPROGRESS))
            return found_closed();
        if (!is_query) return event_.watch(socket_.get(), runtime::Interest::kWrite);
        std::string query(kNameQuery);
        if (config::known_program(unit_).logs_refused_queries) query[2] = kStatusOpcode;
        if (::send(socket_.get(), query.data(), query.size(), 0) < 0) return found_closed();
        stage_ = Stage::kAwaitsAnswer;
        event_.watch(socket_.get(), runtime::Interest::kRead);
    }

    // A server that finds the connection ended closes it too. A greeting or a reset is as good.
    void ready() {
        event_.cancel();
        int error = 0;
        socklen_t size = sizeof error;
        ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
        const bool is_reset = error == ECONNRESET || error == EPIPE;
        if (stage_ == Stage::kHolds) return made_(judge_held_connection());
        if (waits_ && (stage_ == Stage::kWaits || is_reset)) return made_(judge_early_answer());
        if (stage_ == Stage::kAwaitsServer || is_reset) return made_({});
        if (error != 0) return found_closed();
        if (stage_ == Stage::kAwaitsAnswer) {
            refusals_.note_answer(runtime::now());
            return made_({});
        }
        event_.watch(socket_.get(), runtime::Interest::kRead);
        if (probe_ == PortProbe::kListen) {
            stage_ = Stage::kHolds;
            return;
        }
        if (!waits_) return end_connection();
        stage_ = Stage::kWaits;
        waited_.arm(runtime::now() + Refusals::kWait);
    }

    void end_wait() {
        waits_ = false;
        if (is_taken_by_server(socket_.get())) refusals_.note_kept();
        end_connection();
    }

    void end_connection() {
        stage_ = Stage::kAwaitsServer;
        ::shutdown(socket_.get(), SHUT_WR);
    }

    [[nodiscard]] CheckResult judge_held_connection() const {
        char greeting = 0;
        if (::recv(socket_.get(), &greeting, 1, 0) > 0) return {};
        return {.problem = fmt::format("{} closes new connections on {} at once", unit_, where_),
                .stall = Stall::kHangs};
    }

    [[nodiscard]] CheckResult judge_early_answer() {
        waited_.disarm();
        char greeting = 0;
        const auto has_clients = [this] { return ServerClients(*server_, control_group_).any(); };
        if (::recv(socket_.get(), &greeting, 1, 0) > 0 ||
            !refusals_.note_closed(runtime::now(), has_clients))
            return {};
        return {.problem = fmt::format("{} closes new connections on {} at once", unit_, where_),
                .stall = Stall::kServes};
    }

    // A restart cures no wrong port, and would never let a slow start end.
    void found_closed() {
        const std::string problem = fmt::format("{} does not listen on {}", unit_, where_);
        if (!is_monitored_) return made_({problem});
        ask_systemd([this, problem](const CheckResult& unit) {
            if (!unit.is_known) return made_(without_systemd(unit.problem));
            if (!unit.problem.empty()) return made_({unit.problem, false});
            units_.ask_control_group(id_, unit_, [this, problem](const std::string& path) {
                made_({problem, !has_process(path)});
            });
        });
        // A hung systemd would otherwise stretch each of the `fall` checks to its timeout.
        if (!has_process(control_group_)) half_time_.arm(runtime::now() + interval_);
    }

    void ask_systemd(Made answer) {
        stage_ = Stage::kAsksSystemd;
        half_time_.disarm();
        units_.ask(id_, unit_, std::move(answer), /*may_rest=*/where_.empty());
    }

    void is_slow() {
        if (stage_ == Stage::kAsksSystemd) return made_(overdue());
        is_half_over_ = true;
        if (stage_ == Stage::kSounds) {
            stage_ = Stage::kConnects;
            return connect(where_);
        }
        const bool is_waiting = !has_accepted();
        had_queue_ = stage_ == Stage::kConnects && has_queue();
        if (!is_waiting && stage_ == Stage::kWatchesQueue) return made_({});
        if (is_waiting && stage_ != Stage::kAwaitsAnswer)
            clients_ = server_ ? ServerClients(*server_, control_group_) : ServerClients(where_);
        if (is_monitored_)
            ask_whose_port();
        else if (is_waiting)
            ask_control_group();
    }

    void ask_control_group() {
        units_.ask_control_group(id_, unit_, [this](std::string path) {
            if (!path.empty()) control_group_ = std::move(path);
        });
    }

    // While the unit is stopped, another program may have its port, as certbot does.
    void ask_whose_port() {
        units_.ask(id_, unit_, [this](const CheckResult& result) {
            if (!result.is_known) return;
            if (!result.problem.empty()) return made_({result.problem, false});
            ask_control_group();
        });
    }

    UnitStates& units_;
    Refusals& refusals_;
    std::uint64_t id_;
    std::string unit_;
    std::string control_group_;  // the usual one until systemd has told
    std::optional<config::CheckedServer> server_;
    std::string where_;  // that server, or the path of a Unix socket; empty: only systemd is asked
    PortProbe probe_;
    bool is_monitored_;  // the group's own monitoring deals with a unit that does not run
    bool may_visit_;
    Duration time_to_start_;
    Duration interval_;
    Made made_;
    Stage stage_ = Stage::kConnects;
    bool is_half_over_ = false;
    bool had_queue_ = false;                // at half time
    bool waits_ = false;                    // to see whether the server closes the connection first
    std::optional<ServerClients> clients_;  // as they were at half time
    runtime::UniqueFd socket_;
    runtime::FdEvent event_;
    runtime::Timer half_time_;
    runtime::Timer waited_;
};

}  // namespace

std::unique_ptr<RunningCheck> start_unit_check(runtime::EventLoop& loop, UnitStates& units,
                                               std::uint64_t id, const config::HealthCheck& check,
                                               Refusals& refusals, Made made) {
    return std::make_unique<UnitCheck>(loop, units, id, check, refusals, std::move(made));
}

}  // namespace hb::health
