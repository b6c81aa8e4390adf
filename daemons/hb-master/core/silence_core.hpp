// SilenceCore: finds the processes of the suite that hang or were stopped. At each look hb-master
// asks them whether they are there. One that misses two looks is silent until it or its successor
// answers, and one that misses four is to be replaced.
//
// It counts looks, not time, so a pause of the host or of hb-master is nobody's fault. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <variant>
#include <vector>

#include "common/base/time.hpp"
#include "common/model/program.hpp"

namespace hb::master {

// A daemon, or a client by its place in SupervisorCore.
using Watched = std::variant<ipc::Program, std::size_t>;

class SilenceCore {
  public:
    static constexpr Duration kBetweenLooks = 2500ms;
    static constexpr unsigned kSilentAfter = 2;
    static constexpr unsigned kReplacedAfter = 4;
    static constexpr unsigned kFirstAnswerWithin = 24;  // a host that boots is busy

    struct Look {
        std::vector<Watched> ask;
        std::vector<Watched> replace;
    };

    explicit SilenceCore(bool has_watchdog) : has_watchdog_(has_watchdog) {}

    void started(Watched who);
    void answered(Watched who);
    void ended(Watched who);
    void forget(Watched who) { all_.erase(who); }  // it gets no successor

    [[nodiscard]] Look look(MonoTime now);
    [[nodiscard]] std::vector<Watched> silent() const;

  private:
    struct State {
        bool is_watched = false;  // it runs, and was not killed
        bool has_answered = false;
        bool is_asked = false;
        unsigned missed = 0;
        bool is_silent = false;
    };
    [[nodiscard]] bool may_replace(Watched who) const;

    bool has_watchdog_;
    MonoTime last_look_ = kNever;
    std::map<Watched, State> all_;
};

}  // namespace hb::master
