#include "tests/ha-lab/lab/cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <sstream>
#include <thread>

#include "daemons/lib/control/client.hpp"
#include "tests/ha-lab/lab/watchdog_stand_in.hpp"
#include "tools/hactl/show/json.hpp"

namespace hb::lab {
namespace {

// Between two looks at what is waited for.
constexpr Duration kRest = 20ms;

std::string read_whole(const std::string& path) {
    std::ifstream in(path);
    if (!in) throw LabError(path + ": cannot read");
    std::ostringstream all;
    all << in.rdbuf();
    return std::move(all).str();
}

// The words of each line that has some. What they mean is for the suite's own parser to say.
std::vector<std::vector<std::string>> lines_of_words(std::string text) {
    for (std::size_t at = 0; (at = text.find("\\\n", at)) != std::string::npos;)
        text.replace(at, 2, "  ");
    std::vector<std::vector<std::string>> all;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        std::istringstream in(line.substr(0, line.find('#')));
        std::vector<std::string> words;
        for (std::string word; in >> word;)
            words.push_back(std::move(word));
        if (!words.empty()) all.push_back(std::move(words));
    }
    return all;
}

bool names_problem(const nlohmann::json& status, const std::string& id) {
    return std::ranges::any_of(status.at("problems"),
                               [&](const auto& problem) { return problem.at("id") == id; });
}

}  // namespace

std::vector<std::string> ClusterConfig::Group::addresses() const {
    std::vector<std::string> found;
    std::size_t at = 0;
    while (at < resources.size()) {
        const std::size_t end = std::min(resources.find(' ', at), resources.size());
        std::string word = resources.substr(at, end - at);
        at = end + 1;
        for (const char* prefix : {"IPaddr::", "IPaddr2::"})
            if (word.starts_with(prefix)) word.erase(0, std::string(prefix).size());
        const bool may_be_v6 =
            word.starts_with("IPv6addr::") || word.starts_with("RoutedAddress::");
        if (may_be_v6) word.erase(0, word.find("::") + 2);
        if (may_be_v6 || (!word.empty() && word.front() >= '0' && word.front() <= '9'))
            found.push_back(word.substr(0, word.find('/')));
    }
    return found;
}

ClusterConfig ClusterConfig::from_directory(const std::string& directory) {
    ClusterConfig config;
    config.ha_cf_text = read_whole(directory + "/ha.cf");
    config.haresources_text = read_whole(directory + "/haresources");
    if (std::ifstream(directory + "/authkeys"))
        config.authkeys = read_whole(directory + "/authkeys");
    else  // a new database starts only with a strong key
        config.authkeys =
            "auth 1\n1 hmac-sha256 d07e5b3a91c4f8260be7a35d1c9f48e2b6a0735fc81d94e6\n";
    config.nodes = 0;
    for (const auto& words : lines_of_words(*config.ha_cf_text))
        if (words[0] == "node") config.nodes += static_cast<unsigned>(words.size() - 1);
    config.groups.clear();
    for (const auto& words : lines_of_words(*config.haresources_text)) {
        Group group;
        if (std::sscanf(words[0].c_str(), "node%u", &group.preferred) != 1)
            throw LabError(words[0] + " in haresources: the lab's nodes are node1, node2, ...");
        group.resources = fmt::format("{}", fmt::join(words.begin() + 1, words.end(), " "));
        config.groups.push_back(std::move(group));
    }
    return config;
}

std::string ClusterConfig::ha_cf() const {
    if (ha_cf_text) return *ha_cf_text;
    std::string text = "node";
    for (unsigned n = 1; n <= nodes; ++n)
        text += fmt::format(" node{}", n);
    text += fmt::format("\nkeepalive {}\ndeadtime {}\ninitdead {}\nauto_failback {}\n", keepalive,
                        deadtime, initdead, auto_failback);
    for (const std::string& line : media)
        text += line + "\n";
    for (const std::string& line : more)
        text += line + "\n";
    return text;
}

