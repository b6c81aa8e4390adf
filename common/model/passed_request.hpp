// An admin's request that one node passes to another in its report, and the answer (O4).
#pragma once

#include <cstdint>
#include <string>

#include "common/base/fields.hpp"
#include "common/model/ids.hpp"

namespace hb {

// `kind` and `scope` are those of ipc::AdminRequest. They are plain numbers, so that a kind of a
// later release is refused, and does not make the whole report unreadable.
struct PassedRequest {
    NodeId to{};
    Incarnation incarnation;  // of that node's hb-resource
    std::uint64_t serial = 0;
    std::uint32_t kind = 0;
    std::uint32_t scope = 0;
    GroupName group;
    NodeId target{};
    bool stay = false;
    bool persist = false;
    bool force = false;
    bool dry_run = false;
    std::string who;
    bool needs_effect = false;
    HB_FIELDS(PassedRequest, HB_F(to), HB_F(incarnation), HB_F(serial), HB_F(kind), HB_F(scope),
              HB_F(group, NameOrNone{limits::kGroupNameBytes}), HB_F(target), HB_F(stay),
              HB_F(persist), HB_F(force), HB_F(dry_run), HB_F(who), HB_F(needs_effect))
};

struct PassedAnswer {
    NodeId to{};
    Incarnation incarnation;  // of that node's hb-resource
    std::uint64_t serial = 0;
    bool ok = false;
    std::string text;
    HB_FIELDS(PassedAnswer, HB_F(to), HB_F(incarnation), HB_F(serial), HB_F(ok),
              HB_F(text, Sentence{limits::kEventTextBytes}))
};

}  // namespace hb
