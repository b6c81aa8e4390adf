// Every bound of the suite that more than one part must know, each with its reason.
#pragma once

#include <cstddef>

#include "common/base/time.hpp"

namespace hb::limits {

inline constexpr std::size_t kNodes = 64;            // link masks and node sets are one 64 bit word
inline constexpr std::size_t kMedia = 32;            // links of one frame head are one 32 bit mask
inline constexpr std::size_t kHealthChecks = 200;    // lines of ha.cf
inline constexpr std::size_t kNodeNameBytes = 63;    // a host name label
inline constexpr std::size_t kGroups = 1000;         // rows and reports of all must fit kBodyBytes
inline constexpr std::size_t kGroupNameBytes = 255;  // one haresources word
inline constexpr std::size_t kReasonBytes = 200;     // a sentence, not an essay
inline constexpr std::size_t kResourcesPerGroup = 2000;
inline constexpr std::size_t kResourcesReported = 4096;  // of all groups, in one report
inline constexpr std::size_t kPassingProblems = 4096;    // in one status
inline constexpr std::size_t kBodyBytes =
    512 * 1024;                                  // plain text of one frame, over all its parts
inline constexpr std::size_t kPartBytes = 1300;  // a datagram that needs no IP fragment
inline constexpr int kReceiveBytes = 4 * 1024 * 1024;      // of a socket that strangers may flood
inline constexpr std::size_t kChannelBytes = 1024 * 1024;  // one message between two daemons
// A Setup, in parts: three files of at most 1 MiB, and what protobuf adds to short words.
inline constexpr std::size_t kSetupBytes = 16 * 1024 * 1024;
inline constexpr std::size_t kSetupPartBytes = 128 * 1024;  // fits every socket's send buffer
inline constexpr std::size_t kFramesPerWakeup = 25;         // then others get a turn
inline constexpr std::size_t kAuthKeys = 16;                // Heartbeat: key ids 0..15

inline constexpr std::size_t kLinkNameBytes = 63;       // an interface, or a serial device's path
inline constexpr std::size_t kInterfaceNameBytes = 15;  // IFNAMSIZ - 1
inline constexpr std::size_t kAddresses = 8192;         // claimed or probed: those of all groups
inline constexpr std::size_t kMacs = 256;               // of one node, for addresses of groups
inline constexpr std::size_t kProbesPerMessage = 1000;  // of hb-comm to hb-resource
inline constexpr std::size_t kPingNodes = 256;
inline constexpr std::size_t kPingHosts = 256;  // of all ping nodes and groups: each gets its ping
inline constexpr std::size_t kPingNameBytes = 255;    // a full host name
inline constexpr std::size_t kParameterBytes = 8192;  // a directive of ha.cf, all its lines
inline constexpr std::size_t kEventTextBytes = 1000;  // one line of a log
inline constexpr std::size_t kEventFields = 16;
inline constexpr unsigned kDebugMax = 255;          // Heartbeat's
inline constexpr std::size_t kMoments = 32;         // of a group's history
inline constexpr std::size_t kLookers = 64;         // users, and groups, of apiauth
inline constexpr std::size_t kControlClients = 32;  // tools at the control socket at once

// Of the answer to a reload: it travels in one message, which every socket's send buffer takes.
inline constexpr std::size_t kReloadBytes = 96 * 1024;
inline constexpr std::size_t kReloadTextBytes = 2000;  // one text of it
// The files of `hactl apply`, sealed: in one message of a channel, as above.
inline constexpr std::size_t kFilesBytes = 96 * 1024;
inline constexpr std::size_t kFilesProblems = 16;  // of one node with them

inline constexpr std::size_t kDrainsAtOnce = 16;      // each is a process
inline constexpr std::size_t kDrainedAddresses = 32;  // of a group; each is tried

// The files of one group. They are configuration, and each node reads all of them at its start.
inline constexpr std::size_t kTreeFiles = 30000;              // with the links
inline constexpr std::size_t kTreeEntries = 2 * kTreeFiles;   // with the directories, too
inline constexpr std::size_t kTreeBytes = 96 * 1024 * 1024;
inline constexpr std::size_t kTreePathBytes = 1024;
inline constexpr std::size_t kTreeTextBytes = 500;  // a path, and what is wrong with it
inline constexpr std::size_t kTreeGroups = 32;      // each has an inotify instance
inline constexpr std::size_t kLetterBytes = 2 * kTreeBytes;  // all files of a group, with names
inline constexpr std::size_t kParcelBytes = 16 * 1024;  // a heartbeat may have to queue behind it

inline constexpr std::size_t kConnections = 100'000;  // in the list of one node
inline constexpr std::size_t kPageBytes = 8 * 1024;   // of that list; most pages have 1,000
inline constexpr std::size_t kPagesAtOnce = 16;       // a heartbeat may have to queue behind them
inline constexpr std::size_t kPageKeyBytes = 32;

inline constexpr std::size_t kDataSets = 32;       // the records of all are written as one file
inline constexpr std::size_t kDataHosts = 4;       // the links that a replica tries
inline constexpr std::size_t kDataSources = 16;    // the addresses from which one node may log in
inline constexpr std::size_t kDataWordBytes = 63;  // PostgreSQL's limit for a replica's name
inline constexpr std::size_t kDataProblemBytes = 400;  // a driver's last line
inline constexpr std::size_t kDataTraits = 32;         // they travel with every report
inline constexpr std::size_t kLeastLagBytes = std::size_t{1} << 20U;  // less is reported as none

inline constexpr std::size_t kRoutedAddresses = 256;  // the routing daemon is asked for each
inline constexpr std::size_t kBgpSessions = 32;       // of one node, in its report

inline constexpr std::size_t kFenceDevices = 256;
inline constexpr std::size_t kFenceRecords = 100;  // of fencing that is over, the newest

// Times that another process or node says.
inline constexpr Duration kDeadtimeMax = std::chrono::hours(24);
inline constexpr Duration kAgeMax = std::chrono::hours(24 * 3650);  // also of points of MonoTime

}  // namespace hb::limits
