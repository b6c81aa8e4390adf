// The files of a group on two and three nodes, in random histories with every kind of fault
// (docs/internals/protocol.md, section 18). GroupFiles and FilesAgreement are the real ones. The
// disk, the network, hb-resource and the passing of orders are models.
//
// HB_FILES_SEEDS=N plays more histories, and HB_FILES_SEED=N tells the story of one.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <set>

#include "common/config/files_lines.hpp"
#include "daemons/hb-master/group_files/group_files.hpp"
#include "daemons/hb-master/group_files/tree_history.hpp"
#include "daemons/hb-master/group_files/tree_merge.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"
#include "tests/ha-lab/lab/prng.hpp"
#include "tests/unit/daemons/hb-master/agenda.hpp"
#include "tests/unit/daemons/hb-master/group_files/files_sim_node.hpp"
#include "tests/unit/daemons/hb-master/group_files/tree_values.hpp"

namespace hb::master {
namespace {

using files_sim::Journal;
using files_sim::kWeb;
using files_sim::SimNode;
using Act = Agenda::Act;
using Work = TreeJob::Kind;

constexpr const char* kBrokenText = "broken";

enum class Without : std::uint8_t { kNothing, kS3, kS4, kS5, kS6, kS8 };

class FilesHistory {
  public:
    FilesHistory(std::uint64_t seed, Without without, bool is_told = false)
        : prng_(seed), without_(without), is_told_(is_told), nodes_(2 + (seed % 2)) {
        for (std::size_t n = 0; n < nodes_.size(); ++n)
            config_.nodes.push_back(fmt::format("node{}", n));
        config_.groups.push_back({.name = kWeb, .resources = {}, .position = {}});
        config_.files.push_back({.group = kWeb,
                                 .paths = {"/etc/web"},
                                 .test = "test",
                                 .reload = "reload",
                                 .is_automatic = prng_.chance(400)});
        for (std::size_t n = 0; n < nodes_.size(); ++n) {
            set_files(n, first_files());
            nodes_[n].saved_files = nodes_[n].files;
            boot(n);
        }
    }

    // Returns what went wrong, beginning with the name of the rule.
    std::string play() {
        pass(3s);
        is_stormy_ = prng_.chance(700);
        largest_parcel_ = prng_.chance(200) ? 600 : limits::kParcelBytes;
        for (auto left = 2 + prng_.below(14); left > 0 && wrong_.empty(); --left) {
            happen(prng_.index(nodes_.size()));
            pass(prng_.chance(500) ? prng_.between(1ms, 400ms) : prng_.between(1s, 8s));
        }
        repair();
        pass(5min);
        if (!wrong_.empty()) return wrong_;  // time has stood still since then
        check_rest();
        check_applies();
        check_conflict();
        return wrong_;
    }
    [[nodiscard]] int switches() const { return switches_; }
    [[nodiscard]] int undone() const { return undone_; }

  private:
    // Messages in one lane keep their order. The first three lanes come from the nodes.
    enum Lane : std::uint8_t { kToMaster = 3, kToMembership, kToResource, kFromResource };

    class Host final : public TreeHost {
      public:
        Host(FilesHistory& history, std::size_t n) : history_(history), n_(n) {}
        void run(TreeJob job, Done done) override {
            history_.begin_job(n_, std::move(job), std::move(done));
        }
        void log(const Event& event) override { history_.tell(n_, event.text); }
        [[nodiscard]] std::uint64_t random() override { return history_.prng_.next(); }

      private:
        FilesHistory& history_;
        std::size_t n_;
    };

    void tell(std::size_t n, const std::string& text) const {
        if (is_told_) fmt::print("{:7} node{}: {}\n", (time_.now() - MonoTime{1h}) / 1ms, n, text);
    }
    void expect(bool holds, std::size_t n, const char* what) {
        if (holds || !wrong_.empty()) return;
        wrong_ = fmt::format("{} (node{})", what, n);
        tell(n, wrong_);
    }
    void pass(Duration length) {
        if (wrong_.empty()) expect(time_.go_on(length), 0, "rest: a timer spins");
    }
    [[nodiscard]] bool is_automatic() const { return config_.files.front().is_automatic; }
    bool storm(unsigned per_mille) { return is_stormy_ && prng_.chance(per_mille); }
    Duration delay() { return prng_.between(1ms, storm(50) ? 1500ms : 10ms); }
    void at(std::size_t n, MonoTime when, Act act) {
        time_.at(when, [this, n, life = nodes_[n].life, act = std::move(act)] {
            if (nodes_[n].master && nodes_[n].life == life) act();
        });
    }
    void queue(std::size_t n, std::size_t lane, Act act) {
        MonoTime& last = nodes_[n].lanes.at(lane);
        last = std::max(last, time_.now() + delay());
        at(n, last, std::move(act));
    }

