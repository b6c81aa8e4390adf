// Every codec, for the tests and the fuzzer.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "tests/unit/proto/random.hpp"

namespace hb::test {

struct Codec {
    std::string message;  // in the .proto
    // Bytes of a random value, which come back as that value and those bytes; or what is wrong.
    std::function<Result<std::string>(Random&)> make;
    // Any bytes may be refused. What is accepted survives its own round trip; or what is wrong.
    std::function<std::string(std::string_view)> take;
};

[[nodiscard]] std::vector<Codec> all_codecs();

}  // namespace hb::test