std::string ClusterConfig::haresources() const {
    if (haresources_text) return *haresources_text;
    std::string text;
    for (const Group& group : groups)
        text += fmt::format("node{} {}\n", group.preferred, group.resources);
    return text;
}

Cluster::Cluster(Lab& lab, ClusterConfig config) : lab_(lab), config_(std::move(config)) {
    for (unsigned n = 1; n <= config_.nodes; ++n)
        write_config(n);
    lab_.boot_all();
}

void Cluster::write_config(unsigned n) {
    node(n).write_file("/etc/ha.d/ha.cf", config_.ha_cf());
    node(n).write_file("/etc/ha.d/haresources", config_.haresources());
    node(n).write_file("/etc/ha.d/authkeys", config_.authkeys, 0600);
}

void Cluster::write_script(const std::string& path, const std::string& text) {
    for (unsigned n = 1; n <= config_.nodes; ++n)
        node(n).write_file(path, text, 0755);
}

void Cluster::start(unsigned n) {
    const bool watchdog = config_.ha_cf().contains(WatchdogStandIn::kPath);
    log_marks_[n] = lab_.log().mark();
    masters_[n] = node(n).spawn(
        {"/media/libexec/hb-master", "--config-dir", "/etc/ha.d", "--state-dir",
         "/var/lib/ha-suite", "--run-dir", "/run/ha-suite", "--libexec-dir", "/media/libexec",
         "--log", "stderr"},
        "hb-master",
        watchdog ? WatchdogStandIn::environment() : std::map<std::string, std::string>());
}

void Cluster::start_all() {
    for (unsigned n = 1; n <= config_.nodes; ++n)
        if (!is_running(n)) start(n);
}

void Cluster::run() {
    start_all();
    wait_settled();
    // A host that loses its power before it has stored a peer looks rebuilt, and gets no group
    // back. Some tests begin with a disk that stores nothing, so the wait may end in vain.
    const auto has_stored_a_peer = [this](unsigned n) {
        const std::string path = "/var/lib/ha-suite/generations";
        return node(n).has_file(path) && node(n).read_file(path).contains("peer node");
    };
    const LabTime limit = LabClock::now() + 2s;
    for (unsigned n = 1; config_.nodes > 1 && n <= config_.nodes; ++n)
        while (!has_stored_a_peer(n) && LabClock::now() < limit)
            std::this_thread::sleep_for(10ms);
}

bool Cluster::is_ready(unsigned n) {
    const std::optional<nlohmann::json> said = status(n);
    if (!said) return false;
    // The releases before 0.4.0 only log this, and their wording cannot change.
    if (said->at("ready").is_null())
        return lab_.log()
            .find(node(n).name(), "all daemons are ready", log_marks_.at(n))
            .has_value();
    return said->at("ready") == true;
}

void Cluster::wait_ready(unsigned n) {
    wait(fmt::format("all programs of node{} are ready", n), [&] {
        expect_no_end(n);
        return is_ready(n);
    });
}

void Cluster::boot(unsigned n) {
    node(n).boot();
    start(n);
}

int Cluster::stop(unsigned n) {
    const Process& process = master(n);
    node(n).signal(process, SIGTERM);
    wait(fmt::format("the suite on node{} has ended", n), [&] { return process.has_ended(); });
    return process.exit_code().value_or(-1);
}

bool Cluster::is_running(unsigned n) const {
    const auto found = masters_.find(n);
    return found != masters_.end() && !found->second->has_ended();
}

bool Cluster::has_processes(unsigned n) {
    return std::ranges::any_of(node(n).processes(), [](const RunningProcess& p) {
        return p.name.starts_with("hb-") && p.state != 'Z';
    });
}

const Process& Cluster::master(unsigned n) const {
    const auto found = masters_.find(n);
    if (found == masters_.end()) throw LabError(fmt::format("node{} was never started", n));
    return *found->second;
}

