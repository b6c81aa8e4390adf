#include "tools/hactl/diagnose/notify.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <utility>

#include "common/config/host/load.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/privileges.hpp"
#include "daemons/lib/shared/clients.hpp"
#include "daemons/lib/shared/program_files.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/report_json.hpp"

namespace hb::hactl {

namespace {

// hb-notify ends by itself in time, and has hidden the secrets in what it prints.
TestMessage send_test_message(runtime::ChildSpec start, const std::string& line) {
    start.argv.emplace_back("--test");
    start.capture_output = true;
    runtime::EventLoop loop;
    std::string output;
    std::optional<bool> has_arrived;
    const auto child = runtime::ChildProcess::start(
        loop, start,
        {.on_line = [&](std::string_view text) noexcept { output += fmt::format("  {}\n", text); },
         .on_exit = [&](const runtime::ExitStatus& end) noexcept { has_arrived = end.ok(); }});
    if (!child) output = fmt::format("  {}\n", child.error().text);
    while (child && !has_arrived)
        loop.wait();
    return {line, has_arrived == true, output};
}

}  // namespace

std::vector<TestMessage> send_test_messages(const Options& options) {
    config::Loaded loaded = config::load_directory(options.config_dir);
    config::wipe(loaded);
    if (!loaded.ok()) fail(ExitCode::kBadConfig, "the configuration has errors: run 'hactl check'");
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    if (!accounts) fail(ExitCode::kBadConfig, accounts.error().text);
    if (master::find_program(options.libexec_dir, "hb-notify").empty())
        fail(ExitCode::kNotRunning,
             "the program hb-notify was not found in " + options.libexec_dir);
    for (const config::NotifyLine& line : loaded.settings.notify)
        if (!line.user.empty() && !runtime::login_of(line.user))
            fail(ExitCode::kBadConfig, fmt::format("{}: the user '{}' does not exist on this host",
                                                   config::to_string(line.position), line.user));
    const master::Options suite{.config_dir = options.config_dir,
                                .run_dir = options.run_dir,
                                .libexec_dir = options.libexec_dir};
    log::Logger log({.daemon = "hactl", .host = loaded.own_node});
    std::vector<TestMessage> messages;
    for (master::RespawnClient& client : master::clients_of(suite, loaded, *accounts, log)) {
        if (!client.message_line) continue;
        client.start.environment = master::client_environment(suite, loaded);
        const config::Position& at = loaded.settings.notify.at(*client.message_line).position;
        messages.push_back(send_test_message(
            std::move(client.start),
            fmt::format("'{}' (line {} of {})", client.works_for, at.line, at.file)));
    }
    return messages;
}

ExitCode run_notify_test(const Options& options) {
    const auto messages = send_test_messages(options);
    if (messages.empty())
        fail(ExitCode::kRefused,
             "there is nothing to test, because no 'notify' line in ha.cf runs hb-message");
    if (options.json)
        fmt::print("{}", notify_test_json(messages));
    else
        for (const TestMessage& message : messages)
            fmt::print("the test message for {} was {}\n{}", message.line,
                       message.has_arrived ? "delivered" : "NOT delivered", message.output);
    return std::ranges::all_of(messages, &TestMessage::has_arrived) ? ExitCode::kDone
                                                                    : ExitCode::kTrouble;
}

}  // namespace hb::hactl
