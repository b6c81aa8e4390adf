#include "daemons/hb-comm/links/witness_link.hpp"

#include <utility>

namespace hb::comm {

bool WitnessLink::ask(const ipc::AskWitness& ask) {
    return std::exchange(ask_, ask) != ask;
}

WitnessFrame WitnessLink::frame(Duration deadtime, MonoTime now) const {
    WitnessFrame frame{.deadtime = deadtime};
    talk_.answer(frame, now);
    if (!ask_) return frame;
    frame.deadtime = std::max(deadtime, ask_->deadtime);
    frame.word = ask_->word;
    frame.alone = ask_->alone;
    frame.is_idle = ask_->is_idle;
    frame.waits = ask_->waits;
    frame.claimed_round = ask_->claimed_round;
    return frame;
}

std::optional<ipc::WitnessSeen> WitnessLink::heard(const FrameHeader& header,
                                                   const WitnessFrame& frame, Session own,
                                                   const wire::SendTimes& times, MonoTime now) {
    const auto heard = talk_.hear(header, frame, own, times, now);
    if (!heard) return std::nullopt;
    return ipc::WitnessSeen{
        .received = now, .frame = frame, .acknowledged_sent = heard->acknowledged_sent};
}

bool WitnessLink::is_told(const ipc::WitnessSeen& seen, Duration interval) {
    const auto says = [](const WitnessFrame& f) {
        return std::tuple(f.word, f.vote, f.hears_both, f.cannot_write, f.vote_ignored,
                          f.declared_lost, f.hears_peer, f.release);
    };
    if (told_ && says(told_->frame) == says(seen.frame) &&
        seen.received - told_->received < interval)
        return false;
    told_ = seen;
    return true;
}

}  // namespace hb::comm
