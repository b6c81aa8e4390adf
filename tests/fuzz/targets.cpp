// All fuzz targets are in one program. The name by which it is called chooses one: fuzz_NAME or
// corpus_NAME.
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#define HB_FUZZ_TARGET(name, corpus) int fuzz_##name(const std::uint8_t* data, std::size_t size);
#include "tests/fuzz/targets.def"
#undef HB_FUZZ_TARGET

namespace {

using Target = int (*)(const std::uint8_t* data, std::size_t size);

Target target_of(std::string_view program) {
    const std::string_view wanted = program.substr(program.find('_') + 1);
#define HB_FUZZ_TARGET(name, corpus) \
    if (wanted == #name) return fuzz_##name;
#include "tests/fuzz/targets.def"
#undef HB_FUZZ_TARGET
    std::fputs("no such target: call it as fuzz_NAME or corpus_NAME (tests/fuzz/targets.def)\n",
               stderr);
    std::_Exit(2);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const Target target = target_of(program_invocation_short_name);
    return target(data, size);
}
