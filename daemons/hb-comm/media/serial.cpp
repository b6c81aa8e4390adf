// A serial line: a link to one other node, which carries bytes and is slow.
//
// What leaves is cut to the line (slow_frames.hpp) and paced to its rate, so that nothing waits in
// the kernel: a frame is made when the one before it has left, of the newest state. What comes is
// taken apart by common/wire/line_framing. The line is opened by hb-master, and asked for again
// when it is lost (a USB adapter that was unplugged, a hangup) or when another program changed its
// settings.
//
// Owns the descriptor. Never blocks. Noise, echoes, lost datagrams and a line that takes nothing
// are counted and logged at a bounded rate; none of them stops it.
#include <fmt/format.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/line_budget.hpp"
#include "common/log/rate_limiter.hpp"
#include "common/model/cluster_state.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/envelope.hpp"
#include "common/wire/line_framing.hpp"
#include "daemons/hb-comm/compat/slow_frames.hpp"
#include "daemons/hb-comm/media/medium.hpp"
#include "proto/codec.hpp"

namespace hb::comm {

using runtime::Interest;

namespace {

constexpr Duration kOpenLineAgain = 1s;
// Between two looks at the line's settings.
constexpr Duration kLook = 1s;
// A line takes what it is given, also when no node listens; one that does not is not there.
constexpr Duration kTakesNothing = 1s;
constexpr Duration kHourly = 3600s;
constexpr std::size_t kReadsAtOnce = 8;

class Serial final : public Medium {
  public:
    Serial(const MediumContext& context, LinkId id, const LinkPlan& plan);

    void start() override {
        context().on_carrier(plan().interface, false);
        ask();
    }
    void opened(runtime::UniqueFd fd, const std::string& problem) override;
    void send(const FrameHeader& header, const FrameBody& body, const SealedFrame& sealed) override;
    void drain() override;
    void echoed() override;

  private:
    void ask() { context().ask_for(plan().interface); }
    void pump();
    void make_frame(MonoTime now);
    void write_some();
    bool read_some();
    void count_faults();
    void check_settings();
    void lost(const std::string& why);
    void complain(Level level, const char* event, std::string_view key, const std::string& text);
    void look() noexcept;

