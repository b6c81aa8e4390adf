// Replicas: the sets of replicated data of this node (data/), as a part of OwnershipCore. It gives
// them their facts, tells the other parts what the data means for each group (D2, D11), and passes
// wishes about records to hb-membership.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "daemons/hb-resource/data/data_set.hpp"
#include "daemons/hb-resource/data/marks_file.hpp"
#include "daemons/hb-resource/ownership/address_questions.hpp"
#include "daemons/hb-resource/ownership/chosen_copies.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/node_conditions.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class Replicas {
  public:
    Replicas(const Situation& known, Outbox& outbox, const Contact& contact,
             const NodeConditions& conditions, Fencing& fencing, const AddressQuestions& questions);

    // ---- inputs
    void take_settings(bool other_password);
    void membership_is_there();
    void heard(const ipc::DataStanding& standing) { standing_ = standing; }
    void kept(const ipc::Stored& m) { chosen_.kept(m); }
    void take(const DataOperation& operation, MonoTime now);
    void take(const DataOperationCancelled& cancelled);
    void take(const DriverDone& done, MonoTime now);
    void take(const DriverAdvanced& advanced, MonoTime now);
    void request(const ipc::AdminRequest& r, MonoTime now);

    // Sets GroupCopies, before the table is written and groups are started or stopped.
    void judge(MonoTime now);
    // Comes after that, because the gate decides whether this node asks for a yield.
    void act(MonoTime now);

    [[nodiscard]] std::vector<DataReport> reports(MonoTime now) const;
    // T12: may this node say goodbye?
    [[nodiscard]] bool have_left(MonoTime now) const;
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

    const GroupCopies& add_group(GroupSlot slot) { return copies_.add(slot); }

  private:
    struct Set {
        config::DataSpec spec;
        std::unique_ptr<DataSet> data;
        bool is_retired = false;  // no longer in haresources
    };

    Set& set_for(const config::DataSpec& spec);
    [[nodiscard]] bool has_copy(const Set& set) const;
    [[nodiscard]] const Group* group_of(const Set& set) const;
    [[nodiscard]] const DataReport* last_report(NodeId peer, const DataName& name) const;
    [[nodiscard]] DataFacts facts_of(const Set& set, MonoTime now) const;
    [[nodiscard]] bool is_older(NodeId peer, const config::DataSpec& spec) const;
    [[nodiscard]] std::optional<NodeId> wished_owner(const Group& g) const;
    [[nodiscard]] std::string why_no_effect(const Group& g, const DataFacts& facts) const;
    [[nodiscard]] DataReport report_on(NodeId node, const DataName& name, MonoTime now) const;
    [[nodiscard]] NodeSet third_copies(const Group& g, MonoTime now) const;
    void judge_work(const DataSet& data, const DataFacts& facts, const Group& g);
    void judge_peers(const config::DataSpec& spec, const Group& g, MonoTime now);
    [[nodiscard]] Proof proof_against_self(const DataFacts& facts) const;
    void judge_succession(const DataSet& data, const DataFacts& facts, const Group& g);
    [[nodiscard]] std::string why_other_starts(const Group& g, MonoTime now) const;
    [[nodiscard]] std::optional<NodeId> chosen_node(const DataName& name, MonoTime now) const;
    void exclude_outdated(const config::DataSpec& spec, GroupCopies& copies) const;
    [[nodiscard]] bool is_followed(const config::DataSpec& spec, const Group& g,
                                   MonoTime now) const;
    [[nodiscard]] std::string why_let_go(MonoTime now) const;
    void ask_for_steps(MonoTime now);
    void ask_for_fencing(const Set& set, const DataFacts& facts);

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    const NodeConditions& conditions_;
    Fencing& fencing_;
    const AddressQuestions& questions_;
    std::vector<config::DataSpec> specs_;  // also those of which this node has no copy
    std::vector<DataMark> marks_ = outbox_.recall(StateFile::kDataMarks, parse_marks_text);
    ChosenCopies chosen_{known_, outbox_};
    std::map<DataName, Set> sets_;
    PerGroup<GroupCopies> copies_;
    bool has_judged_ = false;  // there has been replicated data in this life
    ipc::DataStanding standing_;
    ipc::DataWishes wishes_;
    bool must_repeat_wishes_ = false;
    DataOutput output_;
};

}  // namespace hb::resource
