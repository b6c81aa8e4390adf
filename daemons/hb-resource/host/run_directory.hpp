// RunDirectory: the HostMemory of a real host, in small files of the run directory.
#pragma once

#include <unistd.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "common/config/host/groups_file.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-resource/host/memory_file.hpp"
#include "daemons/hb-resource/host/run_files.hpp"
#include "daemons/hb-resource/host_memory.hpp"

namespace hb::resource {

class RunDirectory final : public HostMemory {
  public:
    // `nodes`: by rank, of ha.cf.
    RunDirectory(std::string path, std::vector<std::string> nodes)
        : path_(std::move(path)), nodes_(std::move(nodes)) {
        for (const std::string& line : lines_of(StateFile::kUntried))
            untried_.emplace(line);
    }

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
    [[nodiscard]] std::set<GroupName> read_untried() const override { return untried_; }
    [[nodiscard]] Result<void> note_tried(const GroupName& group) override {
        if (untried_.erase(group) == 0) return {};
        std::string text;
        for (const GroupName& name : untried_)
            text.append(name).append("\n");
        return write_run_file(path_, StateFile::kUntried, text);
    }
    [[nodiscard]] NodeSet read_lost() const override {
        const std::set<std::string> names = lines_of(StateFile::kLost);
        NodeSet lost;
        for (std::size_t r = 0; r < nodes_.size(); ++r)
            if (names.contains(nodes_[r])) lost.insert(node_id(r));
        return lost;
    }
    [[nodiscard]] Result<void> write_lost(NodeSet lost) override {
        std::string text;
        for (const NodeId node : lost)
            text.append(nodes_.at(rank(node))).append("\n");
        return write_run_file(path_, StateFile::kLost, text);
    }

  private:
    [[nodiscard]] std::set<std::string> lines_of(StateFile file) const {
        const std::string text =
            runtime::read_state_file(state_path(path_, file)).value_or(std::nullopt).value_or("");
        std::set<std::string> lines;
        for (const std::string_view line : split(text, '\n'))
            if (!line.empty()) lines.emplace(line);
        return lines;
    }

    std::string path_;
    std::vector<std::string> nodes_;
    std::set<GroupName> untried_;
};

}  // namespace hb::resource
