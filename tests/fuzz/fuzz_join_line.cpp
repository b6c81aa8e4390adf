// The connection between `hactl init` and `hactl join`, at the end that the first byte chooses. A
// stranger's bytes never open it, and make it keep little. Between two ends that know the secret,
// messages arrive whole however they are cut, and none arrives behind a byte that was changed.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/assert.hpp"
#include "tests/fuzz/input.hpp"
#include "tools/control/line_cipher.hpp"

namespace hb::control {
namespace {

LineCipher end_of_line(bool listens) {
    return LineCipher::begin("the secret", listens ? LineEnd::kListens : LineEnd::kConnects)
        .value();
}

// False: it has refused them.
bool deliver(LineCipher& to, std::string_view bytes, std::size_t piece,
             std::vector<std::string>& messages) {
    while (!bytes.empty()) {
        HB_ASSERT(to.wanted() > 0);
        HB_ASSERT(to.wanted() <= 2 * (to.is_open() ? LineCipher::kMostMessageBytes
                                                   : LineCipher::kMostGreetingBytes));
        const std::string_view part = bytes.substr(0, std::min(piece, to.wanted()));
        bytes.remove_prefix(part.size());
        const auto taken = to.take(part);
        if (!taken) return false;
        if (const std::optional<std::string>& message = *taken) messages.push_back(*message);
    }
    return true;
}

void hear_a_stranger(bool listens, std::size_t piece, const std::string& bytes) {
    LineCipher end = end_of_line(listens);
    std::vector<std::string> messages;
    deliver(end, bytes, piece, messages);
    HB_ASSERT(!end.is_open() && messages.empty());
    HB_ASSERT(end.output().size() < 2 * LineCipher::kMostGreetingBytes);
}

// Of all that the other end sends, the byte at `place` is changed by the bits of `change`.
void hear_a_friend(bool listens, std::size_t piece, fuzz::Input& input) {
    LineCipher end = end_of_line(listens), other = end_of_line(!listens);
    const std::size_t place = input.byte();
    const std::uint8_t change = input.byte();
    std::size_t sent = 0;
    std::vector<std::string> said, heard, heard_there;
    const auto is_changed = [&] { return change != 0 && place < sent; };
    const auto exchange = [&] {
        std::string bytes = other.output();
        if (place >= sent && place - sent < bytes.size())
            bytes[place - sent] = static_cast<char>(bytes[place - sent] ^ change);
        sent += bytes.size();
        const std::string back = end.output();
        const bool is_taken =
            deliver(end, bytes, piece, heard) && deliver(other, back, piece, heard_there);
        HB_ASSERT(is_taken || is_changed());
        return is_taken;
    };
    bool goes_on = true;
    for (int step = 0; step < 3 && goes_on; ++step)  // key, header, greeting
        goes_on = exchange();
    HB_ASSERT(end.is_open() == !is_changed());
    while (goes_on && end.is_open() && !input.empty()) {
        const std::string message = input.text(input.byte());
        HB_ASSERT(other.say(message).has_value());
        goes_on = exchange();
        if (!is_changed()) said.push_back(message);
    }
    HB_ASSERT(heard == said && heard_there.empty());
}

}  // namespace
}  // namespace hb::control

int fuzz_join_line(const std::uint8_t* data, std::size_t size) {
    hb::fuzz::Input input(data, size);
    const std::uint8_t how = input.byte();
    const bool listens = (how & 1) != 0;
    const std::size_t piece = how / 4 + 1U;
    if ((how & 2) == 0)
        hb::control::hear_a_stranger(listens, piece, input.rest());
    else
        hb::control::hear_a_friend(listens, piece, input);
    return 0;
}
