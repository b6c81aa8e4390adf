// What a DNS server answers to a health check. Only an answer to our question, without an error,
// passes, and no byte of it gets into the reason, which is logged.
#include <cstdint>
#include <string>

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
#include "daemons/hb-health/dns_question.hpp"

int fuzz_dns_answer(const std::uint8_t* data, std::size_t size) {
    constexpr std::uint16_t kId = 0x6861;
    const std::string answer(data, data + size);
    const std::string problem = hb::health::judge_dns(kId, answer);
    HB_ASSERT(hb::is_plain_text(problem) && problem.size() < 80);
    if (!problem.empty()) return 0;
    HB_ASSERT(size >= 12 && (data[0] << 8 | data[1]) == kId);
    HB_ASSERT((data[2] & 0x80) != 0 && (data[3] & 0x0f) == 0);
    HB_ASSERT(!hb::health::judge_dns(kId + 1, answer).empty());
    return 0;
}
