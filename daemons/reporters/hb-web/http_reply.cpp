#include "daemons/reporters/hb-web/http_reply.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "daemons/reporters/hb-web/content_policy.hpp"

namespace hb::web {

namespace {

constexpr std::string_view kEmptyLine = "\r\n\r\n";

// Without the question. A server has to take a whole URL as well, as a proxy is sent one (RFC 9112,
// 3.2.2).
std::string_view path_in_target(std::string_view target) {
    if (target == "*") return "/";  // OPTIONS asks so about the whole server
    target = target.substr(0, target.find('?'));
    for (const std::string_view scheme : {"http://", "https://"}) {
        const auto lower = [](unsigned char c) { return std::tolower(c); };
        if (!std::ranges::equal(target.substr(0, scheme.size()), scheme, {}, lower)) continue;
        const std::size_t slash = target.find('/', scheme.size());
        return slash == std::string_view::npos ? "/" : target.substr(slash);
    }
    return target;
}

// "%2F" is a '/'. What is no two digits stays as it is.
std::string decoded(std::string_view path) {
    std::string result;
    for (std::size_t i = 0; i < path.size(); ++i) {
        unsigned char byte = 0;
        const char* const digits = path.data() + i + 1;
        const bool is_escape = path[i] == '%' && i + 2 < path.size() &&
                               std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
        result += is_escape ? static_cast<char>(byte) : path[i];
        if (is_escape) i += 2;
    }
    return result;
}

const char* reason_of(int code) {
    switch (code) {
        case 200:
            return "OK";
        case 400:
            return "Bad Request";
        case 404:
            return "Not Found";
        case 405:
            return "Method Not Allowed";
        case 431:
            return "Request Header Fields Too Large";
        default:
            return "Service Unavailable";
    }
}

}  // namespace

bool can_reply(std::string_view request) {
    return request.size() >= kMostHeadBytes || request.contains(kEmptyLine);
}

bool is_too_long(std::string_view request) {
    return request.size() >= kMostHeadBytes &&
           !request.substr(0, kMostHeadBytes).contains(kEmptyLine);
}

std::string reply(std::string_view request, const OnRequest& on_request) {
    const std::string_view line = request.substr(0, request.find("\r\n"));
    const std::size_t first = line.find(' ');
    const std::size_t last = line.rfind(' ');
    const std::string_view method = line.substr(0, first);
    Answer answer{.code = 400, .text = "this is not an HTTP request\n"};
    if (is_too_long(request)) {
        answer = {
            .code = 431,
            .text = fmt::format("the request headers must not exceed {} bytes\n", kMostHeadBytes)};
    } else if (first < last && line.substr(last + 1).starts_with("HTTP/1.")) {
        const std::string_view path = path_in_target(line.substr(first + 1, last - first - 1));
        // HAProxy checks with OPTIONS unless it is told otherwise, and goes by the status code.
        answer = method == "GET" || method == "HEAD" || method == "OPTIONS"
                     ? on_request(decoded(path))
                     : Answer{.code = 405, .text = "the status page is read-only\n"};
    }
    return fmt::format(
        "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\n{}Cache-Control: no-store\r\n"
        "Connection: close\r\nContent-Security-Policy: {}\r\nX-Content-Type-Options: nosniff\r\n"
        "X-Frame-Options: DENY\r\n\r\n{}",
        answer.code, reason_of(answer.code), answer.type, answer.text.size(),
        answer.code == 405 || method == "OPTIONS" ? "Allow: GET, HEAD, OPTIONS\r\n" : "",
        content_policy(), method == "HEAD" ? "" : answer.text);
}

}  // namespace hb::web
