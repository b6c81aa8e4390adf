// RunDirectory: the HostMemory of a real host, in small files of the run directory.
#pragma once

#include <unistd.h>

#include <string>
#include <utility>
#include <vector>

#include "common/config/groups_file.hpp"
#include "daemons/hb-resource/groups/host_memory.hpp"
#include "daemons/hb-resource/groups/run_files.hpp"
#include "daemons/hb-resource/ownership/memory_file.hpp"

namespace hb::resource {

class RunDirectory final : public HostMemory {
  public:
    // `nodes`: by rank, of ha.cf.
    RunDirectory(std::string path, std::vector<std::string> nodes)
        : path_(std::move(path)), nodes_(std::move(nodes)) {}

    [[nodiscard]] Result<Memory> read_memory() const override {
        return resource::read_memory(path_, nodes_);
    }
    [[nodiscard]] Result<void> write_memory(const Memory& memory) override {
        return resource::write_memory(path_, memory, nodes_);
    }
    [[nodiscard]] Result<std::vector<config::Group>> read_groups() const override {
        return config::read_groups(path_, nodes_);
    }
    [[nodiscard]] Result<void> write_groups(const std::vector<config::Group>& groups) override {
        return write_run_file(path_, StateFile::kGroups,
                              groups.empty() ? "" : groups_text(groups, nodes_));
    }
    [[nodiscard]] bool read_standby() const override {
        return ::access(state_path(path_, StateFile::kStandby).c_str(), F_OK) == 0;
    }
    [[nodiscard]] Result<void> write_standby(bool is_on) override {
        return write_run_file(path_, StateFile::kStandby, is_on ? "standby\n" : "");
    }
    [[nodiscard]] std::optional<HostTrouble> retry() override { return retry_run_files(); }

  private:
    std::string path_;
    std::vector<std::string> nodes_;
};

}  // namespace hb::resource
