// `hactl apply` on three nodes that are killed at any step: a thousand random histories of the real
// class, and for each of its rules one that goes wrong without it.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <memory>
#include <random>
#include <vector>

#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"

namespace hb::membership::test {
namespace {

constexpr std::size_t kNodes = 3;

struct Request {
    std::string content;   // what the files say that it gives to all
    std::string based_on;  // those in force there, when it was asked for
    std::size_t node = 0;
    int up_since = 0;  // that node
    int begun = 0;
    int answered = 0;  // 0: never, its node died
    bool ok = false;   // the files came in force, though a reload may have failed
    std::vector<std::size_t> only_on_disk;  // nodes whose reload has failed
    std::array<int, kNodes> up_then{};      // when it was answered: since when each node is up
};

// One node: its disk outlives it.
struct FilesNode {
    MembershipSettings settings;
    Peers peers;
    std::unique_ptr<FilesAgreement> agreement;  // null: the node is off
    int up_since = 0;
    std::optional<ipc::FilesOrder> order;  // hb-master is at it
    std::optional<ipc::FilesOrder> next;   // of the next hb-membership
    ipc::FilesMemory disk;
    std::string content;  // of the files in force
    std::string edited;   // by the admin: what it offers next
    std::string offered;  // as hb-master read it for `order`
};

class History {
  public:
    History(unsigned seed, const TestOnlyRulesDropped& dropped) : random_(seed) {
        for (std::size_t n = 0; n < kNodes; ++n) {
            nodes_[n].settings.self = node_id(n);
            nodes_[n].settings.node_names = {"a", "b", "c"};
            nodes_[n].settings.dropped = dropped;
            boot(n);
        }
    }

    // What went wrong; empty: nothing.
    std::string play() {
        for (step_ = 1; step_ < 520; ++step_)
            happens();
        for (std::size_t n = 0; n < kNodes; ++n)
            if (!nodes_[n].agreement) boot(n);
        for (int quiet = 0; quiet < 60; ++quiet, ++step_) {
            now_ += 1s;
            for (std::size_t a = 0; a < kNodes; ++a)
                for (std::size_t b = 0; b < kNodes; ++b)
                    hears(a, b, true);
            for (std::size_t n = 0; n < kNodes; ++n) {
                if (nodes_[n].order) finishes(n);
                steps(n);
            }
        }
        return judge();
    }
    [[nodiscard]] int kills() const { return kills_; }
    [[nodiscard]] std::string story() const { return story_; }
    [[nodiscard]] int applied() const { return applied_; }

  private:
    std::size_t below(std::size_t n) {
        return std::uniform_int_distribution(std::size_t{0}, n - 1)(random_);
    }

    template <typename... Args>
    void say(std::size_t n, fmt::format_string<Args...> text, Args&&... args) {
        story_ += fmt::format("{:3} {}: {}\n", step_, "abc"[n],
                              fmt::format(text, std::forward<Args>(args)...));
    }

    // No interface, or no script, of that name.
    static bool dislikes(std::size_t node, const std::string& content) {
        return (std::hash<std::string>()(content) + node) % 7 == 0;
    }

    // The reload fails after a good trial, as when maintenance has begun in between.
    static bool cannot_reload(std::size_t node, const std::string& content) {
        return (std::hash<std::string>()(content) + node) % 11 == 0;
    }

    // Whether a node that was up all the time, or else any node, has these files only on disk.
    [[nodiscard]] bool is_only_on_disk(const Request& request, bool up_all_the_time) const {
        return std::ranges::any_of(request.only_on_disk, [&](std::size_t n) {
            return !up_all_the_time || (nodes_[n].agreement && nodes_[n].up_since < request.begun &&
                                        nodes_[n].content == request.content);
        });
    }

    void happens() {
        now_ += 50ms;
        const std::size_t n = below(kNodes);
        FilesNode& node = nodes_[n];
        const std::size_t what = below(100);
        if (what < 70) return hears(n, below(kNodes), below(4) != 0);
        if (what < 87 && node.order) return finishes(n);
        if (what < 91 && node.agreement) return asks(n);
        if (what < 92 && node.agreement) return respawns(n);
        if (what < 94 && node.agreement) return dies(n);
        if (what < 98 && !node.agreement) return boot(n);
        steps(n);
    }

    // hb-master has a new one in each life, and after it has taken files.
    void renew_key(std::size_t n) { nodes_[n].disk.reader = fmt::format("<key {}>", ++keys_); }

    void boot(std::size_t n) {
        FilesNode& node = nodes_[n];
        if (!node.agreement) renew_key(n);
        node.settings.files = node.disk;
        node.settings.incarnation.respawn++;
        node.peers = Peers(kNodes);
        for (std::size_t p = 0; p < kNodes; ++p)
            node.peers[p].node = node_id(p);
        node.agreement = std::make_unique<FilesAgreement>(node.settings, node.peers);
        node.up_since = step_;
        say(n, "starts, with {} in force", node.disk.in_force.count);
    }

