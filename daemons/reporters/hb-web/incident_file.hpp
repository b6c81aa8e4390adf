// IncidentFile: what hb-web remembers outlives it, and its host. One file, written whole and beside
// the loop, soon after each incident; and each minute, so that its time tells until when this node
// was there to see anything.
//
// A file that cannot be read costs the list, one that cannot be written its newest part: both are
// logged, once, and the page goes on.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "common/log/logger.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/unique_fd.hpp"
#include "common/status/incident.hpp"
#include "daemons/reporters/hb-web/incident_writer.hpp"
#include "daemons/reporters/hb-web/incidents.hpp"

namespace hb::web {

class IncidentFile {
  public:
    // Reads the file, and starts its writer. An empty directory: nothing outlives this process. If
    // the writer is killed, the loop is stopped, so that hb-master starts both again.
    IncidentFile(runtime::EventLoop& loop, log::Logger& log, const std::string& directory,
                 Incidents& incidents);

    void changed();
    // Writes what is new, for two seconds at most.
    void finish(std::move_only_function<void() noexcept> done);

  private:
    void recall(const std::string& path, std::int64_t now_ms);
    void write() noexcept;
    void ended(const std::string& trouble) noexcept;

    log::Logger& log_;
    Incidents& incidents_;
    bool is_due_ = false;
    std::string trouble_;  // of the last try; it was said
    std::move_only_function<void() noexcept> done_;
    std::optional<IncidentWriter> writer_;  // none: nothing is kept
    runtime::Timer due_;
};

}  // namespace hb::web
