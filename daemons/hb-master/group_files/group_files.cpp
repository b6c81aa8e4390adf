#include "daemons/hb-master/group_files/group_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/services.hpp"
#include "common/config/web_servers.hpp"

namespace hb::master {
namespace {

constexpr const char* kNoSuchLine = "ha.cf on this node has no files line for that group";

}  // namespace

GroupFiles::GroupFiles(runtime::Clock& clock, TreeHost& host, std::string reader, Send send,
                       std::function<void()> publish)
    : reader_(std::move(reader)),
      send_(std::move(send)),
      publish_(std::move(publish)),
      post_(
          clock, [this](const Parcel& parcel) { send_(ipc::Program::kComm, parcel); },
          [this](Letter letter) {
              if (TreeKeeper* const keeper = find(letter.about)) keeper->receive(std::move(letter));
          }),
      world_{clock, host, post_, [this] { update(); }} {}

void GroupFiles::configure(const config::Settings& settings, config::FindDriver find_driver) {
    world_.nodes = settings.nodes;
    world_.accepts_files = settings.accept_files;
    std::set<std::uint64_t> named;
    for (const config::Group& group : settings.groups) {
        FilesLines lines = config::files_of(settings, group, find_driver);
        if (lines.empty()) continue;
        const std::uint64_t key = *named.insert(config::files_key(group.name)).first;
        std::unique_ptr<TreeKeeper>& keeper = keepers_[key];
        if (!keeper) keeper = std::make_unique<TreeKeeper>(world_, group.name);
        std::vector<std::string> addresses;
        for (const config::Resource& resource : group.resources)
            if (const auto spec = config::address_of(resource))
                addresses.push_back(spec->address.to_string());
        std::vector<std::string> units;
        for (const config::Service& service : config::services_of(settings, group))
            if (service.runs_on_all_hosts() && config::web_server_named(service.unit) == nullptr)
                units.push_back(service.unit);
        keeper->configure(std::move(lines), group.shown(), std::move(addresses),
                          config::addresses_after_web_server(group), std::move(units));
    }
    for (const auto& [key, keeper] : keepers_)
        if (!named.contains(key)) keeper->configure({}, keeper->group(), {});
    update();
}

TreeKeeper* GroupFiles::find(std::uint64_t key) const {
    const auto at = keepers_.find(key);
    return at == keepers_.end() || at->second->lines().empty() ? nullptr : at->second.get();
}

void GroupFiles::wake_all() {
    for (const auto& [key, keeper] : keepers_)
        keeper->wake();
}

// ---- the daemons

void GroupFiles::daemon_started(ipc::Program program) {
    if (program == ipc::Program::kMembership) hear(ipc::PeersFiles{});
    if (program != ipc::Program::kResource || keepers_.empty()) return;
    ++standing_.serial;
    world_.is_obeyed = false;
    send_(program, standing_);
}

void GroupFiles::hear(const Parcel& parcel) {
    if (rank(parcel.node) < world_.nodes.size() && find(parcel.about) != nullptr)
        post_.arrived(parcel);
}

void GroupFiles::hear(const ipc::PeersFiles& peers) {
    world_.peers = peers.peers;
    std::erase_if(world_.peers, [this](const ipc::PeerFiles& peer) {
        return rank(peer.node) >= world_.nodes.size();
    });
    if (!peers.is_applying && !is_committing_) withdraw();
    wake_all();
}

void GroupFiles::hear(const ipc::FilesUse& use) {
    world_.use = use;
    world_.is_obeyed = use.serial == standing_.serial;
    wake_all();
}

void GroupFiles::touched(std::uint64_t key, const std::string& name) {
    TreeKeeper* const keeper = find(key);
    const auto excepts = [&](const config::FilesLine& line) {
        return config::is_excepted_name(line, name);
    };
    if (keeper != nullptr && (name.empty() || !std::ranges::all_of(keeper->lines(), excepts)))
        keeper->touched();
}

void GroupFiles::update() {
    GroupFilesReport report;
    std::vector<ipc::GroupStanding> standings;
    for (const auto& [key, keeper] : keepers_) {
        ipc::GroupStanding standing = keeper->standing();
        if (!keeper->lines().empty() || standing.is_held) standings.push_back(std::move(standing));
        if (keeper->lines().empty()) continue;
        report.groups.push_back(keeper->state());
        if (offering_ != nullptr || !keeper->take_wish()) continue;
        if (!std::ranges::contains(wished_, key)) wished_.push_back(key);
        ++wishes_;
    }
    if (standings != standing_.groups) {
        standing_ = {standing_.serial + 1, std::move(standings)};
        world_.is_obeyed = false;
        send_(ipc::Program::kResource, standing_);
    }
    if (!report.groups.empty())
        report = {reader_, std::move(report.groups), offer_, offering_ != nullptr, wishes_};
    if (std::exchange(report_, report) != report) publish_();
}

// ---- an apply

void GroupFiles::offer(std::optional<config::GroupOffer> proposal, FilesNumber number,
                       std::function<void(Result<config::GroupOffer>)> then) {
    withdraw();
    if (!proposal && !wished_.empty()) {
        proposal = {.key = wished_.front(), .urge = Urge::kUnasked};
        wished_.pop_front();
        // hb-membership makes one offer for all wishes that it has heard of.
        if (!wished_.empty()) ++wishes_;
    }
    TreeKeeper* const keeper = proposal ? find(proposal->key) : nullptr;
    if (keeper == nullptr) return then(failure(kNoSuchLine));
    for (const ipc::PeerFiles& peer : world_.peers)
        if (peer.report.reader.empty())
            return then(failure(fmt::format(
                "{} has no files line in its ha.cf, or runs a release that does not know that line",
                world_.nodes.at(rank(peer.node)))));
    offering_ = keeper;
    offer_ = number.count;
    update();
    keeper->offer(proposal->urge, proposal->is_dry_run,
                  [this, keeper, offer = *proposal,
                   then = std::move(then)](const Result<TreeVersion>& version) mutable {
                      const bool is_wanted = offering_ == keeper;
                      if (!version || !is_wanted) {
                          keeper->withdraw();
                          withdraw();
                          return then(version ? failure("the apply has ended; try again")
                                              : std::unexpected(version.error()));
                      }
                      offer.version = *version;
                      offer.life = fingerprint64(reader_);
                      update();
                      then(offer);
                  });
}

void GroupFiles::load(const config::GroupOffer& proposal, Then then) {
    withdraw();
    TreeKeeper* const keeper = find(proposal.key);
    if (keeper == nullptr) return then(failure(kNoSuchLine));
    keeper->load(proposal.urge, std::move(then));
}

void GroupFiles::withdraw() {
    if (TreeKeeper* const keeper = std::exchange(offering_, nullptr)) keeper->withdraw();
    update();
}

void GroupFiles::check(const config::GroupOffer& offer, FilesNumber number, Then then) {
    TreeKeeper* const keeper = find(offer.key);
    if (keeper == nullptr || rank(number.by) >= world_.nodes.size())
        return then(failure(kNoSuchLine));
    if (offering_ != nullptr) return then(failure("another 'hactl apply' is under way; try again"));
    keeper->check(offer, number, std::move(then));
}

void GroupFiles::commit(FilesNumber number, Then then) {
    if (offering_ == nullptr || offer_ != number.count)
        return then(failure("the apply has ended; try again"));
    is_committing_ = true;
    offering_->commit([this, then = std::move(then)](const Result<void>& done) {
        is_committing_ = false;
        withdraw();
        then(done);
    });
}

GroupName GroupFiles::name_of(const config::GroupOffer& offer) const {
    const TreeKeeper* const keeper = find(offer.key);
    return keeper != nullptr ? keeper->group() : GroupName();
}

bool GroupFiles::has_reloaded(const config::GroupOffer& offer) const {
    const TreeKeeper* const keeper = find(offer.key);
    return offer.urge >= Urge::kAsked && !offer.is_dry_run && keeper != nullptr &&
           keeper->reloads_here();
}

}  // namespace hb::master
