// TreeKeeper: the files of one group on this node. It decides when they are read, tested, compared,
// sent and replaced (docs/internals/protocol.md, section 18). It makes no system call: TreeHost
// does the jobs.
//
// It does one thing at a time. Only the questions of peers are answered beside that, because two
// nodes may ask each other at once.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/ipc/group_files.hpp"
#include "common/runtime/clock.hpp"
#include "daemons/hb-master/group_files/tree_job.hpp"

namespace hb::master {

// What all keepers of a node go by.
struct TreeWorld {
    runtime::Clock& clock;
    TreeHost& host;
    Post& post;
    std::function<void()> changed;  // state() or standing() may have news
    std::vector<std::string> nodes = {};
    bool accepts_files = true;
    std::vector<ipc::PeerFiles> peers = {};
    ipc::FilesUse use = {};
    bool is_obeyed = false;  // `use` answers the newest standing

    [[nodiscard]] const GroupFilesReport* report_of(NodeId node) const;  // null: it is not heard
};

class TreeKeeper {
  public:
    static constexpr Duration kLookAtRest = 5min;  // for what no watch sees, such as a module
    static constexpr Duration kLookOften = 10s;    // while something is wrong
    static constexpr Duration kAtRestFor = 5s;     // before `auto=on` sends the files

    using Then = std::function<void(Result<void>)>;

    TreeKeeper(TreeWorld& world, GroupName group);

    // Without lines it only finishes what it has begun.
    void configure(FilesLines lines, std::string shown, std::vector<std::string> addresses,
                   std::vector<std::string> late_addresses = {},
                   std::vector<std::string> units = {});
    void touched();  // something has happened to a file
    void receive(Letter letter);
    void wake();  // the world has changed

    // The sender's part in an apply. After a success, commit() or withdraw() follows.
    void offer(Urge urge, bool is_dry_run, std::function<void(Result<TreeVersion>)> then);
    void commit(Then then);
    void withdraw();
    // The half of an apply that needs no other node.
    void load(Urge urge, Then then);
    [[nodiscard]] bool reloads_here() const;
    [[nodiscard]] std::vector<std::string> units_to_restart() const;
    // A receiver's part. It keeps the files, or takes them back, as the sender's report says.
    void check(const config::GroupOffer& offer, FilesNumber number, Then then);
    // Whether `auto=on` wants an offer. It returns true once for each attempt.
    [[nodiscard]] bool take_wish();

    [[nodiscard]] const GroupName& group() const { return state_.group; }
    [[nodiscard]] const FilesLines& lines() const { return lines_; }
    [[nodiscard]] GroupFilesState state() const;
    [[nodiscard]] ipc::GroupStanding standing() const;

  private:
    using Step = std::function<void()>;
    // A pause that doubles with each attempt.
    struct Retry {
        MonoTime at = kNever;
        Duration pause{};
        void attempt(MonoTime now);
    };
    struct Question {
        Letter letter;
        std::string reader;
        MonoTime asked{};
        std::function<void(Result<Letter>)> then;
    };
    // Files of another node, from the question for them to the decision.
    struct Trial {
        NodeId from{};
        Taking taking;
        std::uint64_t offer = 0;
        std::uint64_t life = 0;
        Then then = {};
        TreeRecord record = {};
        std::uint64_t digest = 0;  // of this node's files after the switch
        bool has_steps = false;
        bool is_staged = false;
        bool needs_reload = false;  // if it is taken back
        bool was_running = false;   // without a break since before the switch
        std::optional<MonoTime> passed = {};
        std::string refusal = {};
    };

    // tree_keeper.cpp: what it does by itself
    void step() noexcept;
    void follow_waits(MonoTime now);
    void choose(MonoTime now);
    void arm(MonoTime now);
    void finish();
    void run(TreeJob job, TreeHost::Done done);
    [[nodiscard]] TreeJob complete(TreeJob job) const;
    void recover();
    void look(bool must_test, Step then, bool reads_all = false);
    void note(const TreeResult& found);
    void keep(const TreeRecord& record, Then then);
    [[nodiscard]] bool note_standing_by(MonoTime now);
    [[nodiscard]] bool convert_record();
    [[nodiscard]] bool agree(MonoTime now);
    [[nodiscard]] bool complete_history(MonoTime now);
    [[nodiscard]] bool compare(MonoTime now);
    void ask(NodeId peer, bool is_to_compare, std::function<void(Result<Letter>)> then);
    void answer_next();
    [[nodiscard]] ipc::GroupUse use() const;
    [[nodiscard]] const GroupFilesState* settled_state(const ipc::PeerFiles& peer) const;
    [[nodiscard]] bool is_new() const { return record_.is_new && world_.accepts_files; }
    [[nodiscard]] bool is_automatic() const { return !lines_.empty() && lines_[0].is_automatic; }
    [[nodiscard]] bool has_stood_by() const { return record_.has_stood_by && !has_run_; }
    [[nodiscard]] TreeRecord agreeing(TreeVersion version) const;
    [[nodiscard]] std::uint64_t highest_serial() const;
    void say(const char* id, Level level, const std::string& text);

    // tree_keeper_copy.cpp: sending and taking
    [[nodiscard]] bool has_change_at_rest(MonoTime now) const;
    [[nodiscard]] bool load_unasked(MonoTime now);
    [[nodiscard]] Result<void> may_offer(Urge urge) const;
    void reload(bool is_needed, Then then);
    [[nodiscard]] bool catch_up(MonoTime now);
    void try_offer();
    void fetch();
    void when_held(Step then);
    void switch_files();
    void test_new_files();
    void passed();
    void decide(MonoTime now);
    void fail(const std::string& why);
    void take_back();
    void end_trial();

    TreeWorld& world_;
    FilesLines lines_;
    std::string shown_;
    std::vector<std::string> addresses_;
    std::vector<std::string> late_addresses_;
    std::vector<std::string> units_;  // that run on all nodes, and may not read all at a reload

    GroupFilesState state_;
    TreeRecord record_;
    TreeResult found_;             // by the last look
    std::uint64_t completed_ = 0;  // the digest of files that the record's history is known to have
    bool is_recovered_ = false;
    std::string not_recovered_;
    std::optional<std::uint64_t> loaded_;  // the digest of the first look, or of the last reload
    bool owes_reload_ = false;             // the service may have read files that are gone
    MonoTime changed_at_{};
    bool is_load_tried_ = false;  // by `auto=on`, with the present files
    // S8
    bool is_active_ = false;
    bool has_run_ = false;    // since the files were last the agreed ones; the record follows
    bool would_mix_ = false;  // that is why the last files that it has fetched were refused

    bool is_working_ = false;
    Step order_;  // it waits for the present work
    std::optional<MonoTime> job_since_;
    std::optional<MonoTime> held_since_;
    Step when_held_;
    std::optional<Question> question_;
    std::optional<Trial> trial_;
    struct Offered {
        TreeVersion version;
        bool needs_reload = false;
    };
    std::optional<Offered> offered_;

    MonoTime look_at_ = kNever;
    MonoTime looked_at_ = kNever;
    MonoTime test_at_ = kNever;
    bool is_touched_ = false;
    Retry recovering_, agreeing_, copying_, comparing_;

    std::map<NodeId, Letter> questions_;  // of peers
    bool is_answering_ = false;
    runtime::Timer timer_;
};

}  // namespace hb::master
