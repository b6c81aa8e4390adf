#include "tests/sim/master_process.hpp"

#include <algorithm>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/config/compare.hpp"
#include "common/config/reload_plan.hpp"
#include "common/model/watchdog_times.hpp"
#include "daemons/lib/shared/data/data_file.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {

MasterProcess::MasterProcess(Node& node, bool after_a_death)
    : node_(node),
      world_(node.cluster().world()),
      after_a_death_(after_a_death),
      clock_(node),
      running_(load(node.timings())),
      core_(master::supervised_by(running_.settings, node.id())),
      supervisor_(clock_, *this, *this, core_),
      files_(node, *this),
      change_(node.disk().change),
      keeper_(clock_, *this, files_, supervisor_, change_, [this] { tell_of_change(); }),
      orders_(clock_, *this, files_, supervisor_, keeper_, files_.stored()),
      silence_(node.cluster().config().watchdog.has_value()),
      next_look_(clock_, [this]() noexcept { look_for_silence(); }) {
    const ClusterConfig& config = node.cluster().config();
    // A simulated suite is up in no time, so its first reports get no longer time than others.
    const Duration limit = watchdog_report_limit(config.deadtime);
    if (config.watchdog) watchdog_.emplace(limit, limit, clock_.now());
    for (Child& child : children_)
        child.missed_since = world_.now();
}

// ---- time

void MasterProcess::after(Duration delay, World::Action work) {
    world_.after(delay, [this, life = std::weak_ptr(life_), work = std::move(work)]() mutable {
        if (life.expired()) return;
        if (node_.freeze_state() != Freeze::kNone) return when_thawed_.push_back(std::move(work));
        work();
        if (!life.expired()) arm();
    });
}

void MasterProcess::after_disk(Duration delay, World::Action work) {
    after(delay + node_.disk().takes, std::move(work));
}

void MasterProcess::thaw() {
    for (World::Action& work : std::exchange(when_thawed_, {}))
        after({}, std::move(work));
}

void MasterProcess::arm() {
    const MonoTime deadline = clock_.next_deadline();
    if (deadline >= armed_for_) return;
    armed_for_ = deadline;
    after(std::max(node_.clock().world(deadline) - world_.now(), Duration{}), [this, deadline] {
        if (armed_for_ == deadline) armed_for_ = kForever;
        clock_.fire_due();
    });
}

Duration MasterProcess::channel_delay() {
    return node_.cluster().config().channel.draw(world_.prng());
}

// ---- inputs

void MasterProcess::start() {
    next_look_.arm(clock_.now() + master::SilenceCore::kBetweenLooks);
    supervisor_.start();
    arm();
}

void MasterProcess::stop() {
    if (node_.freeze_state() != Freeze::kNone) return after({}, [this] { stop(); });
    supervisor_.handle(master::StopAsked{});
    arm();
}

void MasterProcess::reload(master::Reload::Then then) {
    after({}, [this, then = std::move(then)] {
        supervisor_.reload().ask({.who = "an admin", .texts = {}, .then = then});
    });
}

void MasterProcess::hear(Kind from, const ipc::DaemonToMaster& message) {
    if (!supervisor_.hear(from, message))
        node_.cluster().violated("no faulty message",
                                 node_.who(from) + " sends hb-master what another daemon sends");
    StateDirectory& disk = node_.disk();
    std::visit(Overloaded{
                   [&](const ipc::Ready&) { silence_.answered(from); },
                   [&](const ipc::StillHere&) { silence_.answered(from); },
                   [&](const ipc::RememberGeneration& m) {
                       after_disk({}, [&disk, m] {
                           if (!disk.full)
                               disk.peers[m.peer] = std::max(disk.peers[m.peer], m.generation);
                       });
                   },
                   [&](const ipc::RememberPing&) {
                       after_disk({}, [&disk] { disk.pings = disk.pings || !disk.full; });
                   },
                   [&](const ipc::RememberRouteSerial& m) {
                       after_disk({}, [&disk, m] {
                           if (!disk.full)
                               disk.route_serial = std::max(disk.route_serial, m.serial);
                       });
                   },
                   [&](const ipc::Store& m) {
                       if (unwritten_.insert_or_assign(m.file, m).second) write_text(from, m.file);
                   },
                   [&](const ipc::RememberWitness& m) { remember_witness(m.word); },
                   [&](const ipc::RememberData& m) { remember_data(m.file); },
                   [&](const ipc::FilesOrder& m) { orders_.carry_out(m); },
                   [&](const ipc::NextPhase& m) { keeper_.take_step(m); },
                   [](const auto&) {},
               },
               message);
    arm();
}

void MasterProcess::daemon_ended(Kind k, const master::Exit& exit, Duration away) {
    children_[index(k)].missed_since = world_.now() + away;
    after(channel_delay(), [this, k, exit] {
        silence_.ended(k);
        supervisor_.daemon_ended(k, exit);
    });
}

