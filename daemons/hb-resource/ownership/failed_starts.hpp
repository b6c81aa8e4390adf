// FailedStarts: a group that did not start here, or failed while it ran, is undone and left to the
// other nodes (T10). Where none of them can have it, it is tried again here after a pause that
// grows to a minute: what is missing may come, as storage that boots longer than the nodes does.
//
// A failure ends by itself if this node saw a cause for it, and sees that the cause is gone.
#pragma once

#include <map>
#include <string>

#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class FailedStarts {
  public:
    FailedStarts(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {}

    // Returns the reason to report.
    [[nodiscard]] std::string failed(const Group& g, const GroupDone& m, MonoTime now);
    void started(const Group& g);
    // An earlier life of this process reported it.
    void adopt(const Group& g, const GroupReport& r);
    // The cause may be gone.
    void forget(const Group& g) { starts_[g] = {}; }
    void retry(MonoTime now);
    // Tells the agents of each group that has services whether it could go elsewhere.
    void tell_of_peers();
    void heard(const PortsTaken& taken);
    void follow_causes(MonoTime now);
    void add_to(TestPlan& plan) const;
    [[nodiscard]] static bool is_given_up(const Group& g) {
        return g.starts.failed && g.starts.failures >= kQuickTries;
    }
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

    const GroupStarts& add_group(GroupSlot slot) { return starts_.add(slot); }

  private:
    static constexpr unsigned kQuickTries = 8;  // in a row; then the group counts as failed
    // What ran for so long started well: earlier failures count no more.
    static constexpr Duration kRanWell = 10min;

    // The test of the files may need this long to find what has made the start fail.
    static constexpr Duration kCauseShows = 30s;

    struct Causes {
        std::optional<MonoTime> sought_until;
        bool was_unfit = false;
        // Which of these ports are the group's may be learned only from its next owner.
        std::optional<Ports> taken_then;
        Ports taken_now;
    };
    struct Record : GroupStarts {
        Causes causes;
    };

    [[nodiscard]] bool is_cause_gone(const Group& g, MonoTime now);
    [[nodiscard]] Duration pause_after(unsigned failures) const;

    const Situation& known_;
    Outbox& outbox_;
    PerGroup<Record> starts_;
    std::map<GroupName, bool> told_fit_peer_;
};

}  // namespace hb::resource
