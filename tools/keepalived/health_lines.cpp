#include "tools/keepalived/health_lines.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <regex>
#include <sstream>

#include "common/base/text.hpp"
#include "tools/keepalived/routing_words.hpp"

namespace hb::keepalived {

std::string HealthLines::of(const std::vector<Line>& lines) {
    Tracked scripts, processes, files, interfaces;
    for (const Line& line : lines) {
        collect(line, "track_script", scripts);
        collect(line, "track_process", processes);
        collect(line, "track_file", files);
        Tracked tracked;
        collect(line, "track_interface", tracked);
        for (const Instance& instance : line.instances)
            for (const std::string& interface : tracked_by_routes(*instance.conf))
                tracked.try_emplace(interface);
        // That of a group's own addresses is followed without a line.
        for (const Instance& instance : line.instances)
            tracked.erase(instance.interface);
        for (const auto& [interface, users] : tracked)
            interfaces[interface].labels.push_back(line.label);
    }
    std::string result;
    for (const Statement& conf : conf_.statements) {
        Tracked* const of_kind = conf.name() == "vrrp_script"          ? &scripts
                                 : conf.name() == "vrrp_track_process" ? &processes
                                                                       : nullptr;
        if (of_kind == nullptr) continue;
        const auto users = of_kind->extract(conf.rest());
        if (users.empty()) continue;
        for (const Statement& statement : conf.block)
            remarks_.keyword(statement);
        note_weight(conf);
        const std::string line = of_kind == &scripts ? script_line(conf, users.mapped())
                                                     : process_line(conf, users.mapped());
        if (!result.contains(line)) result += line;  // two scripts may have become one check
    }
    for (const Tracked* const missing : {&scripts, &processes})
        for (const auto& [name, users] : *missing)
            remarks_.warning(users.at, fmt::format("{} is not defined, and not checked", name));
    for (const auto& [words, users] : files)
        result += file_line(words, users);
    if (!pings_.empty())
        result = fmt::format("ping {}\nrespawn hacluster /usr/lib/heartbeat/ipfail\n",
                             fmt::join(pings_, " ")) +
                 result;
    for (const auto& [name, users] : interfaces)
        result += fmt::format(
            "health {} fall=1 rise=1 script /bin/grep -q 1 "
            "/sys/class/net/{}/carrier\n",
            fmt::join(users.labels, ","), name);
    return result;
}

void HealthLines::collect(const Line& line, std::string_view keyword, Tracked& into) {
    std::vector<const Statement*> places;
    if (line.group != nullptr) places.push_back(line.group);
    for (const Instance& instance : line.instances)
        places.push_back(instance.conf);
    for (const Statement* place : places) {
        const Statement* const tracked = place->find(keyword);
        if (tracked == nullptr) continue;
        for (const Statement& one : tracked->block) {
            // What a file has to say depends on the weight.
            Users& users =
                into[keyword == "track_file" ? fmt::format("{}", fmt::join(one.words, " "))
                                             : std::string(one.name())];
            users.at = one.at;
            if (std::ranges::find(users.labels, line.label) == users.labels.end())
                users.labels.push_back(line.label);
            note_weight(one);
            if (std::ranges::find(one.words, "reverse") != one.words.end())
                remarks_.warning(one.at,
                                 "'reverse' has no counterpart: the check is turned round here, so "
                                 "write one that passes when all is well");
        }
    }
}

void HealthLines::note_weight(const Statement& of) {
    const Statement* const weight = of.find("weight");
    if (weight == nullptr && std::ranges::find(of.words, "weight") == of.words.end()) return;
    remarks_.note(weight != nullptr ? weight->at : of.at,
                  "checks have no weight: a group leaves a node where one fails for a node where "
                  "all pass");
}

std::string HealthLines::script_line(const Statement& conf, const Users& users) {
    const std::string command = conf.value_of("script");
    const HealthTarget target = health_target(command, pair_.find_program);
    if (target.kind == "ping") {
        pings_.insert(target.text);
        remarks_.note(conf.at, fmt::format("{}: groups go where more of the hosts of 'ping' answer",
                                           conf.rest()));
        return {};
    }
    const double interval = conf.number_of("interval", 1);
    const double timeout = conf.number_of("timeout", interval);
    if (timeout > interval)
        remarks_.note(conf.find("timeout")->at,
                      "a check ends before the next begins: 'timeout' is 'interval'");
    if (target.kind.empty())
        remarks_.warning(conf.at, fmt::format("{} is left out: {}", conf.rest(), target.text));
    std::string user;
    if (target.kind == "script") {
        user = user_option(conf);
        look_into(target.text, conf.at);
    }
    compare_with_peer(conf, target.text);
    return fmt::format(
        "{}health {} {}interval={} timeout={} fall={:.0f} rise={:.0f} {} {}\n",
        target.kind.empty() ? "#" : "", fmt::join(users.labels, ","), user, time_of(interval),
        time_of(std::min(timeout, interval)), conf.number_of("fall", 1), conf.number_of("rise", 1),
        target.kind.empty() ? "script" : target.kind, target.kind.empty() ? command : target.text);
}

std::string HealthLines::user_option(const Statement& script) {
    const Statement* user = script.find("user");
    if (user == nullptr) user = conf_.global("script_user");
    const std::string name =
        user == nullptr || user->words.size() < 2 ? pair_.script_user : user->words[1];
    if (name != "root") return fmt::format("user={} ", name);
    remarks_.note(user == nullptr ? script.at : user->at,
                  "it ran as root, and runs as hacluster: try 'hactl health test'; if it needs "
                  "root, write user=root");
    return {};
}

// Both nodes get the same ha.cf.
void HealthLines::compare_with_peer(const Statement& conf, const std::string& here) {
    if (pair_.peer_conf == nullptr) return;
    for (const Statement& other : pair_.peer_conf->statements)
        if (other.name() == conf.name() && other.rest() == conf.rest())
            if (const std::string there =
                    health_target(other.value_of("script"), pair_.find_program).text;
                there != here)
                remarks_.warning(conf.at,
                                 fmt::format("{} checks something else, '{}': write that into its "
                                             "ha.cf",
                                             pair_.peer, there));
}

// Many scripts end keepalived where another would fail.
void HealthLines::look_into(const std::string& command, const config::Position& at) {
    static const std::regex kEnds(
        R"([^#]*\b(p?kill|killall|stop)\b.*\bkeepalived\b(?!/).*|[^#]*\bkeepalived +stop\b.*)");
    constexpr std::size_t kLongestLine = 1000;  // a regular expression needs stack for each letter
    const std::string path = command.substr(0, command.find(' '));
    for (const ConfFile& file : pair_.find_files(path, {})) {
        if (!file.text.starts_with("#!")) continue;
        std::istringstream lines(file.text);
        for (std::string line; std::getline(lines, line);)
            if (line.size() < kLongestLine && std::regex_match(line, kEnds))
                return remarks_.warning(at, fmt::format("{} ends keepalived when something is "
                                                        "wrong: let it end with 'exit 1' there",
                                                        path));
    }
}

std::string HealthLines::process_line(const Statement& conf, const Users& users) {
    const Statement* const process = conf.find("process");
    const std::string name =
        process == nullptr || process->words.size() < 2 ? std::string() : process->words[1];
    const std::string command = name.substr(0, name.find(' '));
    if (command.empty()) {
        remarks_.warning(conf.at, fmt::format("{} is left out: it names no process", conf.rest()));
        return {};
    }
    if (command != process->rest())
        remarks_.warning(process->at, "arguments of a process are not compared, only its name");
    return fmt::format("health {} interval=1s fall=1 rise=1 process {}\n",
                       fmt::join(users.labels, ","), command.substr(command.find_last_of('/') + 1));
}

// Its number times the weight is added to the priority; with a weight of 0 every number but 0 is a
// fault. Here the check fails where that would lower the priority.
std::string HealthLines::file_line(const std::string& words, const Users& users) {
    const std::string name = words.substr(0, words.find(' '));
    const auto defines = [&](const Statement& s) {
        return (s.name() == "track_file" || s.name() == "vrrp_track_file") && s.rest() == name;
    };
    const auto conf = std::ranges::find_if(conf_.statements, defines);
    if (conf == conf_.statements.end()) {
        remarks_.warning(users.at, fmt::format("{} is not defined, and not checked", name));
        return {};
    }
    const std::string path = conf->value_of("file");
    const std::string awk = pair_.find_program("awk");
    if (!path.starts_with('/') || path.find_first_of(" \"\\#") != std::string::npos ||
        awk.empty()) {
        remarks_.warning(conf->at,
                         fmt::format("{} is left out: write a script that reads '{}'", name, path));
        return {};
    }
    std::string weight = conf->value_of("weight");
    if (const std::size_t at = words.find(" weight "); at != std::string::npos)
        weight = words.substr(at + std::string_view(" weight ").size());
    const char* const is_bad = weight.starts_with('0') ? "" : weight.starts_with('-') ? ">0" : "<0";
    remarks_.note(conf->at,
                  fmt::format("a group leaves a node where the number in {} {}", path,
                              weight.starts_with('0') ? "is not 0" : "would lower its priority"));
    const std::string program =
        fmt::format("BEGIN{{getline<\"{}\";if($1+0{}){{print;exit(1)}}}}", path, is_bad);
    return fmt::format("health {} fall=1 rise=1 script {} {}\n", fmt::join(users.labels, ","), awk,
                       shell_word(program));
}

}  // namespace hb::keepalived