CommandResult Cluster::hactl(unsigned n, Argv arguments) {
    arguments.insert(arguments.begin(), "/media/bin/hactl");
    return node(n).run(arguments);
}

void Cluster::ask(unsigned n, const Argv& wish) {
    const CommandResult result = hactl(n, wish);
    if (result.exit_code != 0)
        throw LabError(
            fmt::format("hactl {} on node{}: {}{}", join(wish), n, result.err, result.out));
}

// As `hactl status --json` has it, without a process for each of many questions.
std::optional<nlohmann::json> Cluster::status(unsigned n) {
    if (!node(n).is_on()) return std::nullopt;
    auto client =
        control::Client::connect(fmt::format("/proc/{}/root/run/ha-suite", node(n).init_pid()));
    if (!client) return std::nullopt;
    const auto status = client->status();
    if (!status) return std::nullopt;
    return nlohmann::json::parse(hactl::status_json(*status, -1));
}

bool Cluster::has_problem(unsigned asked, const std::string& id) {
    const std::optional<nlohmann::json> said = status(asked);
    return said && names_problem(*said, id);
}

bool Cluster::lacks_problem(unsigned asked, const std::string& id) {
    const std::optional<nlohmann::json> said = status(asked);
    return said && !names_problem(*said, id);
}

std::string Cluster::node_status(unsigned asked, unsigned about) {
    const std::optional<nlohmann::json> all = status(asked);
    if (!all) return {};
    for (const auto& entry : all->at("nodes"))
        if (entry.at("name") == fmt::format("node{}", about)) return entry.at("status");
    return {};
}

nlohmann::json Cluster::group(unsigned asked, const std::string& name) {
    const std::optional<nlohmann::json> all = status(asked);
    if (!all) return nullptr;
    for (const auto& entry : all->at("groups"))
        if (entry.at("name") == name) return entry;
    return nullptr;
}

nlohmann::json Cluster::link(unsigned asked, const std::string& name) {
    const std::optional<nlohmann::json> all = status(asked);
    if (!all) return {};
    for (const nlohmann::json& about : all->at("nodes"))
        for (const nlohmann::json& link : about.at("links"))
            if (link.at("name") == name) return link;
    return {};
}

void Cluster::wait(const std::string& what, const std::function<bool()>& holds, Duration at_most) {
    const LabTime from = LabClock::now();
    if (lab_.wakeup().wait(at_most, holds, 50ms, kRest)) return;
    const std::string text = fmt::format("not within {:.0f} s: {}", to_ms(at_most) / 1000, what);
    time_out_ = TimeOut{.from = from, .until = LabClock::now(), .text = text};
    throw WaitError(text);
}

// A story with replicated data has not compared its commits by then, so it may have lost one.
void Cluster::report_time_out(const std::string& test_case) const {
    if (!time_out_ || config_.haresources().contains("Replicated::")) return;
    fmt::print("\ntime-out: {:.3f} {:.3f} {}\n", to_ms(time_out_->from.time_since_epoch()) / 1000,
               to_ms(time_out_->until.time_since_epoch()) / 1000, test_case);
}

bool Cluster::has_alone(unsigned n, const std::string& address) {
    return lab_.addresses().holders(address) == std::set<unsigned>{n};
}

void Cluster::wait_owner(unsigned n, const std::string& address) {
    wait(fmt::format("node{} alone has {}", n, address), [&] { return has_alone(n, address); });
}

void Cluster::wait_moved(unsigned n, const Probe& client, const std::string& address) {
    wait_owner(n, address);
    const LabTime moved = LabClock::now();
    wait("the client is answered again", [&] { return client.answered_since(moved); });
}

void Cluster::respawn(unsigned n, const std::string& daemon) {
    const std::optional<pid_t> before = node(n).pid_of(daemon);
    if (node(n).kill(daemon) == 0) throw LabError(fmt::format("no {} runs on node{}", daemon, n));
    wait(daemon + " is back", [&] {
        const std::optional<pid_t> now = node(n).pid_of(daemon);
        return now && now != before;
    });
}

