// What a reload of the configuration did, would do, or why it did nothing: from hb-master, by way
// of hb-membership, to who asked. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/model/ids.hpp"

namespace hb {

// Something that is in the files otherwise than in the running suite.
struct ReloadChange {
    std::string at;    // "ha.cf:12:9"; empty: written nowhere (a directive that is gone)
    std::string what;  // "keepalive", "group 10.0.0.5"
    std::string before;
    std::string after;
    std::string refused;          // why that needs a restart; empty: it takes effect
    std::string note;             // what that does, or what it does not touch; may be empty
    bool is_new_address = false;  // or a resource goes to another group: apply restarts unasked
    // The group gets these addresses. No gate asks the network for them while all nodes are
    // present.
    std::vector<IpAddress> gained = {};
    // The difference as a sentence, for a change that is not a plain setting; otherwise empty.
    std::string wording = {};
    GroupName stops = {};  // this group stops as a whole; empty: none does
    // The names of the resources of `stops` that stay in it, and are started again.
    std::vector<std::string> restarts = {};
    HB_FIELDS(ReloadChange, HB_F(at, Sentence{limits::kReloadTextBytes}),
              HB_F(what, Sentence{limits::kReloadTextBytes}),
              HB_F(before, Sentence{limits::kReloadTextBytes}),
              HB_F(after, Sentence{limits::kReloadTextBytes}),
              HB_F(refused, Sentence{limits::kReloadTextBytes}),
              HB_F(note, Sentence{limits::kReloadTextBytes}), HB_F(is_new_address),
              HB_F(gained, Most{limits::kResourcesPerGroup}),
              HB_F(wording, Sentence{limits::kReloadTextBytes}),
              HB_F(stops, NameOrNone{limits::kGroupNameBytes}),
              HB_F(restarts, Most{limits::kResourcesPerGroup}, Sentence{limits::kReloadTextBytes}))
};

// What the reading of the files found.
struct ReloadFinding {
    Severity severity{};
    std::string at;
    std::string text;
    HB_FIELDS(ReloadFinding, HB_F(severity), HB_F(at, Sentence{limits::kReloadTextBytes}),
              HB_F(text, Sentence{limits::kReloadTextBytes}))
};

// "ha.cf:2:10: deadtime changes from 10s to 8s", "ha.cf:7:6: the setting 'ping 10.0.0.3' is new"
[[nodiscard]] std::string in_words(const ReloadChange& change);

struct ReloadOutcome {
    bool ok = false;   // it is in effect; asked what would happen: it could be
    std::string text;  // one sentence
    std::vector<ReloadChange> changes;
    std::vector<ReloadFinding> findings;
    std::uint32_t more = 0;  // changes and findings that were left out: too many for one message
    HB_FIELDS(ReloadOutcome, HB_F(ok), HB_F(text, Sentence{limits::kReloadTextBytes}), HB_F(more),
              HB_F(changes, Room{limits::kReloadBytes}), HB_F(findings, Room{limits::kReloadBytes}))
};

}  // namespace hb
