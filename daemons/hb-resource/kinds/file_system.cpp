// A file system: a service whose mount point is watched in the kernel's mount table.
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "daemons/hb-resource/kinds/service.hpp"
#include "daemons/hb-resource/observers/account_watch.hpp"

namespace hb::resource {

namespace {

class FileSystemKind final : public Service {
  public:
    FileSystemKind(HostServices& host, const config::Resource& written, std::string mount_point)
        : Service(host, written),
          mount_point_(std::move(mount_point)),
          accounts_(host.loop(), [this] { host_.suspect_agent(); }) {}

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override {
        RunnerResource result = Service::describe(settings, group);
        result.copies = Copies::kAsked;  // an admin may mount it on the standby
        return result;
    }

    void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) override {
        if (operation.operation != Operation::kStatus)
            accounts_.forget_services();
        else if (!host_.distrusts_disk())
            look_at_accounts(line,
                             /*runs_here=*/operation.interval != Duration{} && !operation.of_copy);
        Service::run(id, operation, line);
    }

    void add_needs(StartNeeds& needs) const override {
        for (const auto& [name, account] : accounts_.accounts()) {
            HostAccount& all = needs.accounts.try_emplace(name, account).first->second;
            all.is_of_service = all.is_of_service || account.is_of_service;
            all.has_files = all.has_files || account.has_files;
        }
    }

    void add_watches(HostWatches& wanted) const override {
        wanted.mount_points.insert(mount_point_);
    }

    Concern notice(const HostChange& change) override {
        const bool is_its_mount =
            change.kind == HostChange::Kind::kMount && change.name == mount_point_;
        return is_its_mount ? Concern::kMayHaveChanged : Service::notice(change);
    }

    Concern keep_running() override {
        host_.expect_mount(mount_point_);
        return Concern::kNone;
    }

  private:
    void look_at_accounts(const GroupName& line, bool runs_here) {
        const config::Settings& settings = host_.settings();
        const auto group = std::ranges::find(settings.groups, line, &config::Group::name);
        const auto mount = config::mount_of(written_);
        if (group == settings.groups.end() || !mount || !mount->is_exclusive()) return;
        std::vector<std::string> units;
        for (const config::Service& service : config::services_of(settings, *group))
            if (!service.unit.empty()) units.push_back(service.unit);
        if (units.empty()) return;
        accounts_.read_accounts();
        if (!runs_here) return;
        units.insert(units.begin(), {host_.directories().hb_agent, "--accounts", mount_point_});
        accounts_.look_at_services(std::move(units));
    }

    std::string mount_point_;
    AccountWatch accounts_;
};

}  // namespace

std::shared_ptr<ResourceKind> make_file_system(HostServices& host,
                                               const config::Resource& written) {
    const auto directory = parameter_of(config::find_agent(written, host.directories()),
                                        config::ResourceRole::kFileSystem, "directory");
    if (!directory || directory->empty()) return nullptr;
    return std::make_shared<FileSystemKind>(host, written, *directory);
}

}  // namespace hb::resource
