#include "tests/ha-lab/chaos/observer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemons/hb-master/state/generation_store.hpp"
#include "tests/ha-lab/chaos/advice.hpp"
#include "tests/ha-lab/chaos/service.hpp"

namespace hb::chaos {
namespace {

unsigned node_number(const nlohmann::json& name) {
    return name.is_string() ? static_cast<unsigned>(name.get<std::string>().back() - '0') : 0;
}

DataLook read_copies(const nlohmann::json& all) {
    if (all.empty()) return {};
    DataLook data{.primary = node_number(all.front().at("primary"))};
    for (const nlohmann::json& copy : all.front().at("copies")) {
        const unsigned node = node_number(copy.at("node"));
        if (copy.at("in_sync").get<bool>()) data.in_sync.insert(node);
        if (copy.at("needs_admin").get<bool>()) data.need_admin.insert(node);
        if (node != data.primary)
            data.all_follow &= copy.at("state") == "good" && copy.at("role") == "replica";
    }
    return data;
}

void read_status(const nlohmann::json& status, Look& look) {
    if (const nlohmann::json& view = status.at("view"); view.is_object())
        look.members = static_cast<unsigned>(view.at("members").size());
    look.configured = static_cast<unsigned>(status.at("nodes").size());
    const nlohmann::json& witness = status.at("witness");
    look.witness_counts = witness.is_object() && witness.at("counts").get<bool>();
    for (const nlohmann::json& group : status.at("groups")) {
        const nlohmann::json& label = group.at("label");
        if (!label.is_string()) continue;
        const auto name = label.get<std::string>();
        if (group.at("maintenance").get<bool>()) look.maintained.insert(name);
        if (group.value("stopped", false)) look.stopped.insert(name);
        if (!group.value("served", true)) look.unserved.insert(name);
        if (group.at("state").get<std::string>() != "running") continue;
        look.running[name] = node_number(group.at("owner"));
    }
    for (const nlohmann::json& problem : status.at("problems")) {
        look.problems.insert(problem.at("id").get<std::string>());
        // The repair has made the stop quick again, and the details say what to do in that case.
        const char* const member = problem.at("id") == "stop-too-slow" ? "details" : "remedy";
        for (const Advice& advice : read_advice(problem.value(member, "")))
            look.advice.push_back(advice);
    }
}

// A process that ends meanwhile has no figures.
void measure(const std::string& directory, Sighting& seen) {
    std::error_code gone;
    for (std::filesystem::directory_iterator entry(directory + "/fd", gone), end;
         !gone && entry != end; entry.increment(gone))
        ++seen.descriptors;
    std::ifstream status(directory + "/status");
    for (std::string word; status >> word;)
        if (word == "RssAnon:") status >> seen.kilobytes;
}

// A child has the name of its parent until it executes a program. hb-master adopts such a child
// when the daemon ends first.
bool has_executed(const std::string& directory) {
    constexpr unsigned kForkedWithoutExec = 0x40;  // PF_FORKNOEXEC
    constexpr int kFieldsBeforeFlags = 8;
    std::ifstream stat(directory + "/stat");
    std::string field;
    for (int n = 0; n < kFieldsBeforeFlags; ++n)
        stat >> field;
    unsigned flags = 0;
    return stat >> flags && (flags & kForkedWithoutExec) == 0;
}

std::uint64_t generation_of(const lab::Node& node) {
    const std::string path = "/var/lib/ha-suite/generations";
    const auto stored = master::parse_generations(node.has_file(path) ? node.read_file(path) : "");
    return stored ? stored->own : 0;
}

// Comments and the order of lines do not matter to the suite.
std::set<std::string> lines_with_meaning(const std::string& text) {
    std::set<std::string> found;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
        if (!line.empty() && !line.starts_with('#')) found.insert(line);
    return found;
}

}  // namespace

Look Observer::look(unsigned node) {
    Look look{.node = node, .span = {clock_.now(), clock_.now()}};
    look.is_due = stage_.is_in_service(node);
    if (stage_.traffic() != nullptr && stage_.node(node).is_on())
        look.clients = stage_.traffic()->clients_of(node);
    if (!stage_.master(node) || !stage_.is_awake(node)) return look;
    const lab::CommandResult said = stage_.node(node).run({kHactl, "status", "--json"}, kPatience);
    look.span.until = clock_.now();
    look.answered = said.exit_code == 0;
    look.next_hop = stage_.next_hop();
    if (!look.answered) return look;
    const nlohmann::json status = nlohmann::json::parse(said.out);
    read_status(status, look);
    if (stage_.database() != nullptr) look.data = read_copies(status.at("data"));
    return look;
}

std::vector<Sighting> Observer::processes(unsigned node) {
    const std::optional<int> master = stage_.master(node);
    if (!master) return {};
    const std::uint64_t generation = generation_of(stage_.node(node));
    const auto directory_of = [&](int pid) {
        return fmt::format("/proc/{}/root/proc/{}", stage_.node(node).init_pid(), pid);
    };
    // hb-master may run a second process of a daemon's name for a moment, to try new files.
    std::map<std::string, int> oldest = {{"hb-master", *master}};
    for (const lab::RunningProcess& p : stage_.node(node).processes())
        if (p.parent == *master && p.state != 'Z' &&
            (p.name == "hb-comm" || p.name == "hb-membership" || p.name == "hb-resource") &&
            has_executed(directory_of(p.pid)))
            oldest.try_emplace(p.name, p.pid);
    if (generation != generation_of(stage_.node(node))) return {};
    std::vector<Sighting> all;
    for (const auto& [name, pid] : oldest) {
        all.push_back({clock_.now(), node, stage_.starts(node), name, pid});
        all.back().generation = generation;
        measure(directory_of(pid), all.back());
    }
    return all;
}

std::vector<Run> Observer::runs() {
    std::vector<Run> all;
    for (const Group& group : kGroups) {
        for (unsigned node = 1; node <= stage_.lab().size(); ++node) {
            const std::string diary = stage_.node(node).read_file(diary_path(group.name));
            for (const Run& run : read_diary(diary, group.name, node, clock_.uptime_at_beginning()))
                all.push_back(run);
        }
        if (group.address.empty()) continue;
        for (const lab::Holding& held : stage_.lab().addresses().holdings(stage_.address(group))) {
            const Span span{clock_.of(held.from), clock_.of(held.until)};
            all.push_back({std::string(group.name), true, held.node, span, span.until});
            // Where the server runs on every node, to have the address is to serve.
            if (stage_.traffic() != nullptr)
                all.push_back({std::string(group.name), false, held.node, span});
        }
    }
    return all;
}

bool Observer::keys_agree() {
    const auto keys_of = [&](unsigned node) {
        return lines_with_meaning(stage_.read(node, kKeysPath));
    };
    for (unsigned node = 2; node <= stage_.members(); ++node)
        if (keys_of(node) != keys_of(1)) return false;
    return true;
}

bool Observer::runs_installed_programs() {
    for (unsigned node = 1; node <= stage_.members(); ++node) {
        const std::optional<int> master = stage_.master(node);
        if (!master) continue;
        // The kernel marks the link to a program whose file has been replaced.
        std::error_code gone;
        const auto program = std::filesystem::read_symlink(
            fmt::format("/proc/{}/root/proc/{}/exe", stage_.node(node).init_pid(), *master), gone);
        if (!gone && program != "/media/libexec/hb-master") return false;
    }
    return true;
}

bool Observer::files_agree(unsigned one, unsigned other) {
    return std::ranges::all_of(kConfigurationFiles, [&](const char* path) {
        return lines_with_meaning(stage_.node(one).read_file(path)) ==
               lines_with_meaning(stage_.node(other).read_file(path));
    });
}

Scene Observer::scene() {
    Scene scene;
    for (unsigned node = 1; node <= stage_.members(); ++node) {
        scene.looks.push_back(look(node));
        if (!stage_.read(node, kGroupsPath).contains(stage_.last_edit()))
            scene.without_last_edit.insert(node);
        if (stage_.read(node, kSitePage) != stage_.last_page() ||
            stage_.node(node).has_file(kSiteMistake))
            scene.with_other_site.insert(node);
        if (stage_.traffic() != nullptr && stage_.node(node).is_on() &&
            stage_.traffic()->has_traces_of_drain(node))
            scene.draining.insert(node);
    }
    for (const Run& run : runs())
        if (run.span.until == kNever)
            (run.is_address ? scene.addresses : scene.services)[run.group].insert(run.node);
    scene.keys_agree = keys_agree();
    scene.writes_wait = stage_.database() != nullptr && !stage_.database()->has_written_lately();
    return scene;
}

}  // namespace hb::chaos
