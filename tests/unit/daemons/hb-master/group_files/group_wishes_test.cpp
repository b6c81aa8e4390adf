// With `auto=on`, the files of several groups may change at once.
#include <gtest/gtest.h>

#include <set>

#include "daemons/hb-master/group_files/group_files.hpp"
#include "tests/unit/daemons/hb-master/agenda.hpp"

namespace hb::master {
namespace {

// Every group has an edit that passes its test.
class EditedHost final : public TreeHost {
  public:
    explicit EditedHost(Agenda& time) : time_(time) {}
    void run(TreeJob, Done done) override {
        time_.at(time_.now(), [done = std::move(done)] {
            done({.problem = {}, .digest = 11, .test_failure = "", .record = {{{1, 10}}}});
        });
    }
    void log(const Event&) override {}
    [[nodiscard]] std::uint64_t random() override { return 1; }

  private:
    Agenda& time_;
};

TEST(GroupFilesWishes, GroupsThatChangeTogetherAreAllOffered) {
    Agenda time;
    EditedHost host(time);
    config::Settings settings;
    settings.nodes = {"node0", "node1"};
    ipc::FilesUse use;
    for (const char* name : {"web", "mail"}) {
        settings.groups.push_back({.name = name, .resources = {}, .position = {}});
        settings.files.push_back({.group = name, .is_automatic = true});
        use.groups.push_back({.group = name, .is_running = true});
    }
    GroupFiles files(time, host, "key", [](ipc::Program, const ipc::MasterToDaemon&) {}, [] {});
    files.configure(settings);
    files.hear(use);
    time.go_on(TreeKeeper::kAtRestFor);
    std::set<GroupName> offered;
    for (std::uint64_t count = 1, followed = 0; count <= 2; ++count) {
        ASSERT_GT(files.report().wishes, followed);
        followed = files.report().wishes;
        files.offer(std::nullopt, {count, node_id(0)}, [&](const Result<config::GroupOffer>& made) {
            if (made) offered.insert(files.name_of(*made));
        });
        time.go_on(10ms);
    }
    EXPECT_EQ(offered.size(), 2U);
}

}  // namespace
}  // namespace hb::master
