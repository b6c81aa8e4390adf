// Invitation: the side of `hactl init` and `hactl node add` that waits for `hactl join`. It prints
// the line for the other host, lets in only a caller that knows its secret, and offers the files.
// A secret lets one caller in, because others may have seen it in the process list.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "tools/control/private_line.hpp"
#include "tools/hactl/setup/set_up.hpp"

namespace hb::hactl {

class Invitation {
  public:
    // Returns the files of this host, and those of the other one.
    using FilesFor = std::function<Result<std::pair<Files, Files>>(const Joiner&)>;
    // Is called when the other host has agreed to its files. A failure leads to a new line.
    using Agreed = std::function<Result<void>(control::PrivateLine&, const Joiner&, const Files&)>;

    // `command` is "init", "node add" or "node replace".
    Invitation(const char* command, HostFacts here, std::string config_dir, unsigned port);

    [[nodiscard]] static Result<void> try_port(unsigned port);
    // For new files, whose unicast links are only candidates.
    void drop_silent_links() { drops_silent_ = true; }
    // Listens, and prints the line.
    [[nodiscard]] Result<void> open(const config::Settings& settings);
    // Returns false if no host has come in time.
    [[nodiscard]] bool wait(const FilesFor& files_for, const Agreed& agreed);

  private:
    void print_line() const;
    [[nodiscard]] Result<void> talk(control::PrivateLine& line, const FilesFor& files_for,
                                    const Agreed& agreed) const;
    [[nodiscard]] Result<void> try_links(control::PrivateLine& line, Files& files,
                                         const Trial& trial, const std::string& other) const;

    const char* command_;
    HostFacts here_;
    std::string config_dir_;
    unsigned port_;
    bool drops_silent_ = false;
    std::string place_;  // HOST or HOST:PORT, as the other host reaches this one
    std::string secret_ = control::PrivateLine::new_secret();
    runtime::UniqueFd listener_;
};

}  // namespace hb::hactl
