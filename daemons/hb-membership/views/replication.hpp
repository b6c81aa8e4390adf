// Replication: what this node publishes, numbered, for itself, its hb-resource and its hb-ipfail;
// and which of a peer's topics are news. It keeps the newest of each: that is the memory of a
// respawned hb-resource, and what a respawned hb-comm is given again.
#pragma once

#include <optional>
#include <utility>

#include "common/model/cluster_state.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"

namespace hb::membership {

class Replication {
  public:
    explicit Replication(Incarnation incarnation) : incarnation_(incarnation) {}

    // Each does nothing when the value is what was published last. `may_wait`: for the next frame.
    void publish_view(ViewTopic view, bool may_wait);
    void publish_report(Report report, bool may_wait = false, bool only_starts = false);
    void publish_table(Table table);
    void publish_ping(PingReport ping);
    void publish_files(const FilesTopic& files);
    void publish_checks(ChecksTopic checks);  // the troubles in that topic stay
    void publish_troubles(std::vector<HostTrouble> troubles, const HostRecord& record);
    // The report that was published last was made after this gap of hb-comm was known (L5).
    void answers_gap(std::optional<MonoTime> gap) { answers_gap_ = gap; }
    // hb-resource is gone: the state of its groups is unknown; what it promised stays (section 8).
    // After its goodbye all of its report stands: peers take over by that (G6).
    void publish_unknown_states();

    // The last that hb-resource itself published.
    [[nodiscard]] const std::optional<Report>& report() const { return memory_; }
    [[nodiscard]] const std::optional<Table>& table() const { return table_; }
    // None before the first.
    [[nodiscard]] const ViewTopic* view() const {
        return own_view_ ? &std::get<ViewTopic>(own_view_->value) : nullptr;
    }
    // What our hb-ipfail said last.
    [[nodiscard]] const PingReport* ping() const {
        return own_ping_ ? &std::get<PingReport>(own_ping_->value) : nullptr;
    }

    [[nodiscard]] const ChecksTopic* checks() const {
        return own_checks_ ? &std::get<ChecksTopic>(own_checks_->value) : nullptr;
    }

    // What changed since the last call; everything after changed_all().
    [[nodiscard]] std::optional<PublishValues> take_changed();
    void changed_all();

  private:
    struct Own {
        TopicVersion version;
        TopicValue value;
        bool changed = false;
        bool may_wait = false;
        bool only_starts = false;
    };
    template <typename T>
    void set(std::optional<Own>& slot, T value, bool may_wait = false, bool only_starts = false);

    Incarnation incarnation_;
    std::uint64_t counter_ = 0;  // of all topics
    std::optional<MonoTime> answers_gap_;
    std::optional<Own> own_view_, own_report_, own_table_, own_ping_, own_files_, own_checks_;
    std::optional<Report> memory_;
    std::optional<Table> table_;
};

// Newest known wins. A view must be of the peer's present hb-membership; the other topics may have
// come through an earlier one, until their authors publish anew. `any`: without these rules
// (tests).
[[nodiscard]] bool keep_topic(Peer& peer, TopicVersion version, const TopicValue& value, bool any);
// Is everything that this head names here?
[[nodiscard]] bool has_all(const Peer& peer, const FrameHead& head);

}  // namespace hb::membership