    // ---- the checkers

    void check_switch(std::size_t n, const Journal& journal, const Tree& after) {
        SimNode& node = nodes_[n];
        if (journal.taking.urge == Urge::kForced) return;
        auto& known = nodes_[journal.sender].has_had;
        for (const TreeStep& step : journal.change.steps)
            expect(node.record.is_new || journal.taking.urge == Urge::kResolving || !step.before ||
                       known[step.path()].contains(fingerprint_of(*step.before)),
                   n, "S3: a file that the sender never had is overwritten");
        expect(!node.has_unsent || journal.change.steps.empty() ||
                   journal.change.to.digest == journal.taking.version.digest,
               n, "S8: a former owner mixes its changes with other files");
        expect(after.entries.size() > 1 || node.files.entries.size() <= 1, n,
               "S6: an emptied tree has travelled");
    }

    void check_report(std::size_t n) {
        SimNode& node = nodes_[n];
        const GroupFilesState& state = node.master->report().groups.at(0);
        if (!node.taken || state.is_on_trial || state.digest == 0 || !state.unusable.empty())
            return;
        const Taking taking = *std::exchange(node.taken, std::nullopt);
        expect(!taking.is_dry_run && (!taking.is_offer || is_committed(taking.version)), n,
               "S5: the files of a dry run or of a refused apply have stayed");
    }

    [[nodiscard]] bool is_committed(TreeVersion version) const {
        return committed_.contains({version.serial, version.digest});
    }

    [[nodiscard]] bool should_catch_up(const SimNode& node, const SimNode& other) const {
        if (is_automatic() && node.would_mix_with(other)) return false;
        const TreeVersion own = node.record.agreed();
        const auto newest = std::ranges::max_element(
            nodes_, {}, [](const SimNode& one) { return one.record.agreed().serial; });
        return &other == &*newest && own != other.record.agreed() && node.digest == own.digest &&
               other.digest == other.record.agreed().digest && !is_broken(other.files) &&
               std::ranges::count(other.record.versions, own) > 0 &&
               other.files.entries.size() >= node.files.entries.size();
    }

    // A copy that is refused is tried again every few minutes, so it may be under way just now.
    void check_rest() {
        const auto is_trying = [](const SimNode& node) {
            return node.master->report().groups.at(0).is_on_trial ||
                   node.master->report().is_offering;
        };
        for (int calm = 0, i = 0; calm < 3 && i < 40; ++i) {
            pass(200ms);
            calm = std::ranges::any_of(nodes_, is_trying) ? 0 : calm + 1;
        }
        for (std::size_t n = 0; n < nodes_.size(); ++n) {
            const SimNode& node = nodes_[n];
            const GroupFilesState& state = node.master->report().groups.at(0);
            expect(!is_trying(node) && !node.journal && !node.standing.groups.at(0).is_held, n,
                   "rest: it is still held or on trial");
            expect(state.digest == node.digest, n, "rest: it reports other files than it has");
            expect(!node.use.is_running || !node.record.has_stood_by, n,
                   "S8: the record of an owner calls it a standby");
            expect(!node.use.is_running || node.is_excused || node.read == node.digest, n,
                   "reload: the service has read other files");
            for (std::size_t p = 0; p < nodes_.size(); ++p) {
                if (nodes_[p].digest == node.digest) continue;
                const auto found =
                    std::ranges::find(state.differences, node_id(p), &TreeDifference::node);
                expect(found != state.differences.end() && found->count > 0 &&
                           found->digest == nodes_[p].digest && found->text.starts_with('/'),
                       n, "rest: a difference is not reported with a path");
                expect(!should_catch_up(node, nodes_[p]), n, "S5: it has not caught up");
            }
        }
    }

