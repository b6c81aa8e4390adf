#include "tests/ha-lab/lab/sql_session.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>
#include <poll.h>

namespace hb::lab {

SqlSession::GivesUp SqlSession::after(Duration patience) {
    return [deadline = LabClock::now() + patience] { return LabClock::now() >= deadline; };
}

SqlSession::SqlSession(const std::string& address, const GivesUp& gives_up, const std::string& more)
    : connection_(
          ::PQconnectStart(fmt::format("hostaddr={} port=5432 user=postgres dbname=postgres "
                                       "sslmode=disable gssencmode=disable {}",
                                       address, more)
                               .c_str()),
          &::PQfinish) {
    if (!connection_) throw LabError("libpq has no memory");
    ::PQsetNoticeProcessor(
        connection_.get(),
        [](void* warning, const char* text) { static_cast<std::string*>(warning)->append(text); },
        &warning_);
    PostgresPollingStatusType wants = PGRES_POLLING_WRITING;
    while (::PQstatus(connection_.get()) != CONNECTION_BAD &&
           wait_for_socket(wants == PGRES_POLLING_READING ? POLLIN : POLLOUT, gives_up)) {
        wants = ::PQconnectPoll(connection_.get());
        if (wants == PGRES_POLLING_OK) return;
    }
    close();
}

bool SqlSession::wait_for_socket(short events, const GivesUp& gives_up) const {
    constexpr int kLookUpMs = 50;
    pollfd polls{::PQsocket(connection_.get()), events, 0};
    while (::poll(&polls, 1, kLookUpMs) != 1)
        if (gives_up()) return false;
    return true;
}

void SqlSession::close() {
    why_closed_ = ::PQerrorMessage(connection_.get());
    if (why_closed_.empty()) why_closed_ = "the server has not answered";
    connection_.reset();
}

SqlAnswer SqlSession::ask(const std::string& sql, const GivesUp& gives_up) {
    warning_.clear();
    SqlAnswer answer;
    if (is_open() && ::PQsendQuery(connection_.get(), sql.c_str()) != 1) close();
    while (is_open()) {
        if (::PQisBusy(connection_.get()) != 0) {
            if (!wait_for_socket(POLLIN, gives_up) || ::PQconsumeInput(connection_.get()) != 1)
                close();
            continue;
        }
        const std::unique_ptr<PGresult, void (*)(PGresult*)> result(
            ::PQgetResult(connection_.get()), &::PQclear);
        if (!result) {
            answer.warning = warning_;
            return answer;
        }
        answer.error += ::PQresultErrorMessage(result.get());
        answer.values.clear();
        for (int row = 0; row < ::PQntuples(result.get()); ++row)
            answer.values.emplace_back(::PQgetvalue(result.get(), row, 0));
    }
    return {.error = why_closed_};
}

}  // namespace hb::lab
