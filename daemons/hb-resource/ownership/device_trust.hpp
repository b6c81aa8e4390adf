// DeviceTrust: which fence devices have lied (G14). "Off" is a lie if the same run of that node
// answers afterwards. Such a device stays false, also after a reboot, until it says "on" of the
// node while that is heard.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// Reads the state file `false-devices`.
[[nodiscard]] Result<std::set<std::uint64_t>> parse_false_devices(std::string_view text);

class DeviceTrust {
  public:
    DeviceTrust(const Situation& known, Outbox& outbox, const Contact& contact);

    void heard(const ipc::DeviceAnswer& m, MonoTime now);
    // The suite of that node has shown itself on the service network.
    void saw_life(NodeId peer, MonoTime when);
    void judge();

    [[nodiscard]] const std::set<std::uint64_t>& false_devices() const { return false_; }
    [[nodiscard]] bool is_any_false(const std::vector<std::uint64_t>& devices) const;
    // For people; empty: none of the devices in ha.cf has lied.
    [[nodiscard]] std::string trouble() const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    struct SaidOff {
        NodeId peer{};
        std::uint64_t generation = 0;
        MonoTime at{};
        bool is_refuted = false;
    };

    [[nodiscard]] std::map<std::uint64_t, std::string> own_devices() const;
    void save();

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    std::set<std::uint64_t> false_;
    std::map<std::uint64_t, SaidOff> said_off_;  // while that may still turn out to be a lie
};

}  // namespace hb::resource
