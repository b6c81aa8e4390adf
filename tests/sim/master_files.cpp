#include "tests/sim/master_files.hpp"

#include <fmt/ranges.h>

#include <utility>

#include "common/base/text.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/master_process.hpp"

namespace hb::sim {

config::FileSet texts_of(const Timings& files) {
    return {
        .files = {{.name = "ha.cf", .text = files.other_port ? "# other port\n" : ""},
                  {.name = "haresources", .text = fmt::to_string(fmt::join(files.without, "\n"))}}};
}

Timings with_texts(Timings files, const config::FileSet& texts) {
    files.other_port = !texts.find("ha.cf")->text.empty();
    files.without.clear();
    for (const std::string_view name : split(texts.find("haresources")->text, '\n'))
        if (!name.empty()) files.without.emplace(name);
    return files;
}

MasterFiles::MasterFiles(Node& node, MasterProcess& process)
    : node_(node), process_(process), stored_(node.files()) {}

const config::Loaded& MasterFiles::running() const {
    return process_.running();
}

void MasterFiles::note_texts(const config::FileSet& set) {
    for (const config::SharedFile& file : set.files)
        history_.note(file);
}

Result<config::FileSet> MasterFiles::read_files() {
    config::FileSet set;
    for (const char* name : {"ha.cf", "haresources", config::kAuthkeysFile})
        set.put({.name = name, .text = "# the same on all nodes\n"});
    return set;
}

// An order needs two writes, and these take a moment of every length.
void MasterFiles::write(Write how, const config::FileSet& set, Written written) {
    World& world = node_.cluster().world();
    const Duration takes = world.prng().between(500us, node_.cluster().config().deadtime / 4);
    process_.after_disk(takes, [this, &world, how, set, written = std::move(written)] {
        StateDirectory& disk = node_.disk();
        if (disk.full) {
            disk.files_refused = world.now();
            return written(failure("No space left on device"));
        }
        if (how == Write::kKeep && set.in_force != disk.files.in_force) {
            disk.files_since = world.now();
            world.say(node_.name(), "runs with files {}", set.in_force.count);
        }
        if (how == Write::kKeep) disk.files = set;
        written({});
    });
}

Result<config::FileSet> MasterFiles::take_proposal(std::uint64_t) {
    return node_.proposal();
}

// The record goes through its text, as on a real disk.
void MasterFiles::save_change(const config::ClusterChange& change, std::function<void()> saved) {
    World& world = node_.cluster().world();
    process_.after_disk(
        world.prng().between(500us, 20ms), [this, &world, change, saved = std::move(saved)] {
            if (node_.disk().full) return save_change(change, saved);
            node_.disk().change = config::parse_cluster_change(to_text(change)).value();
            world.say(node_.name(), "phase on disk: {}", to_string(change.phase));
            node_.cluster().disturbed();
            saved();
        });
}

config::Settings MasterFiles::settings_of(const config::FileSet& texts) const {
    return sim::settings_of(node_.cluster().config(), with_texts(node_.timings(), texts));
}

std::string MasterFiles::reader() const {
    return fmt::format("{:<{}}",
                       fmt::format("<{} {} {}>", node_.name(), node_.generation(), renewals_),
                       kReaderKeyBytes);
}

Result<std::string> MasterFiles::seal(const config::FileSet& set, const ReaderKeys& readers) {
    return fmt::format("{}\n{}", fmt::join(readers, ""), to_text(set));
}

Result<std::string> MasterFiles::open(const std::string& sealed) {
    const std::size_t end = sealed.find('\n');
    if (sealed.find(reader()) >= end) return failure("these files were sealed for other readers");
    return sealed.substr(end + 1);
}

}  // namespace hb::sim
