// The load of a witness: hb-witness serves many clusters of two nodes, whose frames this program
// sends. It prints the processor time and the memory that hb-witness takes.
//
//   witness_load HB_WITNESS [CLUSTERS [SECONDS]]
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sodium.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "tests/witness_client.hpp"

namespace hb {
namespace {

namespace fs = std::filesystem;

constexpr Duration kHeartbeat = 1s;
constexpr WitnessWord kWith{4};

bool is_served(const WitnessClient& node) {
    return node.heard().word == kWith && node.heard().hears_both;
}

std::string memory_of(int pid) {
    std::ifstream status(fmt::format("/proc/{}/status", pid));
    std::string text;
    for (std::string line; std::getline(status, line);)
        if (line.starts_with("VmRSS") || line.starts_with("RssAnon")) text += line + "\n";
    return text;
}

double processor_seconds(int pid) {
    std::ifstream stat(fmt::format("/proc/{}/schedstat", pid));
    double nanoseconds = 0;
    stat >> nanoseconds;
    return nanoseconds / 1e9;
}

int run(const std::string& program, unsigned clusters, unsigned seconds) {
    std::string directory = (fs::temp_directory_path() / "witness-load-XXXXXX").string();
    if (::mkdtemp(directory.data()) == nullptr) std::abort();
    std::vector<WitnessClient> nodes;
    for (unsigned c = 0; c < clusters; ++c) {
        const std::string key = wire::new_witness_key();
        std::ofstream(fmt::format("{}/c{}.key", directory, c)) << key << "\n";
        nodes.emplace_back(key, 0);
        nodes.emplace_back(key, 1);
    }
    const int pid = ::fork();
    if (pid == 0) {
        const int log = ::open((directory + "/log").c_str(), O_WRONLY | O_CREAT, 0600);
        ::dup2(log, 2);
        const std::string port = std::to_string(WitnessClient::kPort);
        ::execl(program.c_str(), "hb-witness", "--state-dir", directory.c_str(), "--port",
                port.c_str(), nullptr);
        ::_exit(127);
    }
    double before = 0;
    constexpr unsigned kBegins = 5;  // seconds, until all have a ballot
    for (unsigned s = 0; s < kBegins + seconds; ++s) {
        if (s == kBegins) before = processor_seconds(pid);
        for (WitnessClient& node : nodes) {
            node.send(node.seal({.deadtime = 10 * kHeartbeat, .word = kWith}));
            std::this_thread::sleep_for(kHeartbeat / static_cast<int>(nodes.size()));
            while (node.read()) {
            }
        }
    }
    const double used = processor_seconds(pid) - before;
    const auto served = std::ranges::count_if(nodes, is_served);
    fmt::print("{} of {} nodes are served; {:.2f} % of a processor\n{}", served, nodes.size(),
               100 * used / seconds, memory_of(pid));
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    fs::remove_all(directory);
    return std::ranges::all_of(nodes, is_served) ? 0 : 1;
}

}  // namespace
}  // namespace hb

int main(int argc, char** argv) {
    const auto number = [&](int at, unsigned otherwise) {
        return argc > at ? static_cast<unsigned>(std::strtoul(argv[at], nullptr, 10)) : otherwise;
    };
    if (argc < 2 || ::sodium_init() < 0) {
        fmt::print(stderr, "usage: witness_load HB_WITNESS [CLUSTERS [SECONDS]]\n");
        return 2;
    }
    return hb::run(argv[1], std::max(number(2, 100), 1U), std::max(number(3, 20), 1U));
}
