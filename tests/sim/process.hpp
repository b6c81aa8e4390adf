// A simulated process that runs its daemon's own shell, and is its host: it hands out the clock of
// its node, timers, and channels to its neighbours.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/runtime/gap_watch.hpp"
#include "daemons/lib/skeleton/gap_limit.hpp"
#include "daemons/lib/skeleton/host.hpp"
#include "tests/sim/kind.hpp"

namespace hb::sim {

class Node;

// The clock of a node, with the timers of one process.
class ProcessClock final : public runtime::Clock {
  public:
    explicit ProcessClock(Node& node) : node_(node) {}
    [[nodiscard]] MonoTime now() const override;
    [[nodiscard]] runtime::WallTime wall_time() const override;
    void fire_due() {
        Clock::fire_due([] { return true; });
    }

  private:
    Node& node_;
};

class Process : public skeleton::Host {
  public:
    using Make = std::function<std::unique_ptr<skeleton::Daemon>(Process&, const ipc::Setup&)>;
    Process(Node& node, Kind kind, ipc::Setup setup, Make make);

    // ---- for its node
    virtual void born();
    void entering() { gaps_.entering(now()); }  // before anything is handled,
    void handled();                             // and after it
    void on_deadline();
    [[nodiscard]] MonoTime next_deadline() const;
    // A fresh channel to a neighbour is there, or an old one was read to its end (X1).
    void neighbour_here(Kind who) { shell_->on_neighbour(who); }
    virtual void neighbour_gone(Kind who);
    // That one reads again.
    void flush(Kind to);
    virtual void hear(Kind from, ipc::Message message) {
        shell_->on_message(from, std::move(message));
    }
    void hear_master(const ipc::MasterToDaemon& message);
    void master_gone() { shell_->on_master_gone(*this); }
    void prepare_settings(ipc::Setup fresh);  // as a SettingsPart, but not encoded
    [[nodiscard]] bool is_well() { return shell_->is_well(); }

    // ---- for its daemon
    [[nodiscard]] runtime::Clock& clock() override { return clock_; }
    void log(const Event& event) override;
    skeleton::SendResult send(Kind to, ipc::Message message) override;
    [[nodiscard]] bool has(Kind neighbour) const override;
    [[nodiscard]] std::size_t queued_bytes(Kind neighbour) const override {
        return waiting_[index(neighbour)].size();
    }
    [[nodiscard]] const std::vector<ipc::Message>& waiting(Kind neighbour) const {
        return waiting_[index(neighbour)];
    }
    void drain(Kind neighbour) override;
    void fault(Kind neighbour, std::string_view reason) override;
    skeleton::SendResult tell_master(const ipc::DaemonToMaster& message) override;
    void exit(int code) override;

  protected:
    // What it says leaves now.
    virtual void says(const ipc::Message&) {}
    [[nodiscard]] Node& node() const { return node_; }
    [[nodiscard]] const ipc::Setup& setup() const { return setup_; }
    [[nodiscard]] skeleton::Daemon& shell() const { return *shell_; }

  private:
    void deliver(Kind to, ipc::Message message);
    void adopt_settings();

    Node& node_;
    Kind kind_;
    Make make_;
    ipc::Setup setup_;
    std::optional<ipc::Setup> prepared_;  // by a reload
    ProcessClock clock_;
    runtime::GapWatch gaps_;
    skeleton::GapLimit gap_limit_;
    // What is due at once is so at the end of a turn of the loop: more may come before.
    MonoTime turn_ends_ = kNever;
    unsigned turns_ = 0;  // without a pause
    // For neighbours that do not read; it dies with this process.
    std::array<std::vector<ipc::Message>, kAllKinds.size()> waiting_;
    std::unique_ptr<skeleton::Daemon> shell_;
};

}  // namespace hb::sim
