// The bytes that health checks read themselves: a DNS answer, a body, a plugin's line, and the
// files of a process.
#include <cstdint>
#include <string>

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
#include "daemons/guards/hb-health/answers.hpp"
#include "daemons/guards/hb-health/dns_verdict.hpp"
#include "daemons/guards/hb-health/process_name.hpp"

int fuzz_health_answers(const std::uint8_t* data, std::size_t size) {
    using namespace hb::health;
    // Only an answer without an error passes, and no byte of it gets into the log.
    const std::string problem = dns_problem({data, size});
    HB_ASSERT(hb::is_plain_text(problem) && problem.size() < 80);
    if (problem.empty()) HB_ASSERT(size >= 12 && (data[2] & 0x80) != 0 && (data[3] & 0x0f) == 0);

    // It does not matter how a body is cut into pieces.
    const std::string text(data, data + size);
    WordSearch search("ready");
    const std::size_t piece = size == 0 ? 1 : std::size_t{1} + data[0] % 8U;
    for (std::size_t at = 0; at < size; at += piece)
        search.take(std::string_view(text).substr(at, piece));
    HB_ASSERT(search.is_found() == text.contains("ready"));

    HB_ASSERT(text.starts_with(plugin_text(text)) && !plugin_text(text).contains('|'));
    HB_ASSERT(!is_alive(text) || text.contains(')'));
    HB_ASSERT(!names_program(text, "ready") || text.contains("ready"));
    return 0;
}
