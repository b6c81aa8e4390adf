// As many datagrams at udp/694 as this machine sends, up to 50,000 a second, garbage and forged
// ones: no link dies, nothing grows, the log stays short.
#include <fmt/format.h>

#include <random>
#include <thread>

#include "common/base/limits.hpp"
#include "common/runtime/sanitized.hpp"
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/stranger.hpp"

namespace hb::lab {
namespace {

constexpr unsigned kPerMillisecond = 50;
constexpr std::size_t kDatagrams = 200000;

class Flood : public ClusterTest {
  protected:
    // Pages that the process has in memory, in KiB.
    std::size_t memory_of(unsigned n, const std::string& daemon) {
        const auto pid = node(n).pid_of(daemon);
        if (!pid) throw LabError(daemon + " does not run");
        std::istringstream in(node(n).read_file(fmt::format("/proc/{}/statm", *pid)));
        std::size_t total = 0, resident = 0;
        in >> total >> resident;
        return resident * 4;
    }
};

TEST_F(Flood, of_garbage_and_forged_frames_does_no_harm) {
    ClusterConfig config;
    config.keepalive = "100ms";
    run_cluster(config);
    Stranger stranger(lab());
    cluster().wait("heartbeats were recorded", [&] { return stranger.recorded().size() > 20; });
    std::mt19937 random(1);
    std::vector<std::string> datagrams;
    for (const Heartbeat& each : stranger.recorded()) {
        std::string forged = each.bytes;
        forged[random() % forged.size()] ^= 0x5a;
        datagrams.push_back(std::move(forged));
        std::string garbage(random() % 1400, '\0');
        for (char& c : garbage)
            c = static_cast<char>(random());
        datagrams.push_back(std::move(garbage));
    }
    stranger.stop_recording();
    // Sized by hb-master, twice as the kernel counts, whatever net.core.rmem_max says.
    for (const unsigned n : {1U, 2U})
        cluster().wait("the socket of heartbeats has a large receive buffer", [&] {
            return node(n)
                       .run({"ss", "-uanm", "sport = :694"})
                       .out.find(fmt::format("rb{}", 2 * limits::kReceiveBytes)) !=
                   std::string::npos;
        });
    std::map<unsigned, std::size_t> before;
    for (const unsigned n : {1U, 2U})
        before[n] = memory_of(n, "hb-comm");
    begin();

    LabTime turn = LabClock::now();
    for (std::size_t sent = 0; sent < kDatagrams; sent += kPerMillisecond) {
        std::this_thread::sleep_until(turn += 1ms);
        stranger.flood(datagrams, sent, kPerMillisecond);
    }

    cluster().wait_settled();
    nothing_moved();
    unsaid({"is dead", ": dead", "eth1 dead.", "flaps: it has gone down"});
    for (const unsigned n : {1U, 2U}) {
        const std::string name = node(n).name();
        SCOPED_TRACE(name);
        EXPECT_LT(lab().log().count(name, "hb-comm", log_), 100U);
        if (!runtime::kSanitized) {  // the sanitizers hold freed memory back
            EXPECT_LT(memory_of(n, "hb-comm"), before[n] + 4096);
        }
    }
}

}  // namespace
}  // namespace hb::lab
