// What a client sends to hb-web. The reply is one well-formed answer under the policy, nothing of
// the request gets into its head, and only GET, HEAD and OPTIONS reach a page.
#include <cstdint>
#include <string>

#include "common/base/assert.hpp"
#include "daemons/reporters/hb-web/content_policy.hpp"
#include "daemons/reporters/hb-web/http_reply.hpp"

int fuzz_web_request(const std::uint8_t* data, std::size_t size) {
    using namespace hb::web;
    const std::string request(data, data + size);
    if (!can_reply(request)) {
        HB_ASSERT(size < kMostHeadBytes);
        return 0;
    }
    unsigned asked = 0;
    std::string path;
    const std::string got = reply(request, [&](const std::string& wanted) {
        ++asked;
        path = wanted;
        return Answer{.text = wanted};
    });
    const std::size_t end = got.find("\r\n\r\n");
    HB_ASSERT(end != std::string::npos && got.starts_with("HTTP/1.1 "));
    const std::string head = got.substr(0, end + 2), body = got.substr(end + 4);
    const std::string code = got.substr(9, 3);
    HB_ASSERT(head.contains("\r\nContent-Security-Policy: " + content_policy() + "\r\n"));
    const bool is_options = request.starts_with("OPTIONS ") || request.starts_with("OPTIONS\r\n");
    HB_ASSERT(head.contains("\r\nAllow: ") == (code == "405" || is_options));
    HB_ASSERT(is_too_long(request) == (code == "431"));
    HB_ASSERT(asked == (code == "200" ? 1U : 0U));
    const bool is_head = request.starts_with("HEAD ") || request.starts_with("HEAD\r\n");
    HB_ASSERT(is_head ? body.empty()
                      : head.contains("Content-Length: " + std::to_string(body.size()) + "\r\n"));
    if (asked == 0) return 0;
    HB_ASSERT(is_head || ((is_options || request.starts_with("GET ")) && body == path));
    HB_ASSERT(path.size() < kMostHeadBytes);
    const auto as_long = [&](const std::string&) {
        return Answer{.text = std::string(path.size(), 'x')};
    };
    const char* const plain = is_options ? "OPTIONS / HTTP/1.1\r\n\r\n" : "HEAD / HTTP/1.1\r\n\r\n";
    HB_ASSERT(reply(plain, as_long).starts_with(head + "\r\n"));
    return 0;
}
