// Replicated data as a kind of resource. Its calls go to the core, because a promotion depends on
// what the other nodes say (data/data_set.hpp).
#include <utility>

#include "common/config/data_spec.hpp"
#include "daemons/hb-resource/groups/call_settings.hpp"
#include "daemons/hb-resource/kinds/resource_kind.hpp"

namespace hb::resource {
namespace {

class Replicated final : public ResourceKind {
  public:
    Replicated(HostServices& host, const config::Resource& written, config::DataSpec spec)
        : ResourceKind(host, written), spec_(std::move(spec)) {}

    [[nodiscard]] RunnerResource describe(const config::Settings& settings,
                                          const GroupName& /*group*/) const override {
        RunnerResource result = configured_calls(settings, written_, {});
        result.monitor.trusted = true;
        result.identity = spec_.name;
        result.is_database = !spec_.is_mirror();
        return result;
    }

    void run(std::uint64_t id, const RunOperation& operation, const GroupName& line) override {
        spec_.group = line;
        host_.run_data({id, spec_, operation.operation, operation.timeout});
    }

    [[nodiscard]] std::optional<Evidence> evidence() const override { return std::nullopt; }
    // The core knows whether the copy is fit, and reports that by itself.
    [[nodiscard]] Result<void> fitness() const override { return {}; }
    [[nodiscard]] std::string cgroup(const GroupName& group) const override {
        return spec_.is_mirror() ? "" : host_.scripts().cgroups().path_of(group);
    }

  private:
    config::DataSpec spec_;
};

}  // namespace

std::shared_ptr<ResourceKind> make_replicated(HostServices& host, const config::Resource& written) {
    if (!config::is_replicated(written)) return nullptr;
    Result<config::DataSpec> spec = config::parse_data_spec(written, host.settings());
    return spec ? std::make_shared<Replicated>(host, written, std::move(*spec)) : nullptr;
}

}  // namespace hb::resource
