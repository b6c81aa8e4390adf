// Post: carries sealed letters between the hb-masters of the nodes, in parcels. It makes no system
// call, and never looks into a letter.
//
// One parcel is under way to each peer, and the next one leaves when its receipt has come. The
// transfer therefore never fills a queue in which heartbeats would have to wait.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/model/parcel.hpp"
#include "common/runtime/clock.hpp"

namespace hb::master {

struct Letter {
    NodeId node{};  // these four as in Parcel
    std::uint64_t about = 0;
    std::uint64_t talk = 0;
    bool is_answer = false;
    std::string sealed = {};
};

class Post {
  public:
    static constexpr Duration kGiveUp = 20s;  // without progress

    Post(runtime::Clock& clock, std::function<void(const Parcel&)> send,
         std::function<void(Letter)> deliver);

    // It replaces an earlier letter of the same kind about that group.
    void send(Letter letter);
    void arrived(const Parcel& parcel);
    // When a letter to or from that node has last made progress.
    [[nodiscard]] MonoTime progress_with(NodeId node) const;

  private:
    struct Way {
        std::deque<Letter> leaving;
        std::uint32_t sent = 0;  // of the first, as far as receipts have come
        std::size_t parcel_bytes = limits::kParcelBytes;
        unsigned losses = 0;         // in a row
        Duration round_trip = 50ms;  // a moving average
        MonoTime again = kForever;
        MonoTime waits_since{};
        std::optional<Parcel> coming;  // `bytes` has all that has come, and `offset` its length
        std::deque<Parcel> whole;      // the last receipts of the newest letters that have come
        MonoTime progress = kNever;
    };

    void begin(Way& way);
    void transmit(Way& way);
    void take_receipt(Way& way, const Parcel& receipt);
    void take_piece(Way& way, const Parcel& piece);
    void repeat() noexcept;
    void arm();

    runtime::Clock& clock_;
    std::function<void(const Parcel&)> send_;
    std::function<void(Letter)> deliver_;
    std::map<NodeId, Way> ways_;
    runtime::Timer timer_;
};

}  // namespace hb::master
