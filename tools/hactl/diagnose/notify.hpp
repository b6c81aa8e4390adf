// hactl notify test: sends one message through each `notify` line of hb-message on this node. It
// starts hb-notify as hb-master does, so program, user, words and environment are the same.
#pragma once

#include <string>
#include <vector>

#include "tools/hactl/frame/options.hpp"

namespace hb::hactl {

struct TestMessage {
    std::string line;  // its receiver, and its place in ha.cf
    bool has_arrived = false;
    std::string output;
};
[[nodiscard]] std::vector<TestMessage> send_test_messages(const Options& options);

}  // namespace hb::hactl
