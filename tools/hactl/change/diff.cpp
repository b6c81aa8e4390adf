// hactl diff: where the configuration files of the other nodes differ from those of this one.
#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>
#include <set>

#include "common/config/file_set.hpp"
#include "common/config/host/load.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/wire/sealed_text.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/host/private_directory.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {

namespace {

struct Sides {
    std::string here;  // names of nodes
    std::string there;
};

// Never a key itself.
std::string difference_of_keys(const std::string& ours, const std::string& theirs,
                               const Sides& sides) {
    const config::AuthKeys here = config::parse_authkeys(ours).keys;
    const config::AuthKeys there = config::parse_authkeys(theirs).keys;
    std::set<std::uint8_t> all;
    for (const config::AuthKeys* keys : {&here, &there})
        for (const auto& [index, key] : keys->keys)
            all.insert(index);
    std::string text;
    const auto say = [&text](const std::string& what) {
        text += fmt::format("authkeys: {}\n", what);
    };
    for (const std::uint8_t index : all)
        if (!there.keys.contains(index))
            say(fmt::format("key {} exists only on {}", index, sides.here));
        else if (!here.keys.contains(index))
            say(fmt::format("key {} exists only on {}", index, sides.there));
        else if (here.keys.at(index) != there.keys.at(index))
            say(fmt::format("key {} is different on {}", index, sides.there));
    if (here.sign_with != there.sign_with)
        say(fmt::format("{} signs with key {}, but {} signs with key {}", sides.here,
                        here.sign_with, sides.there, there.sign_with));
    return text;
}

std::string difference_of_texts(const std::string& name, const std::string& ours,
                                const std::string& theirs, const Sides& sides) {
    const PrivateDirectory directory;
    const std::string a = directory.path() + "/a";
    const std::string b = directory.path() + "/b";
    std::string text;
    const bool is_shown =
        !directory.path().empty() && runtime::replace_state_file(a, ours) &&
        runtime::replace_state_file(b, theirs) &&
        runtime::run_program(
            {"diff", "-U1", "-N", "--label", fmt::format("{} on {}", name, sides.here), "--label",
             fmt::format("{} on {}", name, sides.there), a, b},
            &text) == 1;
    return is_shown ? text : fmt::format("{} differs\n", name);
}

// Returns an empty text if the two files say the same.
std::string difference_of(const config::SharedFile& theirs, const std::string& ours,
                          const Sides& sides) {
    if (ours == theirs.text) return {};
    if (theirs.name == config::kAuthkeysFile) return difference_of_keys(ours, theirs.text, sides);
    if (theirs.name != config::kWitnessKeyFile)
        return difference_of_texts(theirs.name, ours, theirs.text, sides);
    return fmt::format("{}: the file is different on {}\n", theirs.name, sides.there);
}

std::string text_of(const PathDifference& found, const std::string& here) {
    std::string text =
        found.summary.empty() ? "" : fmt::format("{} {}\n", found.path, found.summary);
    if (found.texts)
        text += difference_of_texts(found.path, found.texts->first, found.texts->second,
                                    {here, found.node});
    return text;
}

}  // namespace

ExitCode run_diff(const Session& session) {
    const ClusterStatus status = session.status();
    const std::optional<NodeId> only = must(control::find_node_if_named(status, session.node));
    config::LoadedKeys keys = config::load_authkeys(session.config_dir);
    refuse_if(config::why_no_files_travel(keys.keys));
    const wire::SealReader reader;
    const auto shown = must(session.suite().files(reader.public_key()));
    nlohmann::ordered_json differences = nlohmann::ordered_json::array();
    std::vector<std::string> not_compared;
    bool same = true;
    bool has_compared = false;
    std::set<NodeId> seen = {status.self};
    for (const ipc::FilesShown& one : shown) {
        seen.insert(*one.node);
        if (only && one.node != only) continue;
        const Sides sides{name_of(status, status.self), name_of(status, *one.node)};
        const Result<std::string> text =
            one.problem.empty() ? reader.open(one.sealed, keys.keys) : failure(one.problem);
        auto set = text ? config::parse_file_set(*text) : std::unexpected(text.error());
        if (!set) {
            fmt::print(stderr, "the files of {} could not be compared: {}\n", sides.there,
                       set.error().text);
            not_compared.push_back(sides.there);
            same = false;
            continue;
        }
        for (const config::SharedFile& file : set->files) {
            const auto ours =
                runtime::read_state_file(fmt::format("{}/{}", session.config_dir, file.name));
            const std::string here = ours ? ours->value_or("") : "";
            const std::string found = difference_of(file, here, sides);
            if (found.empty()) continue;
            same = false;
            differences.push_back({{"node", sides.there}, {"file", file.name}, {"text", found}});
            if (!session.json) fmt::print("{}", found);
        }
        has_compared = true;
        wipe(*set);
    }
    wipe(keys.keys);
    const auto is_wanted = [&](const std::string& node) {
        return !only || name_of(status, *only) == node;
    };
    const GroupDifferences of_groups = compare_group_files(session);
    for (const PathDifference& found : of_groups.paths) {
        if (!is_wanted(found.node)) continue;
        const std::string text = text_of(found, name_of(status, status.self));
        same = false;
        differences.push_back({{"node", found.node}, {"file", found.path}, {"text", text}});
        if (!session.json) fmt::print("{}", text);
    }
    for (const auto& [node, why] : of_groups.failures) {
        if (!is_wanted(node)) continue;
        fmt::print(stderr, "the files of a group could not be compared with {}: {}\n", node, why);
        if (!std::ranges::contains(not_compared, node)) not_compared.push_back(node);
        same = false;
    }
    for (std::size_t r = 0; r < status.nodes.size(); ++r)
        if (!seen.contains(node_id(r)) && (!only || only == node_id(r))) {
            not_compared.push_back(status.nodes[r].name);
            if (!session.json)
                fmt::print("{} does not answer, so its files were not compared\n",
                           status.nodes[r].name);
            same = same && has_compared;
        }
    if (session.json)
        fmt::print("{}\n", nlohmann::ordered_json{{"version", 1},
                                                  {"same", same},
                                                  {"differences", differences},
                                                  {"not_compared", not_compared}}
                               .dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
    else if (same)
        fmt::print("no differences were found in the files that were compared\n");
    return same ? ExitCode::kDone : ExitCode::kTrouble;
}

}  // namespace hb::hactl
