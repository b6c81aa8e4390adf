// hb-message: a `notify` program that sends messages to people.
#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/fingerprint.hpp"
#include "common/config/redaction.hpp"
#include "common/model/message_ways.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/private_words.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/lib/skeleton/line_command.hpp"
#include "daemons/lib/skeleton/line_input.hpp"
#include "daemons/lib/skeleton/supervisor_link.hpp"
#include "daemons/programs.hpp"
#include "daemons/reporters/hb-message/command_pipe.hpp"
#include "daemons/reporters/hb-message/delivery.hpp"
#include "daemons/reporters/hb-message/message_core.hpp"
#include "daemons/reporters/hb-message/outbox.hpp"

namespace hb::message {
namespace {

constexpr Duration kDeliverWithin = 15s;
constexpr std::size_t kMostOutputLines = 20;

// Each `notify` line has a file of its own. Empty: this process was started by hand.
std::string memory_path(const std::vector<std::string>& words) {
    const char* const directory = ::getenv(skeleton::kRoleMemoryVariable);
    if (directory == nullptr) return {};
    return fmt::format("{}/alerts-{:016x}", directory, fingerprint64(runtime::packed_words(words)));
}

class Sender {
  public:
    explicit Sender(std::vector<std::string> words)
        : words_(std::move(words)),
          redacted_({words_.begin() + 1, words_.end()}, {}),
          core_(words_.front() == "nagios" ? Reader::kMonitor : Reader::kPerson),
          input_(
              loop_,
              {.on_line = [this](std::string_view line) noexcept { core_.take(line, loop_.now()); },
               .on_read = [this](bool has_ended) noexcept { were_read(has_ended); }}),
          timer_(loop_, [this]() noexcept { go_on(); }) {
        if (!memory_path_.empty())
            kept_ = runtime::read_state_file(memory_path_).value_or("").value_or("");
        core_.recall(kept_);
    }
    // False: not every message has arrived.
    [[nodiscard]] bool run() {
        loop_.run();
        return !outbox_.has_lost_any();
    }

  private:
    void were_read(bool has_ended) {
        has_ended_ = has_ended;
        if (has_ended_) {
            if (auto message = core_.last(loop_.now())) outbox_.put(std::move(*message));
            outbox_.close();
        }
        go_on();
    }
    void go_on() {
        if (auto message = core_.due(loop_.now())) outbox_.put(std::move(*message));
        // A connection that has hung while the node was cut off may still get through.
        if (child_ && core_.correction_of(sending_)) {
            child_.reset();
            output_.clear();
            outbox_.withdraw();
        }
        while (outbox_.next_try() <= loop_.now()) {
            const Message& waiting = outbox_.take();
            deliver(core_.correction_of(waiting).value_or(waiting));
        }
        keep_memory();
        if (outbox_.empty() && has_ended_) return loop_.stop();
        timer_.arm(std::min(core_.next_deadline(), outbox_.next_try()));
    }
    // The directory is in memory, so no disk can hold up an alert. A failure costs an all-clear.
    void keep_memory() {
        std::string memory = core_.memory(loop_.now());
        if (!memory_path_.empty() && memory != kept_ &&
            runtime::replace_state_file(memory_path_, memory))
            kept_ = std::move(memory);
    }
    void deliver(const Message& message) {
        sending_ = message;
        how_ = delivery(words_, message, loop_.wall_time().seconds).value_or(Delivery{});
        if (how_.argv.empty()) {
            const Result<void> written = write_to_pipe(how_.pipe, how_.input);
            return tried(written ? "" : written.error().text);
        }
        auto child = runtime::ChildProcess::start(
            loop_,
            {.argv = how_.argv,
             .environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8"},
             .input = how_.input,
             .timeout = kDeliverWithin,
             .grace = Duration::zero(),
             .most_lines = kMostOutputLines,
             .is_ordinary = true,
             .has_sigpipe = true,
             .private_text = how_.private_text},
            {.before_exec = {},
             .on_line = [this](std::string_view line) noexcept { output_.emplace_back(line); },
             .on_exit = [this](const runtime::ExitStatus& end) noexcept { ended(end); }});
        if (child)
            child_ = std::move(*child);
        else
            tried(child.error().text);
    }
    void ended(const runtime::ExitStatus& end) {
        child_.reset();
        const std::string why =
            why_not_delivered(how_, std::exchange(output_, {}), end.ok() ? "" : end.to_string());
        tried(end.ok() ? why : redacted_(why));
        go_on();
    }
    // hb-notify puts the printed line into the journal, and the report into the status.
    void tried(const std::string& why_not) {
        outbox_.tried(why_not.empty(), loop_.now());
        core_.see_delivery(why_not.empty(), loop_.now());
        if (why_not.empty()) return supervisor_.report(std::nullopt);
        fmt::print(stderr, "the {} message '{}' was not delivered: {}\n", words_[0],
                   sending_.subject, why_not);
        supervisor_.report(
            HostTrouble{.kind = HostTrouble::Kind::kNotDelivered, .detail = why_not});
    }

    std::vector<std::string> words_;
    std::string memory_path_ = memory_path(words_);
    std::string kept_;
    config::Redaction redacted_;
    MessageCore core_;
    Outbox outbox_;
    Message sending_;  // these three are of the try that is under way
    Delivery how_;
    std::vector<std::string> output_;
    bool has_ended_ = false;
    runtime::EventLoop loop_;
    skeleton::SupervisorLink supervisor_{loop_};
    skeleton::LineInput input_;
    runtime::Timer timer_;
    std::unique_ptr<runtime::ChildProcess> child_;
};

}  // namespace
}  // namespace hb::message

int hb::message_main(int argc, char** argv) {
    std::vector<std::string> words;
    bool are_private = false;
    const std::string about = fmt::format(
        "Sends messages about the cluster. Use it in a 'notify' line of ha.cf, with the arguments: "
        "{}",
        kMessageWays);
    const runtime::CommandLine line = {.program = "hb-message",
                                       .about = about,
                                       .options = {{runtime::kWordsOption, "", &are_private}},
                                       .rest = &words};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    if (are_private) words = runtime::read_private_words().value_or(words);
    runtime::erase_arguments(argc, argv);
    if (!message::delivery(words, {}, 0)) {
        fmt::print(stderr, "hb-message: {}\n", line.about);
        return 2;
    }
    ::signal(SIGPIPE, SIG_IGN);
    return message::Sender(std::move(words)).run() ? 0 : 1;
}
