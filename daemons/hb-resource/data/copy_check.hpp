// CopyCheck: is the data on this node's disk the copy that the record vouches for? It compares the
// copy's stamp (D20), history (D21) and volume with the node's DataMark, and keeps both the mark
// and the stamp up to date. What a driver does not report is not checked.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

class CopyCheck {
  public:
    CopyCheck(const LocalCopy& copy, DataMark saved)
        : copy_(copy), saved_(saved), mark_(std::move(saved)) {}

    // ---- inputs
    // Only a position that was known before a status began can be held against that status.
    void status_begins(const DataFacts& facts);
    void see_status(const DataFacts& facts);
    // Returns true if the copy may have another stamp now.
    [[nodiscard]] bool take(const DriverDone& done, const DataFacts& facts, DataOutput& out);
    // An admin has agreed to the driver's caution.
    void agree() { has_consent_ = true; }
    // An admin has had the copy rebuilt where it is now.
    void forget_volume() { mark_.volume.clear(); }

    struct Use {
        bool serves = false;
        bool is_usable = false;         // nothing is known against the copy
        std::string token;              // of the promotion that the copy serves or follows
        bool has_fresh_number = false;  // no data has had the node's copy number yet
    };
    // Takes newer positions, and saves them. The call `stamp` runs beside all other actions, so
    // that a slow disk delays no takeover.
    void act(const DataFacts& facts, const Use& use, DataOutput& out);

    // ---- conclusions
    // Why the copy is not in sync although the record says so; empty if nothing shows that.
    [[nodiscard]] std::string why_outdated(const DataFacts& facts) const;
    // The next status will tell whether the copy has reached the saved position.
    [[nodiscard]] bool is_undecided(const DataFacts& facts) const;
    [[nodiscard]] bool lacks_stamp(const DataFacts& facts) const;
    // Other data may bear the node's copy number, so this data must not get that number.
    [[nodiscard]] bool is_other_copy(const DataFacts& facts) const;
    [[nodiscard]] bool awaits_consent() const;
    // The copy is neither started nor replaced unless an admin asks for that.
    [[nodiscard]] bool is_held(const DataFacts& facts) const;
    // Returns nothing while the history grows, because the newest status is out of date then.
    [[nodiscard]] std::optional<DataHistory> resting_history() const;
    // D23: how the copy is related to that of the other member, while both are at rest.
    [[nodiscard]] std::optional<Kinship> beside_partner(const DataFacts& facts) const;
    [[nodiscard]] std::optional<DataPosition> acknowledged(const DataFacts& facts) const;
    [[nodiscard]] std::string problem(const DataFacts& facts) const;
    [[nodiscard]] bool is_stamping() const { return call_.has_value(); }

  private:
    struct Call {
        std::uint64_t id = 0;
        DriverAction action;
        bool changes_number = false;
    };

    [[nodiscard]] bool is_ours(const DataFacts& facts) const;
    [[nodiscard]] bool is_just_forced(const DataFacts& facts) const;
    [[nodiscard]] bool lacks_volume(const DataFacts& facts) const;
    void enter_era(const DataFacts& facts);
    void learn_position(const DataFacts& facts, const Use& use);
    void stamp(const DataFacts& facts, const Use& use, DataOutput& out);

    const LocalCopy& copy_;
    DataMark saved_;  // as hb-master has it
    DataMark mark_;
    std::optional<DataPosition> required_;  // of the status that is running
    bool is_behind_ = false;
    bool was_outdated_ = false;
    bool has_consent_ = false;
    unsigned statuses_since_saving_ = 0;
    std::optional<Call> call_;
    bool may_call_ = false;  // a status has come since the last call
    DriverAction last_stamp_;
    std::string stamp_problem_;
};

}  // namespace hb::resource
