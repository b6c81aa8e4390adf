#include "tests/ha-lab/chaos/advice.hpp"

#include <algorithm>

namespace hb::chaos {
namespace {

unsigned node_after(std::string_view text, std::string_view prefix) {
    const bool names_one = text.starts_with(prefix) && text.size() > prefix.size();
    const char digit = names_one ? text[prefix.size()] : '0';
    return digit >= '0' && digit <= '9' ? static_cast<unsigned>(digit - '0') : 0;
}

}  // namespace

// The forms are 'hactl WORDS', 'hactl WORDS --node NODE' and 'hactl WORDS' on NODE.
std::vector<Advice> read_advice(std::string_view remedy) {
    constexpr std::string_view kOpening = "'hactl ";
    std::vector<Advice> all;
    for (std::size_t at = 0; (at = remedy.find(kOpening)) != std::string_view::npos;) {
        remedy.remove_prefix(at + kOpening.size());
        const std::string_view words = remedy.substr(0, remedy.find('\''));
        remedy.remove_prefix(words.size());
        const std::size_t option = words.find(" --node ");
        all.push_back({std::string(words), option == std::string_view::npos
                                               ? node_after(remedy, "' on node")
                                               : node_after(words.substr(option), " --node node")});
    }
    return all;
}

bool is_advised(const Scene& scene, std::string_view words, unsigned node) {
    return std::ranges::any_of(scene.looks, [&](const Look& look) {
        return std::ranges::any_of(look.advice, [&](const Advice& advice) {
            return advice.words.starts_with(words) && (advice.node == 0 || advice.node == node);
        });
    });
}

}  // namespace hb::chaos
