// `hactl apply`: the files of one node are in effect on all, or on none.
#include <fmt/format.h>

#include "common/runtime/sanitized.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kHaresources = "/etc/ha.d/haresources";
constexpr const char* kAuthkeys = "/etc/ha.d/authkeys";
constexpr const char* kSecond = "10.77.0.51";

// Whether the key of the laboratory is anywhere in the memory of a process.
constexpr const char* kSearchMemory = R"(import sys
with open(f'/proc/{sys.argv[1]}/mem', 'rb', 0) as memory:
    for line in open(f'/proc/{sys.argv[1]}/maps'):
        begin, end = (int(address, 16) for address in line.split()[0].split('-'))
        if line.split()[1].startswith('rw'):
            memory.seek(begin)
            if b'a-key-of-the-lab-4f9c27d1e8b3065a7d2c91e4b7f' in memory.read(end - begin):
                print('found')
                break
)";

class Apply : public ClusterTest {
  protected:
    // On that node alone, and in the files alone.
    void edit(unsigned n, const std::string& path, const std::string& more) {
        node(n).write_file(path, node(n).read_file(path) + more);
    }
    void expect_same_files() {
        for (const char* name : {"ha.cf", "haresources", "authkeys"})
            EXPECT_EQ(node(1).read_file(fmt::format("/etc/ha.d/{}", name)),
                      node(2).read_file(fmt::format("/etc/ha.d/{}", name)))
                << name;
        EXPECT_THAT(hactl(1, {"diff"}), HasSubstr("no differences were found"));
    }
    std::string shell(unsigned n, const std::string& commands) {
        const CommandResult result = node(n).run({"sh", "-ec", commands});
        EXPECT_EQ(result.exit_code, 0) << commands << ": " << result.err;
        return result.out;
    }
};

// The parameter says whether each apply also brings a new mask, for which the suite restarts.
class Activation : public Apply, public testing::WithParamInterface<bool> {
  protected:
    static ClusterConfig with_masks() {
        ClusterConfig config;
        config.groups.push_back({.resources = "masks = 10.77.0.60/24/eth0 10.77.0.61/24/eth0"});
        return config;
    }
    std::string apply(unsigned n, Argv words = {}, int exit_code = 0) {
        if (GetParam())
            shell(n, fmt::format("sed -i --follow-symlinks 's,0.60/..,0.60/{},' {}", mask_,
                                 kHaresources));
        words.insert(words.begin(), "apply");
        std::string said = hactl(n, words, exit_code);
        if (exit_code != 0 || words.back() == "--dry-run") return said;
        ++mask_;
        EXPECT_EQ(node(3 - n).has_file("/var/lib/ha-suite/change"), GetParam());
        return said;
    }
    unsigned mask_ = 25;
};

INSTANTIATE_TEST_SUITE_P(With, Activation, testing::Bool());

TEST_P(Activation, gives_the_files_of_one_node_to_all) {
    run_cluster(with_masks());
    const std::string before = node(2).read_file(kHaresources);
    edit(1, kHaresources, fmt::format("node2 second = {}/24\n", kSecond));
    EXPECT_THAT(hactl(1, {"diff"}, 7), HasSubstr("-node2 second"));
    EXPECT_THAT(apply(1, {"--dry-run"}), HasSubstr("all nodes"));
    EXPECT_EQ(node(2).read_file(kHaresources), before);
    const std::string said = apply(1);
    EXPECT_THAT(said, HasSubstr("second"));
    EXPECT_THAT(said,
                HasSubstr(GetParam() ? "in effect on all nodes" : "in effect on node1, node2"));
    cluster().wait_owner(2, kSecond);
    EXPECT_EQ(node(2).read_file("/etc/ha.d/haresources.before-apply"), before);
    expect_same_files();
    nothing_moved();
}

TEST_P(Activation, changes_nothing_when_one_node_cannot_run_with_the_files) {
    run_cluster(with_masks());
    node(1).write_file("/etc/ha.d/resource.d/Here", "#!/bin/sh\necho running\n", 0755);
    edit(1, kHaresources, fmt::format("node2 {}/24 Here\n", kSecond));
    const std::string before = node(2).read_file(kHaresources);
    const std::string said = apply(1, {}, 6);
    EXPECT_THAT(said, HasSubstr("node2: haresources:3:"));
    EXPECT_THAT(said, HasSubstr("Here"));
    EXPECT_THAT(said, HasSubstr("Nothing has changed on any node"));
    EXPECT_EQ(node(2).read_file(kHaresources), before);
    EXPECT_TRUE(stays([&] { return !node(1).holds(kSecond) && !node(2).holds(kSecond); }, 1s));
    nothing_moved();
}

