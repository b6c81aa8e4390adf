#include "daemons/hb-master/change/file_store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

namespace hb::master {
namespace {

using config::FileSet;
using config::SharedFile;

class MemoryDisk final : public Disk {
  public:
    std::map<std::string, std::string> texts;
    std::map<std::string, Mode> modes;     // that a write asked for
    std::map<std::string, Entry> entries;  // of what is no ordinary file
    std::map<std::string, std::string> links;
    std::map<std::string, std::string> groups;  // of the files that are closed
    std::set<std::string> unwritable;
    int writes_left = 100;

    [[nodiscard]] Entry look_at(const std::string& path) const override {
        if (entries.contains(path)) return entries.at(path);
        return {.kind = texts.contains(path) ? Kind::kPlain : Kind::kNone};
    }
    [[nodiscard]] Result<std::string> behind_links(const std::string& path) const override {
        return links.contains(path) ? links.at(path) : path;
    }
    [[nodiscard]] bool is_closed(const std::string& path) const override {
        return groups.contains(path);
    }
    [[nodiscard]] std::string reading_group(const std::string& path) const override {
        return groups.contains(path) ? groups.at(path) : "";
    }
    [[nodiscard]] Result<std::optional<std::string>> read(const std::string& path) const override {
        return texts.contains(path) ? std::optional(texts.at(path)) : std::nullopt;
    }
    [[nodiscard]] Result<void> replace(const std::string& path, std::string_view text) override {
        if (unwritable.contains(path) || writes_left-- <= 0) return failure(path + ": no space");
        texts[path] = text;
        return {};
    }
    [[nodiscard]] Result<void> rewrite(const std::string& path, std::string_view text,
                                       Mode mode) override {
        modes[path] = mode;
        return replace(path, text);
    }
    [[nodiscard]] Result<void> rewrite_keeping(const std::string& path, std::string_view text,
                                               std::string_view suffix, Mode mode) override {
        if (texts.contains(path) && texts[path] != text)
            if (auto kept = replace(path + std::string(suffix), texts[path]); !kept) return kept;
        return rewrite(path, text, mode);
    }
    [[nodiscard]] Result<void> remove(const std::string& path) override {
        if (unwritable.contains(path)) return failure(path + ": not permitted");
        texts.erase(path);
        return {};
    }
};

class FileStore : public testing::Test {
  protected:
    FileStore() {
        disk_.texts = {{"/etc/ha.cf", "old ha.cf"}, {"/etc/haresources", "old haresources"}};
    }
    void pending(SharedFile file) {
        file.count = 1;
        file.is_pending = true;
        set_.put(std::move(file));
    }
    [[nodiscard]] Result<void> store() { return store_files(disk_, "/state", "/etc", set_); }
    [[nodiscard]] std::string trial() {
        const Result<void> done = try_storing_files(disk_, "/state", "/etc", set_);
        return done ? "" : done.error().text;
    }
    [[nodiscard]] Disk::Mode mode_after_writing(const SharedFile& file) {
        pending(file);
        EXPECT_TRUE(store());
        return disk_.modes.at("/etc/" + file.name);
    }

    MemoryDisk disk_;
    FileSet set_{.in_force = {1, node_id(0)}};
};

TEST_F(FileStore, WritesOnlyPendingFilesAndKeepsTheirOldText) {
    pending({.name = "ha.cf", .text = "new ha.cf"});
    set_.put({.name = "haresources", .count = 1, .text = "left alone"});
    ASSERT_TRUE(store());
    EXPECT_EQ(disk_.texts["/etc/ha.cf"], "new ha.cf");
    EXPECT_EQ(disk_.texts["/etc/ha.cf.before-apply"], "old ha.cf");
    EXPECT_EQ(disk_.texts["/etc/haresources"], "old haresources");
    EXPECT_TRUE(is_in_place(read_stored_files(disk_, "/state").value()));
}

class FileStoreInChange : public FileStore {
  protected:
    FileStoreInChange() {
        EXPECT_TRUE(store());
        for (const std::string name : {"ha.cf", "haresources"}) {
            change_.before.put({.name = name, .text = "old " + name});
            change_.after.put({.name = name, .text = "new " + name});
        }
    }
    [[nodiscard]] Result<std::string> enter(ChangePhase phase) {
        change_.phase = phase;
        return follow_change_on_disk(disk_, "/state", "/etc", change_, "a");
    }
    void expect_texts(const std::string& age) {
        const FileSet stored = read_stored_files(disk_, "/state").value();
        ASSERT_EQ(stored.files.size(), 2U);
        for (const SharedFile& file : stored.files) {
            EXPECT_EQ(file.text, age + " " + file.name);
            EXPECT_EQ(disk_.texts["/etc/" + file.name], file.text);
        }
    }