    // Whatever has happened, --force makes the nodes equal, and a plain apply works after that.
    void check_applies() {
        for (const Urge urge : {Urge::kForced, Urge::kAmongAll}) {
            const std::size_t sender = prng_.index(nodes_.size());
            Tree files = first_files();
            files.entries.back() = new_file(files.entries.back().path, new_text());
            edit(sender, files);
            apply(sender, urge, false);
            pass(20s);
            expect(was_accepted_, sender, "S5: a good apply is refused");
            for (std::size_t n = 0; n < nodes_.size(); ++n) {
                const SimNode& node = nodes_[n];
                expect(node.digest == tree_digest(files) &&
                           node.record.agreed() == nodes_[sender].record.agreed(),
                       n, "S5: an accepted apply has not arrived");
                expect(node.use.is_running == (n == owner_), n, "rest: the group does not start");
                expect(!node.use.is_running || node.read == node.digest, n,
                       "reload: the service has not read the applied files");
                expect(node.master->report().groups.at(0).not_copied.empty(), n,
                       "rest: it still reports a failed copy");
            }
        }
        jobs_.clear();
        pass(TreeKeeper::kLookAtRest);
        expect(jobs_ == std::vector(nodes_.size(), Work::kLook), 0,
               "rest: there are other jobs than one look on each node");
    }

    // Each node changes "a". That holds up no other file, and only --resolve ends it. With
    // `auto=on`, that holds for the standbys.
    void check_conflict() {
        const auto change = [this](std::size_t n, const std::string& path) {
            Tree files = nodes_[n].files;
            put(files, path, new_file(path, new_text()));
            edit(n, files);
        };
        for (std::size_t n = 0; n < nodes_.size(); ++n)
            change(n, "/etc/web/a");
        for (const Urge urge : {Urge::kAsked, Urge::kAsked, Urge::kResolving}) {
            const std::size_t sender = is_automatic() ? owner_ : prng_.index(nodes_.size());
            change(sender, "/etc/web/b");
            apply(sender, urge, false);
            pass(20s);
            for (std::size_t n = 0; n < nodes_.size(); ++n)
                expect(steps_between(nodes_[n].files, nodes_[sender].files).size() ==
                           (n == sender || urge == Urge::kResolving ? 0U : 1U),
                       n, "S3: other files differ than the one in conflict");
        }
    }

    // ---- what admins and faults do

    void happen(std::size_t n) {
        SimNode& node = nodes_[n];
        const std::uint64_t what = prng_.below(100);
        if (!node.master) return boot(n);
        if (what < 45) {
            if (what < 38) edit(n, edited(node));
            const auto urge = std::array{Urge::kAmongAll, Urge::kAmongAll, Urge::kAsked,
                                         what % 2 == 0 ? Urge::kAsked : Urge::kResolving,
                                         Urge::kForced}[prng_.index(5)];
            if (what >= 10) apply(n, urge, prng_.chance(200));
        } else if (what < 60 || (what >= 88 && node.journal)) {
            move_group(n);
        } else if (what < 72) {
            crash(n);
            if (prng_.chance(600)) boot(n);
        } else if (what < 80) {
            node.is_cut_off = !node.is_cut_off;
            tell(n, node.is_cut_off ? "is cut off" : "is back");
            publish_all();
        } else if (what < 84) {
            node.fails_test = !node.fails_test;
        } else if (what < 88) {
            node.fails_reload = !node.fails_reload;
        } else if (what < 92) {
            node.saved_files = node.files;
            node.saved_record = node.record;
        } else {
            restore(n, what >= 97 && n + 1 == nodes_.size());
        }
    }

    // A copy is short, so random times would seldom fall into one.
    void strike(std::size_t n) {
        if (!is_stormy_) return;
        const std::size_t victim = prng_.chance(600) ? n : prng_.index(nodes_.size());
        if (prng_.chance(600)) return move_group(victim);
        crash(victim);
        boot(victim);
    }

    void restore(std::size_t n, bool joins) {
        SimNode& node = nodes_[n];
        tell(n, joins ? "joins anew" : "is restored");
        crash(n);
        node.record = joins ? TreeRecord{.versions = {}, .is_new = true} : node.saved_record;
        if (joins || prng_.chance(600)) edit(n, joins ? first_files() : node.saved_files);
        node.forget_its_past();
        boot(n);
    }

    void repair() {
        is_stormy_ = false;
        for (std::size_t n = 0; n < nodes_.size(); ++n) {
            nodes_[n].fails_test = nodes_[n].fails_reload = nodes_[n].is_cut_off = false;
            if (!nodes_[n].master) boot(n);
            nodes_[n].master->touched(key_, "");
            tell(n, "is repaired");
        }
        publish_all();
    }

