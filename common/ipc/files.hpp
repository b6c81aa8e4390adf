// What hb-membership has hb-master do with the configuration files for `hactl apply` and `hactl
// diff`: only root reads and writes them. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/cluster_files.hpp"
#include "common/model/host_record.hpp"
#include "common/model/reload_outcome.hpp"

namespace hb::ipc {

enum class FilesTask : std::uint8_t {
    kOffer = 1,  // take the files of this node as the next ones, if it can run with them
    kCheck,      // could this node run with these?
    kTake,       // run with these from now on
    kShow,       // the files of this node as they are
    kGive,       // the files in force, for nodes that have older ones
    kLoad,       // test the files of a group, and reload its service on this node alone
};
HB_VALUES(FilesTask, kOffer, kLoad)

// One at a time; the answer is FilesDone.
struct FilesOrder {
    FilesTask task{};
    FilesNumber number;
    std::string sealed;
    std::vector<std::string> names;  // kOffer: which files; none: all three
    // kTake, before this node has joined the others: it may be restarted for it.
    bool may_restart = false;
    std::string who;             // asked for it: "root (pid 812)"
    std::uint32_t life = 0;      // of hb-membership, as in Incarnation
    ReaderKeys readers = {};     // kOffer, kShow, kGive: those to seal the files for
    std::uint64_t proposal = 0;  // kOffer, kLoad: of root (common/config/file_set.hpp); 0: none
    bool is_wished = false;      // kOffer: no admin has asked, but hb-master itself (`auto=on`)
    HB_MESSAGE(FilesOrder, files_order, HB_F(task), HB_F(number, OrNone{}),
               HB_F(sealed, Bytes{limits::kFilesBytes}), HB_F(names, Most{3}), HB_F(may_restart),
               HB_F(who), HB_F(life), HB_F(readers, Most{limits::kNodes}, Bytes{kReaderKeyBytes}),
               HB_F(proposal), HB_F(is_wished))
};

// The state of `hactl apply` that hb-master keeps.
struct FilesMemory {
    FilesNumber in_force;
    FilesNumber seen;    // the greatest that this node offered or looked at (F1)
    std::string reader;  // the public key for which others seal files
    HB_FIELDS(FilesMemory, HB_F(in_force, OrNone{}), HB_F(seen, OrNone{}),
              HB_F(reader, Bytes{kReaderKeyBytes}))
};

struct FilesDone {
    FilesTask task{};
    FilesNumber number;
    FilesMemory memory;      // now
    std::string sealed;      // kOffer, kShow, kGive: the files
    ReloadOutcome outcome;   // what the reload did, or would do
    std::uint32_t life = 0;  // of the order
    bool needs_all = false;  // kOffer: the files would shut out a node that is away
    GroupName group = {};    // it is about the files of this group
    TreeVersion version = {};
    HB_MESSAGE(FilesDone, files_done, HB_F(task), HB_F(number, OrNone{}), HB_F(memory),
               HB_F(sealed, Bytes{limits::kFilesBytes}), HB_F(outcome), HB_F(life), HB_F(needs_all),
               HB_F(group, NameOrNone{limits::kGroupNameBytes}), HB_F(version, OrNone{}))
};

// This node may take a step in a change of all nodes. It is repeated until the phase has changed.
struct NextPhase {
    std::uint64_t change = 0;
    ChangePhase before{};
    ChangePhase after{};
    std::string why;
    HB_MESSAGE(NextPhase, next_phase, HB_F(change), HB_F(before, OrUnknown{}),
               HB_F(after, OrUnknown{}), HB_F(why))
};

}  // namespace hb::ipc
