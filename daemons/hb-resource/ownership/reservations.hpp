// Reservations: a pair's SCSI reservations of its shared disks (G19). Pure.
//
// The safety of the data rests on two things only, and on no clock. A node takes the disk from a
// holder only while it has not mounted it, and a reservation stands for as long as a node that has
// lost it may still have it mounted. Time decides only who wins.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/model/reservation.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/gate.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// The state file `reservations`: by the path of a device, the identifier of the disk that has
// passed the test. It is empty for a disk that is reserved, but has not passed.
using SavedDisks = std::map<std::string, std::string>;
[[nodiscard]] Result<SavedDisks> parse_reservations(std::string_view text);

class Reservations {
  public:
    Reservations(const Situation& known, Outbox& outbox, const Contact& contact);

    void heard(const DiskAnswered& m, MonoTime now);
    // Follows haresources and the peer's tests.
    void judge();
    // Defends, tests and releases. It changes nothing that is reported.
    void act(MonoTime now);

    // Whether winning the disk would prove that the peer cannot write to it.
    [[nodiscard]] bool is_proof(const Group& g) const;
    // The last step of the gate. It returns `open` once the group may start.
    [[nodiscard]] GateVerdict try_to_win(const Group& g, const GateVerdict& open, MonoTime now);
    [[nodiscard]] GateVerdict why_not_won(const Group& g) const;
    [[nodiscard]] bool is_lost(const Group& g) const;

    void describe(const Group& g, GroupReport& report) const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    // A start takes the disk under a fresh key, so that no late command of the peer fits.
    struct Challenge {
        std::uint64_t victim = 0;  // the holder when the key was registered
        unsigned periods = 0;      // that the key has survived
    };
    struct Disk {
        std::vector<std::string> paths;
        GroupName group;  // empty: it has left haresources
        std::optional<DiskOrder> asked;
        MonoTime due = kNever;      // of the next periodic order
        unsigned extra_orders = 0;  // since the last periodic one
        std::optional<DiskKeys> seen;
        std::string error;       // of the last order
        std::string refusal;     // the storage lacks a command that a reservation needs
        std::string untestable;  // why the last test has proved nothing
        std::string proved_id;
        std::uint64_t key = 0;          // under which this host is registered
        std::optional<MonoTime> held;   // when the storage last confirmed that this host holds it
        std::uint64_t foreign_key = 0;  // of this node, but from a session that has ended
        std::uint64_t tried = 0;        // the holder's key when a test was last tried
        std::uint64_t tested = 0;       // as in ReservationReport
        bool was_refused = false;
        // The storage has refused the test of this host while it was the holder. Unlike an unfit
        // disk, this one may still be taken from a peer that has left its reservation behind.
        bool refuses_holder = false;
        std::optional<Challenge> challenge;
        std::optional<DiskResult> defeat;  // of the last challenge
        MonoTime challenge_at = kNever;

        [[nodiscard]] std::uint64_t holder() const { return seen ? seen->holder : 0; }
        [[nodiscard]] std::uint64_t rival() const;
    };
    struct Step {
        DiskOrder order;
        bool is_urgent = true;
    };

    void note_result(Disk& d, const DiskOrder& order, DiskResult result, MonoTime now);
    void note_test(Disk& d, DiskResult result);
    void save();
    void send(Disk& d, const Step& step, MonoTime now);
    [[nodiscard]] std::optional<DiskOrder> go_on_challenging(Disk& d, bool waits, MonoTime now);
    [[nodiscard]] std::optional<Step> next_step(const Disk& d, MonoTime now) const;

    [[nodiscard]] const Disk* disk_of(const Group& g) const;
    [[nodiscard]] const Group* group_of(const Disk& d) const;
    [[nodiscard]] const GroupReport* peers_word(const Disk& d) const;
    [[nodiscard]] std::string why_unfit(const Disk& d) const;
    [[nodiscard]] bool may_be_holder(const Disk& d) const;
    [[nodiscard]] bool is_declined(const Disk& d) const;
    [[nodiscard]] bool is_wanted(const Disk& d) const;
    [[nodiscard]] bool may_release(const Disk& d) const;
    [[nodiscard]] std::uint64_t fresh_key(MonoTime now) const;

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    SavedDisks saved_;
    std::map<std::string, Disk> disks_;  // by the first path
};

}  // namespace hb::resource
