#include "tests/ha-lab/lab/witness_host.hpp"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>
#include <iterator>
#include <sstream>

#include "tests/ha-lab/lab/paths.hpp"

namespace hb::lab {

namespace fs = std::filesystem;

namespace {}  // namespace

double clocked_overlap(const Node& first, const Node& second) {
    return (std::stod(first.read_file("/run/clocked.stopped")) -
            std::stod(second.read_file("/run/clocked.started"))) /
           1e6;
}

WitnessHost::WitnessHost(Lab& lab) : network_(lab.far()) {
    std::string name = (fs::temp_directory_path() / "witness-XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr) throw_errno("a directory for the witness");
    directory_ = name;
    fs::create_directory(directory_ / "state");
    start();
}

WitnessHost::~WitnessHost() {
    kill();
    std::error_code ignored;
    fs::remove_all(directory_, ignored);
}

void WitnessHost::run(const Argv& words) const {
    Argv all = {built_daemon("hb-witness"), "--state-dir", (directory_ / "state").string()};
    all.insert(all.end(), words.begin(), words.end());
    network_.run(all);
}

std::string WitnessHost::add_from(const std::string& said) {
    const std::size_t at = said.find("hb-witness add ");
    if (at == std::string::npos) throw LabError("no line for the witness in: " + said);
    std::string line = said.substr(at, said.find('\n', at) - at);
    std::istringstream words(line.substr(line.find("add")));
    line_.assign(std::istream_iterator<std::string>(words), {});
    run(line_);
    return line;
}

void WitnessHost::serve(Cluster& cluster, const std::string& host) {
    const std::string line = add_from(cluster.hactl(1, {"witness", "add", host}).out);
    cluster.ask(2, {"witness", "add", line});
    for (const unsigned n : {1U, 2U})
        cluster.ask(n, {"reload"});
}

void WitnessHost::wait_counts(Cluster& cluster, bool counts) {
    const auto says_so = [&](unsigned n) {
        const auto status = cluster.status(n);
        return status && status->at("witness").is_object() &&
               status->at("witness").at("counts") == counts;
    };
    cluster.wait(counts ? "the witness is in use" : "the witness is set aside",
                 [&] { return says_so(1) && says_so(2); });
}

void WitnessHost::replace() {
    kill();
    fs::remove_all(directory_ / "state");
    add_again();
    start();
}

void WitnessHost::remove_from(const std::string& said) const {
    const std::string command = "hb-witness remove ";
    const std::string rest = said.substr(said.find(command)).substr(command.size());
    run({"remove", rest.substr(0, rest.find('\n'))});
}

void WitnessHost::remove_clusters() const {
    std::vector<std::string> names;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory_ / "state"))
        if (entry.path().extension() == ".key") names.push_back(entry.path().stem().string());
    for (const std::string& name : names)
        run({"remove", name});
}

void WitnessHost::start() {
    pid_ = network_.start({built_daemon("hb-witness"), "--state-dir", directory_ / "state"},
                          directory_ / "log");
}

void WitnessHost::kill() {
    if (pid_ <= 0) return;
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
    pid_ = -1;
}

std::optional<int> WitnessHost::reap() {
    int status = 0;
    if (pid_ <= 0 || ::waitpid(pid_, &status, WNOHANG) != pid_) return std::nullopt;
    pid_ = -1;
    return exit_code_of(status);
}

void WitnessHost::connect(bool connected) const {
    network_.run({"ip", "link", "set", "eth0", connected ? "up" : "down"});
    if (connected) network_.run({"ip", "route", "replace", "default", "via", "10.88.0.254"});
}

std::string WitnessHost::log() const {
    std::ifstream file(directory_ / "log");
    return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace hb::lab
