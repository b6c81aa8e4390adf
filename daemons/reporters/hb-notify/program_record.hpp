// ProgramRecord: whether the program of a `notify` line keeps failing, or has stopped reading.
//
// It counts hb-master's questions (one every 2.5 s), not time, so a pause of the host is not held
// against the program. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/model/host_trouble.hpp"

namespace hb::notify {

class ProgramRecord {
  public:
    static constexpr unsigned kKeepsFailing = 2;  // ends in a row
    static constexpr unsigned kShortWhile = 4;    // looks
    static constexpr unsigned kLongWhile = 24;

    // hb-message and hb-role always read at once. An admin's program may take its time.
    explicit ProgramRecord(bool reads_at_once) : reads_at_once_(reads_at_once) {}

    void ended_well();
    void failed(std::string how);
    // While it runs. `read`: lines that were ever read. True: it hangs, and is to be killed.
    [[nodiscard]] bool look(bool has_unread, std::uint64_t read);

    [[nodiscard]] std::optional<HostTrouble> trouble() const;

  private:
    bool reads_at_once_;
    unsigned failures_ = 0;
    std::string how_;
    unsigned good_looks_ = 0;  // in this life
    unsigned stuck_looks_ = 0;
    std::uint64_t read_ = 0;
};

}  // namespace hb::notify
