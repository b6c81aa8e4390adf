// Words for another process that must not stand in its command line, which every user can read.
// They travel in a file that exists only in memory, and is passed on as a descriptor
// (ChildSpec::private_text).
#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"

namespace hb::runtime {

// Where the suite's own programs find their words, when they are started with kWordsOption.
inline constexpr int kWordsFd = 4;
inline constexpr char kWordsOption[] = "private-words";
inline constexpr char kWordsPath[] = "/proc/self/fd/4";  // for other programs

[[nodiscard]] std::string packed_words(const std::vector<std::string>& words);
// Reads kWordsFd, and closes it.
[[nodiscard]] Result<std::vector<std::string>> read_private_words();

// For words that came on the command line after all, as they do through a shell.
void erase_arguments(int argc, char** argv);

}  // namespace hb::runtime
