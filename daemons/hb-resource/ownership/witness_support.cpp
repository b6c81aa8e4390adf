#include "daemons/hb-resource/ownership/witness_support.hpp"

namespace hb::resource {

bool WitnessSupport::lets_go_on(MonoTime now) const {
    return !counts() || known_.s.dropped.q7_let_go || now < supported_until();
}

MonoTime WitnessSupport::supported_until() const {
    if (!standing_ || standing_->word.step() != WitnessWord::Step::kWith) return kNever;
    const bool is_for_other = standing_->supports_other && !known_.s.dropped.q7_given;
    return is_for_other ? kNever : lease_.until(kWitness);
}

}  // namespace hb::resource