    std::string new_text() { return fmt::format("text {}", ++texts_); }
    [[nodiscard]] TreeEntry new_file(const std::string& path, const std::string& text) const {
        TreeEntry entry = tree_values::file(path, text);
        entry.modified = time_.unix_ns();
        return entry;
    }
    [[nodiscard]] static Tree first_files() {
        return {{tree_values::directory("/etc/web"), tree_values::file("/etc/web/a"),
                 tree_values::file("/etc/web/b")}};
    }
    [[nodiscard]] static bool is_broken(const Tree& files) {
        return std::ranges::any_of(files.entries,
                                   [](const TreeEntry& one) { return one.content == kBrokenText; });
    }
    static void put(Tree& files, const std::string& path, const std::optional<TreeEntry>& entry) {
        std::erase_if(files.entries, [&](const TreeEntry& one) { return one.path == path; });
        if (entry)
            files.entries.insert(
                std::ranges::lower_bound(files.entries, path, {}, &TreeEntry::path), *entry);
    }

    Tree edited(const SimNode& node) {
        const std::uint64_t what = prng_.below(100);
        if (what < 8) return {{node.files.entries.front()}};
        if (what < 20) return node.saved_files;
        const std::string path = std::string("/etc/web/") + "abc"[prng_.index(3)];
        std::optional<TreeEntry> entry;
        if (what >= 28) entry = new_file(path, what < 33 ? kBrokenText : new_text());
        Tree files = node.files;
        put(files, path, entry);
        return files;
    }

    // The tests of TreeStore cover an edit of a path that is being replaced.
    void edit(std::size_t n, Tree files) {
        SimNode& node = nodes_[n];
        if (node.journal)
            for (const TreeStep& step : node.journal->change.steps) {
                const auto at =
                    std::ranges::find(node.files.entries, step.path(), &TreeEntry::path);
                put(files, step.path(),
                    at == node.files.entries.end() ? std::nullopt : std::optional(*at));
            }
        // A node needs a moment to note that the group has come.
        node.has_unsent |= is_automatic() && node.use.is_running && !node.record.versions.empty() &&
                           !node.record.has_stood_by && !node.was_told_standby;
        set_files(n, std::move(files));
        node.is_excused = true;
        tell(n, fmt::format("is edited to {:x}", node.digest));
    }

    void set_files(std::size_t n, Tree files) {
        SimNode& node = nodes_[n];
        node.files = std::move(files);
        node.digest = tree_digest(node.files);
        node.has_had_digests.insert(node.digest);
        node.has_unsent &= node.digest != node.record.agreed().digest;
        for (const TreeEntry& entry : node.files.entries)
            node.has_had[entry.path].insert(fingerprint_of(entry));
        if (node.master) node.master->touched(key_, "");
    }

    void apply(std::size_t n, Urge urge, bool is_dry_run) {
        using Kind = membership::FilesRequest::Kind;
        tell(n, fmt::format("applies, urge {}, dry {}", std::to_underlying(urge), is_dry_run));
        was_accepted_ = false;
        offers_.push_back({.key = key_, .urge = urge, .is_dry_run = is_dry_run});
        std::vector<membership::FilesAction> out;
        nodes_[n].agreement->ask({.kind = is_dry_run ? Kind::kDryRun : Kind::kApply,
                                  .id = offers_.size(),
                                  .names = {},
                                  .who = "root",
                                  .proposal = offers_.size()},
                                 out);
        step(n, std::move(out));
    }

    // ---- the life of a suite

