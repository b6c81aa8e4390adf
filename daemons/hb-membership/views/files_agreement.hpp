// FilesAgreement: the same configuration files on all nodes, or on none (`hactl apply`): rules F1
// to F5 of docs/internals/protocol.md. hb-master reads, checks and writes the files; this class
// says when.
//
// The files of a group take the same way up to the decision. They do not become the files in force:
// hb-master spreads the decision, and lets a node catch up (section 18).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/ipc/files.hpp"
#include "common/ipc/group_files.hpp"
#include "common/model/cluster_files.hpp"
#include "common/model/ids.hpp"
#include "common/model/reload_outcome.hpp"

namespace hb::membership {

struct MembershipSettings;
struct Peer;

// Of an admin.
struct FilesRequest {
    enum class Kind : std::uint8_t { kApply, kDryRun, kShow, kLoad } kind{};
    std::uint64_t id = 0;
    std::vector<std::string> names;  // kApply: which files; none: all three
    std::string who;
    std::uint64_t proposal = 0;  // as in ipc::ApplyWanted
    std::string reader = {};     // kShow: the public key of the tool
    bool is_wished = false;      // as in ipc::FilesOrder
};
struct ShownFiles {
    NodeId node{};
    std::string sealed;
    std::string problem;  // why there are none
};
struct FilesAnswer {
    std::uint64_t id = 0;
    ReloadOutcome outcome;
    // kShow: the files of each other node, sealed.
    std::optional<std::vector<ShownFiles>> shown;
};

using FilesAction = std::variant<ipc::FilesOrder, FilesAnswer, Event, ipc::PeersFiles>;

class FilesAgreement {
  public:
    static constexpr Duration kAnswerWithin = 25s;        // of all nodes, to an offer
    static constexpr Duration kGroupAnswerWithin = 120s;  // they fetch the files, and test them
    static constexpr Duration kSpreadWithin = 10s;        // until all have what was decided
    static constexpr Duration kShowWithin = 3s;           // of all nodes, to hactl diff
    static constexpr Duration kTakeFirstWithin = 20s;     // F5
    static constexpr Duration kTakeAgain = 1s;            // after a failure; then ever later
    static constexpr Duration kTakeAgainMost = 60s;
    static constexpr Duration kGiveAgain = 5s;  // after a refusal, as during a change (N7)

    FilesAgreement(const MembershipSettings& settings, const std::vector<Peer>& peers);

    void ask(const FilesRequest& request, std::vector<FilesAction>& out);
    void done(const ipc::FilesDone& done, MonoTime now, std::vector<FilesAction>& out);
    // Returns false if that is no news.
    bool group_files_are(const GroupFilesReport& own);
    // After anything changed. `judged`: every peer was (V1). `joined`: this node had a view with
    // another one, or runs a group.
    void step(bool judged, bool joined, MonoTime now, std::vector<FilesAction>& out);

    [[nodiscard]] FilesNumber in_force() const { return memory_.in_force; }
    [[nodiscard]] const FilesTopic& topic() const { return topic_; }
    // F5: this node has just started, and others have newer files.
    [[nodiscard]] bool takes_files_first(MonoTime now) const;
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Offer {
        ipc::FilesDone made;
        MonoTime since{};
        ReaderKeys readers;
        bool is_taken = false;
        [[nodiscard]] bool is_of_group() const { return !made.group.empty(); }
        [[nodiscard]] MonoTime ends() const;
    };
    // The files in force, sealed for nodes that lack them.
    struct Gift {
        FilesNumber number;
        ReaderKeys readers;
        std::string sealed;  // empty: hb-master refused
        MonoTime again = kForever;
    };
    struct Failure {
        FilesNumber number;
        Duration pause{};
        MonoTime again{};
    };
    [[nodiscard]] std::optional<ipc::FilesOrder> next_order(MonoTime now);
    [[nodiscard]] std::optional<ipc::FilesOrder> order_to_take(MonoTime now) const;
    [[nodiscard]] std::optional<ipc::FilesOrder> order_to_check();
    [[nodiscard]] std::optional<ipc::FilesOrder> order_to_load() const;
    [[nodiscard]] std::optional<ipc::FilesOrder> order_to_offer();
    [[nodiscard]] std::optional<ipc::FilesOrder> order_to_give(MonoTime now) const;
    [[nodiscard]] std::optional<ipc::FilesOrder> order_to_show();
    [[nodiscard]] ReaderKeys readers_that_lack_files() const;
    [[nodiscard]] std::vector<std::string_view> names_of(bool (*is_meant)(const Peer&)) const;
    [[nodiscard]] FilesNumber next_number() const;
    [[nodiscard]] std::string author_of(FilesNumber number) const;
    [[nodiscard]] const Peer* with_newest_files() const;
    void order(ipc::FilesOrder order, std::vector<FilesAction>& out);
    void look_at_request(bool judged, MonoTime now, std::vector<FilesAction>& out);
    void look_at_offer(MonoTime now, std::vector<FilesAction>& out);
    void look_at_shown(MonoTime now, std::vector<FilesAction>& out);
    void taken(const ipc::FilesDone& done, MonoTime now, std::vector<FilesAction>& out);
    void refuse(std::string why, std::vector<FilesAction>& out);
    void answer(ReloadOutcome outcome, std::vector<FilesAction>& out);
    void update_topic();
    void tell_of_peers(std::vector<FilesAction>& out);
    [[nodiscard]] bool has_offered_files(const Peer& p) const;
    [[nodiscard]] std::vector<std::string> reloads_that_failed() const;
    [[nodiscard]] ReloadOutcome spread() const;

    const MembershipSettings& settings_;
    const std::vector<Peer>& peers_;
    ipc::FilesMemory memory_;  // of hb-master
    FilesTopic topic_;
    bool is_working_ = false;  // hb-master has an order
    std::optional<FilesRequest> request_;
    std::vector<FilesRequest> loads_;  // S9: they wait for their turn, and are never refused
    std::optional<MonoTime> requested_at_;
    FilesNumber request_begun_with_;
    std::uint64_t offer_wanted_by_ = 0;  // request
    std::optional<Offer> offer_;
    ReaderKeys order_readers_;  // of the order that hb-master has
    Gift gift_;
    std::optional<Failure> failure_;        // of hb-master, with files that are in force elsewhere
    std::optional<MonoTime> behind_since_;  // F5
    bool joined_ = false;
    MonoTime stepped_at_ = kNever;
    GroupFilesReport group_files_;
    std::uint64_t wishes_followed_ = 0;
    ipc::PeersFiles told_;
};

}  // namespace hb::membership
