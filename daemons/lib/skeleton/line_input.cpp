#include "daemons/lib/skeleton/line_input.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

namespace hb::skeleton {

LineInput::LineInput(runtime::EventLoop& loop, Callbacks callbacks)
    : callbacks_(std::move(callbacks)),
      input_(loop, [this](runtime::Readiness) noexcept { read(); }) {
    ::fcntl(STDIN_FILENO, F_SETFL, ::fcntl(STDIN_FILENO, F_GETFL) | O_NONBLOCK);
    input_.watch(STDIN_FILENO, runtime::Interest::kRead);
}

void LineInput::read() {
    std::array<char, 65536> buffer{};
    const ssize_t size = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (size <= 0) {
        input_.cancel();
        return callbacks_.on_read(true);
    }
    text_.append(buffer.data(), static_cast<std::size_t>(size));
    for (std::size_t end = text_.find('\n'); end != std::string::npos; end = text_.find('\n')) {
        callbacks_.on_line(std::string_view(text_).substr(0, end));
        text_.erase(0, end + 1);
    }
    callbacks_.on_read(false);
}

}  // namespace hb::skeleton