TEST_F(Apply, reaches_a_node_that_was_away_before_it_starts_a_group) {
    ClusterConfig config;
    config.groups.push_back({.preferred = 2, .resources = std::string(kSecond) + "/24"});
    run_cluster(config);
    cluster().stop(2);
    cluster().wait_owner(1, kSecond);
    // The second group is gone from the files, and its address is another host's by now.
    node(1).write_file(kHaresources, fmt::format("node1 {}/24/eth0\n", kVip));
    EXPECT_THAT(hactl(1, {"apply"}), HasSubstr("node2 is unreachable, and will fetch these files"));
    cluster().wait("the address is gone", [&] { return !node(1).holds(kSecond); });
    const std::size_t mark = lab().addresses().mark();
    cluster().start(2);
    cluster().wait("node2 has the files", [&] {
        return node(2).read_file(kHaresources) == node(1).read_file(kHaresources);
    });
    cluster().wait_owner(1);
    cluster().wait_all_active();
    expect_same_files();
    EXPECT_TRUE(lab().addresses().events_of(kSecond, mark).empty())
        << lab().addresses().text(kSecond);
    EXPECT_THAT(says(2, "this node now uses configuration version ").text,
                HasSubstr(", which 'hactl apply' sent from node1"));
}

TEST_F(Apply, rotates_the_key_in_one_command) {
    run_cluster();
    const std::string before = node(1).read_file("/etc/ha.d/authkeys");
    node(1).write_file("/etc/ha.d/authkeys", "# Ask Ann before you change this.\n" + before, 0600);
    EXPECT_THAT(hactl(1, {"key", "rotate"}),
                HasSubstr("the old key has been removed from all nodes"));
    EXPECT_THAT(node(2).read_file("/etc/ha.d/authkeys"),
                testing::MatchesRegex("# Ask Ann before you change this.\nauth 2\n2 [^\n]*\n"));
    expect_same_files();
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    unsaid({"is dead", "bad frame"});
    nothing_moved();
    cluster().stop(2);
    EXPECT_THAT(hactl(1, {"key", "rotate"}, 3),
                HasSubstr("node2 is unreachable, so it would miss the new key and be locked out"));
}

TEST_F(Apply, leaves_the_old_key_in_no_file_and_in_no_daemon) {
    run_cluster();
    edit(1, kAuthkeys, "#2 md5 a-key-of-the-lab-4f9c27d1e8b3065a7d2c91e4b7f\n");
    shell(1, "chmod 600 /etc/ha.d/authkeys");
    hactl(1, {"apply"});
    shell(2, "cp -p /etc/ha.d/authkeys /etc/ha.d/authkeys.before-join");
    node(1).write_file("/run/search.py", kSearchMemory);
    const auto holds_key = [&](const char* daemon) {
        return shell(1, fmt::format("python3 /run/search.py $(pgrep -xo {})", daemon)) == "found\n";
    };
    if (!runtime::kSanitized) {  // the sanitizers' shadow is too large to be read
        EXPECT_TRUE(holds_key("hb-master"));
        EXPECT_FALSE(holds_key("hb-comm"));
        EXPECT_FALSE(holds_key("hb-membership"));
    }
    hactl(2, {"key", "rotate"});
    for (const unsigned n : {1U, 2U})
        EXPECT_EQ(shell(n,
                        "grep -rlas a-key-of-the-lab-4f9c27d1e8b3065a7d2c91e4b7f /etc/ha.d "
                        "/var/lib/ha-suite /run/ha-suite || :"),
                  "");
    expect_same_files();
}

TEST_P(Activation, moves_no_file_while_a_public_key_is_listed) {
    ClusterConfig config = with_masks();
    config.authkeys = "auth 1\n1 hmac-sha256 a-key-of-the-lab-4f9c27d1e8b3065a7d2c91e4b7f\n";
    prepare_cluster(config);
    node(1).write_file(kAuthkeys, config.authkeys + "2 crc\n", 0600);
    start_cluster();
    const std::string before = node(1).read_file(kHaresources);
    edit(2, kHaresources, fmt::format("node2 {}/24\n", kSecond));
    for (const Argv& command : {Argv{"apply"}, Argv{"diff"}, Argv{"key", "rotate"}})
        EXPECT_THAT(hactl(1, command, 3), HasSubstr("key 2 in authkeys uses the crc method"));
    // The other node has a good key alone, and gets the same answer from this one.
    EXPECT_THAT(apply(2, {"haresources"}, 6),
                HasSubstr("node1: key 2 in authkeys uses the crc method"));
    const std::string difference = hactl(2, {"diff"}, 7);
    EXPECT_THAT(difference,
                HasSubstr("node1 could not be compared: key 2 in authkeys uses the crc method"));
    EXPECT_THAT(difference, Not(HasSubstr("haresources")));
    EXPECT_EQ(node(1).read_file(kHaresources), before);

    node(1).write_file(kAuthkeys, config.authkeys, 0600);
    hactl(1, {"reload"});
    apply(2);
    expect_same_files();
}

