// IPaddr, IPaddr2, IPv6addr as OCF agents: what hb-resource does with the addresses of haresources,
// done by the same code.
#include "common/config/agents/addresses.hpp"

#include "common/base/assert.hpp"
#include "daemons/agents/hb-agent/announcing.hpp"
#include "daemons/agents/hb-agent/local_addresses.hpp"

namespace hb::agent {
namespace {

using Outcome = resource::OperationDone::Outcome;

constexpr std::string_view kAddressAgent = "address";  // whatever it is called, of one instance

Answer answer_of(const resource::AddressDone& done) {
    switch (done.outcome) {
        case Outcome::kOk:
        case Outcome::kRunning:
            return {};
        case Outcome::kNotRunning:
            return {Code::kNotRunning, {}};
        case Outcome::kFailed:
        case Outcome::kTimeout:
        case Outcome::kUnknown:
            return {Code::kGenericError, done.detail};
    }
    HB_UNREACHABLE();
}

Answer run(const Call& call, resource::Operation operation) {
    const auto spec = config::address_of_parameters(call.parameters);
    HB_ASSERT(spec.has_value());  // run() checked it
    if (operation == resource::Operation::kStop)
        if (const Answer ended = Announcing(kAddressAgent, call).end();
            ended.code != Code::kSuccess)
            return ended;
    auto here = LocalAddresses::open(call.deadline);
    if (!here) return {Code::kGenericError, here.error().text};
    Answer answer = answer_of((*here)->run(operation, *spec, call.deadline));
    if (operation != resource::Operation::kStart || answer.code != Code::kSuccess) return answer;
    const auto announcements = (*here)->announcements(*spec);
    here->reset();  // its sockets are not the announcing process's
    return Announcing(kAddressAgent, call).begin(announcements);
}

Answer start_address(const Call& call) {
    return run(call, resource::Operation::kStart);
}

Answer stop_address(const Call& call) {
    return run(call, resource::Operation::kStop);
}

Answer monitor_address(const Call& call) {
    return run(call, resource::Operation::kStatus);
}

}  // namespace

const Agent kIPaddrActions = {"IPaddr", start_address, stop_address, monitor_address};
const Agent kIPaddr2Actions = {"IPaddr2", start_address, stop_address, monitor_address};
const Agent kIPv6addrActions = {"IPv6addr", start_address, stop_address, monitor_address};

}  // namespace hb::agent
