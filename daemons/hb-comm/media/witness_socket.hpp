// WitnessSocket: datagrams to the witness and back, through routers, NAT and firewalls that let
// answers in: this end always begins. A name is resolved without blocking.
//
// After a silence everything is done again that may have gone stale: the name is looked up, its
// next address is tried, and a new socket chooses a source address.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/frame.hpp"
#include "common/model/witness.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/resolver.hpp"
#include "common/runtime/unique_fd.hpp"
#include "common/wire/key_ring.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::comm {

class WitnessSocket {
  public:
    // `is_by_group`: the route to the witness leads through an address of a group.
    using OnFrame = std::function<void(const FrameHeader&, const WitnessFrame&, bool is_by_group)>;
    using OnSilence = std::function<void(WitnessSilence why)>;

    // Throws std::runtime_error: the key is none. `setup` names a witness, and outlives this.
    WitnessSocket(skeleton::Process& process, const ipc::Setup& setup, const std::string& key,
                  OnFrame on_frame, OnSilence on_silence);

    void send(FrameHeader header, const WitnessFrame& frame);
    // What waits to be read, now.
    void drain();

  private:
    void look_up();
    void resolve(IpAddress::Family family);
    void resolved(IpAddress::Family family, const Result<std::vector<IpAddress>>& answer);
    void try_another_way(MonoTime now);
    void answered(MonoTime now);
    void connect_to(const IpAddress& address);
    void complain(const std::string& why);

    skeleton::Process& process_;
    const ipc::Setup& setup_;
    config::WitnessHost host_;
    std::uint32_t cluster_;
    wire::KeyRing keys_;
    OnFrame on_frame_;
    OnSilence on_silence_;
    WitnessSilence silence_ = WitnessSilence::kNoAnswer;  // by what the present socket has seen
    std::set<IpAddress> addresses_;                       // of its name
    std::optional<IpAddress> remembered_;                 // it has answered from there
    std::optional<IpAddress> address_;                    // that is asked
    unsigned questions_ = 0;                              // that the resolver has not answered yet
    MonoTime renew_at_;                                   // unless an answer comes
    MonoTime route_known_until_ = kNever;
    bool is_by_group_ = false;
    runtime::UniqueFd socket_;
    bool complained_ = false;
    runtime::Resolver resolver_;
    runtime::FdEvent event_;
};

}  // namespace hb::comm
