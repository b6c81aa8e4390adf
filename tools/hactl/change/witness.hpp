// `hactl witness add` and `remove`. They edit this node's files, and apply them only if asked to.
#pragma once

#include <string>
#include <vector>

#include "common/base/time.hpp"
#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

struct WitnessOptions {
    std::string config_dir;
    std::vector<std::string> words;  // HOST [PORT], or what the other node printed
    bool new_key = false;            // also if this witness has one
    bool applies = false;
    bool dry_run = false;
    std::string run_dir = {};
};
[[nodiscard]] control::ExitCode run_witness_add(const WitnessOptions& options);
[[nodiscard]] control::ExitCode run_witness_remove(const WitnessOptions& options);

// The arguments of `hactl witness add` for the witness of ha.cf.
[[nodiscard]] std::string witness_words(const std::string& config_dir);
// Waits until the witness of ha.cf, if there is one, is in use. Otherwise it says what is missing,
// and returns false.
[[nodiscard]] bool await_witness(const std::string& config_dir, const std::string& run_dir,
                                 Duration patience);

}  // namespace hb::hactl
