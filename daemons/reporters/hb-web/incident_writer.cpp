#include "daemons/reporters/hb-web/incident_writer.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <utility>
#include <vector>

#include "common/runtime/state_file.hpp"

namespace hb::web {

namespace {

// The first byte of each message.
constexpr char kMoreFollows = '+';
constexpr char kWhole = '.';
constexpr unsigned kFirstOwnFd = 4;  // hb-master passes the directory as 3
constexpr std::size_t kPartBytes = std::size_t{32} * 1024;
constexpr std::size_t kMostTextBytes = std::size_t{4} * 1024 * 1024;

[[noreturn]] void write_texts(int channel, const std::string& path) {
    ::prctl(PR_SET_NAME, "hb-web-file");
    ::signal(SIGTERM, SIG_IGN);  // it comes to the whole group, and hb-web has a last text then
    ::fcntl(channel, F_SETFL, 0);
    std::string text;
    std::string part(kPartBytes + 1, '\0');
    while (text.size() <= kMostTextBytes) {
        const ssize_t got = ::recv(channel, part.data(), part.size(), 0);
        if (got <= 0) break;
        text.append(part, 1, static_cast<std::size_t>(got) - 1);
        if (part.front() == kMoreFollows) continue;
        const Result<void> done = runtime::replace_durably(path, std::exchange(text, {}));
        const std::string answer = kWhole + (done ? "" : done.error().text);
        if (::send(channel, answer.data(), answer.size(), MSG_NOSIGNAL) < 0) break;
    }
    ::_exit(0);
}

}  // namespace

Result<runtime::UniqueFd> start_incident_writer(const std::string& path) {
    Result<runtime::ChannelPair> pair = runtime::make_channel_pair();
    if (!pair) return std::unexpected(pair.error());
    const pid_t child = ::fork();
    if (child < 0) return errno_failure("fork");
    if (child > 0) return std::move(pair->first);
    // A writer that hangs on its disk must not keep the ports of the next hb-web.
    const auto channel = static_cast<unsigned>(pair->second.get());
    ::close_range(kFirstOwnFd, channel - 1, 0);
    ::close_range(channel + 1, ~0U, 0);
    write_texts(pair->second.get(), path);
}

IncidentWriter::IncidentWriter(runtime::EventLoop& loop, runtime::UniqueFd channel,
                               Callbacks callbacks)
    : callbacks_(std::move(callbacks)),
      channel_(loop, std::move(channel),
               {.on_message =
                    [this](std::string_view bytes, const std::vector<runtime::UniqueFd>&) noexcept {
                        answered(bytes);
                    },
                .on_closed = [this](runtime::CloseReason) noexcept { callbacks_.on_gone(); }}) {}

void IncidentWriter::keep(std::string text) {
    if (std::exchange(is_writing_, true)) {
        waiting_ = std::move(text);
        return;
    }
    std::size_t at = 0;
    for (; at + kPartBytes < text.size(); at += kPartBytes)
        channel_.send(kMoreFollows + text.substr(at, kPartBytes));
    channel_.send(kWhole + text.substr(at));
}

void IncidentWriter::answered(std::string_view answer) noexcept {
    is_writing_ = false;
    if (std::optional<std::string> next = std::exchange(waiting_, std::nullopt))
        keep(std::move(*next));
    callbacks_.on_ended(std::string(answer.substr(answer.empty() ? 0 : 1)));
}

}  // namespace hb::web
