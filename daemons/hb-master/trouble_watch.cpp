#include "daemons/hb-master/trouble_watch.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "common/config/public_keys.hpp"
#include "common/status/host_problems.hpp"

namespace hb::master {

namespace {

// Only the node on which `hactl key rotate` runs knows whether it still does. Its steps follow each
// other within a second, so the other nodes go by the time since the last one.
constexpr unsigned kRotationRestsAtMost = 4;
constexpr Duration kBetweenLooksForHactl = 100ms;

runtime::UniqueFd open_errand_lock(const Suite& suite) {
    const std::string path = suite.prepared.options.run_dir + config::kErrandLock;
    return runtime::UniqueFd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

bool is_held_by_hactl(const runtime::UniqueFd& lock) {
    return lock && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0;
}

bool is_in_rotation(const Suite& suite) {
    const config::SharedFile* const keys = suite.prepared.loaded.texts.find(config::kAuthkeysFile);
    return keys != nullptr && keys->text.contains(config::kRotationMark);
}

}  // namespace

TroubleWatch::TroubleWatch(Suite& suite, const FileOrders& orders, Fill fill,
                           SignalClient signal_client, FilesWatch::OnChange on_edit)
    : suite_(suite),
      orders_(orders),
      fill_(std::move(fill)),
      signal_client_(std::move(signal_client)),
      silence_(!suite.prepared.loaded.settings.watchdog.empty()),
      local_data_(suite, [this] { update(); }),
      files_(
          suite, orders, [this] { update(); }, std::move(on_edit)),
      timer_(suite.loop, [this]() noexcept { look(); }),
      rotation_timer_(suite.loop, [this]() noexcept { look_for_rotator(); }),
      update_soon_(suite.loop, [this]() noexcept { update(); }) {
    timer_.arm(runtime::now() + SilenceCore::kBetweenLooks);
}

void TroubleWatch::daemon_started(Program program) {
    silence_.started(program);
    update();
    if (program == Program::kMembership) tell();
}

void TroubleWatch::daemon_ended(Program program) {
    silence_.ended(program);
    update_soon_.schedule();
}

void TroubleWatch::daemon_answered(Program program, const std::optional<HostTrouble>& trouble) {
    if (program == Program::kResource) of_resource_ = trouble;
    silence_.answered(program);
    update();
}

void TroubleWatch::client_starts(std::size_t client, runtime::ChildSpec& start) {
    update_soon_.schedule();
    if (!suite_.prepared.clients.at(client).is_watched) return;
    auto link = skeleton::ChildLink::open(
        suite_.loop, start, [this, client](const ipc::StillHere& answer) noexcept {
            silence_.answered(client);
            clients_.at(client).trouble = answer.trouble;
            clients_.at(client).is_listening = answer.is_listening;
            update();
        });
    if (!link) return suite_.log.log(Level::kError, "no-channel", link.error().text);
    clients_[client] = {.link = std::move(*link)};
    silence_.started(client);
}

void TroubleWatch::client_ended(std::size_t client) {
    silence_.ended(client);
    clients_.erase(client);
    update_soon_.schedule();
}

// hb-web has given up the right to open a port, so only a new one can try again.
void TroubleWatch::reloaded() {
    if (!errands_.empty()) errands_begun_.reset();  // an admin may have deleted the notes
    for (const auto& [place, client] : clients_)
        if (client.trouble && client.trouble->kind == HostTrouble::Kind::kNoStatusPage)
            signal_client_(place, SIGTERM);
    files_.reloaded();
    local_data_.reloaded();
    if (rotation_rests_ > kRotationRestsAtMost) look_at_rotation();
    look_for_rotator();
    update();
}

// While the suite stops, SupervisorCore has limits of its own.
void TroubleWatch::look() noexcept {
    if (suite_.core.is_stopping()) return;
    timer_.arm(runtime::now() + SilenceCore::kBetweenLooks);
    for (const Program program : kStartOrder)
        if (!suite_.core.wants(program)) silence_.forget(program);
    for (std::size_t client = 0; client < suite_.prepared.clients.size(); ++client)
        if (!suite_.core.wants(client)) silence_.forget(client);
    const SilenceCore::Look look = silence_.look(runtime::now());
    for (const Watched who : look.ask)
        ask(who);
    for (const Watched who : look.replace)
        replace(who);
    look_at_rotation();
    look_at_errands();
    update();
}

void TroubleWatch::ask(Watched who) {
    if (const Program* const program = std::get_if<Program>(&who)) {
        if (DaemonProcess* daemon = suite_.find(*program)) daemon->send(ipc::AreYouThere{});
    } else if (const auto at = clients_.find(std::get<std::size_t>(who)); at != clients_.end()) {
        at->second.link->ask();
    }
}

void TroubleWatch::replace(Watched who) {
    suite_.log.log(Level::kError, "daemon-hangs",
                   fmt::format("{} does not answer: killing it", name_of(who)),
                   {{"HB_PROGRAM", name_of(who)}});
    if (const std::size_t* const client = std::get_if<std::size_t>(&who))
        signal_client_(*client, SIGKILL);
    else if (DaemonProcess* daemon = suite_.find(std::get<Program>(who)))
        daemon->kill();
}

// Once it counts as interrupted, it does so until the rotation is through.
void TroubleWatch::look_at_rotation() {
    const std::uint64_t count = suite_.prepared.files.seen.count;
    const bool has_moved = std::exchange(files_count_, count) != count || orders_.is_writing();
    if (!is_in_rotation(suite_))
        rotation_rests_ = 0;
    else if (rotation_rests_ <= kRotationRestsAtMost)
        rotation_rests_ = has_moved ? 1 : rotation_rests_ + 1;
}

void TroubleWatch::look_for_rotator() {
    const FilesNumber last = suite_.prepared.files.in_force;
    if (!is_in_rotation(suite_) || !last || last.by != suite_.prepared.loaded.self) return;
    if (is_held_by_hactl(open_errand_lock(suite_)))
        return rotation_timer_.arm(runtime::now() + kBetweenLooksForHactl);
    rotation_rests_ = kRotationRestsAtMost + 1;
    update();
}

// The state directory may be on a disk that hangs, so it is read only if there can be news.
void TroubleWatch::look_at_errands() {
    const runtime::UniqueFd lock = open_errand_lock(suite_);
    if (is_held_by_hactl(lock)) return errands_.clear();
    const off_t begun = lock ? ::lseek(lock.get(), 0, SEEK_END) : 0;
    if (std::exchange(errands_begun_, begun) != begun)
        errands_ = config::parse_errands(suite_.state.read(StateFile::kUnfinished).value_or(""));
}

std::string TroubleWatch::name_of(Watched who) const {
    if (const Program* const program = std::get_if<Program>(&who)) return to_string(*program);
    return suite_.prepared.clients.at(std::get<std::size_t>(who)).name;
}

// Of a program that has no channel to us, we only know whether it runs and whether it keeps ending.
HostReadiness TroubleWatch::readiness() const {
    if (suite_.core.is_stopping()) return {.awaited = {name_of(Program::kMaster)}};
    const std::set<Program> ready = suite_.core.ready_programs();
    const auto failing = suite_.core.failing_clients(runtime::now());
    const auto silent = silence_.silent();
    const auto answers = [&](Watched who) { return !std::ranges::contains(silent, who); };
    std::vector<std::string> awaited;
    for (const Program program : kStartOrder)
        if (suite_.core.wants(program) && !(ready.contains(program) && answers(program)))
            awaited.push_back(name_of(program));
    for (std::size_t place = 0; place < suite_.prepared.clients.size(); ++place) {
        const auto client = clients_.find(place);
        const bool works = client == clients_.end() ? !failing.contains(place)
                                                    : client->second.is_listening && answers(place);
        if (suite_.core.misses(place) || (suite_.core.wants(place) && !works))
            awaited.push_back(name_of(place));
    }
    if (awaited.size() > HostReadiness::kMost) awaited.resize(HostReadiness::kMost);
    return {.awaited = std::move(awaited)};
}

ipc::HostTroubles TroubleWatch::report() const {
    using enum HostTrouble::Kind;
    const MonoTime now = runtime::now();
    ipc::HostTroubles report{.troubles = {},
                             .record = {.has_unapplied_edit = files_.has_unapplied_edit()},
                             .readiness = readiness()};
    fill_(report);
    std::vector<HostTrouble>& all = report.troubles;
    for (const Watched who : silence_.silent())
        all.push_back({.kind = kDaemonSilent, .about = name_of(who)});
    for (const auto& [program, end] : suite_.core.crashing_daemons(now))
        all.push_back({kDaemonCrashes, name_of(program), end});
    const bool has_delivery_failed = std::ranges::any_of(clients_, [](const auto& client) {
        return client.second.trouble && client.second.trouble->kind == kNotDelivered;
    });
    for (const std::optional<HostTrouble>& trouble : {files_.trouble(), of_resource_})
        if (trouble && !(trouble->kind == kNotDelivered && has_delivery_failed))
            all.push_back(*trouble);
    std::ranges::move(suite_.state.troubles(), std::back_inserter(all));
    if (rotation_rests_ > kRotationRestsAtMost) all.push_back({.kind = kRotationInterrupted});
    for (const config::ErrandNote& errand : errands_)
        all.push_back({.kind = kCommandUnfinished, .about = errand.command});
    for (const auto& [place, client] : clients_)
        if (client.trouble && suite_.core.wants(place))
            all.push_back({client.trouble->kind, suite_.prepared.clients.at(place).works_for,
                           client.trouble->detail});
    for (const auto& [place, end] : suite_.core.failing_clients(now))
        all.push_back({kProgramFails, name_of(place), end});
    const config::Loaded& loaded = suite_.prepared.loaded;
    if (config::loses_copying(loaded.settings, loaded.keys)) all.push_back({.kind = kWeakKey});
    std::ranges::copy(local_data_.troubles(), std::back_inserter(all));
    if (all.size() > HostTrouble::kMost) all.resize(HostTrouble::kMost);
    return report;
}

void TroubleWatch::update() {
    ipc::HostTroubles now = report();
    if (now == told_) return;
    for (const HostTrouble& trouble : now.troubles) {
        const auto is_same = [&](const HostTrouble& other) {
            return other.kind == trouble.kind && other.about == trouble.about;
        };
        if (std::ranges::none_of(told_.troubles, is_same))
            suite_.log.log(Level::kWarn, "host-trouble",
                           problem_of(trouble, suite_.prepared.loaded.own_node).text);
    }
    told_ = std::move(now);
    tell();
}

void TroubleWatch::tell() {
    if (DaemonProcess* membership = suite_.find(Program::kMembership)) membership->send(told_);
}

}  // namespace hb::master
