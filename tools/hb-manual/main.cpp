// hb-manual makes those parts of the manual that the tables in the code know.
//
//   hb-manual PAGE.in       prints the manual page of that template; for the build
//   hb-manual --write DOCS  writes the generated pages below that directory
//   hb-manual --check DOCS  fails if one of these is stale
#include <fmt/format.h>

#include <cstdio>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <string_view>

#include "tools/hb-manual/pages.hpp"

namespace {

std::string text_of_page(const std::string& path) {
    std::ifstream in(path);
    if (!in) throw std::runtime_error("cannot read " + path);
    return {std::istreambuf_iterator<char>(in), {}};
}

void write_pages(const std::string& docs) {
    for (const auto& [path, text] : hb::manual::reference_pages())
        if (std::ofstream out(fmt::format("{}/{}", docs, path)); !(out << text << std::flush))
            throw std::runtime_error("cannot write " + path);
}

void check_pages(const std::string& docs) {
    for (const auto& [path, text] : hb::manual::reference_pages())
        if (text_of_page(fmt::format("{}/{}", docs, path)) != text)
            throw std::runtime_error(path + " is stale; run 'hb-manual --write docs'");
}

}  // namespace

int main(int argc, char** argv) {
    try {
        const std::string_view verb = argc == 3 ? argv[1] : "";
        if (verb == "--write")
            write_pages(argv[2]);
        else if (verb == "--check")
            check_pages(argv[2]);
        else if (argc == 2)
            fmt::print("{}", hb::manual::filled_man_page(text_of_page(argv[1])));
        else
            throw std::runtime_error("give PAGE.in, --write DOCS or --check DOCS");
        return 0;
    } catch (const std::exception& problem) {
        fmt::print(stderr, "hb-manual: {}\n", problem.what());
        return 1;
    }
}