    void boot(std::size_t n) {
        SimNode& node = nodes_[n];
        tell(n, "boots");
        node.settings = {.self = node_id(n), .node_names = config_.nodes};
        node.settings.incarnation.respawn = ++node.life;
        node.settings.files = memory(n);
        node.peers = membership::Peers(nodes_.size());
        for (std::size_t p = 0; p < nodes_.size(); ++p)
            node.peers[p].node = node_id(p);
        node.agreement = std::make_unique<membership::FilesAgreement>(node.settings, node.peers);
        node.report = {};
        node.published = {node.agreement->topic(), {}};
        node.standing = {};
        node.step_at = kForever;
        node.host = std::make_unique<Host>(*this, n);
        node.master = std::make_unique<GroupFiles>(
            time_, *node.host, memory(n).reader,
            [this, n](ipc::Program, const ipc::MasterToDaemon& message) {
                if (const auto* parcel = std::get_if<Parcel>(&message)) return carry(n, *parcel);
                queue(n, kToResource, [this, n, standing = std::get<ipc::FilesStanding>(message)] {
                    nodes_[n].standing = standing;
                    run_resource(n);
                });
            },
            [this, n] {
                check_report(n);
                queue(n, kToMembership, [this, n, report = nodes_[n].master->report()] {
                    nodes_[n].report = report;
                    nodes_[n].agreement->group_files_are(report);
                    step(n);
                });
            });
        node.master->configure(config_);
        node.master->daemon_started(ipc::Program::kResource);
        publish_all();
    }

    // The service survives if only the suite is killed.
    void crash(std::size_t n) {
        SimNode& node = nodes_[n];
        node.master.reset();
        node.use = {.group = kWeb, .is_running = node.use.is_running && prng_.chance(500)};
        node.use.is_active = node.use.is_running;
        if (!node.journal || !node.journal->is_begun) node.is_excused |= node.read != node.digest;
        tell(n, node.use.is_running ? "loses its suite" : "goes down");
        publish(n);
    }

    [[nodiscard]] ipc::FilesMemory memory(std::size_t n) const {
        return {{}, nodes_[n].seen, fmt::format("key {} {}", n, nodes_[n].life)};
    }

    // ---- the network

    [[nodiscard]] bool is_linked(std::size_t a, std::size_t b) const {
        return nodes_[a].master && nodes_[b].master && !nodes_[a].is_cut_off &&
               !nodes_[b].is_cut_off;
    }

    void carry(std::size_t from, Parcel parcel) {
        const std::size_t to = rank(std::exchange(parcel.node, node_id(from)));
        if (!is_linked(from, to) || parcel.bytes.size() > largest_parcel_ || storm(100)) return;
        for (int copies = storm(100) ? 2 : 1; copies > 0; --copies)
            at(to, time_.now() + delay(), [this, to, parcel] { nodes_[to].master->hear(parcel); });
    }

    void publish_all() {
        for (std::size_t n = 0; n < nodes_.size(); ++n)
            publish(n);
    }

    void publish(std::size_t from) {
        for (std::size_t to = 0; to < nodes_.size(); ++to) {
            if (to == from) continue;
            const bool is_heard = is_linked(from, to);
            queue(to, from, [this, from, to, is_heard, topics = nodes_[from].published] {
                membership::Peer& peer = nodes_[to].peers[from];
                peer.hearing = is_heard ? ipc::Hearing::kHeard : ipc::Hearing::kSilent;
                if (is_heard) {
                    peer.head.complete = peer.head.hears_us = true;
                    peer.published.view = membership::Versioned<ViewTopic>{};
                    peer.published.files = {{}, topics.first};
                    peer.published.checks = membership::Versioned<ChecksTopic>{};
                    peer.published.checks->value.record.group_files = topics.second;
                }
                step(to);
            });
        }
    }

    // ---- hb-membership, and FileOrders

    void step(std::size_t n, std::vector<membership::FilesAction> out = {}) {
        SimNode& node = nodes_[n];
        node.agreement->step(true, true, time_.now(), out);
        for (const membership::FilesAction& action : out) {
            if (const auto* order = std::get_if<ipc::FilesOrder>(&action))
                queue(n, kToMaster, [this, n, copy = *order] { carry_out(n, copy); });
            if (const auto* peers = std::get_if<ipc::PeersFiles>(&action))
                queue(n, kToMaster, [this, n, copy = *peers] { nodes_[n].master->hear(copy); });
            if (const auto* event = std::get_if<Event>(&action)) tell(n, event->text);
            if (const auto* answer = std::get_if<membership::FilesAnswer>(&action)) {
                was_accepted_ = answer->outcome.ok;
                tell(n, "answers: " + answer->outcome.text);
            }
        }
        if (node.published.first != node.agreement->topic() ||
            node.published.second != node.report) {
            node.published = {node.agreement->topic(), node.report};
            publish(n);
        }
        const MonoTime next = node.agreement->next_deadline();
        if (std::exchange(node.step_at, next) != next && next != kForever)
            at(n, next, [this, n] { step(n); });
    }

