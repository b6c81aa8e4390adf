#include "common/model/mirror.hpp"

#include "common/base/words.hpp"

namespace hb {

const char* to_string(DiskState disk) {
    using enum DiskState;
    return word_of(disk, {{kUnknown, "DUnknown"},
                          {kDown, "Unconfigured"},
                          {kDiskless, "Diskless"},
                          {kInconsistent, "Inconsistent"},
                          {kOutdated, "Outdated"},
                          {kConsistent, "Consistent"},
                          {kUpToDate, "UpToDate"}});
}

const char* to_string(MirrorLink link) {
    using enum MirrorLink;
    return word_of(link, {{kUnknown, "Unknown"},
                          {kStandAlone, "StandAlone"},
                          {kConnecting, "Connecting"},
                          {kConnected, "Connected"}});
}

const char* to_string(PeerVerdict verdict) {
    using enum PeerVerdict;
    return word_of(verdict, {{kAwaited, "peer"},
                             {kAbandoned, "abandoned"},
                             {kStale, "stale"},
                             {kInconsistent, "inconsistent"},
                             {kOutdated, "outdated"},
                             {kUnreachable, "unreachable"},
                             {kFenced, "fenced"}});
}

}  // namespace hb
