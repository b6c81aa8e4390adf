#include "tests/lab/row_writer.hpp"

#include <fmt/format.h>

#include <optional>

#include "tests/lab/sql_session.hpp"

namespace hb::lab {
namespace {

constexpr Duration kPatience = 1s;       // for a connection, for an answer
constexpr Duration kReadPatience = 20s;  // for the whole table
constexpr Duration kBetweenRows = 3ms;   // a client, not a load test
constexpr Duration kBeforeReconnect = 20ms;

}  // namespace

RowWriter::RowWriter(Lab& lab, std::string address)
    : lab_(lab),
      address_(std::move(address)),
      thread_([this] { lab_.client().inside([this] { loop(); }); }) {}

RowWriter::~RowWriter() {
    stop();
}

void RowWriter::stop() {
    stop_ = true;
    if (thread_.joinable()) thread_.join();
}

void RowWriter::loop() {
    std::optional<SqlSession> connection;
    const auto pause = [this](Duration time) {
        if (!stop_) std::this_thread::sleep_for(time);
    };
    while (!stop_) {
        if (!connection || !connection->is_open()) {
            connection.emplace(address_, SqlSession::after(kPatience));
            if (!connection->is_open()) {
                pause(kBeforeReconnect);
                continue;
            }
            const std::lock_guard lock(mutex_);
            ++connections_;
        }
        long number = 0;
        {
            const std::lock_guard lock(mutex_);
            number = ++sent_;
        }
        const LabTime sent_at = LabClock::now();
        const SqlAnswer answer = connection->ask(
            fmt::format("INSERT INTO rows VALUES ({})", number), SqlSession::after(kPatience));
        if (!answer.error.empty()) {
            connection.reset();
            pause(kBeforeReconnect);
            continue;
        }
        {
            const std::lock_guard lock(mutex_);
            acknowledged_.insert(number);
            last_acknowledged_ = sent_at;
        }
        lab_.wakeup().ring();
        pause(kBetweenRows);
    }
}

std::set<long> RowWriter::acknowledged() const {
    const std::lock_guard lock(mutex_);
    return acknowledged_;
}

bool RowWriter::acknowledged_since(LabTime t) const {
    const std::lock_guard lock(mutex_);
    return last_acknowledged_ > t;
}

long RowWriter::last_sent() const {
    const std::lock_guard lock(mutex_);
    return sent_;
}

std::size_t RowWriter::connections() const {
    const std::lock_guard lock(mutex_);
    return connections_;
}

std::set<long> RowWriter::read(Lab& lab, const std::string& address) {
    std::set<long> found;
    lab.client().inside([&] {
        const SqlSession::GivesUp is_late = SqlSession::after(kReadPatience);
        const SqlAnswer answer = SqlSession(address, is_late).ask("SELECT n FROM rows", is_late);
        if (!answer.error.empty()) throw LabError("the rows cannot be read: " + answer.error);
        for (const std::string& value : answer.values)
            found.insert(std::stol(value));
    });
    return found;
}

}  // namespace hb::lab