    // A proposal and a sealed offer are both numbers in `offers_`.
    void carry_out(std::size_t n, const ipc::FilesOrder& order) {
        SimNode& node = nodes_[n];
        const auto end = [this, n, order](const Result<void>& result, std::size_t offer) {
            ipc::FilesDone done{order.task, order.number, memory(n), {}, {}, order.life};
            done.outcome.ok = result.has_value();
            if (!result) tell(n, "refuses: " + (done.outcome.text = result.error().text));
            if (offer != 0) {
                done.sealed = std::to_string(offer);
                done.group = kWeb;
                done.version = offers_.at(offer - 1).version;
            }
            queue(n, kToMembership, [this, n, done] {
                std::vector<membership::FilesAction> out;
                nodes_[n].agreement->done(done, time_.now(), out);
                step(n, std::move(out));
            });
        };
        if (order.task == ipc::FilesTask::kOffer)
            return node.master->offer(
                order.is_wished ? std::nullopt : std::optional(offers_.at(order.proposal - 1)),
                order.number, [this, n, order, end](const Result<config::GroupOffer>& offer) {
                    if (!offer) return end(std::unexpected(offer.error()), 0);
                    nodes_[n].seen = std::max(nodes_[n].seen, order.number);
                    offers_.push_back(*offer);
                    end({}, offers_.size());
                });
        const std::size_t offer = std::stoul(order.sealed);
        const auto then = [end, offer](const Result<void>& result) { end(result, offer); };
        if (order.task == ipc::FilesTask::kTake) return node.master->commit(order.number, then);
        node.seen = std::max(node.seen, order.number);
        node.master->check(offers_.at(offer - 1), order.number, then);
    }

    // ---- hb-resource

    void move_group(std::size_t to) {
        tell(to, "gets the group");
        const std::size_t from = std::exchange(owner_, to);
        nodes_[from].use = {kWeb};
        ++nodes_[from].starts;
        for (const std::size_t n : {from, to})
            if (nodes_[n].master) run_resource(n);
    }

    void run_resource(std::size_t n) {
        SimNode& node = nodes_[n];
        if (node.standing.groups.empty()) return;
        const ipc::GroupStanding& standing = node.standing.groups.front();
        const bool may_start =
            without_ == Without::kS4 || (!standing.is_held && standing.no_files.empty());
        if (n == owner_ && may_start && !node.use.is_starting && !node.use.is_running) {
            tell(n, "starts the group");
            expect(!node.is_mixed, n, "S4: a start sees a mixed tree");
            node.use.is_starting = node.use.is_active = true;
            node.read = node.digest;
            node.is_excused = false;
            at(n, time_.now() + prng_.between(10ms, storm(200) ? 8s : 100ms),
               [this, n, start = ++node.starts] {
                   if (nodes_[n].starts != start) return;
                   nodes_[n].use = {.group = kWeb, .is_running = true, .is_active = true};
                   run_resource(n);
               });
        }
        queue(n, kFromResource, [this, n, use = ipc::FilesUse{node.standing.serial, {node.use}}] {
            nodes_[n].master->hear(use);
        });
    }

    // ---- the children of hb-master, as in tree_work.cpp

    void begin_job(std::size_t n, TreeJob job, TreeHost::Done done) {
        SimNode& node = nodes_[n];
        jobs_.push_back(job.kind);
        if (job.kind == Work::kKeep) node.was_told_standby = job.record.has_stood_by;
        if (job.kind == Work::kSwitch && node.journal && node.digest != node.journal->change.from)
            return at(n, time_.now(), [done] { done({.problem = "a file has changed"}); });
        if (job.kind == Work::kSwitch && node.journal) {
            check_switch(n, *node.journal, walked(node, true));
            node.journal->is_begun = true;
            if (storm(400))
                time_.at(time_.now() + prng_.between(0ms, 400ms), [this, n] { strike(n); });
        }
        if ((job.kind == Work::kSwitch || job.kind == Work::kRecover) && must_undo(node)) {
            node.is_mixed = true;
            expect(!node.use.is_starting, n, "S4: files are renamed during a start");
        }
        const Duration length = storm(30) ? prng_.between(1s, 10s) : prng_.between(2ms, 100ms);
        at(n, time_.now() + length, [this, n, job = std::move(job), done = std::move(done)] {
            // A child is killed halfway, or after its work.
            const bool is_killed = storm(40);
            TreeResult result;
            if (!is_killed || prng_.chance(500)) result = work(n, job);
            if (is_killed) result = {.problem = "killed"};
            if (job.kind == Work::kReload && !result.problem.empty()) nodes_[n].is_excused = true;
            if (is_told_)
                tell(n, fmt::format("job {} {}; files {:x}, serial {}",
                                    std::to_underlying(job.kind), result.problem, nodes_[n].digest,
                                    nodes_[n].record.agreed().serial));
            done(std::move(result));
        });
    }

