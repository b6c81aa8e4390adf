// StandingOrders: which groups an admin has stopped (O1), and which orders go to the disk so that
// they outlast a reboot (O2): stops, an admin's maintenance, and a persistent standby.
#pragma once

#include "common/model/orders.hpp"
#include "daemons/hb-resource/ownership/admin_wishes.hpp"

namespace hb::resource {

class StandingOrders {
  public:
    StandingOrders(const Situation& known, Outbox& outbox, AdminWishes& wishes);

    // For a group that is new to this process. Returns what is stored for it.
    [[nodiscard]] GroupOrders recall(const Group& g);
    // The report is a peer's, or that of an earlier life of this process.
    void learn(const Report& report);
    void request(const ipc::AdminRequest& r);  // kStop or kStart
    void persist_standby(bool is_on);
    [[nodiscard]] bool standby_persists() const { return stored_.standby; }

    void save_news();
    void kept(const ipc::Stored& m);
    void describe(Report& report) const;

    const RunOrder& add_group(GroupSlot slot) { return entries_.add(slot).order; }

  private:
    struct Entry {
        RunOrder order;
        GroupOrders stored;
        std::string label;  // of which `stored` has the fingerprint
    };

    [[nodiscard]] std::string why_no_stop() const;
    void set(const Group& g, const RunOrder& to);
    void store(const GroupOrders& orders);

    const Situation& known_;
    Outbox& outbox_;
    AdminWishes& wishes_;
    PerGroup<Entry> entries_;
    Orders stored_;
    bool has_news_ = false;
    bool is_unsaved_ = false;
};

}  // namespace hb::resource
