// RunDirectory: the StateFiles of a real host.
#pragma once

#include <unistd.h>

#include "common/runtime/state_file.hpp"
#include "daemons/hb-resource/host/run_files.hpp"
#include "daemons/hb-resource/state_files.hpp"

namespace hb::resource {

class RunDirectory final : public StateFiles {
  public:
    explicit RunDirectory(std::string directory) : directory_(std::move(directory)) {}

    [[nodiscard]] std::string path(StateFile file) const override {
        return state_path(directory_, file);
    }
    [[nodiscard]] Result<std::optional<std::string>> read(StateFile file) const override {
        return runtime::read_state_file(path(file));
    }
    [[nodiscard]] Result<void> write(StateFile file, const std::string& text) override {
        return write_run_file(directory_, file, text);
    }
    [[nodiscard]] bool take_note_of_shutdown() override {
        return ::unlink((directory_ + "/host-stops").c_str()) == 0;
    }
    [[nodiscard]] std::optional<HostTrouble> retry() override { return retry_run_files(); }

  private:
    std::string directory_;
};

}  // namespace hb::resource
