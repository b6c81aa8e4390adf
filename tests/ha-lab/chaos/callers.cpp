#include "tests/ha-lab/chaos/callers.hpp"

#include <sched.h>
#include <sys/socket.h>

#include <cerrno>
#include <list>

#include "common/runtime/socket_address.hpp"
#include "tests/ha-lab/lab/naming_server.hpp"

namespace hb::chaos {
namespace {

constexpr Time kBetweenCalls = 250ms;
constexpr Time kBetweenQuestions = 200ms;
constexpr Time kLengthOfCall = kDrainTime + 1s;
// TCP has sent a lost question three more times by then.
constexpr Time kLongestSilence = 2s;

}  // namespace

Callers::Callers(const lab::NetNamespace& network, const Clock& clock, const IpAddress& address)
    : clock_(clock),
      address_(address),
      thread_([this, inside = network.fd()](const std::stop_token& stop) {
          if (::setns(inside, CLONE_NEWNET) == 0) run(stop);
      }) {}

std::vector<Breakage> Callers::breakages() const {
    const std::scoped_lock lock(mutex_);
    return breakages_;
}

// A connection that fails at once fails again at its first question.
Callers::Call Callers::dial() const {
    const runtime::SocketAddress to = runtime::socket_address(address_, lab::kNamingPort, 0);
    lab::Fd socket(::socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    [[maybe_unused]] const int begun = ::connect(socket.get(), &to.any, runtime::size_of(to));
    return {.socket = std::move(socket), .began = clock_.now()};
}

bool Callers::break_off(const Call& call, Time at) {
    const std::scoped_lock lock(mutex_);
    if (call.node != 0) breakages_.push_back({call.node, {call.answered, at}});
    return false;
}

bool Callers::go_on(Call& call) {
    const Time now = clock_.now();
    char digit = 0;
    const ssize_t got = ::recv(call.socket.get(), &digit, 1, 0);
    if (got == 0 || (got < 0 && errno != EAGAIN)) return break_off(call, now);
    if (got == 1) {
        if (call.node == 0) call.answered = now;
        call.node = static_cast<unsigned>(digit - '0');
        call.awaits = false;
    }
    if (call.awaits) return now - call.asked < kLongestSilence || break_off(call, call.asked);
    if (now - call.began >= kLengthOfCall) return false;
    if (now - call.asked >= kBetweenQuestions) {
        call.awaits = ::send(call.socket.get(), "?", 1, MSG_NOSIGNAL) == 1;
        if (call.awaits) call.asked = now;
    }
    return true;
}

void Callers::run(const std::stop_token& stop) {
    std::list<Call> calls;
    for (Time next{}; !stop.stop_requested(); std::this_thread::sleep_for(20ms)) {
        if (clock_.now() >= next) {
            next = clock_.now() + kBetweenCalls;
            calls.push_back(dial());
        }
        for (auto call = calls.begin(); call != calls.end();)
            call = go_on(*call) ? std::next(call) : calls.erase(call);
    }
}

}  // namespace hb::chaos
