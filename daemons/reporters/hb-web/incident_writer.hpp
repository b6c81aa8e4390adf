// IncidentWriter: the process hb-web-file, which puts the list of incidents on disk. hb-web itself
// reads what strangers send, so it can open no file; and it must not wait for a disk. The writer
// takes the text as it comes, and reads none of it.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/runtime/channel.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::web {

// Forks the writer of that file, and returns the channel to it. It ends when the channel does.
[[nodiscard]] Result<runtime::UniqueFd> start_incident_writer(const std::string& path);

class IncidentWriter {
  public:
    struct Callbacks {
        // `trouble` is empty if the text is on disk.
        std::move_only_function<void(const std::string& trouble) noexcept> on_ended;
        std::move_only_function<void() noexcept> on_gone;
    };
    IncidentWriter(runtime::EventLoop& loop, runtime::UniqueFd channel, Callbacks callbacks);

    // One at a time, the newest text last.
    void keep(std::string text);
    [[nodiscard]] bool is_busy() const { return is_writing_; }

  private:
    void answered(std::string_view answer) noexcept;

    Callbacks callbacks_;
    runtime::Channel channel_;
    bool is_writing_ = false;
    std::optional<std::string> waiting_;
};

}  // namespace hb::web
