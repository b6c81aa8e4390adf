// hactl witness add: the line of ha.cf, the key, and the line for the witness.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <cstdio>
#include <iterator>
#include <optional>
#include <sstream>
#include <utility>

#include "common/config/load.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"
#include "common/wire/witness_key.hpp"
#include "tools/hactl/files.hpp"

namespace hb::hactl {

namespace {

struct NewWitness {
    std::string host;
    std::string port;
    std::string key;  // empty: to be made
};

ExitCode no(const std::string& why, ExitCode code) {
    fmt::print(stderr, "hactl witness add: {}\n", why);
    return code;
}

// HOST [PORT], or the line that the other node printed: [hb-witness add] HOST[,PORT] NODES KEY.
std::optional<NewWitness> understand(std::vector<std::string> words) {
    if (words.size() == 1) {  // also the line in quotes
        std::istringstream line(words[0]);
        words.assign(std::istream_iterator<std::string>(line), {});
    }
    if (words.size() > 2 && words[0] == "hb-witness" && words[1] == "add")
        words.erase(words.begin(), words.begin() + 2);
    if (words.size() == 1) return NewWitness{words[0], "", ""};
    if (words.size() == 2) return NewWitness{words[0], words[1], ""};
    if (words.size() != 3 || !config::is_witness_key(words[2])) return std::nullopt;
    const std::size_t comma = words[0].find(',');
    NewWitness wanted{words[0].substr(0, comma), "", words[2]};
    if (comma != std::string::npos) wanted.port = words[0].substr(comma + 1);
    return wanted;
}

// The lines of another witness go; everything else stays as it is.
std::string with_line(const std::string& ha_cf, const std::string& line) {
    std::string text;
    bool is_there = false;
    std::istringstream lines(ha_cf);
    for (std::string one; std::getline(lines, one);) {
        std::string word;
        std::istringstream(one) >> word;
        if (word != "witness")
            text += one + "\n";
        else if (!std::exchange(is_there, true))
            text += line + "\n";
    }
    if (is_there) return text;
    return text + "# Gives its vote to one of the two nodes when they lose sight of each other.\n" +
           line + "\n";
}

}  // namespace

ExitCode run_witness_add(const WitnessOptions& options) {
    std::optional<NewWitness> wanted = understand(options.words);
    if (!wanted)
        return no("HOST [PORT], or the line that it printed on the other node", ExitCode::kUsage);
    const std::string ha_cf = options.config_dir + "/ha.cf";
    const auto text = runtime::read_state_file(ha_cf);
    if (!text || !*text)
        return no(text ? ha_cf + ": there is none" : text.error().text, ExitCode::kBadConfig);
    const config::Loaded loaded = config::load_directory(options.config_dir);
    if (loaded.settings.nodes.size() != 2)
        return no(fmt::format("a witness is for two nodes, and ha.cf names {}",
                              loaded.settings.nodes.size()),
                  ExitCode::kBadConfig);
    const std::string line =
        fmt::format("witness {}{}{}", wanted->host, wanted->port.empty() ? "" : " ", wanted->port);
    for (const config::Diagnostic& d :
         config::parse_ha_cf(with_line("", line)).diagnostics.sorted())
        if (d.severity == config::Severity::kError)
            return no(fmt::format("{}: {}", line, d.text), ExitCode::kUsage);
    const bool is_new = wanted->key.empty();
    if (is_new) wanted->key = wire::new_witness_key();
    const std::string key_file = options.config_dir + "/" + config::kWitnessKeyFile;
    if (const auto done = runtime::rewrite_file(key_file, wanted->key + "\n", runtime::kClosedFile);
        !done)
        return no(done.error().text, ExitCode::kRefused);
    if (const auto done = runtime::rewrite_file(ha_cf, with_line(**text, line), ACCESSPERMS); !done)
        return no(done.error().text, ExitCode::kRefused);
    fmt::print("{}: {}\n{}: a key that the nodes share with the witness alone\n", ha_cf, line,
               key_file);
    if (is_new)
        fmt::print(
            "\nOn the witness, as root, once hb-witness is installed there:\n\n"
            "  hb-witness add {}{}{} {} {}\n\n"
            "The same line behind 'hactl witness add' sets the other node up.\n",
            wanted->host, wanted->port.empty() ? "" : ",", wanted->port,
            fmt::join(loaded.settings.nodes, ","), wanted->key);
    fmt::print("Then on each node: hactl reload\n");
    return ExitCode::kDone;
}

}  // namespace hb::hactl
