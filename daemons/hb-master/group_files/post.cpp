#include "daemons/hb-master/group_files/post.hpp"

#include <algorithm>
#include <utility>

namespace hb::master {
namespace {

constexpr Duration kRepeatParcel = 100ms;
constexpr Duration kSoonestParcelRepeat = 4ms;
constexpr unsigned kMostRepeatFactor = 10;
// With the head of its frame, such a parcel passes every MTU.
constexpr std::size_t kLeastParcelBytes = 512;
constexpr std::size_t kRememberedLetters = 8;

bool is_same_letter(const auto& a, const auto& b) {
    return a.about == b.about && a.talk == b.talk && a.is_answer == b.is_answer;
}

// A peer that has restarted may answer the same question again, with another seal.
bool begins_anew(const Parcel& letter, const Parcel& piece) {
    return piece.offset == 0 && !letter.bytes.starts_with(piece.bytes) &&
           !piece.bytes.starts_with(letter.bytes);
}

// One lost datagram loses a parcel, and nothing travels until it is repeated. At a loss of 1 %, the
// largest letter has 300 such pauses, so they must follow the speed of the link.
Duration wait_for_receipt(Duration round_trip, unsigned losses) {
    const unsigned repeats = std::min(losses, kMostRepeatFactor - 1);
    return std::min<Duration>(std::max(2 * round_trip, kSoonestParcelRepeat) * (1U << repeats),
                              kRepeatParcel * (repeats + 1));
}

Parcel receipt_for(const Parcel& piece, std::uint32_t arrived) {
    return {piece.node, piece.about, piece.talk, piece.is_answer, true, piece.whole, arrived};
}

}  // namespace

Post::Post(runtime::Clock& clock, std::function<void(const Parcel&)> send,
           std::function<void(Letter)> deliver)
    : clock_(clock),
      send_(std::move(send)),
      deliver_(std::move(deliver)),
      timer_(clock, [this]() noexcept { repeat(); }) {}

void Post::send(Letter letter) {
    Way& way = ways_[letter.node];
    auto place = std::ranges::find_if(way.leaving, [&](const Letter& earlier) {
        return earlier.about == letter.about && earlier.is_answer == letter.is_answer;
    });
    if (place == way.leaving.end()) place = way.leaving.emplace(place);
    *place = std::move(letter);
    if (place == way.leaving.begin()) begin(way);
    arm();
}

MonoTime Post::progress_with(NodeId node) const {
    const auto way = ways_.find(node);
    return way == ways_.end() ? kNever : way->second.progress;
}

void Post::begin(Way& way) {
    way.sent = 0;
    way.losses = 0;
    way.waits_since = clock_.now();
    way.again = kForever;
    if (!way.leaving.empty()) transmit(way);
}

void Post::transmit(Way& way) {
    const Letter& letter = way.leaving.front();
    way.again = clock_.now() + wait_for_receipt(way.round_trip, way.losses);
    send_({.node = letter.node,
           .about = letter.about,
           .talk = letter.talk,
           .is_answer = letter.is_answer,
           .whole = static_cast<std::uint32_t>(letter.sealed.size()),
           .offset = way.sent,
           .bytes = letter.sealed.substr(way.sent, way.parcel_bytes)});
}

void Post::arrived(const Parcel& parcel) {
    Way& way = ways_[parcel.node];
    parcel.is_receipt ? take_receipt(way, parcel) : take_piece(way, parcel);
    arm();
}

void Post::take_receipt(Way& way, const Parcel& receipt) {
    if (way.leaving.empty() || !is_same_letter(way.leaving.front(), receipt)) return;
    if (receipt.offset == 0) way.sent = 0;  // the peer has lost the beginning
    if (receipt.offset <= way.sent) return;
    // After a repeat, the receipt may be that of the first copy. The limit keeps real losses from
    // making the link look slow.
    const Duration took =
        std::min(clock_.now() - way.waits_since, 2 * wait_for_receipt(way.round_trip, 0));
    way.round_trip += (took - way.round_trip) / 8;
    way.progress = way.waits_since = clock_.now();
    // Slowly, because the losses may come from a small MTU.
    if (std::exchange(way.losses, 0) == 0)
        way.parcel_bytes = std::min(way.parcel_bytes + way.parcel_bytes / 32, limits::kParcelBytes);
    way.sent = receipt.offset;
    if (way.sent < way.leaving.front().sealed.size()) return transmit(way);
    way.leaving.pop_front();
    begin(way);
}

void Post::take_piece(Way& way, const Parcel& piece) {
    // A late copy must neither push the present letter aside, nor be delivered again.
    for (const Parcel& receipt : way.whole)
        if (is_same_letter(receipt, piece)) return send_(receipt);
    if (!way.coming || !is_same_letter(*way.coming, piece) || begins_anew(*way.coming, piece)) {
        if (piece.offset != 0) return send_(receipt_for(piece, 0));
        way.coming = piece;
        way.coming->bytes.clear();
    }
    Parcel& letter = *way.coming;
    // A piece that was sent again may have another length.
    const std::size_t end = piece.offset + piece.bytes.size();
    const bool is_news =
        piece.whole == letter.whole && piece.offset <= letter.offset && end > letter.offset;
    if (is_news) {
        letter.bytes.append(piece.bytes, letter.offset - piece.offset);
        letter.offset = static_cast<std::uint32_t>(end);
        way.progress = clock_.now();
    }
    const Parcel receipt = receipt_for(letter, letter.offset);
    send_(receipt);
    if (!is_news || letter.offset < letter.whole) return;
    way.whole.push_back(receipt);
    if (way.whole.size() > kRememberedLetters) way.whole.pop_front();
    deliver_({letter.node, letter.about, letter.talk, letter.is_answer,
              std::exchange(letter.bytes, {})});
}

void Post::repeat() noexcept {
    const MonoTime now = clock_.now();
    for (auto& [node, way] : ways_) {
        if (way.coming && now >= way.progress + kGiveUp) way.coming.reset();
        if (now < way.again) continue;
        if (now >= way.waits_since + kGiveUp) {
            way.leaving.pop_front();
            begin(way);
            continue;
        }
        // A single loss on a fast link is chance. Otherwise the MTU is small, or the link is slow.
        if (++way.losses > 1 || now >= way.waits_since + kRepeatParcel)
            way.parcel_bytes = std::max(way.parcel_bytes / 2, kLeastParcelBytes);
        transmit(way);
    }
    arm();
}

void Post::arm() {
    MonoTime next = kForever;
    for (const auto& [node, way] : ways_) {
        next = std::min(next, way.again);
        if (way.coming) next = std::min(next, std::max(way.progress, MonoTime{}) + kGiveUp);
    }
    timer_.arm(next);
}

}  // namespace hb::master