    // hb-membership alone dies: hb-master goes on with what that one had asked.
    void respawns(std::size_t n) {
        nodes_[n].next.reset();
        boot(n);
    }

    // At any moment of what hb-master was doing.
    void dies(std::size_t n) {
        FilesNode& node = nodes_[n];
        if (node.order && below(2) == 0) write(n);
        node.order.reset();
        node.next.reset();
        node.agreement.reset();
        say(n, "dies, with {} in force, {} seen", node.disk.in_force.count, node.disk.seen.count);
        ++kills_;
        for (FilesNode& other : nodes_)
            other.peers[n].hearing = ipc::Hearing::kSilent;
    }

    // A frame of `from` comes to `to`; a large topic may come later than the view.
    void hears(std::size_t to, std::size_t from, bool whole) {
        if (to == from || !nodes_[to].agreement || !nodes_[from].agreement) return;
        Peer& peer = nodes_[to].peers[from];
        // The topics of a node's earlier life are forgotten.
        if (!peer.heard()) peer.published.files.reset();
        peer.hearing = ipc::Hearing::kHeard;
        peer.head.complete = whole;
        peer.head.hears_us = true;
        peer.published.view.emplace();
        peer.published.view->value.files = nodes_[from].agreement->in_force();
        if (whole)
            peer.published.files = Versioned<FilesTopic>{{}, nodes_[from].agreement->topic()};
        steps(to);
    }

    void asks(std::size_t n) {
        for (const Request& r : requests_)
            if (r.node == n && r.answered == 0 && r.begun >= nodes_[n].up_since) return;
        nodes_[n].edited = fmt::format("files {}", requests_.size());
        requests_.push_back({.content = nodes_[n].edited,
                             .based_on = nodes_[n].content,
                             .node = n,
                             .up_since = nodes_[n].up_since,
                             .begun = step_});
        say(n, "is asked to apply {}", nodes_[n].edited);
        std::vector<FilesAction> out;
        nodes_[n].agreement->ask(
            {.kind = FilesRequest::Kind::kApply, .id = requests_.size(), .who = "root"}, out);
        carry_out(n, out);
        steps(n);
    }

    void steps(std::size_t n) {
        if (!nodes_[n].agreement) return;
        std::vector<FilesAction> out;
        bool judged = true;  // V1: this node has heard every peer that is up
        for (std::size_t other = 0; other < kNodes; ++other)
            if (other != n && nodes_[other].agreement && !nodes_[n].peers[other].heard())
                judged = false;
        nodes_[n].agreement->step(judged, true, now_, out);
        carry_out(n, out);
    }

    void carry_out(std::size_t n, const std::vector<FilesAction>& actions) {
        for (const FilesAction& action : actions) {
            if (const auto* order = std::get_if<ipc::FilesOrder>(&action)) {
                if (!nodes_[n].order)
                    begins(n, *order);
                else if (nodes_[n].order->life == order->life || nodes_[n].next)
                    wrong_ = "hb-master has two orders at once";
                else
                    nodes_[n].next = *order;
            }
            const auto* answer = std::get_if<FilesAnswer>(&action);
            if (answer == nullptr) continue;
            Request& request = requests_.at(answer->id - 1);
            request.answered = step_;
            if (answer->outcome.ok && is_only_on_disk(request, true))
                wrong_ = request.content + " is said to be in effect, and is not";
            request.ok = answer->outcome.ok || is_only_on_disk(request, false);
            for (std::size_t other = 0; other < kNodes; ++other)
                request.up_then[other] = nodes_[other].agreement ? nodes_[other].up_since : -1;
            applied_ += request.ok ? 1 : 0;
            say(n, "{} is {}: {}", request.content, request.ok ? "applied" : "refused",
                answer->outcome.text);
            for (std::size_t other = 0; request.ok && other < kNodes; ++other)
                if (nodes_[other].agreement && nodes_[other].up_since < request.begun &&
                    dislikes(other, request.content))
                    wrong_ = fmt::format("{} is in force, and node {} cannot run with it",
                                         request.content, other);
        }
    }

    void begins(std::size_t n, const ipc::FilesOrder& order) {
        nodes_[n].order = order;
        nodes_[n].offered = nodes_[n].edited;
        say(n, "begins task {} of files {} of {}", static_cast<int>(order.task), order.number.count,
            rank(order.number.by));
    }

    // What is on disk afterwards; empty: it is refused.
    std::string write(std::size_t n) {
        FilesNode& node = nodes_[n];
        const ipc::FilesOrder& order = *node.order;
        // N7: for a while, as during a change, hb-master gives no files.
        if (order.task == ipc::FilesTask::kGive)
            return step_ >= 520 && step_ < 530 ? "" : node.content;
        if (order.task == ipc::FilesTask::kTake && order.number == node.disk.in_force)
            return node.content;
        const bool is_offer = order.task == ipc::FilesTask::kOffer;
        if (!is_offer && !order.sealed.contains(node.disk.reader)) return {};
        std::string content =
            is_offer ? node.offered : order.sealed.substr(0, order.sealed.find(" for "));
        if (dislikes(n, content) || order.number <= node.disk.in_force) return {};
        node.disk.seen = std::max(node.disk.seen, order.number);
        if (order.task == ipc::FilesTask::kTake) {
            node.disk.in_force = order.number;
            node.content = content;
            renew_key(n);
        }
        return content;
    }

