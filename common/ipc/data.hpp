// The messages about the records of replicated data. hb-resource asks for steps, hb-membership
// decides them, and hb-master puts the result on disk.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/data_record.hpp"
#include "common/model/witness.hpp"

namespace hb::ipc {

enum class DataStep : std::uint8_t {
    kBegin = 1,         // write the first record
    kYield,             // D4
    kYieldAsThirdNode,  // D5: for `node`
    kYieldForFenced,    // D5: `node` is off in the generation `number`
    kDrop,              // D6
    kAdd,               // D7: `node` with the copy `number`
    kRenew,             // D3
    kNewCopy,           // D9: in place of the copy `number`
    kForce,             // D12
    kSplit,             // D24: note the contradiction, and take the record of `node` if given
};
HB_VALUES(DataStep, kBegin, kSplit)

// A wish holds for one record only, so it can be repeated.
struct DataWish {
    DataName name;
    RecordId on;
    DataStep step{};
    std::optional<NodeId> node = {};
    std::uint64_t number = 0;
    std::string lineage = {};  // for kBegin and kForce
    HB_FIELDS(DataWish, HB_F(name, Name{limits::kGroupNameBytes}), HB_F(on, OrNone{}), HB_F(step),
              HB_F(node), HB_F(number), HB_F(lineage, NameOrNone{limits::kDataWordBytes}))
};

// From hb-resource: all its wishes, in place of the earlier ones.
struct DataWishes {
    std::uint64_t serial = 0;
    std::vector<DataWish> wishes;
    std::uint64_t unix_time = 0;  // a new era is named after it
    HB_MESSAGE(DataWishes, data_wishes, HB_F(serial, Given{}),
               HB_F(wishes, Most{limits::kDataSets}), HB_F(unix_time))
};

// To hb-resource: the entries that are on disk.
struct DataStanding {
    DataEntries entries;
    std::uint64_t answers = 0;  // the serial of the newest wishes that hb-membership has
    bool is_writing = false;    // other entries are on their way to the disk
    bool is_removed = false;    // `hactl node remove` is taking this node out of the cluster
    HB_MESSAGE(DataStanding, data_standing, HB_F(entries, Most{limits::kDataSets}), HB_F(answers),
               HB_F(is_writing), HB_F(is_removed))
};

// The contents of the file `data`. The word about the witness is in it because a vote and the
// yields that it stands for must reach the disk in one write (D5).
struct DataFile {
    DataEntries entries;
    WitnessWord word;
    HB_FIELDS(DataFile, HB_F(entries, Most{limits::kDataSets}), HB_F(word, Spread{}))
};

// To hb-master, which answers with DataKept.
struct RememberData {
    DataFile file;
    HB_MESSAGE(RememberData, remember_data, HB_F(file))
};
struct DataKept {
    DataFile file;
    HB_MESSAGE(DataKept, data_kept, HB_F(file))
};

// A new hb-membership finishes the write that its predecessor has asked for.
struct DataMemory {
    DataEntries kept;
    std::optional<DataFile> unfinished;
    HB_FIELDS(DataMemory, HB_F(kept, Most{limits::kDataSets}), HB_F(unfinished))
};

}  // namespace hb::ipc
