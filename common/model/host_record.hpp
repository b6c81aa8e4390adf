// HostRecord: what one host has on disk about a change of all nodes (docs/internals/protocol.md, N1
// to N6) and about its last rehearsal and the files of its groups. hb-master reads it, and every
// node shows it in its status.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/fields.hpp"
#include "common/base/words.hpp"
#include "common/model/group_files.hpp"

namespace hb {

// The numbers travel between nodes, so new values go at the end.
enum class ChangePhase : std::uint8_t {
    kUnknown,
    kPrepared,     // the node has both sets of files, and runs with the old one
    kSwitched,     // it runs with the new files, and waits for the other nodes
    kArrived,      // it has met all nodes with the new files, and no longer goes back by itself
    kLookingBack,  // it has arrived, and runs with the old files to see whether others went back
    kFinishing,    // all nodes have arrived, and maintenance is ending
    kDone,
    kReverted,   // it runs with the old files, and waits for the other nodes
    kReturning,  // maintenance is ending
    kUndone,
};
HB_VALUES(ChangePhase, kUnknown, kUndone)

[[nodiscard]] constexpr const char* to_string(ChangePhase phase) {
    using enum ChangePhase;
    return word_of(phase, {{kUnknown, "unknown"},
                           {kPrepared, "prepared"},
                           {kSwitched, "switched"},
                           {kArrived, "arrived"},
                           {kLookingBack, "looking-back"},
                           {kFinishing, "finishing"},
                           {kDone, "done"},
                           {kReverted, "reverted"},
                           {kReturning, "returning"},
                           {kUndone, "undone"}});
}

[[nodiscard]] constexpr bool is_open(ChangePhase phase) {
    using enum ChangePhase;
    return phase != kUnknown && phase != kDone && phase != kUndone;
}

// It marks files that come into effect by a restart of all nodes.
struct ChangeNotice {
    std::uint64_t id = 0;
    std::string author;
    std::string joining = {};  // the node that is added, if there is one
    std::string leaving = {};
    bool is_leaver_away = false;  // the admin has said that the leaving node is off for good
    HB_FIELDS(ChangeNotice, HB_F(id), HB_F(author), HB_F(joining), HB_F(leaving),
              HB_F(is_leaver_away))
};

struct HostRecord {
    std::uint64_t change = 0;  // the number of the newest change; 0: there has been none
    ChangePhase change_phase{};
    std::uint64_t rehearsed = 0;  // when a rehearsal last passed here, in Unix time; 0: never
    bool is_rehearsing = false;
    bool is_removed = false;  // by that change
    bool has_unapplied_edit = false;
    GroupFilesReport group_files = {};
    HB_FIELDS(HostRecord, HB_F(change), HB_F(change_phase, OrUnknown{}), HB_F(rehearsed),
              HB_F(is_rehearsing), HB_F(is_removed), HB_F(has_unapplied_edit),
              HB_F(group_files, OrNone{}))
};

}  // namespace hb
