// What a web server answers to a health check. It passes only with a status from 200 to 399 and the
// word, and no byte of it gets into the reason, which is logged.
#include <cstdint>
#include <string>

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
#include "daemons/hb-health/http_answer.hpp"

int fuzz_http_answer(const std::uint8_t* data, std::size_t size) {
    const std::string answer(data, data + size);
    const std::string problem = hb::health::judge_http(answer, "");
    HB_ASSERT(hb::is_plain_text(problem) && problem.size() < 40);
    const auto status = size < 12 ? std::nullopt : hb::whole_number<int>(answer.substr(9, 3));
    const bool is_good = answer.starts_with("HTTP/") && status && *status >= 200 && *status < 400;
    HB_ASSERT(problem.empty() == is_good);
    HB_ASSERT(hb::health::judge_http(answer, "ready").empty() ==
              (is_good && answer.contains("ready")));
    return 0;
}
