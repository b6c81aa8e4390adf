// A connection to a PostgreSQL server of the lab, as the user postgres. It belongs to the network
// namespace of the thread that opens it. No call waits longer than its caller wants.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/ha-lab/lab/os.hpp"

struct pg_conn;

namespace hb::lab {

struct SqlAnswer {
    std::string error;
    // PostgreSQL reports success with a warning for a commit whose wait for the replica was ended.
    std::string warning;
    std::vector<std::string> values;  // the first column of the last statement
};

class SqlSession {
  public:
    // Is asked several times a second while a call waits.
    using GivesUp = std::function<bool()>;
    [[nodiscard]] static GivesUp after(Duration patience);

    // `more` has further parameters of libpq.
    SqlSession(const std::string& address, const GivesUp& gives_up, const std::string& more = {});
    SqlSession(const SqlSession&) = delete;
    SqlSession& operator=(const SqlSession&) = delete;

    [[nodiscard]] bool is_open() const { return connection_ != nullptr; }
    // A session that breaks or is given up is closed, and answers with an error from then on.
    SqlAnswer ask(const std::string& sql, const GivesUp& gives_up);

  private:
    [[nodiscard]] bool wait_for_socket(short events, const GivesUp& gives_up) const;
    void close();

    std::unique_ptr<pg_conn, void (*)(pg_conn*)> connection_;
    std::string warning_;
    std::string why_closed_;
};

}  // namespace hb::lab