    config::ClusterChange change_{.notice = {.id = 7, .author = "b"}};
};

TEST_F(FileStoreInChange, TheStoredTextsFollowThePhase) {
    EXPECT_EQ(enter(ChangePhase::kSwitched).value(), "");
    expect_texts("new");
    EXPECT_EQ(enter(ChangePhase::kReverted).value(), "");
    expect_texts("old");
}

TEST_F(FileStoreInChange, AFileThatCannotBeWrittenRollsBackUnlessTheNodeHasConfirmed) {
    disk_.unwritable = {"/etc/haresources"};
    EXPECT_NE(enter(ChangePhase::kSwitched).value(), "");
    EXPECT_EQ(read_change(disk_, "/state").value().phase, ChangePhase::kReverted);
    expect_texts("old");
    EXPECT_FALSE(enter(ChangePhase::kArrived));
}

TEST_F(FileStore, AfterAFailureAtAnyWriteNothingHasChangedOrTheNextStartFinishesIt) {
    pending({.name = "ha.cf", .text = "new ha.cf"});
    pending({.name = "haresources", .text = "new haresources"});
    const auto before = disk_.texts;
    ASSERT_TRUE(store());
    const auto after = disk_.texts;
    const int writes = 100 - disk_.writes_left;
    ASSERT_EQ(writes, 6);
    for (int good = 0; good < writes; good++) {
        disk_.texts = before;
        disk_.writes_left = good;
        ASSERT_FALSE(store());
        disk_.writes_left = 100;
        const FileSet stored = read_stored_files(disk_, "/state").value();
        if (!is_in_place(stored)) {
            EXPECT_TRUE(store_files(disk_, "/state", "/etc", stored));
        }
        EXPECT_EQ(disk_.texts, good == 0 ? before : after) << good << " writes succeeded";
    }
}

TEST_F(FileStore, OnlyRootCanReadKeysWhateverTheSenderSays) {
    EXPECT_EQ(mode_after_writing({.name = "authkeys", .text = "k"}), Disk::Mode::kClosed);
    EXPECT_EQ(mode_after_writing({.name = "witness.key", .text = "k"}), Disk::Mode::kClosed);
}

TEST_F(FileStore, AnOpenFileKeepsItsModeOrIsCreatedOpen) {
    EXPECT_EQ(mode_after_writing({.name = "ha.cf", .text = "a"}), Disk::Mode::kAny);
    disk_.texts.erase("/etc/ha.cf");
    EXPECT_EQ(mode_after_writing({.name = "ha.cf", .text = "a"}), Disk::Mode::kOpen);
}

TEST_F(FileStore, AGroupCanReadAClosedFileOnlyIfItCanOnBothNodes) {
    const SharedFile file{.name = "ha.cf", .text = "a", .is_closed = true, .group = "ops"};
    EXPECT_EQ(mode_after_writing(file), Disk::Mode::kClosed);
    disk_.groups["/etc/ha.cf"] = "staff";
    EXPECT_EQ(mode_after_writing(file), Disk::Mode::kClosed);
    disk_.groups["/etc/ha.cf"] = "ops";
    EXPECT_EQ(mode_after_writing(file), Disk::Mode::kOwnerAndGroup);
    disk_.groups["/etc/ha.cf"] = "";
    EXPECT_EQ(mode_after_writing({.name = "ha.cf", .text = "a", .is_closed = true}),
              Disk::Mode::kClosed);
}

TEST_F(FileStore, NoStepOfAKeyRotationLeavesACopyOfTheOldKey) {
    const std::string rotating = std::string(config::kRotationMark) + "2";
    disk_.texts["/etc/authkeys"] = "old key";
    for (const std::string& step : {rotating, std::string("new key")}) {
        disk_.texts["/etc/authkeys.before-apply"] = disk_.texts["/etc/authkeys.before-join"] =
            "old";
        pending({.name = "authkeys", .text = step});
        ASSERT_TRUE(store());
        EXPECT_EQ(disk_.texts["/etc/authkeys"], step);
        EXPECT_FALSE(disk_.texts.contains("/etc/authkeys.before-apply"));
        EXPECT_FALSE(disk_.texts.contains("/etc/authkeys.before-join"));
    }
}

TEST_F(FileStore, ARotationFailsIfACopyOfTheOldKeyCannotBeRemoved) {
    disk_.texts["/etc/authkeys"] = "old key";
    disk_.unwritable = {"/etc/authkeys.before-join"};
    pending({.name = "authkeys", .text = std::string(config::kRotationMark)});
    EXPECT_FALSE(store());
    EXPECT_EQ(disk_.texts["/etc/authkeys"], "old key");
}

TEST_F(FileStore, ATrialLeavesNothingBehind) {
    pending({.name = "ha.cf", .text = "new ha.cf"});
    const auto before = disk_.texts;
    EXPECT_EQ(trial(), "");
    EXPECT_EQ(disk_.texts, before);
}

TEST_F(FileStore, ATrialWritesInEachDirectoryThatTheApplyNeeds) {
    pending({.name = "ha.cf", .text = "new ha.cf"});
    disk_.links["/etc/ha.cf"] = "/git/ha.cf";
    for (const std::string path : {"/state/files.trial", "/etc/ha.cf.trial", "/git/ha.cf.trial"}) {
        disk_.unwritable = {path};
        EXPECT_EQ(trial(), path + ": no space");
    }
}

TEST_F(FileStore, ATrialFindsFilesThatCannotBeReplaced) {
    pending({.name = "ha.cf", .text = "new ha.cf"});
    disk_.entries = {{"/etc/ha.cf", {.kind = Disk::Kind::kPlain, .is_immutable = true}}};
    EXPECT_EQ(trial(), "/etc/ha.cf is immutable");
    disk_.entries = {{"/etc/ha.cf", {.kind = Disk::Kind::kPlain, .is_mount_point = true}}};
    EXPECT_THAT(trial(), testing::StartsWith("/etc/ha.cf is a mount point"));
    disk_.entries = {{"/etc/ha.cf.before-apply", {.kind = Disk::Kind::kDirectory}}};
    EXPECT_EQ(trial(), "/etc/ha.cf.before-apply is a directory");
    mark_in_place(set_);
    EXPECT_EQ(trial(), "");
}

TEST_F(FileStore, ReadsEachFileWithItsTimeAndItsReaders) {
    disk_.entries["/etc/ha.cf"] = {.kind = Disk::Kind::kPlain, .edited_ms = 7};
    disk_.groups["/etc/ha.cf"] = "ops";
    const std::vector<SharedFile> expected = {
        {.name = "ha.cf", .text = "old ha.cf", .is_closed = true, .group = "ops", .edited_ms = 7},
        {.name = "haresources", .text = "old haresources"}};
    EXPECT_EQ(read_config_files(disk_, "/etc").value().files, expected);
    disk_.entries["/etc/authkeys"] = {.kind = Disk::Kind::kOther};
    EXPECT_EQ(read_config_files(disk_, "/etc").error().text,
              "/etc/authkeys: must be a regular file");
}

TEST_F(FileStore, AnUpgradeThatBeganWithAFileInUtf16GoesOnWithTheConvertedOne) {
    FileSet running;
    running.put({.name = "ha.cf", .text = "wide ha.cf"});
    running.put({.name = "haresources", .text = "running haresources"});
    config::ClusterChange change = config::prepare_change({}, running, {});
    change.phase = ChangePhase::kSwitched;
    disk_.texts["/etc/ha.cf.before-utf8"] = "wide ha.cf";
    disk_.texts["/etc/haresources.before-utf8"] = "another text";
    const auto on_disk = disk_.texts;
    EXPECT_EQ(follow_change_on_disk(disk_, "/state", "/etc", change, "a").value(), "");
    for (const FileSet& set : {change.before, change.after}) {
        EXPECT_EQ(set.find("ha.cf")->text, "old ha.cf");
        EXPECT_EQ(set.find("haresources")->text, "running haresources");
    }
    EXPECT_EQ(disk_.texts, on_disk);
}

TEST_F(FileStore, NoStoredSetIsAnEmptyOneAndADamagedOneIsAnError) {
    EXPECT_EQ(read_stored_files(disk_, "/state").value(), FileSet{});
    disk_.texts["/state/files"] = "rubbish";
    EXPECT_THAT(read_stored_files(disk_, "/state").error().text,
                testing::StartsWith("/state/files: "));
}

}  // namespace
}  // namespace hb::master