bool Cluster::all_active() {
    for (unsigned asked = 1; asked <= config_.nodes; ++asked) {
        if (!is_running(asked)) continue;
        for (unsigned about = 1; about <= config_.nodes; ++about)
            if (is_running(about) && node_status(asked, about) != "active") return false;
    }
    return true;
}

bool Cluster::all_in_one_view() {
    for (unsigned asked = 1; asked <= config_.nodes; ++asked) {
        if (!is_running(asked)) continue;
        const std::optional<nlohmann::json> all = status(asked);
        if (!all) return false;
        for (const auto& entry : all->at("nodes"))
            if (entry.at("status") == "active" && entry.at("in_view") != true) return false;
    }
    return true;
}

void Cluster::wait_all_active() {
    wait("all nodes that run are active, for each other", [&] { return all_active(); });
}

void Cluster::expect_no_end(unsigned n) {
    const std::optional<int> code = master(n).exit_code();
    if (!code || !node(n).is_on() || !master(n).output_ended()) return;
    constexpr std::size_t kLastWords = 10;
    std::vector<std::string> said;
    for (const LogLine& line : lab_.log().lines())
        if (line.source == fmt::format("node{} hb-master", n)) said.push_back(line.text);
    if (said.size() > kLastWords) said.erase(said.begin(), said.end() - kLastWords);
    throw WaitError(fmt::format("the suite on node{} ended with exit code {}:\n    {}", n, *code,
                                fmt::join(said, "\n    ")));
}

void Cluster::expect_no_end() {
    for (const auto& [n, process] : masters_)
        expect_no_end(n);
}

void Cluster::wait_answer(unsigned n) {
    wait(fmt::format("the suite on node{} answers", n), [&] {
        expect_no_end(n);
        return status(n).has_value();
    });
}

void Cluster::wait_settled() {
    wait("all nodes that run are active, and in one view", [&] {
        expect_no_end();
        return all_active() && all_in_one_view();
    });
    for (const ClusterConfig::Group& group : config_.groups)
        for (const std::string& address : group.addresses())
            wait(fmt::format("node{} alone has {}", group.preferred, address), [&] {
                expect_no_end();
                return has_alone(group.preferred, address);
            });
    for (unsigned n = 1; n <= config_.nodes; ++n)
        if (is_running(n)) wait_ready(n);
}

LogLine Cluster::wait_log(unsigned n, const std::string& text, std::size_t mark) {
    std::optional<LogLine> line;
    wait(fmt::format("node{} logs \"{}\"", n, text), [&] {
        line = lab_.log().find(node(n).name(), text, mark);
        return line.has_value();
    });
    return *line;
}

std::vector<std::string> Cluster::addresses() const {
    std::vector<std::string> all;
    for (const ClusterConfig::Group& group : config_.groups)
        for (std::string& address : group.addresses())
            all.push_back(std::move(address));
    return all;
}

std::string Cluster::story() {
    std::string told =
        "--- ha.cf\n" + config_.ha_cf() + "--- haresources\n" + config_.haresources();
    told += "--- log\n" + lab_.log().text(0, 200 * config_.nodes);
    for (const std::string& address : addresses())
        told += fmt::format("--- {}\n{}", address, lab_.addresses().text(address));
    for (unsigned n = 1; n <= config_.nodes; ++n) {
        told += fmt::format("--- node{}\n", n);
        if (!node(n).is_on()) {
            told += "off\n";
            continue;
        }
        try {
            for (const RunningProcess& p : node(n).processes())
                told += fmt::format("{:5} {:5} {} {}\n", p.pid, p.parent, p.state, p.name);
            const CommandResult result = node(n).run({"/media/bin/hactl", "status"}, 5s);
            told += result.out + result.err;
        } catch (const LabError& e) {
            told += fmt::format("{}\n", e.what());
        }
    }
    return told;
}

}  // namespace hb::lab
