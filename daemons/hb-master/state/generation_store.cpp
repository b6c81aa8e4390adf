#include "daemons/hb-master/state/generation_store.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::master {

namespace {

constexpr std::string_view kFirstLine = "ha-suite generations 1";
constexpr std::string_view kPing = "ping:";
const std::string kWitnessKey = "witness:";
const std::string kRouteKey = "route:";
constexpr std::size_t kMostGenerationBytes = 64 * 1024;

}  // namespace

std::string to_text(const Generations& generations) {
    std::string text = fmt::format("{}\nown {}\n", kFirstLine, generations.own);
    for (const auto& [name, generation] : generations.peers)
        text += fmt::format("peer {} {}\n", name, generation);
    return text;
}

Result<Generations> parse_generations(std::string_view text) {
    Generations to;
    std::size_t number_of_line = 0;
    while (!text.empty()) {
        const std::size_t end = text.find('\n');
        if (end == std::string_view::npos) return failure("the last line is truncated");
        const std::string_view line = text.substr(0, end);
        text.remove_prefix(end + 1);
        ++number_of_line;
        if (number_of_line == 1) {
            if (line != kFirstLine)
                return failure("the first line of the file is not a recognised header");
            continue;
        }
        const std::vector<std::string_view> words = split(line, ' ');
        const auto value = whole_number<std::uint64_t>(words.back()).value_or(0);
        if (words.size() == 2 && words[0] == "own" && value != 0 && to.own == 0)
            to.own = value;
        else if (words.size() == 3 && words[0] == "peer" && value != 0 && !words[1].empty() &&
                 to.peers.size() < limits::kNodes)
            to.peers[std::string(words[1])] = value;
        else
            return failure(fmt::format("line {} cannot be understood", number_of_line));
    }
    if (to.own == 0) return failure("the file does not contain this node's generation number");
    return to;
}

std::uint64_t next_generation(std::uint64_t stored, std::int64_t unix_time) {
    const std::uint64_t time = unix_time > 0 ? static_cast<std::uint64_t>(unix_time) : 1;
    return std::max(stored + 1, time);
}

GenerationStore::GenerationStore(const std::string& directory)
    : path_(state_path(directory, StateFile::kGenerations)) {}

Result<void> GenerationStore::begin(std::int64_t unix_time) {
    const runtime::UniqueFd fd(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd) {
        if (errno != ENOENT) return errno_failure(path_);
        note_ = fmt::format("No Previous generation - starting at {}", unix_time);
    } else {
        std::string text(kMostGenerationBytes, '\0');
        const ssize_t n = ::read(fd.get(), text.data(), text.size());
        if (n < 0) return errno_failure(path_);
        text.resize(static_cast<std::size_t>(n));
        if (Result<Generations> found = parse_generations(text))
            generations_ = std::move(*found);
        else
            note_ = fmt::format(
                "{} cannot be used ({}). This node's generation number has been reset to {}, and "
                "the saved generation numbers of the other nodes are lost",
                path_, found.error().text, unix_time);
    }
    generations_.own = next_generation(generations_.own, unix_time);
    return write(to_text(generations_));
}

bool GenerationStore::remember(const std::string& peer, std::uint64_t generation) {
    std::map<std::string, std::uint64_t>& peers = generations_.peers;
    if (!peers.contains(peer) && peers.size() >= limits::kNodes) {  // nodes go first
        const auto ping = std::ranges::find_if(
            peers, [](const auto& known) { return known.first.starts_with(kPing); });
        if (ping != peers.end()) peers.erase(ping);
    }
    std::uint64_t& known = generations_.peers[peer];
    if (generation <= known) return false;
    known = generation;
    return true;
}

bool GenerationStore::remember_ping(const std::string& name) {
    if (knows_ping(name) || generations_.peers.size() >= limits::kNodes) return false;
    generations_.peers[std::string(kPing) + name] = 1;
    return true;
}

bool GenerationStore::remember_witness(WitnessWord word) {
    return remember(kWitnessKey, word.number);
}

bool GenerationStore::remember_route_serial(std::uint64_t serial) {
    return remember(kRouteKey, serial);
}

std::uint64_t GenerationStore::route_serial() const {
    const auto known = generations_.peers.find(kRouteKey);
    return known == generations_.peers.end() ? 0 : known->second;
}

WitnessWord witness_word(const Generations& generations) {
    const auto known = generations.peers.find(kWitnessKey);
    return known == generations.peers.end() ? WitnessWord{} : WitnessWord{known->second};
}

bool GenerationStore::knows_ping(const std::string& name) const {
    return generations_.peers.contains(std::string(kPing) + name);
}

Result<void> GenerationStore::write(std::string_view text) const {
    return runtime::replace_durably(path_, text);
}

}  // namespace hb::master
