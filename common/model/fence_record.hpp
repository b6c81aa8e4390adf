// One try to switch a node off, as `hactl fence history` tells it.
#pragma once

#include <string>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"

namespace hb {

struct FenceRecord {
    NodeId target{};
    Duration ago{};
    bool ok = false;
    std::string by;    // device, or "a human"
    std::string text;  // what it said
    HB_FIELDS(FenceRecord, HB_F(target), HB_F(ago), HB_F(ok), HB_F(by), HB_F(text))
};

}  // namespace hb
