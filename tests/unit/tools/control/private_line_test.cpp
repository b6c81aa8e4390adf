#include "tools/control/private_line.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <future>
#include <utility>

#include "common/runtime/system_clock.hpp"

namespace hb::control {
namespace {

using Line = Result<PrivateLine>;

MonoTime soon() {
    return runtime::now() + 20s;
}

std::pair<Line, Line> connect(const std::string& one, const std::string& other) {
    int ends[2];
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends), 0);
    auto listening = std::async(std::launch::async, [&] {
        return PrivateLine::begin(runtime::UniqueFd(ends[0]), one, LineEnd::kListens, soon());
    });
    Line caller = PrivateLine::begin(runtime::UniqueFd(ends[1]), other, LineEnd::kConnects, soon());
    return {listening.get(), std::move(caller)};
}

TEST(PrivateLine, CarriesMessagesBothWays) {
    const std::string secret = PrivateLine::new_secret();
    EXPECT_EQ(secret.size(), 32U);
    auto [a, b] = connect(secret, secret);
    ASSERT_TRUE(a) << a.error().text;
    ASSERT_TRUE(b) << b.error().text;
    const std::string large(100'000, 'x');
    for (const std::string& text : {std::string("files"), std::string(), large}) {
        ASSERT_TRUE(a->send(text, soon()));
        EXPECT_EQ(b->receive(soon()), text);
        ASSERT_TRUE(b->send(text, soon()));
        EXPECT_EQ(a->receive(soon()), text);
    }
}

TEST(PrivateLine, RefusesAnotherSecret) {
    const auto [a, b] = connect(PrivateLine::new_secret(), PrivateLine::new_secret());
    ASSERT_FALSE(a);
    ASSERT_FALSE(b);
    EXPECT_EQ(a.error().text, "the two hosts are not using the same secret");
}

TEST(PrivateLine, RefusesASecretThatMakesNoKey) {
    for (const std::string& secret : {std::string(), std::string(65, 'a')})
        EXPECT_FALSE(LineCipher::begin(secret, LineEnd::kConnects));
}

}  // namespace
}  // namespace hb::control
