// SCSI reservations of shared disks (G19): what hb-resource and its hb-reserve say to each other,
// and what a node tells its peer.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"

namespace hb {

// The upper half of each key of the suite is "hasu". The lowest bit is the rank of its node.
inline constexpr std::uint64_t kKeyPrefix = 0x68617375;
[[nodiscard]] constexpr bool is_key_of_suite(std::uint64_t key) {
    return key >> 32U == kKeyPrefix;
}

enum class DiskCommand : std::uint8_t {
    kLook,
    kRegister,  // `key` replaces the one that this host had
    kReserve,   // for the holder this changes nothing, and only shows that it is the holder
    kPreempt,   // removes the key `victim`
    kSeize,     // the same for the holder's key, unless the disk is mounted here
    kRelease,   // gives the key up, and the reservation with it
    kTest,      // a write that cannot change a byte
};

struct DiskOrder {
    DiskCommand command{};
    std::uint64_t key = 0;
    std::uint64_t victim = 0;
};

enum class DiskResult : std::uint8_t {
    kDone,
    kRefused,  // a reservation conflict
    kUnsupported,
    kInUse,
    kFailed,
};

struct DiskKeys {
    std::string id = {};     // the same on every host, and after a reboot
    std::string unfit = {};  // why the disk must not be reserved
    std::uint64_t holder = 0;
    std::vector<std::uint64_t> keys = {};
    bool operator==(const DiskKeys&) const = default;
};

struct DiskAnswer {
    DiskResult result{};
    std::string error = {};  // with kFailed
    DiskKeys state = {};     // after the command; unknown with kFailed
    bool operator==(const DiskAnswer&) const = default;
};
[[nodiscard]] std::string to_text(const DiskAnswer& answer);
[[nodiscard]] DiskAnswer parse_disk_answer(std::string_view text);

// Takes the storage's answer to READ KEYS. In that to READ RESERVATION, the first is the holder.
[[nodiscard]] std::vector<std::uint64_t> keys_in(std::span<const std::uint8_t> answer);

// A node without such a report reserves nothing, and cannot use a disk that its peer has reserved.
struct ReservationReport {
    bool is_fit = false;       // it has seen that the disk can be reserved
    std::uint64_t tested = 0;  // the holder's key at the time of this node's last test
    bool was_refused = false;  // in that test
    bool is_proof = false;
    HB_FIELDS(ReservationReport, HB_F(is_fit), HB_F(tested), HB_F(was_refused), HB_F(is_proof))
};

}  // namespace hb