// ---- processes

void MasterProcess::carry_out(const master::SupervisorAction& action) {
    using namespace master;
    std::visit(
        Overloaded{
            [&](const StartProgram& a) { start_daemon(a); },
            [&](const Connect& a) {
                children_[index(a.a)].channels.insert(a.b);
                children_[index(a.b)].channels.insert(a.a);
            },
            [&](const KillProgram& a) { kill_daemon(a.program); },
            [&](const TellStop& a) { send(a.program, ipc::Stop{}); },
            [&](const KillGroup& a) { kill_call(a.group); },
            [&](const ResourcesEnded& a) {
                watchdog_.reset();
                if (may_disarm(a.rest, after_a_death_)) node_.disarm_watchdog();
            },
            [&](const SuiteEnded&) {
                after({}, [this] { node_.master_exits(supervisor_.is_restarting()); });
            },
            [&](const Event& e) { world_.say(node_.who(Kind::kMaster), "[{}] {}", e.id, e.text); },
            [](const SuiteReady&) {},
            [](const StartClient&) { HB_UNREACHABLE(); },  // ha.cf has no such line
            [](const EndClient&) { HB_UNREACHABLE(); },
        },
        action);
}

void MasterProcess::start_daemon(const master::StartProgram& action) {
    const Kind k = action.program;
    for (Child& other : children_)
        other.channels.erase(k);
    Child& child = children_[index(k)];
    child = {.is_starting = true, .starts = action.respawn, .missed_since = child.missed_since};
    silence_.started(k);
    if (k == Kind::kMembership && change_.phase != ChangePhase::kUnknown) tell_of_change();
    const WorldTime born =
        child.missed_since + node_.cluster().config().respawn.draw(world_.prng());
    const bool has_fresh = supervisor_.reload().starts_with_fresh(k);
    after(std::max(born - world_.now(), Duration{}),
          [this, k, &child, setup = setup_for(k, has_fresh ? fresh_ : running_)]() mutable {
              if (!child.is_starting || child.starts != setup.incarnation.respawn) return;
              child.is_starting = false;
              std::vector<Node::Work> unread = std::exchange(child.unread, {});
              node_.spawn(k, std::move(setup), child.channels);
              for (Node::Work& work : unread)
                  deliver(k, std::move(work));
          });
}

void MasterProcess::kill_daemon(Kind k) {
    Child& child = children_[index(k)];
    after({}, [this, k, &child, starts = child.starts] {
        if (child.starts != starts) return;
        if (!std::exchange(child.is_starting, false)) return node_.kill(k);
        world_.say(node_.who(k), "KILLED while it starts");
        daemon_ended(k, killed_exit(), {});
    });
}

// A killed call may sit in the kernel for as long as a respawn takes, and still have its effect.
void MasterProcess::kill_call(int group) {
    const ClusterConfig& config = node_.cluster().config();
    after(config.respawn.draw(world_.prng()), [this, group, &config] {
        if (!config.drop_world.agents_gone) node_.kill_calls();
        supervisor_.handle(master::GroupGone{group});
    });
}

void MasterProcess::send(Kind to, const ipc::MasterToDaemon& message) {
    if (std::holds_alternative<ipc::CommitSettings>(message)) node_.cluster().disturbed();
    deliver(to, [message](Process& p) { p.hear_master(message); });
}

void MasterProcess::deliver(Kind to, Node::Work work) {
    Child& child = children_[index(to)];
    if (child.is_starting) return child.unread.push_back(std::move(work));
    child.last_arrival = std::max(child.last_arrival, world_.now() + channel_delay());
    node_.post(to, node_.life(to), child.last_arrival - world_.now(), std::move(work));
}

// ---- settings

config::Loaded MasterProcess::load(const Timings& files) const {
    return {.settings = settings_of(node_.cluster().config(), files),
            .texts = texts_of(files),
            .own_node = node_.name(),
            .self = node_.id()};
}

ipc::Setup MasterProcess::setup_for(Kind k, const config::Loaded& loaded) const {
    const StateDirectory& disk = node_.disk();
    ipc::Setup setup{.settings = loaded.settings,
                     .self = node_.id(),
                     .incarnation = {node_.generation(), children_[index(k)].starts},
                     .known_generations = disk.peers,
                     .pings_known = disk.pings,
                     .witness_word = disk.witness,
                     .files = files_.memory(),
                     .route_serial = disk.route_serial};
    setup.is_changing = config::holds_groups_still(change_, node_.name()) &&
                        !node_.cluster().config().drop_world.n2_hold;
    if (k == Kind::kMembership) setup.data = {disk.data, unfinished_data_};
    std::map<StateFile, ipc::Store> newest = unwritten_;
    for (const auto& [file, text] : disk.texts)
        newest.try_emplace(file, ipc::Store{file, text});
    for (const auto& [file, text] : newest)
        if (state_row(file).writer == to_string(k)) setup.stored.files.push_back(text);
    if (k == Kind::kMembership) setup.digests = config::digests(loaded.settings);
    return setup;
}

