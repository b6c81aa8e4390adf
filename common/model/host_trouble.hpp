// A fault of one host that its hb-master knows of. All nodes show it, and nothing is decided by it.
// Its texts reach the status page, so they quote no argument and no line of a file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/fields.hpp"

namespace hb {

struct HostTrouble {
    static constexpr std::size_t kMost = 16;  // of one host

    // The numbers travel between nodes, so a new kind goes to the end.
    enum class Kind : std::uint8_t {
        kUnknown,  // a later version knows it
        kNotifyFails,
        kNotDelivered,
        kProgramFails,  // hb-master starts it beside the daemons
        kNoStatusPage,
        kBadFiles,
        kFilesUnread,
        kRotationInterrupted,
        kDaemonSilent,
        kDaemonCrashes,
        kChangeUnreadable,
        kErrandFails,  // hb-finish
        kStateNotSaved,
        kFilesRefused,  // by a reload, although the suite would start with them
        kEditNotApplied,
        kNoWaking,  // hb-connections does not work
        kCommandUnfinished,
        kWeakKey,
        kMountsAtBoot,  // about: a line of /etc/fstab, or the file of a mount unit
        kLocalData,     // about: the word for a `local_data` line
        kWrittenMount,  // the same for a bind mount of a container
        kPullsMount,    // about: a unit outside the group
        kUnlistedDisk,  // about: a mount point
    };

    Kind kind = Kind::kUnknown;
    std::string about;   // a program, or a place in a file; may be empty
    std::string detail;  // for people; may be empty
    HB_FIELDS(HostTrouble, HB_F(kind, OrUnknown{}), HB_F(about), HB_F(detail))
};
HB_VALUES(HostTrouble::Kind, kUnknown, kUnlistedDisk)

}  // namespace hb
