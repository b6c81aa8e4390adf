// Debian's HAProxy on a node of the lab, which answers for itself, and clients of web servers.
#pragma once

#include <mutex>
#include <string>
#include <thread>

#include "tests/ha-lab/lab/node.hpp"

namespace hb::lab {

// It answers at port 80 of every address: /healthz with "ready", all else with the node's name.
void start_web_service(Node& node);

// When the first answer with `word` came from `address`. The client asks every millisecond, each
// time by a new connection. Throws LabError when none comes.
LabTime first_answer(const NetNamespace& client, const std::string& address,
                     const std::string& word);

// It asks for the front page every 10 ms, each time by a new connection, and never tries again. A
// request fails if it is refused or reset, or has no answer after 5 s.
class Visitor {
  public:
    struct Report {
        std::size_t requests = 0;
        std::size_t failed = 0;
        Duration outage{};  // the longest time between two answers
    };

    // Returns after the first answer. Throws LabError when none comes.
    Visitor(const NetNamespace& client, const std::string& address);

    // The body of the newest answer.
    [[nodiscard]] std::string last_answer() const;
    // Asks no more, and waits for the open requests.
    [[nodiscard]] Report finish();

  private:
    void note(const std::string& answer);
    void visit(const NetNamespace& client, const std::string& address, const std::stop_token& stop);

    mutable std::mutex mutex_;
    Report report_;
    std::string last_answer_;
    LabTime last_answered_;
    std::jthread thread_;
};

// One request for a large file, which is read at about 10 MB a second while the caller waits.
class Download {
  public:
    Download(const NetNamespace& client, const std::string& address, const std::string& path);

    // Returns false if the connection ends before the body has that size.
    [[nodiscard]] bool read_up_to(std::size_t bytes);
    [[nodiscard]] std::size_t received() const { return received_; }

  private:
    Fd socket_;
    std::size_t received_ = 0;
};

}  // namespace hb::lab