// The files that `hactl apply` gives say what is in force (master_files.hpp).
master::SettingsHost::Fresh MasterProcess::read_fresh(const config::GivenTexts& texts, bool) {
    fresh_files_ = texts.files == nullptr ? node_.written() : node_.timings();
    const bool is_of_keeper = texts.files == &running_.texts;
    if (is_of_keeper) fresh_files_ = node_.written();
    for (const GroupSpec& group : node_.cluster().config().groups)
        if (texts.groups != nullptr &&
            std::ranges::count(*texts.groups, group.name, &config::Group::name) == 0)
            fresh_files_.without.insert(group.name);
    fresh_ = load(fresh_files_);
    Fresh fresh{.outcome = {.changes = config::plan_reload(running_, fresh_)},
                .supervised = master::supervised_by(fresh_.settings, node_.id())};
    master::judge_changes(fresh.outcome);
    // A part that is missing from a missing group makes no difference to the settings.
    if (fresh.outcome.changes.empty()) node_.runs_with(fresh_files_);
    return fresh;
}

void MasterProcess::send_fresh(Kind to) {
    deliver(to, [setup = setup_for(to, fresh_)](Process& p) mutable {
        p.prepare_settings(std::move(setup));
    });
}

void MasterProcess::put_fresh_in_force() {
    running_ = fresh_;
    node_.runs_with(fresh_files_);
}

void MasterProcess::tell_of_change() {
    ipc::HostTroubles report;
    keeper_.fill(report);
    send(Kind::kMembership, report);
}

// ---- the witness, silence, the watchdog

void MasterProcess::write_word(WitnessWord word) {
    StateDirectory& disk = node_.disk();
    if (word > disk.witness && word.step() == WitnessWord::Step::kWithout) {
        disk.has_vote = word.number == disk.witness.number + 2;
        if (!disk.has_vote) node_.cluster().node(1 - rank(node_.id())).disk().has_vote = false;
    }
    disk.witness = std::max(disk.witness, word);
    world_.say(node_.name(), "word on disk: {}", to_string(disk.witness));
}

void MasterProcess::remember_witness(WitnessWord word) {
    // Another process writes it, and syncs the disk.
    after_disk(world_.prng().between(100us, 3ms), [this, word] {
        if (node_.disk().full) return;
        write_word(word);
        send(Kind::kMembership, ipc::WitnessKept{node_.disk().witness});
    });
}

void MasterProcess::write_text(Kind writer, StateFile file) {
    after_disk(node_.disk().full ? 3s : 1ms, [this, writer, file] {
        if (node_.disk().full) return write_text(writer, file);
        const ipc::Store newest = std::move(unwritten_.extract(file).mapped());
        node_.disk().texts[file] = newest.text;
        if (newest.is_awaited) send(writer, ipc::Stored{file, newest.text});
    });
}

void MasterProcess::remember_data(const ipc::DataFile& file) {
    unfinished_data_ = file;
    after_disk(world_.prng().between(100us, 3ms), [this, file] {
        StateDirectory& disk = node_.disk();
        if (disk.full || unfinished_data_ != file) return;
        unfinished_data_.reset();
        if (file.word > disk.witness) write_word(file.word);
        const std::vector<std::string>& nodes = running_.settings.nodes;
        const auto read =
            master::parse_data_text(master::data_text(file, nodes).value_or(""), nodes);
        if (!read) return node_.cluster().violated("stored files open", read.error().text);
        disk.data = read->entries;
        node_.cluster().tell([&](Checker& c) { c.recorded(node_.id(), disk.data); });
        send(Kind::kMembership, ipc::DataKept{{disk.data, disk.witness}});
    });
}

void MasterProcess::look_for_silence() {
    if (core_.is_stopping()) return;
    next_look_.arm(clock_.now() + master::SilenceCore::kBetweenLooks);
    const master::SilenceCore::Look look = silence_.look(clock_.now());
    for (const master::Watched who : look.ask) {
        // A daemon that works is not woken for its answer, which saves many events.
        if (node_.works(std::get<Kind>(who)))
            silence_.answered(who);
        else
            send(std::get<Kind>(who), ipc::AreYouThere{});
    }
    for (const master::Watched who : look.replace)
        kill_daemon(std::get<Kind>(who));
}

bool MasterProcess::feeds_watchdog() {
    if (!watchdog_ || node_.freeze_state() != Freeze::kNone) return false;
    for (const Kind k : kKinds)
        if (node_.works(k))
            watchdog_->report(k, k != Kind::kResource || node_.resource()->is_well(), clock_.now());
    std::vector<Event> events;
    const bool may_feed = watchdog_->may_feed(clock_.now(), events);
    for (const Event& event : events)
        log(event);
    return may_feed;
}

}  // namespace hb::sim
