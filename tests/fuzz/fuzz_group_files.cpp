// The letters and parcels about the files of a group, from a peer that knows authkeys. Whatever it
// sends, root writes only below the paths of its own lines, and never through a link (S2).
#include <cstdint>
#include <map>

#include "common/base/assert.hpp"
#include "daemons/hb-master/group_files/post.hpp"
#include "daemons/hb-master/group_files/tree_merge.hpp"
#include "daemons/hb-master/group_files/tree_rules.hpp"
#include "proto/codec.hpp"
#include "tests/fuzz/input.hpp"
#include "tests/unit/daemons/hb-master/group_files/tree_values.hpp"

namespace hb::master {
namespace {

using Kinds = std::map<std::string, TreeEntry::Kind>;

Tree files_of_receiver() {
    using namespace tree_values;
    return tree({directory("/w"), file("/w/a"), directory("/w/d"), file("/w/d/a"),
                 link_to("/w/out", "/etc"), file("/w.conf")});
}

// It shares no code with the rules.
void check_way_to(const std::string& path, const Kinds& disk) {
    const std::string closed = path + "/";
    HB_ASSERT(closed.starts_with("/w/") || closed.starts_with("/w.conf/"));
    HB_ASSERT(!closed.contains("/../") && !closed.contains("/./") && !closed.contains("//"));
    HB_ASSERT(!closed.contains(".bak/") && !closed.contains('\0'));
    for (std::size_t at = path.find('/', 1); at != std::string::npos; at = path.find('/', at + 1)) {
        const auto above = disk.find(path.substr(0, at));
        HB_ASSERT(above != disk.end() && above->second == TreeEntry::Kind::kDirectory);
    }
}

Kinds check_steps(const Tree& own, const std::vector<TreeStep>& steps) {
    Kinds disk;
    for (const TreeEntry& entry : own.entries)
        disk[entry.path] = entry.kind;
    for (const TreeStep& step : steps) {
        check_way_to(step.path(), disk);
        HB_ASSERT(disk.erase(step.path()) == (step.before ? 1U : 0U));
        if (!step.after) continue;
        HB_ASSERT(step.after->kind != TreeEntry::Kind::kFile || (step.after->mode & 06000) == 0);
        disk[step.path()] = step.after->kind;
    }
    return disk;
}

void check_whole_copy(const Tree& own, const Tree& theirs) {
    const Kinds disk = check_steps(own, steps_between(own, theirs));
    HB_ASSERT(disk.size() == theirs.entries.size());
    for (const TreeEntry& entry : theirs.entries)
        HB_ASSERT(disk.at(entry.path) == entry.kind);
}

void try_letter(TreeLetter letter) {
    static const FilesLines kLines = {
        {.group = "web", .paths = {"/w", "/w.conf"}, .exceptions = {"*.bak"}}};
    static const Tree kOwn = files_of_receiver();
    HB_ASSERT(answer_to(letter, kOwn).entries.size() <= kOwn.entries.size());

    // A peer can work the digest out, and a fuzzer cannot.
    std::map<std::string, TreeEntry> meant;
    for (const TreeEntry& entry : kOwn.entries)
        if (std::ranges::count(letter.fingerprints, fingerprint_of(entry)) == 0)
            meant[entry.path] = entry;
    for (const TreeEntry& entry : letter.entries)
        meant[entry.path] = entry;
    Tree whole;
    for (const auto& [path, entry] : meant)
        whole.entries.push_back(entry);
    letter.digest = tree_digest(whole);
    if (const Result<Tree> theirs = tree_of_peer(letter, kOwn, kLines)) {
        check_whole_copy(kOwn, *theirs);
        const TwoTrees both{kOwn, {}, *theirs, letter};
        const TreeResult summary = summary_of(compare_trees(both));
        HB_ASSERT(summary.conflicts + summary.own_changes <= summary.count);
        for (const Urge urge : {Urge::kAsked, Urge::kForced, Urge::kResolving})
            if (const auto change = merge_trees(both, {urge, {1, letter.digest}, true}, kLines, 1))
                check_steps(kOwn, change->steps);
    }

    // Nothing in the letter of a new host overrides an edit.
    letter.record.is_new = true;
    for (const bool is_offer : {false, true}) {
        const Taking taking{Urge::kAsked, {letter.record.agreed().serial, letter.digest}, is_offer};
        HB_ASSERT(!why_not_replaced({{{1, 10}}}, 11, letter, taking).empty());
        const bool is_replaced = why_not_replaced({{{1, 10}}}, 10, letter, taking).empty();
        HB_ASSERT(!is_replaced ||
                  std::ranges::count(letter.record.versions, TreeVersion{1, 10}) > 0);
    }
}

class PostClock final : public runtime::Clock {
  public:
    [[nodiscard]] MonoTime now() const override { return now_; }
    [[nodiscard]] runtime::WallTime wall_time() const override { return {}; }
    void jump(Duration length) {
        now_ += length;
        fire_due([] { return true; });
    }

  private:
    MonoTime now_{1h};
};

// The numbers are small, so that the parcels often belong together.
void try_parcels(fuzz::Input input) {
    PostClock clock;
    std::size_t arrived = 0;
    Post post(
        clock, [](const Parcel& parcel) { HB_ASSERT(fault(parcel).empty()); },
        [&arrived](const Letter& letter) { HB_ASSERT(letter.sealed.size() <= arrived); });
    while (!input.empty()) {
        const unsigned bits = input.byte();
        Parcel parcel{node_id(bits & 1U), (bits >> 1U) & 1U, (bits >> 2U) & 1U, (bits & 8U) != 0,
                      (bits & 16U) != 0,  input.byte(),      input.byte()};
        parcel.bytes = input.text(input.byte() % 16U);
        arrived += parcel.bytes.size();
        if ((bits & 32U) != 0)
            post.send({parcel.node, parcel.about, parcel.talk, parcel.is_answer, parcel.bytes});
        else if (fault(parcel).empty())  // as the codec demands
            post.arrived(parcel);
        if ((bits & 64U) != 0) clock.jump(parcel.whole * 100ms);
    }
}

}  // namespace
}  // namespace hb::master

int fuzz_group_files(const std::uint8_t* data, std::size_t size) {
    using namespace hb;
    if (const auto letter = proto::decode<TreeLetter>(std::string(data, data + size)))
        master::try_letter(*letter);
    master::try_parcels({data, size});
    return 0;
}
