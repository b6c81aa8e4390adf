// hb-drain: one side of the drain of one group (docs/reference/draining.md). hb-resource starts it
// for a planned move, and decides when it ends. All that it sets up belongs to its descriptors, so
// nothing stays behind, however it ends.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "common/runtime/channel.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/command_line.hpp"
#include "daemons/helpers/hb-drain/kept_addresses.hpp"
#include "daemons/helpers/hb-drain/nftables.hpp"
#include "daemons/helpers/hb-drain/open_connections.hpp"
#include "daemons/helpers/hb-drain/rules.hpp"
#include "daemons/helpers/hb-drain/trial.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "daemons/programs.hpp"

namespace hb::drain {
namespace {

constexpr Duration kBetweenTries = 25ms;
constexpr unsigned kMostTries = 20;
constexpr Duration kBetweenLooks = 250ms;
constexpr unsigned kMostSilentLooks = 6;
// The first look may miss a connection whose SYN has got a cookie.
constexpr unsigned kEmptyLooks = 2;
constexpr unsigned kMostUnprovedLooks = 3;
// Other groups may leave with this one. Later, the client of a sample may have been switched off.
constexpr Duration kWatchesRemovals = 10s;

class Drainer {
  public:
    Drainer(runtime::EventLoop& loop, Plan plan)
        : loop_(loop),
          plan_(std::move(plan)),
          channel_(loop, runtime::UniqueFd(runtime::kParentFd),
                   {.on_message = [](std::string_view, auto&&) noexcept {},
                    .on_closed = [this](runtime::CloseReason) noexcept { loop_.stop(); }}),
          probes_(loop, [this](runtime::Readiness) noexcept { take_probes(); }),
          timer_(loop, [this]() noexcept { is_ready_ ? look() : try_again(); }) {}

    // The kernel closes the last descriptor first, so the addresses go before the rules for ARP.
    [[nodiscard]] Result<void> open() {
        auto nftables = Nftables::open();
        if (!nftables) return std::unexpected(nftables.error());
        nftables_ = std::move(*nftables);
        if (plan_.side == DrainSide::kNewHost) return {};
        auto trial = Trial::open(plan_);
        if (!trial) return std::unexpected(trial.error());
        trial_ = std::move(*trial);
        auto kept = KeptAddresses::open();
        if (!kept) return std::unexpected(kept.error());
        kept_ = std::move(*kept);
        return {};
    }

    void begin() {
        if (!load(first_rules(plan_))) return;
        if (!trial_) {
            // Without these rules, the old host only waits longer than it has to.
            std::ignore = nftables_->run(rules_for_own_resets(plan_));
            return be_ready();
        }
        probes_.watch(trial_->fd(), runtime::Interest::kRead);
        try_again();
    }

    // The process stays, so that hb-resource can reset the clients while the addresses are here.
    void say_last(DrainWord word, const std::string& why = {}) {
        timer_.disarm();
        probes_.cancel();
        channel_.send(static_cast<char>(word) + why);
    }

  private:
    bool load(const std::string& rules) {
        if (rules.empty()) return true;
        const Result<std::string> done = nftables_->run(rules);
        if (!done) say_last(DrainWord::kFailed, "cannot load nftables rules: " + done.error().text);
        return done.has_value();
    }

    void be_ready() {
        is_ready_ = true;
        ready_since_ = loop_.now();
        channel_.send(std::string(1, static_cast<char>(DrainWord::kReady)));
        timer_.arm(loop_.now() + kBetweenLooks);
        if (trial_) count_connections();
    }

    std::optional<std::size_t> count_connections() {
        const auto open = connections_.count(plan_.addresses, loop_.now());
        if (open && std::exchange(told_open_, open) != open)
            channel_.send(static_cast<char>(DrainWord::kOpen) + std::to_string(*open));
        return open;
    }

    void try_again() {
        // The IP stack has had a moment for its answers.
        if (has_come_back_) return step_back();
        if (unanswered_++ == kMostTries)
            return say_last(DrainWord::kFailed,
                            fmt::format("gets no test packet back over {}; a switch or a firewall "
                                        "may filter source addresses",
                                        plan_.interface.name));
        trial_->send();
        timer_.arm(loop_.now() + kBetweenTries);
    }

    void take_probes() {
        if (!trial_->receive()) return;
        unanswered_ = 0;
        if (is_ready_) return;
        has_come_back_ = true;
        if (trial_->unproved().empty()) return step_back();
        timer_.arm(loop_.now() + kBetweenTries);
    }

    // The group may move at any moment now, so the addresses come only behind the rules for ARP.
    // New clients wait from the last step until the move, so nothing slow follows it.
    void step_back() {
        std::ignore = trial_->receive();
        trial_->drop_unproved();
        if (!load(rules_of_silence(plan_))) return;
        if (const Result<void> kept = kept_->keep(plan_.addresses); !kept)
            return say_last(DrainWord::kFailed, kept.error().text);
        if (load(rules_to_hand_on(plan_))) be_ready();
    }

