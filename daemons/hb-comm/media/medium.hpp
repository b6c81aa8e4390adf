// A medium: carries frames to the other nodes on one link, and brings theirs.
//
// A new one: docs/internals/hacking.md. A medium never blocks. Errors are counted and logged at a
// bounded rate; they never stop it.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/settings.hpp"
#include "common/log/logger.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-comm/links/interface_table.hpp"
#include "daemons/hb-comm/links/link_plan.hpp"
#include "daemons/hb-comm/media/datagrams.hpp"

namespace hb::comm {

// What hb-comm does for its media.
struct MediumContext {
    runtime::EventLoop& loop;
    log::Logger& log;
    const config::Settings& settings;  // as they are now
    DatagramReader& reader;            // shared by all media
    // A fresh socket, to be given a large receive buffer, and a filter.
    std::function<void(int socket)> on_socket;
    // The link's datagrams as they come.
    std::function<void(LinkId, std::span<const Datagram>)> on_datagrams;

    // For a medium that has a device and no interface.
    std::function<void(const std::string& device)> ask_for;  // hb-master answers with opened()
    std::function<void(const std::string& device, bool carrier)> on_carrier;
    // For one that is paced (LinkPlan): it makes its frames itself, and asks for more.
    std::function<Result<std::vector<std::string>>(const FrameHeader&, const FrameBody&)> seal;
    std::function<void()> on_room;
};

// A sealed frame, in datagrams. They are shared: no medium copies them.
using SealedFrame = std::shared_ptr<const std::vector<std::string>>;

class Medium {
  public:
    // The context outlives its media.
    Medium(const MediumContext& context, LinkId id, LinkPlan plan)
        : context_(context), id_(id), plan_(std::move(plan)) {}
    virtual ~Medium() = default;
    Medium(const Medium&) = delete;
    Medium& operator=(const Medium&) = delete;

    // All media are there, and the core knows the interfaces.
    virtual void start() {}
    // At start and whenever anything of its interface changed.
    virtual void interface_changed(const InterfaceState& /*state*/) {}
    // The answer to ask_for(): the device, or why there is none.
    virtual void opened(runtime::UniqueFd /*device*/, const std::string& /*problem*/) {}
    // To every destination. `sealed`: the same, or as much of it as may leave now (null: nothing),
    // for media that are not paced.
    virtual void send(const FrameHeader& header, const FrameBody& body,
                      const SealedFrame& sealed) = 0;
    // Everything that waits to be read, up to a bound, so that the caller knows it before it
    // concludes anything from silence.
    virtual void drain() = 0;
    // An authentic datagram of a peer has arrived. False: it is a second copy, and is dropped.
    [[nodiscard]] virtual bool hear(const FrameHeader& /*header*/, SentTo /*to*/) { return true; }
    // A frame of our own came back.
    virtual void echoed() {}

    [[nodiscard]] const LinkPlan& plan() const { return plan_; }

  protected:
    [[nodiscard]] const MediumContext& context() const { return context_; }
    [[nodiscard]] LinkId id() const { return id_; }
    void log(Level level, const char* event, std::string text) const {
        context_.log.log(level, event, std::move(text), {{"HB_LINK", plan_.interface}});
    }

  private:
    const MediumContext& context_;
    LinkId id_;
    LinkPlan plan_;
};

[[nodiscard]] std::unique_ptr<Medium> make_medium(const MediumContext& context, LinkId id,
                                                  const LinkPlan& plan);

}  // namespace hb::comm
