#include "daemons/guards/hb-witness/witness_store.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <memory>
#include <utility>

#include "common/config/secrets.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/unique_fd.hpp"
#include "common/wire/witness_key.hpp"

namespace hb::witness {

namespace fs = std::filesystem;

namespace {

constexpr const char* kKey = ".key";
constexpr const char* kBallot = ".ballot";
constexpr std::string_view kBallotLine = "ha-suite ballot 1 ";

std::string without_end(std::string text) {
    while (!text.empty() && (text.back() == '\n' || text.back() == '\r'))
        text.pop_back();
    return text;
}

}  // namespace

// "ha-suite ballot 1 ROUND VOTE": the vote is a node, from 1; 0: not given.
std::string to_text(const Ballot& ballot) {
    return fmt::format("{}{} {}\n", kBallotLine, ballot.round.number,
                       ballot.vote ? rank(*ballot.vote) + 1 : 0);
}

Result<Ballot> parse_ballot(std::string_view text) {
    if (!text.starts_with(kBallotLine))
        return failure("the first line of the file is not a recognised header");
    text.remove_prefix(kBallotLine.size());
    Ballot ballot;
    std::size_t vote = 0;
    const char* const end = std::to_address(text.end());
    const auto [space, first] =
        std::from_chars(std::to_address(text.begin()), end, ballot.round.number);
    if (first != std::errc{} || space == end)
        return failure("the file does not contain a valid round number");
    const auto [rest, second] = std::from_chars(space + 1, end, vote);
    if (second != std::errc{} || rest == end || vote > 2)
        return failure("the file does not contain a valid vote");
    if (vote > 0) ballot.vote = node_id(vote - 1);
    return ballot;
}

Result<std::vector<ServedCluster>> WitnessStore::clusters(
    std::vector<std::string>& problems) const {
    std::vector<ServedCluster> all;
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory_, error)) {
        if (entry.path().extension() != kKey) continue;
        const auto text = runtime::read_state_file(entry.path().string());
        const std::string key = text && *text ? without_end(**text) : std::string();
        if (config::is_witness_key(key))
            all.push_back({entry.path().stem().string(), key});
        else
            problems.push_back(
                fmt::format("{}: {}", entry.path().string(),
                            text ? "the file does not contain a valid key" : text.error().text));
    }
    if (error) return failure(fmt::format("{}: {}", directory_, error.message()));
    std::ranges::sort(all, {}, &ServedCluster::name);
    return all;
}

std::int64_t WitnessStore::changed() const {
    struct stat status{};
    if (::stat(directory_.c_str(), &status) != 0) return 0;
    return status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec;
}

Result<bool> WitnessStore::add(const std::string& nodes, const std::string& key) const {
    const auto is_of_name = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_' || c == ',';
    };
    if (nodes.empty() || nodes.starts_with('.') || !std::ranges::all_of(nodes, is_of_name))
        return failure(fmt::format(
            "'{}' is not a comma-separated list of node names, such as node1,node2", nodes));
    // As systemd makes it when the service starts.
    if (::mkdir(directory_.c_str(), 0700) != 0 && errno != EEXIST) return errno_failure(directory_);
    std::vector<std::string> problems;
    const auto served = clusters(problems);
    if (!served) return std::unexpected(served.error());
    const std::uint32_t cluster = wire::witness_cluster(key);
    for (const ServedCluster& one : *served) {
        if (one.key == key) return false;
        if (wire::witness_cluster(one.key) == cluster)
            return failure("this key conflicts with the key of another cluster. Create a new key");
    }
    std::string name = nodes;
    std::ranges::replace(name, ',', '+');
    const std::string file = path(fmt::format("{}-{:08x}", name, cluster), kKey);
    struct stat owner{};
    if (::stat(directory_.c_str(), &owner) != 0) return errno_failure(directory_);
    // The service looks at the file as soon as it has its name.
    const auto written = runtime::replace_durably(
        file, key + "\n", runtime::FileAccess{.owner = owner.st_uid, .group = owner.st_gid});
    if (!written) return std::unexpected(written.error());
    return true;
}

Result<void> WitnessStore::remove(const std::string& wanted) const {
    // The number at the end stays when a node is replaced by one of another name.
    std::string name = wanted;
    std::vector<std::string> problems;
    if (const std::size_t dash = name.rfind('-');
        dash != std::string::npos && ::access(path(name, kKey).c_str(), F_OK) != 0)
        for (const ServedCluster& one : clusters(problems).value_or(std::vector<ServedCluster>()))
            if (one.name.ends_with(wanted.substr(dash))) name = one.name;
    if (name.contains('/') || ::unlink(path(name, kKey).c_str()) != 0)
        return failure(fmt::format("no cluster is named {}", name));
    ::unlink(path(name, kBallot).c_str());
    return {};
}

Result<Ballot> WitnessStore::ballot(const std::string& name) const {
    const auto text = runtime::read_state_file(path(name, kBallot));
    if (!text) return std::unexpected(text.error());
    return *text ? parse_ballot(**text) : Ballot{};
}

Result<void> WitnessStore::keep(const std::string& name, const Ballot& ballot) const {
    return runtime::replace_durably(path(name, kBallot), to_text(ballot));
}

// A file without a name does not change the directory, and is gone before it reaches the disk.
Result<void> WitnessStore::try_writing() const {
    const runtime::UniqueFd file(
        ::open(directory_.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
    if (!file && errno == EOPNOTSUPP) return {};  // such a file system cannot be tested
    if (!file || ::write(file.get(), "\n", 1) != 1) return errno_failure(directory_);
    return {};
}

}  // namespace hb::witness
