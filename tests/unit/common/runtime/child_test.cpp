#include "common/runtime/child.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/wait.h>

namespace hb::runtime {
namespace {

class SmallChild : public testing::Test {
  protected:
    static ChildSpec script(const std::string& text) {
        return {.argv = {"/bin/sh", "-c", text}, .environment = {"PATH=/usr/bin:/bin"}};
    }
    void wait_for_ends(std::size_t count) {
        while (ends_.size() < count)
            loop_.wait();
    }

    EventLoop loop_;
    std::vector<ChildEnd> ends_;
    std::vector<std::string> messages_;
    Child child_{loop_,
                 {.on_end = [this](const ChildEnd& end) { ends_.push_back(end); },
                  .on_message = [this](std::string_view bytes) { messages_.emplace_back(bytes); }}};
};

TEST_F(SmallChild, ItsLastWordsComeBeforeItsEndAlsoWhereOrphansAreReaped) {
    child_.start(script("printf $$ >&3; dd count=1 <&3 >&3; echo no luck; exit 3"));
    while (messages_.empty())
        loop_.wait();
    child_.send("question");
    siginfo_t info{};
    ASSERT_EQ(::waitid(P_PID, static_cast<id_t>(std::stoi(messages_[0])), &info, WEXITED | WNOWAIT),
              0);
    ChildProcess::check(loop_, info.si_pid);
    ASSERT_EQ(ends_.size(), 1U);
    EXPECT_EQ(messages_.back(), "question");
    EXPECT_EQ(ends_[0].why(), "no luck");
    EXPECT_FALSE(child_.runs());
}

TEST_F(SmallChild, TheSecondEarlyEndIsALastingFailureUntilItIsStopped) {
    child_.start(script("echo first; exit 1"));
    wait_for_ends(1);
    EXPECT_EQ(child_.lasting_failure(), "");
    child_.start_at(loop_.now(), script("exit 2"));
    wait_for_ends(2);
    child_.start(script("exec sleep 600"));
    EXPECT_EQ(child_.lasting_failure(), "exited with return code 2");
    child_.stop();
    EXPECT_EQ(child_.lasting_failure(), "");
    child_.start(script("exit 0"));
    wait_for_ends(3);
    EXPECT_TRUE(ends_[2].ok());
}

TEST_F(SmallChild, AStartThatFailsEndsLater) {
    rlimit before{};
    ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
    const rlimit none{0, before.rlim_max};
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
    child_.start(script("exit 0"));
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
    EXPECT_TRUE(child_.runs() && ends_.empty());
    wait_for_ends(1);
    EXPECT_FALSE(ends_[0].status || ends_[0].why().empty());
}

}  // namespace
}  // namespace hb::runtime
