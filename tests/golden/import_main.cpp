// Golden tests of `hactl import`: `import_golden [--update] CASES`.
//
// CASES holds a directory per case with what some hosts of keepalived have in /etc/keepalived:
// node1.conf, node2.conf and so on, each node's keepalived.conf, and what these name. expect.txt
// has the remarks, then the files that node1 gets. node2 must make the same haresources of it, and
// no word that is added to the input may go unnoticed. The laboratory runs most of the cases
// (tests/lab/like_keepalived_test.cpp).
#include <glob.h>

#include <deque>

#include "common/config/parser.hpp"
#include "tests/golden/golden.hpp"
#include "tools/keepalived/import.hpp"

namespace config = hb::config;
namespace keepalived = hb::keepalived;

namespace {

using namespace hb::golden;

// As the nodes have them: in /etc/keepalived.
std::vector<keepalived::ConfFile> find_files(const fs::path& one, const std::string& pattern) {
    const fs::path etc = "/etc/keepalived";
    const fs::path inside = fs::path(pattern).is_absolute()
                                ? fs::path(pattern).lexically_relative(etc)
                                : fs::path(pattern);
    std::vector<keepalived::ConfFile> files;
    glob_t found{};
    if (::glob((one / inside).c_str(), 0, nullptr, &found) == 0)
        for (std::size_t i = 0; i < found.gl_pathc; ++i) {
            const fs::path path = found.gl_pathv[i];
            files.push_back({(etc / path.lexically_relative(one)).string(), read(path)});
        }
    ::globfree(&found);
    return files;
}

struct Import {
    std::string text;
    std::string haresources;
};

Import import_on(const fs::path& one, const std::string& here,
                 const keepalived::ConfFile& changed = {}) {
    const keepalived::FindFiles find = [&](const std::string& pattern, const std::string&) {
        std::vector<keepalived::ConfFile> files = find_files(one, pattern);
        for (keepalived::ConfFile& file : files)
            if (file.path == changed.path) file = changed;
        return files;
    };
    std::deque<keepalived::ConfTree> trees;
    keepalived::Site site{
        .nodes = {},
        .find_program = [](const std::string& name) { return "/usr/bin/" + name; },
        .find_files = find};
    for (const keepalived::ConfFile& file : find("node?.conf", {})) {
        const std::string node = fs::path(file.path).stem();
        trees.push_back(keepalived::read_conf(file, node, find));
        site.nodes.insert(node == here ? site.nodes.begin() : site.nodes.end(),
                          {node, &trees.back()});
    }
    const keepalived::Imported got = keepalived::import(site);
    std::string text;
    for (const config::Diagnostic& d : got.remarks.sorted())
        text += to_string(d) + "\n";
    config::Parsed parsed = config::parse_ha_cf(got.ha_cf);
    config::validate(parsed.settings, parsed.places, here, parsed.diagnostics);
    config::parse_haresources(got.haresources, parsed.settings, parsed.diagnostics);
    for (const config::Diagnostic& d : parsed.diagnostics.sorted())
        text += "--- BUG: the suite says: " + to_string(d) + "\n";
    text += fmt::format("--- ha.cf\n{}--- haresources\n{}", got.ha_cf, got.haresources);
    for (const auto& [name, conf] : got.balancers)
        text += fmt::format("--- {}\n{}", name, conf);
    return {text, got.haresources};
}

// Puts an unknown word behind each word of each line, and an unknown statement at the start of each
// line. Line numbers stay, so that a report only changes if it tells of the addition.
std::string unnoticed_additions(const fs::path& one, const std::string& expected) {
    std::string found;
    for (const char* pattern : {"*.conf", "*/*.conf"})
        for (const keepalived::ConfFile& file : find_files(one, pattern)) {
            const auto try_out = [&](std::size_t at, const char* addition) {
                keepalived::ConfFile changed = file;
                changed.text.insert(at, addition);
                if (import_on(one, "node1", changed).text == expected)
                    found += fmt::format("--- BUG: '{}' goes unnoticed in {}, behind byte {}\n",
                                         addition, file.path, at);
            };
            bool is_comment = false;
            for (std::size_t at = 0; at < file.text.size(); ++at) {
                const char c = file.text[at];
                const bool is_line_start = at == 0 || file.text[at - 1] == '\n';
                if (is_line_start) is_comment = false;
                if (is_line_start) try_out(at, "unknown_statement { } ");
                is_comment = is_comment || c == '#' || c == '!';
                if (!is_comment && (c == ' ' || c == '\n') && (at == 0 || file.text[at - 1] != ' '))
                    try_out(at, " unknown_word ");
            }
        }
    return found;
}

std::string outcome(const fs::path& one) {
    const Import here = import_on(one, "node1"), there = import_on(one, "node2");
    if (here.haresources == there.haresources)
        return here.text + unnoticed_additions(one, here.text);
    return here.text +
           fmt::format("--- BUG: node2 makes other haresources of it\n{}", there.haresources);
}

}  // namespace

int main(int argc, char** argv) {
    return run(argc, argv, outcome);
}