TEST_P(Activation, writes_nothing_on_a_node_that_accepts_no_files) {
    prepare_cluster(with_masks());
    edit(2, "/etc/ha.d/ha.cf", "accept_files off\n");
    start_cluster();
    const std::string keys = node(1).read_file(kAuthkeys);
    edit(1, kHaresources, fmt::format("node2 {}/24\n", kSecond));
    EXPECT_THAT(apply(1, {"--force"}, 6), HasSubstr("'accept_files off'"));
    for (const unsigned n : {1U, 2U})
        EXPECT_THAT(hactl(n, {"key", "rotate"}, 3), HasSubstr("'accept_files off'"));
    for (const unsigned n : {1U, 2U})
        EXPECT_EQ(node(n).read_file(kAuthkeys), keys);
    EXPECT_THAT(node(2).read_file(kHaresources), Not(HasSubstr(kSecond)));
}

TEST_P(Activation, makes_no_copy_more_readable_and_keeps_links_and_groups) {
    run_cluster(with_masks());
    for (const unsigned n : {1U, 2U})
        shell(
            n,
            "cd /etc/ha.d; mkdir /etc/kept; mv haresources /etc/kept; ln -s /etc/kept/haresources; "
            "chgrp adm haresources; chmod 640 haresources");
    shell(1, "cd /etc/ha.d; echo '# a password' | tee -a haresources >> ha.cf; chmod 600 ha.cf");
    apply(1);
    EXPECT_EQ(shell(2, "cd /etc/ha.d; test -L haresources; stat -Lc '%a %G' ha.cf haresources"),
              "600 root\n640 adm\n");
    shell(2, "chgrp users /etc/kept/haresources");
    shell(1, "cd /etc/ha.d; echo '# another one' | tee -a haresources >> ha.cf; chmod 644 ha.cf");
    apply(1);
    EXPECT_EQ(shell(2, "cd /etc/ha.d; stat -Lc %a ha.cf ha.cf.before-apply haresources"),
              "600\n600\n600\n");
}

TEST_P(Activation, loses_no_edit_of_another_node_unless_it_is_forced) {
    run_cluster(with_masks());
    edit(2, kHaresources, "# of node2\n");
    edit(1, kHaresources, "# of node1\n");
    EXPECT_THAT(apply(1, {}, 6),
                HasSubstr("node2: haresources has a local edit that would be lost"));
    EXPECT_THAT(node(2).read_file(kHaresources), HasSubstr("of node2"));
    apply(1, {"--force", "haresources"});
    expect_same_files();
}

TEST_P(Activation, puts_into_effect_only_the_files_that_it_was_asked_for) {
    run_cluster(with_masks());
    for (const unsigned n : {1U, 2U})
        edit(n, "/etc/ha.d/ha.cf", "an unfinished edit\n");
    edit(1, kHaresources, fmt::format("node2 {}/24\n", kSecond));
    apply(1, {"haresources"});
    cluster().wait_owner(2, kSecond);
    hactl(2, {"key", "rotate"});
}

TEST_F(Apply, changes_no_key_when_one_node_cannot_write) {
    run_cluster();
    const std::string keys = node(1).read_file(kAuthkeys);
    shell(2, "mount --bind /etc/ha.d /etc/ha.d; mount -o remount,bind,ro /etc/ha.d");
    for (int run = 0; run < 2; ++run)
        EXPECT_THAT(hactl(1, {"key", "rotate"}, 3), HasSubstr("Read-only file system"));
    EXPECT_EQ(node(1).read_file(kAuthkeys), keys);
    shell(2, "mount -o remount,bind,rw /etc/ha.d");
    hactl(1, {"key", "rotate"});
    expect_same_files();
    unsaid({"is dead", "bad frame"});
}

TEST_F(Apply, shuts_no_node_out_that_is_lost_just_before_a_rotation) {
    run_cluster();
    node(2).power_off();
    const std::string keys = node(1).read_file(kAuthkeys);
    const int exit_code = cluster().hactl(1, {"key", "rotate"}).exit_code;
    EXPECT_EQ(exit_code, node(1).read_file(kAuthkeys) == keys ? 3 : 4);
    cluster().boot(2);
    cluster().wait_settled();
    cluster().wait("node2 has the same keys",
                   [&] { return node(1).read_file(kAuthkeys) == node(2).read_file(kAuthkeys); });
    hactl(2, {"key", "rotate"});
    expect_same_files();
    unsaid({"bad frame"});
}

}  // namespace
}  // namespace hb::lab
