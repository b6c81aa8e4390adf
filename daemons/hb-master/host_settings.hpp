// HostSettings: the SettingsHost of hb-master. It reads the three files while the suite runs,
// and has them assessed. The Suite keeps its settings until
// Reload puts the fresh ones in force.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "daemons/hb-master/core/master_host.hpp"
#include "daemons/hb-master/log_control.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class HostSettings final : public SettingsHost {
  public:
    // It is called after each reload that was taken, also if nothing had changed.
    using OnTaken = std::move_only_function<void()>;
    HostSettings(Suite& suite, LogControl& logs, OnTaken on_taken);

    [[nodiscard]] const config::Loaded& fresh() const { return fresh_; }

    [[nodiscard]] Fresh read_fresh(const config::GivenTexts& texts, bool dry_run) override;
    void send_fresh(Program to) override;
    void put_fresh_in_force() override;
    void place_clients(const std::vector<std::size_t>& places) override;
    void drop_fresh(bool were_taken) override;
    void reload_logged() override;

  private:
    Suite& suite_;
    LogControl& logs_;
    OnTaken on_taken_;
    config::Loaded fresh_;
    std::vector<RespawnClient> fresh_clients_;
};

}  // namespace hb::master
