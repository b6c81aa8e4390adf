// hb-message: a `notify` program that sends messages to people.
#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "common/base/message_ways.hpp"
#include "common/config/redaction.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/command_line.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/private_words.hpp"
#include "daemons/hb-message/delivery.hpp"
#include "daemons/hb-message/message_core.hpp"
#include "daemons/programs.hpp"
#include "daemons/skeleton/line_input.hpp"

namespace hb::message {
namespace {

constexpr Duration kDeliverWithin = 15s;
constexpr Duration kAgain = 10s;
constexpr unsigned kMostTries = 6;
constexpr std::size_t kMostWaiting = 20;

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
          timer_(loop_, [this]() noexcept { go_on(); }) {}
    void run() { loop_.run(); }

  private:
    void were_read(bool has_ended) {
        has_ended_ = has_ended;
        if (has_ended_)
            if (auto message = core_.last(loop_.now())) keep(std::move(*message));
        go_on();
    }
    void keep(Message message) {
        if (waiting_.size() == kMostWaiting) waiting_.pop_front();
        waiting_.push_back(std::move(message));
    }
    void go_on() {
        if (auto message = core_.due(loop_.now())) keep(std::move(*message));
        if (!child_ && !waiting_.empty() && loop_.now() >= not_before_) deliver();
        if (!child_ && waiting_.empty() && has_ended_) return loop_.stop();
        timer_.arm(
            std::min(core_.next_deadline(), child_ || waiting_.empty() ? kForever : not_before_));
    }
    void deliver() {
        const auto how = delivery(words_, waiting_.front(), loop_.wall_time().seconds);
        auto child = runtime::ChildProcess::start(
            loop_,
            {.argv = how->argv,
             .environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8"},
             .input = how->input,
             .timeout = kDeliverWithin,
             .grace = Duration::zero(),
             .is_ordinary = true,
             .has_sigpipe = true,
             .private_text = how->private_text},
            {.before_exec = {},
             .on_line = [this](std::string_view line) noexcept { said_ = redacted_(line); },
             .on_exit = [this](const runtime::ExitStatus& end) noexcept { ended(end); }});
        if (child)
            child_ = std::move(*child);
        else
            failed(child.error().text);
    }
    void ended(const runtime::ExitStatus& end) {
        child_.reset();
        if (end.ok()) {
            waiting_.pop_front();
            tries_ = 0;
        } else {
            failed(said_.empty() ? end.to_string() : said_);
        }
        said_.clear();
        go_on();
    }
    // What is printed is in the journal, by hb-notify.
    void failed(const std::string& why) {
        fmt::print(stderr, "{}: not delivered: {} ({})\n", words_[0], waiting_.front().subject,
                   why);
        not_before_ = loop_.now() + kAgain;
        if (++tries_ < kMostTries && !has_ended_) return;
        waiting_.pop_front();
        tries_ = 0;
    }

    std::vector<std::string> words_;
    config::Redaction redacted_;
    MessageCore core_;
    std::string said_;  // the last line of the child
    std::deque<Message> waiting_;
    unsigned tries_ = 0;
    bool has_ended_ = false;
    MonoTime not_before_{};
    runtime::EventLoop loop_;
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
        "Sends messages about the cluster. For a 'notify' line of ha.cf; the words are: {}",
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
    message::Sender(std::move(words)).run();
    return 0;
}
