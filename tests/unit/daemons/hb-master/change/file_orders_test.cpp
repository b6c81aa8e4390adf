#include "daemons/hb-master/change/file_orders.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <stdexcept>
#include <utility>

#include "common/config/parser.hpp"
#include "daemons/hb-master/change/file_store.hpp"

namespace hb::master {
namespace {

using config::FileSet;
using ipc::FilesTask;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* kKey = "auth 1\n1 blake2b the-first-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n";
constexpr FilesNumber kFive{5, node_id(1)};

class SteppedClock final : public runtime::Clock {
  public:
    [[nodiscard]] MonoTime now() const override { return now_; }
    [[nodiscard]] runtime::WallTime wall_time() const override { return {}; }
    void advance(Duration time) {
        now_ += time;
        fire_due([] { return true; });
    }

  private:
    MonoTime now_{1h};
};

// FileOrders with the real Supervisor and Reload. Daemons and disk answer a moment after they are
// asked, and a seal is the plain text.
class FileOrdersTest : public testing::Test, MasterHost, SettingsHost, FilesHost {
  protected:
    FileOrdersTest() {
        for (const auto& [name, text] :
             {std::pair{"ha.cf", "cf"}, {"haresources", "old"}, {"authkeys", kKey}})
            on_disk_.put({.name = name, .text = text});
        running_.own_node = "a";
        running_.texts = on_disk_;
        running_.keys = config::parse_authkeys(kKey).keys;
        note_texts(on_disk_);
        supervisor_.start();
        run_for(100ms);
    }

    void run_for(Duration time) {
        for (Duration passed{}; passed < time; passed += 10ms) {
            clock_.advance(10ms);
            for (const auto& reply : std::exchange(replies_, {}))
                reply();
        }
    }
    // The files of another node, in which haresources has changed from "old" to "new".
    [[nodiscard]] ipc::FilesOrder from_peer(FilesTask task, FilesNumber number = kFive) const {
        FileSet set{.in_force = number};
        set.put({.name = "haresources", .count = number.count, .text = "new"});
        FileHistory theirs = history_;
        theirs.note(set.files.front());
        return {.task = task,
                .number = number,
                .sealed = to_text(with_history(set, theirs)),
                .who = "b"};
    }
    ipc::FilesDone answer_to(const ipc::FilesOrder& order) {
        steps_.clear();
        answers_.clear();
        orders_.carry_out(order);
        run_for(1s);
        EXPECT_EQ(answers_.size(), 1U);
        return answers_.at(0);
    }
    // The order has to be refused before anything is tried or written.
    [[nodiscard]] std::string refusal_of(const ipc::FilesOrder& order) {
        const ipc::FilesDone done = answer_to(order);
        EXPECT_FALSE(done.outcome.ok);
        EXPECT_EQ(done.sealed, "");
        EXPECT_THAT(steps_, testing::IsEmpty());
        return done.outcome.text;
    }

    FileSet on_disk_, stored_, assessed_, tried_, kept_;
    config::ClusterChange change_;
    std::optional<FileSet> proposal_;
    config::Loaded running_;
    std::string needs_restart_;   // why the change does
    std::string daemon_refuses_;  // why
    std::string failing_step_;
    bool daemons_get_ready_ = true;
    std::vector<std::string> steps_;
    std::vector<ipc::FilesDone> answers_;
    SteppedClock clock_;
    SupervisorCore core_{{.deadtime = 1s}};
    Supervisor supervisor_{clock_, *this, *this, core_};
    ChangeKeeper keeper_{clock_, *this, *this, supervisor_, change_, [] {}};
    FileOrders orders_{clock_, *this, *this, supervisor_, keeper_, stored_};

  private:
    void reply(Program from, const ipc::DaemonToMaster& message) {
        replies_.emplace_back([=, this] { EXPECT_TRUE(supervisor_.hear(from, message)); });
    }
    [[nodiscard]] Result<void> step(const std::string& name) {
        steps_.push_back(name);
        if (name == failing_step_) return failure(name + " fails");
        return {};
    }

