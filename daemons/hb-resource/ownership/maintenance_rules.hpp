// MaintenanceRules: groups in maintenance are left alone, and every node remembers which node keeps
// one running (M1 to M5). Of two words about a group the newer one counts, whichever node says it.
#pragma once

#include <optional>
#include <string>

#include "common/model/orders.hpp"
#include "daemons/hb-resource/ownership/admin_wishes.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class MaintenanceRules {
  public:
    // Begins with what an earlier life of the suite, on this boot of the host, remembered (M5).
    MaintenanceRules(const Situation& known, Outbox& outbox, AdminWishes& wishes);

    // ---- what is heard
    void learn(NodeId from, const Report& report);
    void adopt(const Group& g, const GroupReport& r);  // from an earlier life of this process
    void request(const ipc::AdminRequest& r, bool on);
    // A device, or a human, says that this node is off: it keeps nothing.
    void release_keeper(NodeId node);

    // ---- groups come and go by a reload
    // Returns the record that was remembered, for the pin in it.
    [[nodiscard]] Remembered recall(const Group& g);
    void recall_from_disk(const Group& g, const GroupOrders& stored);  // O2
    void remember(const Group& g);
    // Does a group run here in maintenance that no line of haresources has any more? (M2)
    [[nodiscard]] bool keeps_removed_groups() const;

    // ---- conclusions
    void note_keeping(NodeSet lost);  // O5: those nodes need not know
    // Returns true once when a group that was found in part is no longer in maintenance.
    [[nodiscard]] bool tell_agents(const Group& g);
    void hold_for_change(const Group& g);
    void found_in_part(const Group& g) { keeping_[g].in_part = true; }
    // What is to be remembered now, if that is not what was remembered last.
    [[nodiscard]] std::optional<Memory> news();

    // M2. A change can end its maintenance before the agents have said what they find. Their
    // answer must have the same effect as if it had come first.
    [[nodiscard]] static bool covers(const Group& g);
    [[nodiscard]] static bool keeps(const Group& g, NodeId node);
    [[nodiscard]] bool keeps_anything(NodeId node) const;
    // M3: L2, L3 and L5 are what other nodes rely on. They end for a group that every node that
    // could rely on them knows to be in maintenance here.
    [[nodiscard]] bool may_keep(const Group& g) const;
    // Which peer, that this node hears, does not know of it?
    [[nodiscard]] std::optional<NodeId> unaware_peer(const Group& g) const;
    [[nodiscard]] bool stays_on_leaving(const Group& g, MonoTime now) const;
    // I5 stands in maintenance, too: of two that brought it into one view the row's owner keeps it.
    [[nodiscard]] bool another_has_it(const Group& g) const;
    // M7: a peer that is heard has not reported the group as stopped, or a silent one keeps it.
    [[nodiscard]] bool another_may_run(const Group& g) const;

    const GroupKeeping& add_group(GroupSlot slot) { return keeping_.add(slot); }

  private:
    void set(const Group& g, const Maintenance& to, const std::string& why);
    void note_keeping(const Group& g, NodeSet lost);
    [[nodiscard]] bool knows(const Report& report, const Group& g) const;
    [[nodiscard]] bool agreed(const Group& g, NodeSet lost = {}) const;
    [[nodiscard]] Memory memory() const;

    const Situation& known_;
    Outbox& outbox_;
    AdminWishes& wishes_;
    PerGroup<GroupKeeping> keeping_;
    Memory removed_;  // of groups that haresources does not have now
    Memory last_;
};

}  // namespace hb::resource
