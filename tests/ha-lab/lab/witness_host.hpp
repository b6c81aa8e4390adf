// The witness of a lab: hb-witness on the host behind the router, so that each node asks it over
// another network than the one of the heartbeats.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tests/ha-lab/lab/cluster.hpp"

namespace hb::lab {

// The script of a group without an address: no network can tell where it runs. It notes when each
// start began and each stop ended.
inline constexpr const char* kClockedScript = R"(#!/bin/sh
case $1 in
  start) [ -e /run/clocked ] || date +%s%N >/run/clocked.started; touch /run/clocked ;;
  stop) [ ! -e /run/clocked ] ||
        { date +%s%N >/run/clocked; mv /run/clocked /run/clocked.stopped; } ;;
  status) [ -e /run/clocked ] && echo running || echo stopped ;;
esac
)";
// For how many milliseconds both ran it; below zero if `first` stopped before `second` started.
[[nodiscard]] double clocked_overlap(const Node& first, const Node& second);

class WitnessHost {
  public:
    explicit WitnessHost(Lab& lab);
    ~WitnessHost();
    WitnessHost(const WitnessHost&) = delete;
    WitnessHost& operator=(const WitnessHost&) = delete;

    [[nodiscard]] static const char* address() { return Lab::kFarAddress; }

    // As docs/guide/witness.md has it: the line that node1 prints sets this host and node2 up.
    void serve(Cluster& cluster, const std::string& host = address());
    // Runs the line `hb-witness add ...` that is in the output of a command, and returns it.
    std::string add_from(const std::string& said);
    // Until both nodes say that it counts, or that it is set aside.
    static void wait_counts(Cluster& cluster, bool counts = true);
    void remove_from(const std::string& said) const;  // as add_from()
    void remove_clusters() const;
    void add_again() const { run(line_); }
    void start();
    void kill();  // SIGKILL
    // The exit code, once, if it has ended without kill().
    [[nodiscard]] std::optional<int> reap();
    // Another machine under the same address: it gets the key, and knows no ballot.
    void replace();
    // Its cable.
    void connect(bool connected) const;
    [[nodiscard]] std::string log() const;
    [[nodiscard]] std::filesystem::path state_directory() const { return directory_ / "state"; }

  private:
    // `hb-witness WORDS...`
    void run(const Argv& words) const;

    const NetNamespace& network_;
    std::filesystem::path directory_;
    Argv line_;  // add HOST NODES KEY
    int pid_ = -1;
};

}  // namespace hb::lab
