// GroupFiles: the files of all groups on this node. It has a TreeKeeper for each group, passes them
// what the daemons say, and tells the daemons what they report. It makes no system call.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/config/files_lines.hpp"
#include "common/ipc/master.hpp"
#include "daemons/hb-master/group_files/group_orders.hpp"
#include "daemons/hb-master/group_files/tree_keeper.hpp"

namespace hb::master {

class GroupFiles final : public GroupOrders {
  public:
    using Send = std::function<void(ipc::Program, const ipc::MasterToDaemon&)>;
    // `reader` is the public key for letters. `publish` is called when report() has news.
    GroupFiles(runtime::Clock& clock, TreeHost& host, std::string reader, Send send,
               std::function<void()> publish);

    void configure(const config::Settings& settings,
                   config::FindDriver find_driver = config::installed_driver);
    void daemon_started(ipc::Program program);
    void hear(const Parcel& parcel);
    void hear(const ipc::PeersFiles& peers);
    void hear(const ipc::FilesUse& use);
    // `name` is that of the file within its directory, and may be empty.
    void touched(std::uint64_t key, const std::string& name);
    [[nodiscard]] const GroupFilesReport& report() const { return report_; }

    void offer(std::optional<config::GroupOffer> proposal, FilesNumber number,
               std::function<void(Result<config::GroupOffer>)> then) override;
    void load(const config::GroupOffer& proposal, Then then) override;
    void check(const config::GroupOffer& offer, FilesNumber number, Then then) override;
    void commit(FilesNumber number, Then then) override;
    [[nodiscard]] GroupName name_of(const config::GroupOffer& offer) const override;
    [[nodiscard]] bool has_reloaded(const config::GroupOffer& offer) const override;

  private:
    [[nodiscard]] TreeKeeper* find(std::uint64_t key) const;
    void wake_all();
    void withdraw();
    void update();

    const std::string reader_;
    Send send_;
    std::function<void()> publish_;
    Post post_;
    TreeWorld world_;
    // A keeper stays when its lines go, because its jobs refer to it.
    std::map<std::uint64_t, std::unique_ptr<TreeKeeper>> keepers_;
    TreeKeeper* offering_ = nullptr;
    bool is_committing_ = false;
    std::uint64_t offer_ = 0;
    std::deque<std::uint64_t> wished_;  // the keys of groups
    std::uint64_t wishes_ = 0;
    GroupFilesReport report_;
    ipc::FilesStanding standing_;
};

}  // namespace hb::master
