// A connection of libpq on which nothing blocks beyond a limit. Errors are thrown as a Failure.
#pragma once

#include <libpq-fe.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "daemons/agents/hb-postgresql/config_text.hpp"
#include "daemons/agents/hb-postgresql/deadline.hpp"

namespace hb::postgresql {

using Row = std::vector<std::string>;  // NULL is the empty text
using Rows = std::vector<Row>;

[[nodiscard]] std::string connection_string(const Settings& parameters);

// An option for a session, beside statement_timeout. An older server would refuse it.
[[nodiscard]] inline std::string no_transaction_timeout(int version) {
    constexpr int kFirstWithIt = 17;
    return version >= kFirstWithIt ? " -c transaction_timeout=0" : "";
}

class Connection {
  public:
    // `peer` names the server in messages. The limit holds for connecting, and for each answer.
    Connection(const std::string& parameters, std::string peer, Milliseconds limit);
    Connection(const Settings& parameters, std::string peer, Milliseconds limit)
        : Connection(connection_string(parameters), std::move(peer), limit) {}

    // Returns the rows of the last statement.
    Rows ask(const std::string& statements);
    // Returns the server's refusal, after which the connection can still be used.
    [[nodiscard]] Result<void> attempt(const std::string& statements);
    // The answer must have a row of at least so many columns.
    Row row(const std::string& statements, std::size_t columns);
    std::string value(const std::string& statements) { return row(statements, 1)[0]; }

    void send(const std::string& statements);
    [[nodiscard]] bool has_answer();
    Rows answer();

    // Sends START_REPLICATION. Returns false if the server no longer has that WAL.
    [[nodiscard]] bool streams(const std::string& command);
    // After START_REPLICATION was sent: tells the server that the WAL up to there is safe, and
    // waits for more WAL, which is thrown away.
    void confirm(std::uint64_t position, Milliseconds longest_wait);

    void set_limit(Milliseconds limit) { limit_ = limit; }
    [[nodiscard]] int major_version() const { return PQserverVersion(handle_.get()) / 10000; }
    [[nodiscard]] std::string_view database() const { return PQdb(handle_.get()); }
    [[nodiscard]] int backend() const { return PQbackendPID(handle_.get()); }
    // The last warning of the server about the newest statements, if there was any.
    [[nodiscard]] const std::string& warning() const { return *warning_; }

  private:
    using Answer = std::unique_ptr<PGresult, decltype(&PQclear)>;
    Answer next_answer(const Deadline& deadline);
    void receive(const Deadline& deadline);
    [[noreturn]] void fail_with(const char* message) const;

    std::unique_ptr<std::string> warning_ = std::make_unique<std::string>();
    std::unique_ptr<PGconn, decltype(&PQfinish)> handle_;
    std::string peer_;
    Milliseconds limit_;
    bool was_open_ = false;
};

}  // namespace hb::postgresql