    runtime::UniqueFd fd_;
    SlowFrames frames_;
    wire::LineDecoder decoder_;
    wire::LineCounts told_;
    std::string unwritten_;
    MonoTime stuck_since_ = kNever;
    MonoTime free_at_{};  // when what was written has left
    std::uint8_t counter_ = wire::kFirstCounter;
    log::RateLimiter complaints_;
    log::RateLimiter rare_complaints_;
    runtime::FdEvent event_;
    runtime::Timer pacing_;
    runtime::Timer look_;
};

Serial::Serial(const MediumContext& context, LinkId id, const LinkPlan& plan)
    : Medium(context, id, plan),
      frames_(context.settings.keepalive),
      rare_complaints_(kHourly),
      event_(context.loop,
             [this](runtime::Readiness ready) noexcept {
                 if (ready.writable) pump();
                 if (ready.readable) drain();
             }),
      pacing_(context.loop, [this]() noexcept { pump(); }),
      look_(context.loop, [this]() noexcept { look(); }) {}

void Serial::complain(Level level, const char* event, std::string_view key,
                      const std::string& text) {
    if (const auto more = complaints_.allow(key, runtime::now()))
        log(level, event, text + log::more_suffix(*more));
}

void Serial::opened(runtime::UniqueFd fd, const std::string& problem) {
    if (!problem.empty()) {
        complain(Level::kError, "medium-open-failed", "open " + problem,
                 fmt::format("Unable to open serial {}: {}", plan().interface, problem));
        return look_.arm(runtime::now() + kOpenLineAgain);
    }
    fd_ = std::move(fd);
    decoder_.restart();
    frames_.restart();
    counter_ = wire::kFirstCounter;
    unwritten_.clear();
    stuck_since_ = kNever;
    log(Level::kInfo, "medium-started",
        fmt::format("Starting serial heartbeat on tty {} ({} baud)", plan().interface,
                    plan().baud));
    event_.watch(fd_.get(), Interest::kRead);
    look_.arm(runtime::now() + kLook);
    context().on_carrier(plan().interface, true);
}

void Serial::lost(const std::string& why) {
    if (!fd_) return;
    complain(Level::kWarn, "serial-lost", "lost",
             fmt::format("serial line {} can no longer be used ({}). This node is waiting for the "
                         "line to become available again",
                         plan().interface, why));
    event_.cancel();
    pacing_.disarm();
    fd_.reset();
    unwritten_.clear();
    frames_.restart();
    look_.arm(runtime::now() + kOpenLineAgain);
    context().on_carrier(plan().interface, false);
}

void Serial::look() noexcept {
    if (!fd_) return ask();
    look_.arm(runtime::now() + kLook);
    check_settings();
}

// A getty sets a line to talk to people: then nothing of ours gets through unchanged.
void Serial::check_settings() {
    termios now{};
    if (::tcgetattr(fd_.get(), &now) != 0) return lost(std::strerror(errno));
    const bool raw = (now.c_lflag & (ICANON | ECHO | ISIG)) == 0 && (now.c_oflag & OPOST) == 0 &&
                     (now.c_iflag & (IXON | ICRNL | ISTRIP)) == 0;
    if (!raw) lost("another program, perhaps a getty, has changed the line's settings");
}

// ---- out

void Serial::send(const FrameHeader& header, const FrameBody& body, const SealedFrame&) {
    if (!fd_) return;
    frames_.offer(header, body, runtime::now());
    pump();
}

void Serial::pump() {
    if (!fd_) return;
    write_some();
    if (!fd_) return;
    const MonoTime now = runtime::now();
    if (!unwritten_.empty()) return pacing_.arm(now + kTakesNothing);
    if (now < free_at_) return pacing_.arm(free_at_);
    if (frames_.waits()) {
        make_frame(now);
        write_some();
        if (fd_) pacing_.arm(unwritten_.empty() ? free_at_ : now + kTakesNothing);
    } else if (frames_.more()) {
        context().on_room();
    }
}

void Serial::make_frame(MonoTime now) {
    const std::size_t head = proto::encode(FrameBody{*frames_.head(), {}, {}}).size();
    const std::size_t heartbeat = wire::kHeaderBytes + wire::kNonceBytes + wire::kMaxTagBytes +
                                  head + wire::line_overhead(wire::kHeaderBytes + head);
    std::size_t room = line_room(context().settings.keepalive, context().settings.deadtime,
                                 heartbeat, plan().baud);
    // One datagram, as long as the head of many nodes leaves room for that.
    if (head + kLineRoom <= limits::kPartBytes) room = std::min(room, limits::kPartBytes - head);
    const auto frame = frames_.take(room, now);
    const auto sealed = context().seal(frame->header, frame->body);
    if (!sealed) return complain(Level::kError, "frame-too-large", "seal", sealed.error().text);
    for (const std::string& datagram : *sealed)
        unwritten_ +=
            wire::to_line(std::exchange(counter_, wire::next_counter(counter_)), datagram);
    free_at_ = now + line_time(unwritten_.size(), plan().baud);
}

void Serial::write_some() {
    while (!unwritten_.empty()) {
        const ssize_t n = ::write(fd_.get(), unwritten_.data(), unwritten_.size());
        if (n > 0) {
            unwritten_.erase(0, static_cast<std::size_t>(n));
            stuck_since_ = kNever;
            continue;
        }
        if (n < 0 && errno == EINTR) continue;
        if (n < 0 && errno != EAGAIN) return lost(std::strerror(errno));
        const MonoTime now = runtime::now();
        if (stuck_since_ == kNever) stuck_since_ = now;
        if (now - stuck_since_ < kTakesNothing) return event_.watch(fd_.get(), Interest::kBoth);
        // What is left is a stump of an old frame; the next one begins with a boundary.
        unwritten_.clear();
        stuck_since_ = kNever;
        if (const auto more = rare_complaints_.allow("stuck", now))
            log(Level::kWarn, "serial-stuck",
                fmt::format("TTY write timeout on [{}] (no connection?){}", plan().interface,
                            log::more_suffix(*more, kHourly)));
    }
    event_.watch(fd_.get(), Interest::kRead);
}

// ---- in

bool Serial::read_some() {
    if (!fd_) return false;
    std::array<char, 4096> buffer;
    const ssize_t n = ::read(fd_.get(), buffer.data(), buffer.size());
    if (n < 0 && (errno == EAGAIN || errno == EINTR)) return false;
    if (n <= 0) {
        if (n == 0) check_settings();  // a terminal ends at a character
        if (fd_) lost(n == 0 ? "the line was hung up" : std::strerror(errno));
        return false;
    }
    decoder_.feed({buffer.data(), static_cast<std::size_t>(n)}, [this](std::string_view datagram) {
        const Datagram heard{.bytes = datagram, .from = std::nullopt};
        context().on_datagrams(id(), {&heard, 1});
    });
    count_faults();
    return static_cast<std::size_t>(n) == buffer.size();
}

void Serial::drain() {
    for (std::size_t i = 0; i < kReadsAtOnce && read_some(); ++i) {
    }
}

void Serial::count_faults() {
    const wire::LineCounts counts = decoder_.counts();
    if (counts.garbled != told_.garbled) {
        complain(Level::kWarn, "serial-garbled", "garbled",
                 fmt::format("serial {}: the input is garbled ({} good and {} bad blocks so far). "
                             "Check for line noise or a bad cable. Also check that the other end "
                             "runs no getty and uses the same baud rate as this node ({} baud)",
                             plan().interface, counts.good, counts.garbled, plan().baud));
        if (fd_) check_settings();
    } else if (counts.lost != told_.lost) {
        complain(Level::kWarn, "serial-losses", "lost frames",
                 fmt::format("serial {}: frames were lost on the line ({} of {} so far)",
                             plan().interface, counts.lost, counts.good + counts.lost));
    }
    told_ = counts;
}

void Serial::echoed() {
    complain(Level::kWarn, "serial-echo", "echo",
             fmt::format("serial {}: this node is receiving its own heartbeats. Check for a "
                         "loopback plug, or for a getty at the other end that echoes them",
                         plan().interface));
}

}  // namespace

std::unique_ptr<Medium> make_serial(const MediumContext& context, LinkId id, const LinkPlan& plan) {
    return std::make_unique<Serial>(context, id, plan);
}

}  // namespace hb::comm
