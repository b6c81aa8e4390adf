#include "tools/hactl/frame/terminal.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <cstdio>
#include <utility>

#include "common/base/text.hpp"

namespace hb::hactl {
namespace {

unsigned uninterrupted_scopes = 0;

// What is not UTF-8 counts as Latin-1, as it does for many terminals.
std::string without_control_codes(std::string_view bytes) {
    if (bytes == "\r\n" || is_plain_text(bytes)) return std::string(bytes);
    if (bytes.size() == 2 && bytes.front() == '\xC2') bytes.remove_prefix(1);
    std::string shown;
    for (const char c : bytes) {
        const auto code = static_cast<unsigned char>(c);
        const bool steers =
            (code < 0x20 && c != '\n' && c != '\t') || (code >= 0x7F && code < 0xA0);
        shown += steers ? fmt::format("\\u{:04x}", code) : std::string(1, c);
    }
    return shown;
}

bool write_unfiltered(int fd, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(fd, text.data(), text.size());
        if (written < 0 && errno != EINTR) return uninterrupted_scopes > 0;
        if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

struct FilteredStream {
    int fd = -1;
    ControlCodeFilter filter = {};
};

ssize_t write_filtered(void* cookie, const char* bytes, std::size_t size) {
    auto& stream = *static_cast<FilteredStream*>(cookie);
    return write_unfiltered(stream.fd, stream.filter.pass({bytes, size}))
               ? static_cast<ssize_t>(size)
               : 0;
}

std::FILE* open_filtered(FilteredStream& stream, int buffering) {
    std::FILE* const file = ::fopencookie(
        &stream, "w",
        {.read = nullptr, .write = write_filtered, .seek = nullptr, .close = nullptr});
    if (file == nullptr) throw std::bad_alloc();
    std::ignore = std::setvbuf(file, nullptr, buffering, 0);
    return file;
}

}  // namespace

std::string ControlCodeFilter::pass(std::string_view piece) {
    const auto leading_ones = [](char c) { return std::countl_one(static_cast<unsigned char>(c)); };
    std::string shown;
    for (const char c : piece) {
        const bool continues = begun_ == "\r" ? c == '\n' : leading_ones(c) == 1;
        if (!continues) shown += without_control_codes(std::exchange(begun_, {}));
        begun_ += c;
        if (c != '\r' && std::ssize(begun_) >= leading_ones(begun_.front()))
            shown += without_control_codes(std::exchange(begun_, {}));
    }
    return shown;
}

void filter_standard_streams() {
    // The streams are flushed after all destructors have run, so their state is never freed.
    static auto* const streams =
        new std::array{FilteredStream{STDOUT_FILENO}, FilteredStream{STDERR_FILENO}};
    stdout = open_filtered(streams->front(), ::isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF);
    stderr = open_filtered(streams->back(), _IONBF);
}

void print_with_colours(std::string_view text) {
    constexpr std::array<std::string_view, 5> kOwnCodes = {"\033[1;31m", "\033[1;32m", "\033[1;33m",
                                                           "\033[0m", "\033[H\033[2J"};
    ControlCodeFilter filter;
    std::string shown;
    while (!text.empty()) {
        const auto* const own = std::ranges::find_if(
            kOwnCodes, [&](std::string_view code) { return text.starts_with(code); });
        const std::string_view piece =
            own != kOwnCodes.end() ? *own : text.substr(0, text.find('\033', 1));
        shown += own != kOwnCodes.end() ? std::string(piece) : filter.pass(piece);
        text.remove_prefix(piece.size());
    }
    std::fflush(stdout);
    write_unfiltered(STDOUT_FILENO, shown);
}

bool has_terminal() {
    return ::isatty(STDIN_FILENO) == 1 && ::isatty(STDERR_FILENO) == 1;
}

Uninterrupted::Uninterrupted(std::vector<int> signals) {
    signals.push_back(SIGPIPE);
    for (const int signal : signals)
        before_[signal] = std::signal(signal, SIG_IGN);
    ++uninterrupted_scopes;
}

Uninterrupted::~Uninterrupted() {
    --uninterrupted_scopes;
    for (const auto& [signal, handler] : before_)
        std::ignore = std::signal(signal, handler);
}

}  // namespace hb::hactl
