// The control socket (RUN_DIR/control, SOCK_SEQPACKET, one message per datagram): tools <->
// hb-membership, as values.
//
// Both sides send Hello first. The server checks SO_PEERCRED for every message: status and events
// are for everybody who may open the socket, an AdminRequest is for root and group haclient. A
// message that does not decode ends the connection, and nothing else.
//
// What the server (daemons/hb-membership) does:
//   GetStatus     -> Status with the same id, at once.
//   GetParameter  -> Parameter with the same id, at once.
//   LogLevelRequest -> AdminAnswer with the same id: the debug level, at once; with `level`, as an
//                    AdminRequest, when every daemon was told to have that one.
//   GetWhy        -> Why with the same id, at once.
//   Subscribe     -> Status with its id at once (if `status`), and again, id 0, after every change
//                    (at most every 50 ms); EventNote for every Event that is logged from then on
//                    (if `events`). A client that does not read is dropped, never waited for.
//   AdminRequest  -> to hb-resource, with an id of the server's own and `who` from SO_PEERCRED; its
//                    AdminAnswer comes back with the client's id.
//                    No hb-resource, or not permitted: AdminAnswer with ok = false at once.
//                    hb-resource dies before it answered: ok = false, "hb-resource died; ask
//                    again".
//   ReloadWanted  -> a ReloadRequest to hb-master, its answer back as ReloadDone. For who may ask
//                    with an AdminRequest.
//   ApplyWanted   -> the same on all nodes at once, as ReloadDone.
//   FilesWanted   -> FilesShown for each other node that answers, and one without files. For the
//                    same.
//   SilenceWanted -> to hb-comm, and an AdminAnswer at once. Only for root.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/fields.hpp"
#include "common/ipc/admin.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/model/cluster_files.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/group_story.hpp"
#include "common/model/reload_outcome.hpp"

namespace hb::ipc {

// ---- tool to hb-membership

struct GetStatus {
    std::uint64_t id = 0;
    HB_MESSAGE(GetStatus, get_status, HB_F(id, Given{}))
};
// What the running suite has of a directive of ha.cf, in Heartbeat's form.
struct GetParameter {
    std::uint64_t id = 0;
    std::string name;
    HB_MESSAGE(GetParameter, get_parameter, HB_F(id, Given{}),
               HB_F(name, Name{limits::kEventTextBytes}))
};
// What happened to a group.
struct GetWhy {
    std::uint64_t id = 0;
    GroupName group;
    HB_MESSAGE(GetWhy, get_why, HB_F(id, Given{}), HB_F(group, Name{limits::kGroupNameBytes}))
};
struct LogLevelRequest {
    std::uint64_t id = 0;
    std::optional<unsigned> level;  // none: what is it?
    HB_MESSAGE(LogLevelRequest, log_level, HB_F(id, Given{}),
               HB_F(level, Within{0, limits::kDebugMax}))
};
struct Subscribe {
    std::uint64_t id = 0;
    bool status = false;
    bool events = false;
    HB_MESSAGE(Subscribe, subscribe, HB_F(id, Given{}), HB_F(status), HB_F(events))
};
// Read the three files again; or say what that would do, and do nothing.
struct ReloadWanted {
    std::uint64_t id = 0;
    bool dry_run = false;
    HB_MESSAGE(ReloadWanted, reload_wanted, HB_F(id, Given{}), HB_F(dry_run))
};
// Give the files of this node to all nodes, and have them in effect everywhere or nowhere.
struct ApplyWanted {
    std::uint64_t id = 0;
    bool dry_run = false;
    std::vector<std::string> names;  // none: all three
    std::uint64_t proposal = 0;      // of root (common/config/file_set.hpp); 0: none
    bool is_local = false;           // the proposal names a group, whose files are only reloaded
    HB_MESSAGE(ApplyWanted, apply_wanted, HB_F(id, Given{}), HB_F(dry_run), HB_F(names, Most{3}),
               HB_F(proposal), HB_F(is_local))
};
struct FilesWanted {
    std::uint64_t id = 0;
    std::string reader = {};  // the tool's public key
    HB_MESSAGE(FilesWanted, files_wanted, HB_F(id, Given{}), HB_F(reader, Bytes{kReaderKeyBytes}))
};
struct SilenceWanted {
    std::uint64_t id = 0;
    SilenceLink silence;
    HB_MESSAGE(SilenceWanted, silence_wanted, HB_F(id, Given{}), HB_F(silence, Spread{}))
};
using ToolToMembership =
    std::variant<GetStatus, Subscribe, AdminRequest, GetParameter, GetWhy, ReloadWanted,
                 LogLevelRequest, ApplyWanted, FilesWanted, SilenceWanted>;

// ---- hb-membership to tool

struct Status {
    std::uint64_t id = 0;  // of the request; 0: something changed
    ClusterStatus status;
    HB_MESSAGE(Status, status, HB_F(id), HB_F(status, Spread{}))
};
struct Parameter {
    std::uint64_t id = 0;
    std::optional<std::string> value;  // none: not given, and without a default
    HB_MESSAGE(Parameter, parameter, HB_F(id, Given{}),
               HB_F(value, Sentence{limits::kParameterBytes}))
};
struct Why {
    std::uint64_t id = 0;
    std::optional<GroupStory> story;  // none: no such group
    HB_MESSAGE(Why, why, HB_F(id, Given{}), HB_F(story))
};
struct EventNote {
    Event event;
    HB_MESSAGE(EventNote, event_note, HB_F(event, Spread{}))
};
struct ReloadDone {
    std::uint64_t id = 0;
    ReloadOutcome outcome;
    HB_MESSAGE(ReloadDone, reload_done, HB_F(id, Given{}), HB_F(outcome))
};
// The files of one node as they are now, sealed with a key of authkeys.
struct FilesShown {
    std::uint64_t id = 0;
    std::optional<NodeId> node;  // none: that was all
    std::string sealed;
    std::string problem = {};  // why the node shows none
    HB_MESSAGE(FilesShown, files_shown, HB_F(id, Given{}), HB_F(node),
               HB_F(sealed, Bytes{limits::kFilesBytes}), HB_F(problem))
};
using MembershipToTool =
    std::variant<Status, AdminAnswer, EventNote, Parameter, Why, ReloadDone, FilesShown>;

}  // namespace hb::ipc
