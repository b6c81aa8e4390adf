#include "tests/lab/recipe.hpp"

#include <fstream>

#include "tests/ha-lab/lab/os.hpp"
#include "tests/ha-lab/lab/paths.hpp"

namespace hb::lab {

std::vector<std::string> recipe(const std::string& title, const std::string& first,
                                const std::string& page) {
    std::ifstream file(source_path("docs/guide/" + page));
    std::string line;
    while (line != "## " + title && std::getline(file, line)) {
    }
    std::vector<std::string> lines;
    while (std::getline(file, line) && !line.starts_with("## ")) {
        if (lines.empty() ? line.starts_with(first) : line != "```")
            lines.push_back(line);
        else if (!lines.empty())
            return lines;
    }
    throw LabError("docs/guide/" + page + " has no block '" + first + "' in '" + title + "'");
}

}  // namespace hb::lab