    [[nodiscard]] static bool must_undo(const SimNode& node) {
        return node.journal && node.journal->is_begun && node.record != node.journal->change.record;
    }
    [[nodiscard]] static Tree walked(const SimNode& node, bool is_forward) {
        Tree files = node.files;
        for (const TreeStep& step : node.journal->change.steps)
            put(files, step.path(), is_forward ? step.after : step.before);
        return files;
    }

    TreeResult work(std::size_t n, const TreeJob& job) {
        SimNode& node = nodes_[n];
        switch (job.kind) {
            case Work::kRecover:
                return recover(n);
            case Work::kLook:
            case Work::kTest:
                return look(node, job);
            case Work::kAsk:
                return seal(tree_values::question_of(node.files, job.is_by_file));
            case Work::kAnswer: {
                TreeLetter answer = answer_to(open(n, job), node.files);
                answer.record = job.record;
                answer.problem = answer.is_by_file == job.is_by_file ? job.refusal : "other rules";
                return seal(std::move(answer));
            }
            case Work::kCompare:
            case Work::kStage:
                return compare_or_stage(n, job);
            case Work::kSwitch:
                set_files(n, walked(node, true));
                node.is_mixed = false;
                node.taken = node.journal->taking;
                ++switches_;
                return {};
            case Work::kKeep:
                // A receiver's own record must not excuse it.
                if (!node.journal)
                    committed_.emplace(job.record.agreed().serial, job.record.agreed().digest);
                node.record = job.record;
                node.has_unsent &= node.digest != node.record.agreed().digest;
                return recover(n);
            case Work::kReload:
                expect(!node.is_mixed, n, "S4: a reload sees a mixed tree");
                if (node.fails_reload) return {.problem = "no reload"};
                node.read = node.digest;
                node.is_excused = false;
                return {};
        }
        return {};
    }

    TreeResult recover(std::size_t n) {
        SimNode& node = nodes_[n];
        const bool is_undone = must_undo(node) && without_ != Without::kS5;
        if (is_undone) {
            set_files(n, walked(node, false));
            node.taken.reset();
            ++undone_;
        }
        node.is_mixed = false;
        node.journal.reset();
        return {.problem = {}, .record = node.record, .count = is_undone ? 1U : 0U};
    }

    [[nodiscard]] std::vector<TreeRoot> roots(const Tree& files) const {
        return without_ == Without::kS6 ? std::vector<TreeRoot>{} : roots_of(files, config_.files);
    }

    [[nodiscard]] TreeResult look(const SimNode& node, const TreeJob& job) const {
        TreeResult found{.problem = {},
                         .digest = node.digest,
                         .roots = roots(node.files),
                         .states = states_of(node.files)};
        for (const TreeEntry& entry : node.files.entries)
            found.newest = std::max(found.newest, entry.modified);
        if (job.tested != node.digest)
            found.test_failure = node.fails_test || is_broken(node.files) ? "it fails" : "";
        return found;
    }

