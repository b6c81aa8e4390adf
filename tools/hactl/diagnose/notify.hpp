// hactl notify test: sends one message through each `notify` line of hb-message on this node. It
// starts hb-notify as hb-master does, so program, user, words and environment are the same.
#pragma once

#include <string>
#include <vector>

#include "daemons/control/client.hpp"

namespace hb::hactl {

struct NotifyOptions {
    std::string config_dir;
    std::string libexec_dir;  // where hb-notify is
    std::string run_dir;
    bool json = false;
};

struct TestMessage {
    std::string line;  // its receiver, and its place in ha.cf
    bool has_arrived = false;
    std::string output;
};
[[nodiscard]] control::Outcome<std::vector<TestMessage>> send_test_messages(
    const NotifyOptions& options);

[[nodiscard]] control::ExitCode run_notify_test(const NotifyOptions& options);

}  // namespace hb::hactl
