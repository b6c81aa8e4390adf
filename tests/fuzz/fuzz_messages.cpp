// Every codec. First byte: which one. Second byte even: the rest are the bytes to decode. Odd: the
// next two are a seed from which a good message is made, the rest are pairs (place, change) that
// damage it, so that the fuzzer does not have to invent protobuf.
#include "common/base/assert.hpp"
#include "tests/unit/proto/codecs.hpp"

int fuzz_messages(const std::uint8_t* data, std::size_t size) {
    static const std::vector<hb::test::Codec> codecs = hb::test::all_codecs();
    if (size < 2 || (data[1] % 2 != 0 && size < 4)) return 0;
    const hb::test::Codec& codec = codecs[data[0] % codecs.size()];
    std::string bytes(data + 2, data + size);
    if (data[1] % 2 != 0) {
        hb::test::Random random(data[2] * std::uint64_t{256} + data[3]);
        bytes = codec.make(random).value();
        for (std::size_t i = 4; i + 1 < size && !bytes.empty(); i += 2)
            bytes[data[i] * bytes.size() / 256] = static_cast<char>(data[i + 1]);
    }
    HB_ASSERT(codec.take(bytes).empty());
    return 0;
}