    void carry_out(const SupervisorAction& action) override {
        const auto* start = std::get_if<StartProgram>(&action);
        if (start != nullptr && daemons_get_ready_) reply(start->program, ipc::Ready{});
    }
    void send(Program to, const ipc::MasterToDaemon& message) override {
        if (std::holds_alternative<ipc::CommitSettings>(message)) reply(to, ipc::SettingsAdopted{});
        if (const auto* done = std::get_if<ipc::FilesDone>(&message)) answers_.push_back(*done);
    }

    [[nodiscard]] Fresh read_fresh(const config::GivenTexts& texts, bool dry_run) override {
        assessed_ = *texts.files;
        if (failing_step_ == "bug in the reload") throw std::out_of_range(failing_step_);
        Fresh fresh{.outcome = {.changes = {{.what = "group", .refused = needs_restart_}}}};
        judge_changes(fresh.outcome);
        if (!step(dry_run ? "dry run" : "reload"))
            fresh.outcome = {.text = "an error in the files"};
        return fresh;
    }
    void send_fresh(Program to) override { reply(to, ipc::SettingsPrepared{daemon_refuses_}); }
    void put_fresh_in_force() override { steps_.emplace_back("in force"); }
    void drop_fresh(bool) override {}

    [[nodiscard]] const config::Loaded& running() const override { return running_; }
    [[nodiscard]] ipc::FilesMemory memory() const override {
        return {stored_.in_force, stored_.seen, "reader"};
    }
    [[nodiscard]] const FileHistory& history() const override { return history_; }
    void note_texts(const FileSet& set) override {
        for (const config::SharedFile& file : set.files)
            history_.note(file);
    }
    void save_change(const config::ClusterChange&, std::function<void()> saved) override {
        replies_.push_back(std::move(saved));
    }
    [[nodiscard]] bool is_cancelled(const ChangeNotice&) const override { return false; }
    [[nodiscard]] config::Settings settings_of(const FileSet&) const override { return {}; }
    [[nodiscard]] Result<FileSet> read_files() override { return on_disk_; }
    [[nodiscard]] Result<FileSet> take_proposal(std::uint64_t) override {
        if (!proposal_) return failure("the proposal is gone");
        return *std::exchange(proposal_, std::nullopt);
    }
    void write(Write how, const FileSet& set, Written written) override {
        const Result<void> done = step(how == Write::kTrial ? "try" : "keep");
        if (how == Write::kTrial) tried_ = set;
        if (done && how == Write::kKeep) kept_ = set;
        replies_.emplace_back([written = std::move(written), done] { written(done); });
    }
    [[nodiscard]] Result<std::string> seal(const FileSet& set, const ReaderKeys&) override {
        return to_text(set);
    }
    [[nodiscard]] Result<std::string> open(const std::string& sealed) override {
        if (failing_step_ == "bug in the order") throw std::out_of_range(failing_step_);
        if (sealed.empty()) return failure("it does not open");
        return sealed;
    }
    void renew_reader() override { steps_.emplace_back("new key"); }

