// What hb-master and its daemons tell each other about the files of groups. Each message is the
// whole state, and is sent at every change and to each new process.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/group_files.hpp"

namespace hb::ipc {

struct PeerFiles {
    NodeId node{};
    GroupFilesReport report;
    HB_FIELDS(PeerFiles, HB_F(node), HB_F(report, OrNone{}))
};

// hb-membership to hb-master.
struct PeersFiles {
    std::vector<PeerFiles> peers;  // those that are heard
    bool is_applying = false;      // an apply that began on this node has not ended yet
    HB_MESSAGE(PeersFiles, peers_files, HB_F(peers, Most{limits::kNodes}), HB_F(is_applying))
};

// The texts are for people, and empty if there is no such obstacle.
struct GroupStanding {
    GroupName group;
    bool is_held = false;  // S4: the group must not begin to start
    std::string no_files = {};
    std::string failed_test = {};
    std::string old_files = {};
    bool is_unchecked = false;  // the files have not been tested and compared yet
    std::uint64_t agreed =
        0;  // the digest that the nodes agree on; 0 while the files differ from it
    HB_FIELDS(GroupStanding, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(is_held),
              HB_F(no_files), HB_F(failed_test), HB_F(old_files), HB_F(is_unchecked), HB_F(agreed))
};

// hb-master to hb-resource.
struct FilesStanding {
    std::uint64_t serial = 0;
    std::vector<GroupStanding> groups = {};
    HB_MESSAGE(FilesStanding, files_standing, HB_F(serial),
               HB_F(groups, Most{2 * limits::kTreeGroups}))
};

// What hb-resource does with one of those groups.
struct GroupUse {
    GroupName group;
    bool is_starting = false;
    bool is_running = false;
    bool is_in_maintenance = false;
    bool is_active = false;  // from the beginning of a start to the end of the stop
    HB_FIELDS(GroupUse, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(is_starting),
              HB_F(is_running), HB_F(is_in_maintenance), HB_F(is_active))
};

// hb-resource to hb-master.
struct FilesUse {
    std::uint64_t serial = 0;  // of the FilesStanding that it obeys
    std::vector<GroupUse> groups = {};
    HB_MESSAGE(FilesUse, files_use, HB_F(serial), HB_F(groups, Most{2 * limits::kTreeGroups}))
};

}  // namespace hb::ipc
