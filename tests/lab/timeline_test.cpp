// `hactl timeline` with real journals: whom it believes, and what it makes of wrong clocks.
#include <fmt/format.h>

#include <ctime>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kJournald = "/lib/systemd/systemd-journald";
constexpr const char* kJournalRemote = "/lib/systemd/systemd-journal-remote";
constexpr const char* kMachine = "0123456789abcdef0123456789abcdef";
constexpr std::time_t kHour = 3600, kDay = 24 * kHour, kWrongClock = 1'000'000'000;

class Timeline : public ClusterTest {
  protected:
    void SetUp() override {
        prepare_cluster();
        if (!node(1).has_file(kJournalRemote))
            GTEST_SKIP() << "systemd-journal-remote is not installed (tools/install-deps test)";
        shell(
            fmt::format("echo {0} >/etc/machine-id; rm -rf /var/log/journal; "
                        "mkdir -p /run/log/journal/{0} /run/systemd/journal",
                        kMachine));
    }

    std::string shell(const std::string& command) {
        const CommandResult result = node(1).run({"bash", "-ec", command});
        EXPECT_EQ(result.exit_code, 0) << command << ": " << result.out << result.err;
        return result.out;
    }
    static std::string event(const std::string& writer, const std::string& text) {
        return fmt::format("SYSLOG_IDENTIFIER={}\nPRIORITY=4\nHB_EVENT=node-dead\nMESSAGE={}\n",
                           writer, text);
    }
    static std::string entry(int boot, std::time_t uptime, std::time_t at,
                             const std::string& text) {
        return fmt::format(
            "__REALTIME_TIMESTAMP={}000000\n__MONOTONIC_TIMESTAMP={}000000\n_BOOT_ID={:032}\n"
            "_TRANSPORT=journal\n_UID=0\n{}\n",
            at, uptime, boot, event("hb-master", text));
    }
    void put_journal(const std::string& name, const std::string& entries) {
        node(1).write_file("/run/entries", entries);
        shell(fmt::format("{} -o /run/log/journal/{}/{}.journal /run/entries", kJournalRemote,
                          kMachine, name));
    }

    const std::time_t now_ = std::time(nullptr);
};

TEST_F(Timeline, believes_only_the_users_of_the_daemons) {
    node(1).spawn({kJournald}, "journald");
    cluster().wait("journald listens",
                   [&] { return node(1).has_file("/run/systemd/journal/socket"); });
    const auto say = [&](const char* user, const char* group, const char* writer,
                         const char* text) {
        node(1).write_file("/run/event", event(writer, text));
        shell(fmt::format(
            "setpriv --reuid {} --regid {} --clear-groups logger --journald </run/event", user,
            group));
    };
    say("daemon", "daemon", "hb-membership", "forged by another user");
    say("daemon", "haclient", "hb-membership", "forged by a member of the group");
    say("hacluster", "daemon", "hb-health", "forged by a script");
    say("hacluster", "haclient", "hb-master", "forged in the name of root");
    say("hacluster", "haclient", "hb-membership", "said by a daemon");
    say("root", "root", "hb-master", "said by \x1b[2Jroot");
    std::string told;
    cluster().wait("the last entry is told", [&] {
        told = cluster().hactl(1, {"timeline"}).out;
        return told.contains("said by  [2Jroot");
    });
    EXPECT_THAT(told, HasSubstr("said by a daemon"));
    EXPECT_THAT(told, Not(HasSubstr("forged")));
    EXPECT_THAT(shell("journalctl"), HasSubstr("forged by a script"));
}

TEST_F(Timeline, a_wrong_clock_hides_nothing) {
    put_journal("system@old", entry(1, 5, now_ - 30 * kDay, "long ago") +
                                  entry(2, 5, now_ - 3 * kHour, "first") +
                                  entry(3, 5, kWrongClock, "without a battery"));
    put_journal("system", entry(4, 5, now_ - 2 * kHour, "second") +
                              entry(5, 5, now_ + 900 * kDay, "from the future") +
                              entry(6, 5, now_ - kHour, "third") +
                              entry(7, 5, kWrongClock + 1, "without a battery"));
    const std::string told = hactl(1, {"timeline"});
    for (const char* text : {"first", "second", "third"})
        EXPECT_THAT(told, HasSubstr(text));
    EXPECT_THAT(told, Not(HasSubstr("long ago")));
}

TEST_F(Timeline, says_when_the_journal_begins_too_late) {
    put_journal("system", entry(1, 5, kWrongClock, "before the clock was set") +
                              entry(1, 65, now_ - 2 * kHour, "after it"));
    EXPECT_THAT(hactl(1, {"timeline"}), HasSubstr("before that is not known"));
    EXPECT_EQ(hactl(1, {"timeline", "--since", "1h"}), "Nothing happened.\n");
    const CommandResult json = cluster().hactl(1, {"timeline", "--json"});
    EXPECT_TRUE(nlohmann::json::accept(json.out)) << json.out;
    EXPECT_EQ(json.err, "") << "a script may read both outputs as one";
}

TEST_F(Timeline, writes_its_page_through_links_and_into_devices) {
    put_journal("system", entry(1, 5, now_ - kHour, "a takeover"));
    shell("cd /run; ln -s /proc/self/fd/1 out; ln -s page link; mkfifo pipe");
    EXPECT_THAT(hactl(1, {"timeline", "--html", "/run/out"}), testing::EndsWith("</html>\n"));
    hactl(1, {"timeline", "--html", "/run/link"});
    EXPECT_THAT(node(1).read_file("/run/page"), HasSubstr("a takeover"));
    EXPECT_THAT(shell("/media/bin/hactl timeline --html /run/pipe >/dev/null & cat /run/pipe"),
                HasSubstr("a takeover"));
    shell("cd /run; test -L out; test -L link; test -p pipe");
}

}  // namespace
}  // namespace hb::lab