    // The text is the letter's number, with a tail that makes it need several parcels.
    TreeResult seal(TreeLetter letter) {
        std::string text = fmt::format("{} ", letters_.size());
        text.resize(prng_.chance(700) ? 100 : std::min<std::size_t>(3 * largest_parcel_, 40'000),
                    static_cast<char>(prng_.next()));
        letters_.emplace_back(text, std::move(letter));
        return {.problem = {}, .letter = std::move(text)};
    }
    const TreeLetter& open(std::size_t n, const TreeJob& job) {
        const auto& [text, letter] = letters_.at(std::stoul(job.letter.sealed));
        expect(text == job.letter.sealed, n, "S1: a letter has arrived damaged");
        return letter;
    }

    TreeResult compare_or_stage(std::size_t n, const TreeJob& job) {
        SimNode& node = nodes_[n];
        const TreeLetter& answer = open(n, job);
        if (!answer.problem.empty()) return {.problem = answer.problem};
        const Result<Tree> theirs = tree_of_peer(answer, node.files, job.lines);
        if (!theirs) return {.problem = theirs.error().text};
        TwoTrees both{node.files, job.record, *theirs, answer};
        const std::size_t sender = rank(job.letter.node);
        if (job.kind == Work::kCompare) {
            inherit(node, sender, steps_between(node.files, *theirs));
            return summary_of(compare_trees(both));
        }
        Taking taking = job.taking;
        if (without_ == Without::kS3 || without_ == Without::kS6) taking.urge = Urge::kForced;
        if (without_ == Without::kS8) both.record.has_stood_by = true;
        Result<TreeChange> change = merge_trees(both, taking, job.lines, time_.unix_ns());
        if (!change)
            return {.problem = change.error().text,
                    .would_mix = would_mix(both, taking.urge, job.lines)};
        if (without_ == Without::kS8) change->record.has_stood_by = job.record.has_stood_by;
        expect(!must_undo(node), n, "S5: a journal is replaced before it was undone");
        node.journal = Journal{*change, job.taking, sender};
        inherit(node, sender, steps_between(walked(node, true), *theirs));
        return summary_of(*change);
    }

    // With the same file, a node stands for the earlier ones that the sender has had at that path.
    void inherit(SimNode& node, std::size_t sender, const std::vector<TreeStep>& differences) {
        for (const auto& [path, known] : nodes_[sender].has_had)
            if (std::ranges::count(differences, path, &TreeStep::path) == 0)
                node.has_had[path].insert(known.begin(), known.end());
    }

    Agenda time_;
    sim::Prng prng_;
    const Without without_;
    const bool is_told_;
    const std::uint64_t key_ = config::files_key(kWeb);
    config::Settings config_;
    std::vector<SimNode> nodes_;
    std::size_t owner_ = 0;
    bool is_stormy_ = false;
    std::size_t largest_parcel_ = limits::kParcelBytes;
    std::vector<config::GroupOffer> offers_;
    std::vector<std::pair<std::string, TreeLetter>> letters_;
    std::set<std::pair<std::uint64_t, std::uint64_t>> committed_;
    std::vector<Work> jobs_;
    bool was_accepted_ = false;
    int texts_ = 0;
    int switches_ = 0;
    int undone_ = 0;
    std::string wrong_;
};

std::uint64_t number_from(const char* variable, std::uint64_t otherwise) {
    const char* const text = std::getenv(variable);
    return text != nullptr ? std::stoull(text) : otherwise;
}

TEST(GroupFilesHistories, KeepEveryRule) {
    if (const std::uint64_t seed = number_from("HB_FILES_SEED", 0); seed != 0) {
        EXPECT_EQ(FilesHistory(seed, Without::kNothing, true).play(), "");
        return;
    }
    const std::uint64_t seeds = number_from("HB_FILES_SEEDS", 100);
    int switches = 0;
    int undone = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        FilesHistory history(seed, Without::kNothing);
        EXPECT_EQ(history.play(), "") << "HB_FILES_SEED=" << seed;
        switches += history.switches();
        undone += history.undone();
    }
    EXPECT_GT(switches, 100);
    EXPECT_GT(undone, 10);
}

// In these a service has read files that are then taken back, a child is killed just after it has
// stored the record, or a node that has restarted answers a question for the second time.
TEST(GroupFilesHistories, KeepEveryRuleInRareCases) {
    for (const std::uint64_t seed : {225U, 399U, 492U, 833U, 1052U, 3537U})
        EXPECT_EQ(FilesHistory(seed, Without::kNothing).play(), "") << "HB_FILES_SEED=" << seed;
}

TEST(GroupFilesHistories, ShowWhenARuleIsDropped) {
    using enum Without;
    for (const auto& [without, rule] :
         {std::pair(kS3, "S3"), std::pair(kS4, "S4"), std::pair(kS5, "S5"), std::pair(kS6, "S6"),
          std::pair(kS8, "S8")}) {
        bool is_found = false;
        for (std::uint64_t seed = 1; seed <= 1000 && !is_found; ++seed)
            is_found = FilesHistory(seed, without).play().starts_with(rule);
        EXPECT_TRUE(is_found) << rule;
    }
}

}  // namespace
}  // namespace hb::master