    void finishes(std::size_t n) {
        FilesNode& node = nodes_[n];
        const std::string content = write(n);
        const ipc::FilesOrder order = *std::exchange(node.order, std::nullopt);
        say(n, "ends task {}: {}", static_cast<int>(order.task),
            content.empty() ? "refused" : content);
        if (std::ranges::any_of(order.readers, &std::string::empty))
            wrong_ = "files are sealed as for an older node, and there is none";
        const bool reload_fails =
            order.task == ipc::FilesTask::kTake && !content.empty() && cannot_reload(n, content);
        if (reload_fails)
            std::ranges::find(requests_, content, &Request::content)->only_on_disk.push_back(n);
        const ipc::FilesDone done{
            .task = order.task,
            .number = order.number,
            .memory = node.disk,
            .sealed = content.empty()
                          ? ""
                          : fmt::format("{} for {}", content, fmt::join(order.readers, " ")),
            .outcome = {.ok = !content.empty() && !reload_fails},
            .life = order.life};
        if (node.next) begins(n, *std::exchange(node.next, std::nullopt));
        std::vector<FilesAction> out;
        node.agreement->done(done, now_, out);
        carry_out(n, out);
        steps(n);
    }

    // These files, those that they were made of, and so on.
    [[nodiscard]] std::vector<const Request*> way_to(std::string content) const {
        std::vector<const Request*> way;
        while (!content.empty()) {
            const auto made = std::ranges::find(requests_, content, &Request::content);
            way.push_back(&*made);
            content = made->based_on;
        }
        return way;
    }

    [[nodiscard]] std::string judge() const {
        if (!wrong_.empty()) return wrong_;
        FilesNumber newest;
        std::string content;
        for (const FilesNode& node : nodes_)
            if (node.disk.in_force > newest) {
                newest = node.disk.in_force;
                content = node.content;
            }
        for (std::size_t n = 0; n < kNodes; ++n)
            if (nodes_[n].content != content && !dislikes(n, content))
                return fmt::format("node {} has '{}', others '{}'", n, nodes_[n].content, content);
        const std::vector<const Request*> passed = way_to(content);
        for (const Request* request : passed)
            if (request->answered != 0 && !request->ok)
                return request->content + " was refused, and came in force";
        // What was accepted is in force, or was where the next files were made; but for a node that
        // was away then, and has not heard of it.
        for (const Request& accepted : requests_) {
            const auto known = way_to(accepted.content);
            for (const Request* next : passed)
                if (accepted.ok && std::ranges::find(passed, &accepted) == passed.end() &&
                    std::ranges::find(known, next) == known.end() &&
                    next->up_since < accepted.begun &&
                    next->up_since == accepted.up_then[next->node])
                    return fmt::format("{} was accepted, and {} was made without it",
                                       accepted.content, next->content);
        }
        return {};
    }

    std::mt19937 random_;
    std::array<FilesNode, kNodes> nodes_;
    std::vector<Request> requests_;
    MonoTime now_{1h};
    int step_ = 0;
    int keys_ = 0;
    int kills_ = 0;
    int applied_ = 0;
    std::string wrong_;
    std::string story_;  // what happened, for people
};

TEST(FilesAgreement, IsTheSameOnAllNodesAfterAThousandHistoriesOfKills) {
    int kills = 0, applied = 0;
    for (unsigned seed = 1; seed <= 1000; ++seed) {
        History history(seed, {});
        ASSERT_EQ(history.play(), "") << "seed " << seed << "\n" << history.story();
        kills += history.kills();
        applied += history.applied();
    }
    EXPECT_GT(kills, 1000);
    EXPECT_GT(applied, 500) << "most were refused: the histories say little";
}

struct Rule {
    const char* name;
    bool TestOnlyRulesDropped::* dropped;
};

class FilesRules : public testing::TestWithParam<Rule> {};

TEST_P(FilesRules, IsFoundWhenDropped) {
    TestOnlyRulesDropped dropped;
    dropped.*GetParam().dropped = true;
    for (unsigned seed = 1; seed <= 3000; ++seed)
        if (!History(seed, dropped).play().empty()) return;
    ADD_FAILURE() << "nothing goes wrong without it";
}

INSTANTIATE_TEST_SUITE_P(Each, FilesRules,
                         testing::Values(Rule{"f1", &TestOnlyRulesDropped::f1_seen},
                                         Rule{"f2", &TestOnlyRulesDropped::f2_one},
                                         Rule{"f2_life", &TestOnlyRulesDropped::f2_life},
                                         Rule{"f3", &TestOnlyRulesDropped::f3_all}),
                         [](const auto& rule) { return rule.param.name; });

}  // namespace
}  // namespace hb::membership::test
