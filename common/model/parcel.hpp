// A piece of a letter between the hb-masters of two nodes, or the receipt for one.
//
// hb-comm sends each parcel once, in a frame of its own behind a heartbeat. A parcel that is lost
// therefore takes no heartbeat with it. Serial lines carry none.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"
#include "common/model/ids.hpp"

namespace hb {

struct Parcel {
    NodeId node{};            // the receiver; once it has arrived, the sender
    std::uint64_t about = 0;  // the key of a group
    std::uint64_t talk = 0;   // a question and its answer have the same
    bool is_answer = false;
    bool is_receipt = false;
    std::uint32_t whole = 0;   // the length of the letter
    std::uint32_t offset = 0;  // of `bytes`; in a receipt, how much has arrived
    std::string bytes = {};
    HB_MESSAGE(Parcel, parcel, HB_F(node), HB_F(about), HB_F(talk), HB_F(is_answer),
               HB_F(is_receipt), HB_F(whole, Within{0, limits::kLetterBytes}), HB_F(offset),
               HB_F(bytes, Bytes{limits::kParcelBytes}))
};
inline std::string_view fault(const Parcel& parcel) {
    const bool is_within =
        parcel.offset <= parcel.whole && parcel.bytes.size() <= parcel.whole - parcel.offset;
    return is_within ? "" : "a parcel lies beyond the end of its letter";
}

}  // namespace hb
