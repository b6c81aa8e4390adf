// Tells a story of the lab: prints what is done and what the nodes say meanwhile, with the time
// since the last thing done, and judges it. What a step has to keep is said after it: that nothing
// moves, and which lines tell why. Two owners are judged at
// the end, over the whole story.
//
// A line that does not come, or a state, throws WaitError after a generous time. Outages are
// measured and printed beside their promise, but only `ha-lab bench` judges them, because other
// work on the machine lengthens them.
#pragma once

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "tests/ha-lab/lab/arp_watch.hpp"
#include "tests/ha-lab/lab/cluster.hpp"
#include "tests/ha-lab/lab/probe.hpp"
#include "tests/ha-lab/lab/watchdog_stand_in.hpp"

namespace hb::lab {

class Narrator {
  public:
    struct Outage {
        Duration measured{};
        Duration promised{};
    };

    enum class Voice { kNone, kStory, kStoryAndLog };

    Narrator(Lab& lab, Cluster& cluster, Voice voice);

    // --- the beginning
    // Starts the suite on all nodes and waits until they have what is theirs; then a client asks
    // the address every millisecond.
    void begin();
    // A watchdog device for a node that is on; again after each boot.
    void give_watchdog(unsigned node);
    [[nodiscard]] bool watchdog_ran_off(unsigned node) const { return dogs_.at(node)->expired(); }
    void take_watchdog(unsigned node) { dogs_.erase(node); }

    // --- what is done: the log from here on belongs to it
    void step(const std::string& what);

    // --- what has to come of it
    void wait_owner(unsigned node);
    void says(unsigned node, const std::string& text);
    // `ha-lab bench --beside` plays some stories with earlier releases, which have other words.
    void says_one_of(unsigned node, const std::vector<std::string>& texts);
    // `node` logs that the address is in use, and names the MAC address of `holder`.
    void says_in_use_by(unsigned node, unsigned holder);
    void measure_outage(Duration promised);
    // The story fails, with these words, unless the promise was kept.
    void keeps(bool is_kept, const std::string& otherwise);
    void nothing_moved();  // and the client missed nothing
    // Lets time pass in which nothing should happen.
    void watch(Duration how_long);

    void show_status(unsigned node) { show(node, "status"); }
    void show(unsigned node, const std::string& hactl_command);
    // Prints a finding of the story itself.
    void tell(const std::string& line);

    // --- the end
    // Returns whether every promise about owners and order was kept.
    [[nodiscard]] bool end();
    [[nodiscard]] std::vector<Outage> outages() const;

    [[nodiscard]] Lab& lab() { return lab_; }
    [[nodiscard]] Cluster& cluster() { return cluster_; }
    [[nodiscard]] Node& node(unsigned n) { return lab_.node(n); }
    [[nodiscard]] const config::Settings& settings() const { return settings_; }
    // The MAC address with which this node answers clients.
    [[nodiscard]] std::string mac(unsigned n) { return node(n).mac(Cable::kService); }

  private:
    struct Deed {
        std::string what;
        std::optional<Duration> outage;
        Duration promised{};
        std::optional<bool> stayed;
        std::vector<std::string> broken;
        std::size_t lines = 0;  // that had to be there, and were
    };
    template <typename... Args>
    void print(fmt::format_string<Args...> format, Args&&... args) const {
        if (voice_ != Voice::kNone) fmt::print(format, std::forward<Args>(args)...);
    }
    void tell_log();
    void print_deed(const Deed& deed) const;

    Lab& lab_;
    Cluster& cluster_;
    const Voice voice_;
    const config::Settings settings_;
    const std::string vip_;
    LabTime at_ = LabClock::now();
    std::size_t told_ = 0;      // of the log
    std::size_t log_mark_ = 0;  // where the step began
    std::size_t addresses_mark_ = 0;
    std::vector<Deed> deeds_;
    std::map<unsigned, std::unique_ptr<WatchdogStandIn>> dogs_;
    std::unique_ptr<ArpWatch> arp_;
    std::unique_ptr<Probe> probe_;
};

}  // namespace hb::lab
