// Connection: the control socket of a routing daemon. Its calls wait, each for a limited time.
// After the first failure they all return at once, and trouble() says why.
#pragma once

#include <string>

#include "common/base/result.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/helpers/hb-bgp/dialect.hpp"

namespace hb::bgp {

class Connection {
  public:
    // Reads nothing. Without a path it tries the usual sockets of both daemons.
    [[nodiscard]] static Result<Connection> open(const std::string& path);

    void greet();
    [[nodiscard]] std::string ask(const std::string& command);
    // FRR announces no new route while zebra hangs.
    void ask_companion();
    // Ends early if the daemon does.
    void pause(Duration time);

    [[nodiscard]] const Dialect& dialect() const { return *dialect_; }
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

  private:
    [[nodiscard]] std::string exchange(int socket, const std::string& command);
    [[nodiscard]] std::string read_answer(int socket);
    void fail(std::string_view what);

    const Dialect* dialect_ = nullptr;
    runtime::UniqueFd socket_;
    runtime::UniqueFd companion_;
    std::string trouble_;
};

}  // namespace hb::bgp
