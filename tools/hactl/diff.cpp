// hactl diff: where the configuration files of the other nodes differ from those of this one.
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <set>

#include "common/config/file_set.hpp"
#include "common/config/load.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/wire/sealed_text.hpp"
#include "tools/control/client.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/files.hpp"
#include "tools/hactl/private_directory.hpp"
#include "tools/hactl/show.hpp"

namespace hb::hactl {

namespace {

ExitCode cannot_compare(const control::Trouble& trouble) {
    fmt::print(stderr, "hactl: {}\n", trouble.text);
    return trouble.code;
}

struct Sides {
    std::string here;  // names of nodes
    std::string there;
};

// Never a key itself.
bool compare_keys(const std::string& ours, const std::string& theirs, const Sides& sides) {
    const config::AuthKeys here = config::parse_authkeys(ours).keys;
    const config::AuthKeys there = config::parse_authkeys(theirs).keys;
    std::set<std::uint8_t> all;
    for (const config::AuthKeys* keys : {&here, &there})
        for (const auto& [index, key] : keys->keys)
            all.insert(index);
    bool same = true;
    const auto say = [&same](const std::string& what) {
        fmt::print("authkeys: {}\n", what);
        same = false;
    };
    for (const std::uint8_t index : all)
        if (!there.keys.contains(index))
            say(fmt::format("key {} is on {} only", index, sides.here));
        else if (!here.keys.contains(index))
            say(fmt::format("key {} is on {} only", index, sides.there));
        else if (here.keys.at(index) != there.keys.at(index))
            say(fmt::format("key {} is another one on {}", index, sides.there));
    if (here.sign_with != there.sign_with)
        say(fmt::format("{} signs with key {}, {} with key {}", sides.here, here.sign_with,
                        sides.there, there.sign_with));
    return same;
}

bool compare_texts(const std::string& name, const std::string& ours, const std::string& theirs,
                   const Sides& sides) {
    if (ours == theirs) return true;
    const PrivateDirectory directory;
    const std::string a = directory.path() + "/a", b = directory.path() + "/b";
    if (directory.path().empty() || !runtime::replace_state_file(a, ours) ||
        !runtime::replace_state_file(b, theirs))
        fmt::print("{} differs\n", name);
    std::fflush(stdout);
    runtime::run_program({"diff", "-U1", "-N", "--label", fmt::format("{} on {}", name, sides.here),
                          "--label", fmt::format("{} on {}", name, sides.there), a, b});
    return false;
}

bool compare_file(const config::SharedFile& theirs, const std::string& ours, const Sides& sides) {
    if (theirs.name == config::kAuthkeysFile) return compare_keys(ours, theirs.text, sides);
    if (theirs.name != config::kWitnessKeyFile)
        return compare_texts(theirs.name, ours, theirs.text, sides);
    if (ours != theirs.text) fmt::print("{}: it is another one on {}\n", theirs.name, sides.there);
    return ours == theirs.text;
}

}  // namespace

ExitCode run_diff(const DiffOptions& options) {
    if (::geteuid() != 0)
        return cannot_compare({ExitCode::kRefused, "only root may see these files"});
    auto client = control::Client::connect(options.run_dir);
    if (!client) return cannot_compare(client.error());
    const auto status = client->status();
    if (!status) return cannot_compare(status.error());
    std::optional<NodeId> only;
    if (!options.node.empty()) {
        const auto found = control::find_node(*status, options.node);
        if (!found) return cannot_compare({ExitCode::kRefused, "refused: " + found.error()});
        only = *found;
    }
    config::LoadedKeys keys = config::load_authkeys(options.config_dir);
    if (const std::string why = config::why_no_files_travel(keys.keys); !why.empty())
        return cannot_compare({ExitCode::kRefused, "refused: " + why});
    const wire::SealReader reader;
    const auto shown = client->files(reader.public_key());
    if (!shown) return cannot_compare(shown.error());
    bool same = true;
    bool has_compared = false;
    std::set<NodeId> seen = {status->self};
    for (const ipc::FilesShown& one : *shown) {
        seen.insert(*one.node);
        if (only && one.node != only) continue;
        const Sides sides{name_of(*status, status->self), name_of(*status, *one.node)};
        const Result<std::string> text =
            one.problem.empty() ? reader.open(one.sealed, keys.keys) : failure(one.problem);
        auto set = text ? config::parse_file_set(*text) : std::unexpected(text.error());
        if (!set) {
            fmt::print(stderr, "{}: {}\n", sides.there, set.error().text);
            same = false;
            continue;
        }
        for (const config::SharedFile& file : set->files) {
            const auto ours =
                runtime::read_state_file(fmt::format("{}/{}", options.config_dir, file.name));
            const std::string here = ours ? ours->value_or("") : "";
            same = compare_file(file, here, sides) && same;
        }
        has_compared = true;
        wipe(*set);
    }
    wipe(keys.keys);
    for (std::size_t r = 0; r < status->nodes.size(); ++r)
        if (!seen.contains(node_id(r)) && (!only || only == node_id(r))) {
            fmt::print("{} does not answer: its files were not compared\n", status->nodes[r].name);
            same = same && has_compared;
        }
    if (same) fmt::print("the files that were compared are the same\n");
    return same ? ExitCode::kDone : ExitCode::kTrouble;
}

}  // namespace hb::hactl
