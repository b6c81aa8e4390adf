// A file system: a service whose mount point is watched in the kernel's mount table.
#include "daemons/hb-resource/kinds/service.hpp"

namespace hb::resource {

namespace {

class FileSystemKind final : public Service {
  public:
    FileSystemKind(HostServices& host, const config::Resource& written, std::string mount_point)
        : Service(host, written), mount_point_(std::move(mount_point)) {}

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& group) const override {
        RunnerResource result = Service::describe(settings, group);
        result.copies = Copies::kAsked;  // an admin may mount it on the standby
        return result;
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
    std::string mount_point_;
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
