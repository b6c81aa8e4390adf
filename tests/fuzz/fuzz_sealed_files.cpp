// The files of `hactl apply`, as hb-master gets them. Without the key nothing opens. With it, no
// text breaks root's rules: what is taken has a higher number, and is stored as it was understood.
#include <cstdint>

#include "common/base/assert.hpp"
#include "common/change/cluster_change.hpp"
#include "common/config/parser.hpp"
#include "common/config/rehearsal_note.hpp"
#include "common/wire/sealed_text.hpp"
#include "daemons/hb-master/change/file_rules.hpp"

int fuzz_sealed_files(const std::uint8_t* data, std::size_t size) {
    using namespace hb;
    static const config::AuthKeys kKeys =
        config::parse_authkeys("auth 1\n1 blake2b the-key-of-this-target-4f9c27d1e8b3065a7d2c9\n")
            .keys;
    static const wire::SealReader kReader;
    const std::string bytes(data, data + size);
    HB_ASSERT(!kReader.open(bytes, kKeys));

    if (const auto history = master::FileHistory::parse(bytes))
        HB_ASSERT(master::FileHistory::parse(history->text()).has_value());
    if (const auto change = config::parse_cluster_change(bytes))
        HB_ASSERT(config::parse_cluster_change(to_text(*change)).value().notice == change->notice);
    const config::RehearsalNote note = config::parse_rehearsal_note(bytes);
    HB_ASSERT(config::parse_rehearsal_note(to_text(note)) == note);
    const Result<config::FileSet> set = config::parse_file_set(bytes);
    if (!set) return 0;
    HB_ASSERT(set->files.size() <= config::kSharedFiles.size());
    HB_ASSERT(config::parse_file_set(to_text(*set)).value() == *set);

    config::FileSet here{.in_force = {2, node_id(0)}};
    here.put({.name = "haresources", .count = 2, .text = "node1 10.0.0.5\n"});
    master::FileHistory history;
    history.note(here.files.front());
    for (const bool accepts : {true, false}) {
        const auto plan = master::plan_files(*set, {here, here, history, kKeys, accepts}, false);
        if (!plan) continue;
        HB_ASSERT(plan->to_store.in_force > here.in_force);
        for (const config::SharedFile& file : plan->to_store.files)
            HB_ASSERT(accepts || !file.is_pending);
    }
    return 0;
}
