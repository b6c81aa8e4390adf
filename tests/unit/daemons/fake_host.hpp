// A host whose clock goes on only when it is told to. It keeps what its daemon sends.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "daemons/lib/skeleton/host.hpp"

namespace hb::test {

class FakeClock final : public runtime::Clock {
  public:
    [[nodiscard]] MonoTime now() const override { return now_; }
    [[nodiscard]] runtime::WallTime wall_time() const override { return {}; }
    void go_on(Duration length) {
        const MonoTime end = now_ + length;
        while (next_deadline() <= end) {
            now_ = std::max(now_, next_deadline());
            fire_due([] { return true; });
        }
        now_ = end;
    }

  private:
    MonoTime now_{1h};
};

class FakeHost final : public skeleton::Host {
  public:
    [[nodiscard]] runtime::Clock& clock() override { return time; }
    void log(const Event&) override {}
    runtime::SendResult send(ipc::Program to, ipc::Message message) override {
        sent[to].push_back(std::move(message));
        return queued.contains(to) ? runtime::SendResult::kQueued : runtime::SendResult::kSent;
    }
    [[nodiscard]] bool has(ipc::Program) const override { return true; }
    [[nodiscard]] std::size_t queued_bytes(ipc::Program neighbour) const override {
        const auto at = queued.find(neighbour);
        return at == queued.end() ? 0 : at->second;
    }
    void drain(ipc::Program) override {}
    void fault(ipc::Program, std::string_view) override { is_faulty = true; }
    runtime::SendResult tell_master(const ipc::DaemonToMaster&) override {
        return runtime::SendResult::kSent;
    }
    void exit(int code) override { exit_code = code; }

    FakeClock time;
    std::map<ipc::Program, std::vector<ipc::Message>> sent;
    std::map<ipc::Program, std::size_t> queued;  // bytes for neighbours that do not read
    bool is_faulty = false;
    std::optional<int> exit_code;
};

}  // namespace hb::test
