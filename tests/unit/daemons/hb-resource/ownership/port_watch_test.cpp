#include "daemons/hb-resource/ownership/port_watch.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

constexpr MonoTime kBorn{1000s};

TEST(PortWatch, APortIsOpenWhenSomebodyWasHeardOrAfterAMinute) {
    PortWatch ports(kBorn);
    EXPECT_TRUE(ports.is_silent("eth0", kBorn + 59s));
    EXPECT_FALSE(ports.is_silent("eth0", kBorn + 60s));
    ports.heard("eth0", kBorn + 1s);
    EXPECT_FALSE(ports.is_silent("eth0", kBorn + 1s));
    EXPECT_TRUE(ports.is_silent("eth1", kBorn + 1s));
}

TEST(PortWatch, ACarrierThatComesBackBeginsAnew) {
    PortWatch ports(kBorn);
    ports.heard("eth0", kBorn + 1s);
    ports.no_carrier({"eth0"}, kBorn + 10s);
    EXPECT_TRUE(ports.is_silent("eth0", kBorn + 90s)) << "for as long as it has none";
    EXPECT_FALSE(ports.is_news("eth0", kBorn + 90s)) << "that it has none was said";
    ports.no_carrier({}, kBorn + 100s);
    ports.heard("eth0", kBorn + 99s);
    EXPECT_TRUE(ports.is_silent("eth0", kBorn + 101s)) << "that was before";
    EXPECT_EQ(ports.next_deadline(kBorn + 104s), kBorn + 160s);
    ports.heard("eth0", kBorn + 101s);
    EXPECT_FALSE(ports.is_silent("eth0", kBorn + 101s));
}

TEST(PortWatch, IsNewsOnceAndNotAtOnce) {
    PortWatch ports(kBorn);
    EXPECT_EQ(ports.next_deadline(kBorn), kBorn + PortWatch::kWorthAWord);
    EXPECT_FALSE(ports.is_news("eth0", kBorn + 2s));
    EXPECT_FALSE(ports.is_news("eth0", kBorn + 3s)) << "the owner has been asked for a second";
    EXPECT_EQ(ports.next_deadline(kBorn + 3s), kBorn + 5s);
    EXPECT_TRUE(ports.is_news("eth0", kBorn + 5s));
    EXPECT_FALSE(ports.is_news("eth0", kBorn + 6s));
}

}  // namespace
}  // namespace hb::resource
