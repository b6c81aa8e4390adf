// MessageCore: makes few messages for people of the many lines that a `notify` program is told
// (docs/reference/notify-events.md). The first ones go out at once; what flaps is told in
// summaries. A change for the worse never waits for a summary.
//
// One such program runs on each node. A group that runs nowhere is told by the coordinator's; the
// others tell it, too, when it lasts: the first message may have been lost. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.hpp"

namespace hb::message {

enum class Health : std::uint8_t { kGood = 0, kAtRisk = 1, kOutage = 2 };

struct Message {
    std::string host;  // the node that tells
    std::string subject;
    std::string body;
    Health health = Health::kGood;  // of the cluster, by what was told so far
};

// What the messages are for.
enum class Reader : std::uint8_t {
    kPerson,
    kMonitor,  // it shows the newest state, of this node alone: outages and their ends are for it
};

class MessageCore {
  public:
    static constexpr Duration kGather = 1s;     // a takeover is several lines
    static constexpr Duration kLasting = 10s;   // what may pass by itself is told when it lasts
    static constexpr Duration kStill = 5min;    // a group that runs nowhere, by the other nodes
    static constexpr Duration kPause = 10min;   // between summaries
    static constexpr Duration kForget = 60min;  // without news: the next ones go out at once again
    static constexpr std::size_t kAtOnce = 3;

    explicit MessageCore(Reader reader = Reader::kPerson) : reader_(reader) {}

    void take(std::string_view line, MonoTime now);  // what is no line of hb-notify is passed over
    [[nodiscard]] MonoTime next_deadline() const;    // kForever: nothing to tell
    [[nodiscard]] std::optional<Message> due(MonoTime now);
    // What there is, at the end of the input.
    [[nodiscard]] std::optional<Message> last(MonoTime now);

  private:
    struct Story {
        std::string time;
        std::string text;
        unsigned weight = 0;       // the heaviest one is the subject
        MonoTime from;             // tells itself then
        std::string trouble = {};  // names what has become worse; empty: nothing has
    };
    struct Told;  // a line
    void take_node(const Told& told);
    void take_group(const Told& told);
    void take_view(const Told& told);
    void take_snapshot(const nlohmann::json& json);
    void take_problems(const Told& told);
    void take_outages(const Told& told);
    void take_risks(const Told& told);
    [[nodiscard]] Duration delay_of(std::string_view problem) const;
    [[nodiscard]] bool is_worse(const Story& story) const;
    [[nodiscard]] MonoTime pause_ends() const;
    void note_troubles_as_told(MonoTime now);
    void drop(const std::string& key);
    void is_away(const Told& told);
    // Says whether that is the end of an outage of which people were told here.
    bool is_up(const std::string& group);
    void add(std::string key, Story story);
    [[nodiscard]] Health health() const;
    [[nodiscard]] std::string state(const std::set<std::string>& said) const;
    [[nodiscard]] const std::string& sentence_of(const std::string& key, const Story& story) const;
    // With what is due then; the rest stays.
    [[nodiscard]] Message write(MonoTime now);

    const Reader reader_;
    std::string host_;
    bool is_coordinator_ = true;  // or knows of none
    // By what they are about, so that news replace news; in the order in which they came.
    std::vector<std::pair<std::string, Story>> stories_;
    std::size_t left_out_ = 0;
    std::set<std::string> dead_;  // nodes
    struct Away {
        std::string shown;  // what people call the group
        MonoTime since;     // kForever: since before this program began
        std::string told;   // the newest message had that of it; empty: none
    };
    std::map<std::string, Away> without_node_;  // groups that run nowhere
    struct Listed {
        std::string text;
        std::string remedy;
        std::string story;  // the key of the story that has the same news at length, if any
    };
    std::vector<Listed> problems_;
    // The verdict may find an outage although the group has an owner: clients do not reach it, its
    // health check fails, or it runs twice. These are the groups.
    std::set<std::string> outages_;
    bool has_told_outage_ = false;
    struct Risk {
        MonoTime since;
        std::string told;  // the text of its own alert, once that has been sent
    };
    std::map<std::string, Risk> risks_;  // the problems that are no outages
    // The troubles that the newest summary, or an alert since then, has reported as present.
    std::set<std::string> told_;
    struct Repeats {
        std::size_t alerts = 0;
        MonoTime last;
    };
    std::map<std::string, Repeats> repeats_;  // by trouble, until it has been quiet for kForget
    std::optional<Health> sent_health_;
    std::vector<MonoTime> sent_;  // within the last kForget
};

}  // namespace hb::message