    // The trial goes on, because a switch may learn from the move which port may use the address.
    void look() {
        timer_.arm(loop_.now() + kBetweenLooks);
        if (says_full(nftables_->run(question_whether_full(plan_)).value_or("")))
            return say_last(DrainWord::kFailed, "has no room to record more new connections");
        if (!trial_) return;
        empty_looks_ = count_connections() == 0 ? empty_looks_ + 1 : 0;
        if (empty_looks_ == kEmptyLooks) return say_last(DrainWord::kFinished);
        // Without the other probes, the fault is not that of this host's IP stack.
        if (trial_->unproved().empty())
            unproved_looks_ = 0;
        else if (unanswered_ == 0 && ++unproved_looks_ == kMostUnprovedLooks)
            return say_last(
                DrainWord::kFailed,
                fmt::format("cannot answer its clients after {} has left {}; check its "
                            "routes and its firewall",
                            trial_->unproved().begin()->to_string(), plan_.interface.name));
        if (loop_.now() < ready_since_ + kWatchesRemovals) trial_->follow_removals();
        if (unanswered_++ == kMostSilentLooks)
            return say_last(DrainWord::kFailed, fmt::format("no longer gets its test packets back "
                                                            "over {}",
                                                            plan_.interface.name));
        trial_->send();
    }

    runtime::EventLoop& loop_;
    Plan plan_;
    std::optional<Nftables> nftables_;
    std::optional<Trial> trial_;  // only the old host has this, and the addresses
    std::optional<KeptAddresses> kept_;
    runtime::Channel channel_;
    runtime::FdEvent probes_;
    runtime::Timer timer_;
    OpenConnections connections_;
    std::optional<std::size_t> told_open_;
    bool has_come_back_ = false;  // a whole round of probes
    bool is_ready_ = false;
    MonoTime ready_since_{};
    unsigned unproved_looks_ = 0;
    unsigned unanswered_ = 0;
    unsigned empty_looks_ = 0;
};

struct Arguments {
    std::string side;
    std::string interface;
    std::string peer;
    std::vector<std::string> addresses;
};

Result<Plan> make_plan(const Arguments& given, const std::vector<LocalInterface>& interfaces) {
    Plan plan{.side = given.side == "old" ? DrainSide::kOldHost : DrainSide::kNewHost,
              .table = fmt::format("ha_suite_drain_{}", ::getpid())};
    const auto peer = MacAddress::parse(given.peer);
    if (!peer) return failure("the peer has no MAC address: " + given.peer);
    plan.peer = *peer;
    for (const std::string& word : given.addresses) {
        const auto address = IpAddress::parse(word);
        if (!address) return failure("this is no IP address: " + word);
        plan.addresses.insert(*address);
    }
    const LocalInterface* const interface = find_interface(interfaces, given.interface);
    if (interface == nullptr || given.interface.contains('"'))
        return failure("nftables cannot use the interface " + given.interface);
    plan.interface = *interface;
    // The rules would disturb what LVS sends to a real server on this host.
    for (const LocalInterface& other : interfaces)
        for (const LocalAddress& own : other.addresses)
            if (&other != interface && !other.name.starts_with(kDrainInterface) &&
                plan.addresses.contains(own.address))
                return failure(
                    fmt::format("{} is also on {}", own.address.to_string(), other.name));
    return plan;
}

// An error completes a sentence that begins with the name of this host.
Result<Plan> prepare_plan(const Arguments& given) {
    const auto interfaces = read_local_interfaces();
    Result<Plan> plan =
        interfaces ? make_plan(given, *interfaces) : std::unexpected(interfaces.error());
    if (!plan) return failure("cannot take part: " + plan.error().text);
    if (plan->side == DrainSide::kNewHost) return plan;
    auto samples = survey_clients(*plan, *interfaces);
    if (!samples) return std::unexpected(samples.error());
    plan->samples = std::move(*samples);
    return plan;
}

Result<void> drain(const Arguments& given) {
    const Result<skeleton::Accounts> accounts = skeleton::find_accounts();
    if (!accounts) return std::unexpected(accounts.error());
    const Result<Plan> plan = prepare_plan(given);
    runtime::EventLoop loop;
    Drainer drainer(loop, plan.value_or(Plan{}));
    const Result<void> opened = plan ? drainer.open() : std::unexpected(plan.error());
    Result<void> dropped =
        runtime::drop_privileges(skeleton::privileges_of(skeleton::Role::kDrain, *accounts));
    if (!dropped) return dropped;
    if (opened)
        drainer.begin();
    else
        drainer.say_last(DrainWord::kFailed, opened.error().text);
    loop.run();
    return {};
}

}  // namespace
}  // namespace hb::drain

int hb::drain_main(int argc, char** argv) {
    drain::Arguments given;
    const runtime::CommandLine line = {
        .program = "hb-drain",
        .about = "hb-drain is an internal program of ha-suite, started by hb-resource.",
        .options = {{"side", "the host that this is", &given.side, true, {"old", "new"}},
                    {"interface", "the interface of the addresses", &given.interface, true},
                    {"peer", "the MAC address of the other host", &given.peer, true}},
        .rest = &given.addresses};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    const Result<void> done = drain::drain(given);
    if (!done) fmt::print("{}\n", done.error().text);
    return done ? 0 : 1;
}