    FileHistory history_;
    std::deque<std::function<void()>> replies_;
};

TEST_F(FileOrdersTest, FilesAreTriedThenWrittenThenPutInForce) {
    const ipc::FilesDone done = answer_to(from_peer(FilesTask::kTake));
    EXPECT_THAT(steps_, ElementsAre("dry run", "try", "keep", "new key", "reload", "in force"));
    EXPECT_TRUE(done.outcome.ok);
    EXPECT_EQ(done.memory.in_force, kFive);
    EXPECT_FALSE(is_in_place(kept_));
    EXPECT_TRUE(is_in_place(stored_));
}

TEST_F(FileOrdersTest, ACheckStoresTheNumberAndNoFile) {
    const ipc::FilesDone done = answer_to(from_peer(FilesTask::kCheck));
    EXPECT_THAT(steps_, ElementsAre("dry run", "try", "keep"));
    EXPECT_TRUE(done.outcome.ok);
    EXPECT_EQ(done.memory.seen, kFive);
    EXPECT_EQ(kept_, FileSet{.seen = kFive});
}

TEST_F(FileOrdersTest, AnUnfinishedEditOfAnotherFileStaysOutOfTheReload) {
    on_disk_.put({.name = "ha.cf", .text = "half edited"});
    answer_to(from_peer(FilesTask::kTake));
    EXPECT_EQ(assessed_.find("ha.cf")->text, "cf");
    EXPECT_EQ(assessed_.find("haresources")->text, "new");
}

TEST_F(FileOrdersTest, ARepeatedOrderToTakeWritesNothing) {
    answer_to(from_peer(FilesTask::kTake));
    EXPECT_TRUE(answer_to(from_peer(FilesTask::kTake)).outcome.ok);
    EXPECT_THAT(steps_, testing::IsEmpty());
}

TEST_F(FileOrdersTest, TheWordOfHbMembershipIsNotEnough) {
    ipc::FilesOrder order = from_peer(FilesTask::kTake);
    order.number.count++;
    EXPECT_THAT(refusal_of(order), HasSubstr("come from a different run of 'hactl apply'"));
    order.sealed = "rubbish";
    EXPECT_THAT(refusal_of(order), HasSubstr("a different version"));
    order.sealed.clear();
    EXPECT_EQ(refusal_of(order), "it does not open");
    stored_.in_force = {6, node_id(0)};
    EXPECT_THAT(refusal_of(from_peer(FilesTask::kTake)),
                HasSubstr("older than the files already in use"));
}

TEST_F(FileOrdersTest, RootWritesAStateFileOnlyForItsWriterAndWithinItsSize) {
    using enum Program;
    std::vector<std::string> allowed;
    for (const StateRow& row : kStateTable)
        for (const Program from : {kComm, kMembership, kResource, kIpfail, kFence, kHealth}) {
            ipc::Store file{row.file, std::string(row.most_bytes, 'x')};
            if (supervisor_.hear(from, file))
                allowed.push_back(to_string(from) + std::string(" ") + row.name);
            file.text += 'x';
            EXPECT_FALSE(supervisor_.hear(from, file)) << row.name;
        }
    EXPECT_THAT(allowed,
                testing::IsSupersetOf({"hb-comm witness-address", "hb-membership outages"}));
    EXPECT_EQ(std::ssize(allowed), std::ranges::count_if(kStateTable, [](const StateRow& row) {
                  return row.most_bytes > 0;
              }));
}

TEST_F(FileOrdersTest, ANodeWithAcceptFilesOffWritesNone) {
    running_.settings.accept_files = false;
    EXPECT_THAT(refusal_of(from_peer(FilesTask::kTake)), HasSubstr("accept_files off"));
}

TEST_F(FileOrdersTest, AFailureBeforeTheFilesAreOnDiskChangesNothing) {
    for (const auto& [name, why] : {std::pair{"dry run", "an error in the files"},
                                    {"try", "the files cannot be saved to disk (try fails)"},
                                    {"keep", "the files cannot be saved to disk (keep fails)"}})
        for (const FilesTask task : {FilesTask::kCheck, FilesTask::kTake}) {
            failing_step_ = name;
            const ipc::FilesDone done = answer_to(from_peer(task));
            EXPECT_FALSE(done.outcome.ok);
            EXPECT_EQ(done.outcome.text, why);
            EXPECT_EQ(stored_, FileSet{});
            EXPECT_EQ(kept_, FileSet{});
            EXPECT_THAT(steps_, testing::Not(testing::Contains("new key")));
        }
    failing_step_.clear();
    EXPECT_TRUE(answer_to(from_peer(FilesTask::kTake)).outcome.ok);
}

TEST_F(FileOrdersTest, ADaemonCanRefuseTheFilesBeforeTheyAreWritten) {
    daemon_refuses_ = "a group is in maintenance";
    EXPECT_THAT(answer_to(from_peer(FilesTask::kTake)).outcome.text, HasSubstr(daemon_refuses_));
    EXPECT_THAT(steps_, ElementsAre("dry run"));
}

TEST_F(FileOrdersTest, AFailedReloadIsReportedWithTheFilesOnDisk) {
    failing_step_ = "reload";
    const ipc::FilesDone done = answer_to(from_peer(FilesTask::kTake));
    EXPECT_FALSE(done.outcome.ok);
    EXPECT_EQ(done.memory.in_force, kFive);
}

TEST_F(FileOrdersTest, OnlyANodeThatHasNotJoinedRestartsForFiles) {
    needs_restart_ = "the nodes are others";
    ipc::FilesOrder order = from_peer(FilesTask::kTake);
    EXPECT_FALSE(answer_to(order).memory.in_force);
    EXPECT_FALSE(core_.is_stopping());
    order.may_restart = true;
    EXPECT_EQ(answer_to(order).memory.in_force, kFive);
    EXPECT_THAT(steps_, ElementsAre("dry run", "try", "keep", "new key"));
    EXPECT_TRUE(supervisor_.is_restarting() && core_.is_stopping());
}

TEST_F(FileOrdersTest, AnOrderWaitsForADaemonThatStartsButNotForEver) {
    daemons_get_ready_ = false;
    supervisor_.daemon_ended(Program::kComm, {.signalled = true, .code = 9});
    orders_.carry_out(from_peer(FilesTask::kTake));
    run_for(14s);
    EXPECT_TRUE(answers_.empty());
    run_for(2s);
    ASSERT_EQ(answers_.size(), 1U);
    EXPECT_THAT(answers_[0].outcome.text, HasSubstr("a daemon is still starting"));
    orders_.carry_out(from_peer(FilesTask::kTake));
    run_for(5s);
    EXPECT_TRUE(supervisor_.hear(Program::kComm, ipc::Ready{}));
    run_for(1s);
    EXPECT_EQ(stored_.in_force, kFive);
}

TEST_F(FileOrdersTest, AnOrderWaitsForTheOneBeforeIt) {
    orders_.carry_out(from_peer(FilesTask::kTake));
    orders_.carry_out({.task = FilesTask::kGive, .number = kFive});
    EXPECT_TRUE(orders_.is_writing());
    run_for(1s);
    EXPECT_FALSE(orders_.is_writing());
    ASSERT_EQ(answers_.size(), 2U);
    EXPECT_EQ(config::parse_file_set(answers_[1].sealed).value().find("haresources")->text, "new");
    EXPECT_THAT(refusal_of({.task = FilesTask::kGive, .number = {4, node_id(1)}}),
                HasSubstr("the files were replaced by another 'hactl apply' in the meantime"));
}

TEST_F(FileOrdersTest, AnOfferHasTheNamedFilesAndTheKeyOfTheWitnessGoesWithHaCf) {
    on_disk_.put({.name = config::kWitnessKeyFile, .text = "key"});
    const ipc::FilesDone done =
        answer_to({.task = FilesTask::kOffer, .number = kFive, .names = {"ha.cf"}, .who = "root"});
    const FileSet offered = config::parse_file_set(done.sealed).value();
    EXPECT_EQ(offered.files.size(), 2U);
    EXPECT_NE(offered.find(config::kWitnessKeyFile), nullptr);
    EXPECT_FALSE(done.needs_all || offered.is_forced || done.memory.in_force);
}

TEST_F(FileOrdersTest, AnOfferThatFailsItsTrialDoesNotLeaveTheNode) {
    failing_step_ = "try";
    EXPECT_EQ(answer_to({.task = FilesTask::kOffer, .number = kFive}).sealed, "");
}

TEST_F(FileOrdersTest, AProposalOfRootReplacesATextOnce) {
    proposal_ = FileSet{.is_forced = true};
    proposal_->put({.name = "authkeys",
                    .text = "auth 2\n1 blake2b the-first-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n2 "
                            "blake2b the-second-key-4f9c27d1e8b3065a7d2c91e4b7f0c3\n"});
    running_.keys.keys = config::parse_authkeys(proposal_->files.front().text).keys.keys;
    const ipc::FilesOrder order{.task = FilesTask::kOffer, .number = kFive, .proposal = 1};
    const ipc::FilesDone done = answer_to(order);
    const FileSet offered = config::parse_file_set(done.sealed).value();
    EXPECT_TRUE(offered.is_forced);
    EXPECT_THAT(offered.find("authkeys")->text, HasSubstr("auth 2"));
    EXPECT_TRUE(done.needs_all);
    EXPECT_EQ(refusal_of(order), "the proposal is gone");
}

TEST_F(FileOrdersTest, NoFilesLeaveIfOneIsMissingOrAKeyOnDiskIsNoSecret) {
    const ipc::FilesOrder offer{.task = FilesTask::kOffer, .number = kFive};
    on_disk_.put({.name = "authkeys", .text = "auth 1\n1 crc\n"});
    EXPECT_THAT(refusal_of(offer), HasSubstr("does not send configuration files to other nodes"));
    EXPECT_THAT(refusal_of({.task = FilesTask::kShow}),
                HasSubstr("does not send configuration files to other nodes"));
    on_disk_ = {};
    EXPECT_EQ(refusal_of(offer), "ha.cf: there is no such file");
}

TEST_F(FileOrdersTest, AnExceptionWhileFilesAreReadIsARefusal) {
    for (const char* bug : {"bug in the order", "bug in the reload"}) {
        failing_step_ = bug;
        EXPECT_THAT(refusal_of(from_peer(FilesTask::kTake)), HasSubstr(bug));
    }
    failing_step_.clear();
    EXPECT_TRUE(answer_to(from_peer(FilesTask::kTake)).outcome.ok);
}

TEST_F(FileOrdersTest, AChangeTriesTheNewTextsAndStoresItsNumberWithTheRunningOnes) {
    ipc::FilesOrder order = from_peer(FilesTask::kTake);
    FileSet set = config::parse_file_set(order.sealed).value();
    set.change = {.id = 7, .author = "b"};
    order.sealed = to_text(set);
    EXPECT_EQ(answer_to(order).memory.in_force, kFive);
    EXPECT_EQ(tried_.files.at(0).text, "new");
    EXPECT_FALSE(is_in_place(tried_));
    EXPECT_EQ(kept_.files.at(0).text, "old");
    EXPECT_TRUE(is_in_place(kept_));
}

TEST_F(FileOrdersTest, HbMembershipCanProposeOnlyTheStepsOfTheRules) {
    using enum ChangePhase;
    keeper_.begin({.change = ChangeNotice{.id = 7, .author = "b"}}, [] {});
    run_for(1s);
    for (const ipc::NextPhase& step : {ipc::NextPhase{7, kPrepared, kDone},
                                       {7, kSwitched, kArrived},
                                       {8, kPrepared, kSwitched}}) {
        keeper_.take_step(step);
        run_for(1s);
        EXPECT_EQ(change_.phase, kPrepared);
    }
    keeper_.take_step({7, kPrepared, kSwitched});
    keeper_.take_step({7, kPrepared, kReverted});
    EXPECT_FALSE(supervisor_.is_restarting()) << "the phase is not on disk yet";
    run_for(1s);
    EXPECT_EQ(change_.phase, kSwitched);
    EXPECT_TRUE(supervisor_.is_restarting());
}

TEST_F(FileOrdersTest, AnUndecidedChangeNeitherGivesNorTakesFiles) {
    answer_to(from_peer(FilesTask::kTake));
    const ipc::FilesOrder give{.task = FilesTask::kGive, .number = kFive};
    change_.phase = ChangePhase::kSwitched;
    EXPECT_NE(refusal_of(give), "");
    EXPECT_NE(refusal_of(from_peer(FilesTask::kTake, {6, node_id(1)})), "");
    change_.notice.joining = "c";
    EXPECT_TRUE(answer_to(give).outcome.ok);
}

TEST_F(FileOrdersTest, ANumberWithoutFilesIsOnlyForANodeThatJoinsAndIsPassedOnWithFiles) {
    const ipc::FilesOrder bare{
        .task = FilesTask::kTake, .number = kFive, .sealed = to_text(FileSet{.in_force = kFive})};
    EXPECT_NE(refusal_of(bare), "");
    change_ = {.notice = {.id = 7, .joining = "a"}, .phase = ChangePhase::kSwitched};
    EXPECT_EQ(answer_to(bare).memory.in_force, kFive);
    const ipc::FilesDone given = answer_to({.task = FilesTask::kGive, .number = kFive});
    EXPECT_EQ(config::parse_file_set(given.sealed).value().files.size(), 3U);
}

TEST_F(FileOrdersTest, OnlyHbMembershipMayGiveOrders) {
    EXPECT_TRUE(supervisor_.hear(Program::kMembership, from_peer(FilesTask::kTake)));
    EXPECT_FALSE(supervisor_.hear(Program::kComm, from_peer(FilesTask::kTake)));
}

TEST_F(FileOrdersTest, AnOrderToLoadAppliesNoConfiguration) {
    proposal_ = FileSet{};
    EXPECT_NE(refusal_of({.task = FilesTask::kLoad, .number = {}, .proposal = 1}), "");
}

}  // namespace
}  // namespace hb::master
