#include "common/runtime/private_words.hpp"

#include <string.h>
#include <unistd.h>

#include <array>

#include "common/base/text.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::runtime {

std::string packed_words(const std::vector<std::string>& words) {
    std::string packed;
    for (const std::string& word : words)
        packed.append(word).push_back('\0');
    return packed;
}

Result<std::vector<std::string>> read_private_words() {
    const UniqueFd file(kWordsFd);
    std::string packed;
    std::array<char, 4096> part{};
    while (true) {
        const ssize_t got =
            ::pread(file.get(), part.data(), part.size(), static_cast<off_t>(packed.size()));
        if (got < 0) return errno_failure("cannot read the program's arguments");
        if (got == 0) break;
        packed.append(part.data(), static_cast<std::size_t>(got));
    }
    std::vector<std::string> words;
    for (std::string_view rest = packed; !rest.empty();)
        words.emplace_back(take_until(rest, '\0'));
    return words;
}

void erase_arguments(int argc, char** argv) {
    for (int i = 1; i < argc; ++i)
        ::explicit_bzero(argv[i], ::strlen(argv[i]));
}

}  // namespace hb::runtime
