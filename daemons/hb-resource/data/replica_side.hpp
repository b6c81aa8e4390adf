// ReplicaSide: what the copy on this node does while it is not the primary. It follows the primary
// (D8), and is rewound or rebuilt when it cannot and is no member (D9).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemons/hb-resource/data/copy_check.hpp"
#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

class ReplicaSide {
  public:
    explicit ReplicaSide(const CopyCheck& check) : check_(check) {}

    void see(const DriverStatus& status, Duration patience, MonoTime now);
    void ended(const LocalCopy::Ended& ended, MonoTime now);
    // Notes the copy number under which a replica may have confirmed, and what a refusal has shown.
    void judge(const DataFacts& facts, const LocalCopy& copy);
    // A start has failed here, because the other member has acknowledged writes of its own.
    void partner_was_ahead() { fork_.is_partner_ahead = true; }
    // The driver is told once more whom to follow, with the present password.
    void repeat_follow(bool is_following) {
        followed_.reset();
        has_old_password_ = true;
        is_call_outdated_ = is_following;
    }
    [[nodiscard]] bool has_old_password() const { return has_old_password_; }
    // An admin asks for it.
    void rebuild(bool deletes_first) {
        is_rebuild_asked_ = true;
        deletes_first_ = deletes_first;
    }

    [[nodiscard]] CopyState state(const DataFacts& facts, const LocalCopy& copy) const;
    [[nodiscard]] std::optional<DriverAction> next_action(const DataFacts& facts,
                                                          const LocalCopy& copy) const;
    // D9: the copy number has to change before a rejoin, and before other data is stamped (D20).
    [[nodiscard]] bool wants_new_copy(const DataFacts& facts, const LocalCopy& copy) const;
    // D9: until then the first copy on this host waits for the group's files.
    [[nodiscard]] MonoTime awaits_files_until() const { return awaits_files_until_; }
    [[nodiscard]] bool has_fresh_number(const DataFacts& facts) const;
    // The copy cannot follow, and holds something that only an admin may give up.
    [[nodiscard]] bool needs_admin(const DataFacts& facts, const LocalCopy& copy) const;
    // It has crashed, or has failed to follow the present primary.
    [[nodiscard]] bool has_failed(const DataFacts& facts) const;
    [[nodiscard]] std::string followed_token() const {
        return followed_ ? followed_->token : std::string();
    }
    // The promotion that the server has followed last, if it has been running ever since.
    [[nodiscard]] const std::string& last_token() const { return last_token_; }

  private:
    struct Refusal {
        std::string token;  // of the primary; empty: the copy does not even start
        DriverDone::End end{};
    };
    // D23: which copies were found to have acknowledged writes that the other one lacks.
    struct Fork {
        std::uint64_t era = 0;
        bool is_own_ahead = false;
        bool is_partner_ahead = false;
    };

    [[nodiscard]] std::string host_of(const DataReport& primary) const;
    void note_link(const LocalCopy::Ended& ended);
    [[nodiscard]] bool is_split(const DataFacts& facts, const LocalCopy& copy) const;
    [[nodiscard]] bool may_rejoin(const DataFacts& facts, const LocalCopy& copy) const;
    [[nodiscard]] std::optional<DriverDone::End> refusal(const DataFacts& facts) const;

    const CopyCheck& check_;
    std::string last_token_;
    std::optional<DriverAction> followed_;
    std::optional<Refusal> refusal_;
    Fork fork_;
    MonoTime received_at_{};
    MonoTime awaits_files_until_ = kNever;
    std::optional<std::uint64_t> used_copy_;
    std::vector<std::string> failed_hosts_;  // the one that has failed last is at the end
    std::string failed_token_;               // of the promotion that they belong to
    bool has_old_password_ = false;
    bool is_call_outdated_ = false;  // the running call has that password
    bool is_unused_ = false;         // D1
    bool has_crashed_ = false;
    bool is_rebuild_asked_ = false;
    bool deletes_first_ = false;
};

}  // namespace hb::resource
