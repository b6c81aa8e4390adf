#include "daemons/agents/hb-postgresql/connection.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/base/text.hpp"

namespace hb::postgresql {
namespace {

constexpr const char* kFirewallHint = "; if that host is up, open the port in its firewall";

void note_warning(void* warning, const PGresult* notice) noexcept {
    const char* severity = PQresultErrorField(notice, PG_DIAG_SEVERITY_NONLOCALIZED);
    if (severity != nullptr && std::string_view(severity) == "WARNING")
        *static_cast<std::string*>(warning) = PQresultErrorMessage(notice);
}

// A libpq without require_auth answers any request. This look at the server's first message keeps
// the password from a wrong server. It is no proof, because an attacker can ask later.
bool asks_for_bare_password(PGconn* handle) {
    if (PQstatus(handle) != CONNECTION_AWAITING_RESPONSE || PQsslInUse(handle) != 0) return false;
    constexpr char kCleartext = 3;
    constexpr char kMd5 = 5;
    std::array<char, 9> head{};  // the type, the length and the method
    return ::recv(PQsocket(handle), head.data(), head.size(), MSG_PEEK | MSG_DONTWAIT) ==
               std::ssize(head) &&
           head.front() == 'R' && (head.back() == kCleartext || head.back() == kMd5);
}

}  // namespace

std::string connection_string(const Settings& parameters) {
    std::string text;
    for (const auto& [name, value] : parameters)
        text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, single_quoted(value));
    return text;
}

Connection::Connection(const std::string& parameters, std::string peer, Milliseconds limit)
    : handle_(PQconnectStart(parameters.c_str()), PQfinish), peer_(std::move(peer)), limit_(limit) {
    if (PQstatus(handle_.get()) == CONNECTION_BAD) fail_with(PQerrorMessage(handle_.get()));
    PQsetNoticeReceiver(handle_.get(), note_warning, warning_.get());
    const Deadline deadline(limit);
    for (auto step = PGRES_POLLING_WRITING; step != PGRES_POLLING_OK;) {
        if (step == PGRES_POLLING_FAILED) fail_with(PQerrorMessage(handle_.get()));
        if (!deadline.await(PQsocket(handle_.get()),
                            step == PGRES_POLLING_READING ? POLLIN : POLLOUT))
            fail("{} did not answer within {} s{}", peer_, limit_ / 1s,
                 PQstatus(handle_.get()) == CONNECTION_STARTED ? kFirewallHint : "");
        if (parameters.contains("passfile=") && asks_for_bare_password(handle_.get()))
            fail("{} asks for the password without SCRAM, which no primary of ha-suite does",
                 peer_);
        step = PQconnectPoll(handle_.get());
    }
    was_open_ = true;
}

void Connection::fail_with(const char* message) const {
    std::string_view text = message;
    text = take_until(text, '\n');
    // libpq repeats the address, which peer_ has already.
    for (const std::string_view start : {" failed: ", "FATAL:  ", "ERROR:  "})
        if (const auto at = text.find(start); at != text.npos)
            text.remove_prefix(at + start.size());
    if (was_open_ && PQstatus(handle_.get()) == CONNECTION_BAD)
        throw ConnectionLost(fmt::format("the connection to {} was lost ({})", peer_, text));
    fail("{} {} failed ({}){}", was_open_ ? "a query to" : "the connection to", peer_, text,
         text == std::strerror(EHOSTUNREACH) ? kFirewallHint : "");
}

void Connection::send(const std::string& statements) {
    warning_->clear();
    if (PQsendQuery(handle_.get(), statements.c_str()) == 0)
        fail_with(PQerrorMessage(handle_.get()));
}

bool Connection::has_answer() {
    return PQconsumeInput(handle_.get()) == 0 || PQisBusy(handle_.get()) == 0;
}

void Connection::receive(const Deadline& deadline) {
    if (!deadline.await(PQsocket(handle_.get()), POLLIN))
        fail("{} did not answer within {} s", peer_, limit_ / 1s);
    if (PQconsumeInput(handle_.get()) == 0) fail_with(PQerrorMessage(handle_.get()));
}

Connection::Answer Connection::next_answer(const Deadline& deadline) {
    while (PQisBusy(handle_.get()) != 0)
        receive(deadline);
    return {PQgetResult(handle_.get()), PQclear};
}

Rows Connection::answer() {
    const Deadline deadline(limit_);
    Rows rows;
    while (const auto result = next_answer(deadline)) {
        const auto status = PQresultStatus(result.get());
        if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK)
            fail_with(PQresultErrorMessage(result.get()));
        rows.clear();
        for (int line = 0; line < PQntuples(result.get()); ++line) {
            auto& fields = rows.emplace_back();
            for (int column = 0; column < PQnfields(result.get()); ++column)
                fields.emplace_back(PQgetvalue(result.get(), line, column));
        }
    }
    return rows;
}

Rows Connection::ask(const std::string& statements) {
    send(statements);
    return answer();
}

Result<void> Connection::attempt(const std::string& statements) {
    send(statements);
    const Deadline deadline(limit_);
    Result<void> outcome;
    while (const auto result = next_answer(deadline))
        if (PQresultStatus(result.get()) == PGRES_FATAL_ERROR)
            outcome = failure(shortened(split(PQresultErrorMessage(result.get()), '\n')[0], 200));
    return outcome;
}

Row Connection::row(const std::string& statements, std::size_t columns) {
    auto rows = ask(statements);
    if (rows.empty() || rows[0].size() < columns)
        fail("{} gave an incomplete answer to the query '{}'", peer_, statements);
    return std::move(rows[0]);
}

bool Connection::streams(const std::string& command) {
    send(command);
    const Deadline deadline(limit_);
    auto result = next_answer(deadline);
    while (PQresultStatus(result.get()) == PGRES_COPY_BOTH) {
        char* message = nullptr;
        const int size = PQgetCopyData(handle_.get(), &message, 1);
        const bool is_wal = size > 0 && message[0] == 'w';
        PQfreemem(message);
        if (is_wal) return true;
        if (size == 0) receive(deadline);
        if (size < 0) result = next_answer(deadline);
    }
    if (PQresultStatus(result.get()) != PGRES_FATAL_ERROR) return true;  // the timeline ends here
    const char* state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE);
    if (state != nullptr && std::string_view(state) == "58P01") return false;  // undefined_file
    fail_with(PQerrorMessage(handle_.get()));
}

void Connection::confirm(std::uint64_t position, Milliseconds longest_wait) {
    if (PQresultStatus(next_answer(Deadline(limit_)).get()) != PGRES_COPY_BOTH)
        fail_with(PQerrorMessage(handle_.get()));
    std::string update = "r";
    for (int field = 0; field < 3; ++field)  // written, flushed and applied
        for (unsigned shift = 64; shift > 0; shift -= 8)
            update += static_cast<char>(position >> (shift - 8));
    update.append(9, '\0');  // no time, and no answer is wanted
    if (PQputCopyData(handle_.get(), update.data(), static_cast<int>(update.size())) != 1 ||
        PQflush(handle_.get()) != 0)
        fail_with(PQerrorMessage(handle_.get()));
    if (!Deadline(longest_wait).await(PQsocket(handle_.get()), POLLIN)) return;
    if (PQconsumeInput(handle_.get()) == 0) fail_with(PQerrorMessage(handle_.get()));
    for (char* message = nullptr; PQgetCopyData(handle_.get(), &message, 1) > 0;)
        PQfreemem(message);
}

}  // namespace hb::postgresql
