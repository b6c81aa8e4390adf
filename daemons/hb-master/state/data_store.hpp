// DataStore: keeps the file `data` for hb-membership, beside the loop. A file that cannot be used
// is set aside, and the node then learns its records from the other nodes (D10).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/base/ipc/data.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/background_writer.hpp"

namespace hb::master {

class DataStore {
  public:
    struct Spec {
        std::string program;  // hb-master
        std::string state_dir;
        std::vector<std::string> nodes;
        WitnessWord word;  // in the file `generations`
    };
    using OnKept = std::move_only_function<void(const ipc::DataFile&) noexcept>;
    DataStore(runtime::EventLoop& loop, log::Logger& log, Spec spec);

    void when_kept(OnKept on_kept) { on_kept_ = std::move(on_kept); }
    void remember(const ipc::DataFile& file);
    [[nodiscard]] const ipc::DataMemory& memory() const { return memory_; }
    [[nodiscard]] WitnessWord first_word() const { return spec_.word; }  // at the start
    void check() noexcept { writer_.check(); }

  private:
    [[nodiscard]] Result<void> load();
    void is_kept(const std::string& text) noexcept;
    void is_not_kept(const std::string& why) noexcept;

    log::Logger& log_;
    Spec spec_;
    ipc::DataMemory memory_;
    std::string unfinished_text_;
    bool has_complained_ = false;
    OnKept on_kept_;
    runtime::BackgroundWriter writer_;
};

// Runs in the writer's process.
[[nodiscard]] Result<void> write_data_file(const std::string& state_dir, const std::string& text);

}  // namespace hb::master
