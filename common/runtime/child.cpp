#include "common/runtime/child.hpp"

#include <fcntl.h>

#include <csignal>
#include <utility>

#include "common/base/assert.hpp"

namespace hb::runtime {

static constexpr Duration kChildWorksAfter = 10s;

Child::Child(EventLoop& loop, Callbacks callbacks)
    : loop_(loop), callbacks_(std::move(callbacks)), timer_(loop, [this]() noexcept {
          not_started_ ? ended(std::nullopt, *not_started_) : start(planned_);
      }) {}

void Child::start_at(MonoTime when, ChildSpec spec) {
    HB_ASSERT(!runs());
    planned_ = std::move(spec);
    timer_.arm(when);
}

void Child::start(const ChildSpec& spec) {
    HB_ASSERT(!runs());
    started_ = loop_.now();
    last_line_.clear();
    const Result<void> done = callbacks_.on_message ? spawn_with_channel(spec) : spawn(spec);
    timer_.arm(done ? kForever : started_);
    if (!done) not_started_ = done.error().text;
    if (done && callbacks_.on_start) callbacks_.on_start();
}

Result<void> Child::spawn(const ChildSpec& spec) {
    const auto heard = [this](std::string_view line) noexcept {
        last_line_ = line;
        if (callbacks_.on_line) callbacks_.on_line(line);
    };
    const auto exited = [this](const ExitStatus& status) noexcept {
        if (channel_) channel_->drain();
        if (process_) ended(status, status.to_string());
    };
    auto started = ChildProcess::start(loop_, spec, {.on_line = heard, .on_exit = exited});
    if (!started) return std::unexpected(started.error());
    process_ = std::move(*started);
    return {};
}

Result<void> Child::spawn_with_channel(ChildSpec spec) {
    Result<ChannelPair> ends = make_channel_pair();
    if (!ends) return std::unexpected(ends.error());
    ::fcntl(ends->second.get(), F_SETFL, 0);
    spec.fds.push_back({.fd = ends->second.get(), .as = kParentFd});
    if (Result<void> done = spawn(spec); !done) return done;
    channel_ = std::make_unique<Channel>(
        loop_, std::move(ends->first),
        Channel::Callbacks{
            [this](std::string_view bytes, auto&&) noexcept { callbacks_.on_message(bytes); },
            [this](CloseReason) noexcept { process_->end(1s); }});
    return {};
}

void Child::ended(std::optional<ExitStatus> status, std::string how) {
    const ChildEnd end{status, std::move(how), last_line_, loop_.now() - started_};
    const unsigned in_a_row = end.lived < kChildWorksAfter ? early_ends_ + 1 : 0;
    stop();
    early_ends_ = in_a_row;
    last_failure_ = end.why();
    callbacks_.on_end(end);
}

void Child::stop() {
    timer_.disarm();
    not_started_.reset();
    channel_.reset();
    process_.reset();
    forget_failures();
}

void Child::kill() {
    if (process_) process_->signal_group(SIGKILL);
}

void Child::check() {
    if (process_) process_->check();
}

void Child::send(std::string_view bytes) {
    if (channel_) channel_->send(bytes);
}

std::string Child::lasting_failure() const {
    const bool works = process_ && loop_.now() >= started_ + kChildWorksAfter;
    return early_ends_ > 1 && !works ? last_failure_ : "";
}

}  // namespace hb::runtime
