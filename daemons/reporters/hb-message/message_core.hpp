// MessageCore: makes few messages for people of the many lines that a `notify` program is told
// (docs/interfaces/notify-events.md). The first ones go out at once; what flaps is told in
// summaries. Neither a change for the worse nor an all-clear waits for a summary. While a host
// reboots in order, only what harms clients is told.
//
// It judges nothing. The `problems` event says what is wrong and which groups are down, and the row
// of a problem says whether it alerts.
//
// One such program runs on each node. A problem is told by the coordinator's; the others tell it,
// too, when it lasts: the first message may have been lost. Pure.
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
    std::string events = {};        // the lines with which `body` begins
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
    static constexpr Duration kStill = 5min;    // a problem, by the other nodes
    static constexpr Duration kPause = 10min;   // between summaries
    static constexpr Duration kForget = 60min;  // without news: the next ones go out at once again
    static constexpr Duration kRecheck = 1min;  // after a start, for a problem to show again
    static constexpr Duration kReboot = 5min;   // then a host that was shut down is missed
    static constexpr Duration kSteady = 1min;   // a trouble that returns sooner is flapping
    static constexpr std::size_t kAtOnce = 3;

    explicit MessageCore(Reader reader = Reader::kPerson) : reader_(reader) {}

    void take(std::string_view line, MonoTime now);  // what is no line of hb-notify is passed over
    [[nodiscard]] MonoTime next_deadline() const;    // kForever: nothing to tell
    [[nodiscard]] std::optional<Message> due(MonoTime now);
    // What there is, at the end of the input.
    [[nodiscard]] std::optional<Message> last(MonoTime now);
    // A message that could not be delivered at once may tell of an outage that is over, or that
    // only a node without contact believed in. Then this returns what to send in its place.
    [[nodiscard]] std::optional<Message> correction_of(const Message& waiting) const;
    // A failed delivery is a problem itself, whose alert would displace the message that waits.
    void see_delivery(bool has_arrived, MonoTime now);
    // The alerts that await their all-clear, for the next process. Empty: there are none.
    [[nodiscard]] std::string memory(MonoTime now) const;
    void recall(std::string_view memory);  // what cannot be understood is passed over

  private:
    // The weightiest story of a message decides on its subject.
    enum class Weight : std::uint8_t {
        kState,
        kGoodNews,
        kChange,  // a planned move, an admin's stop, or the end of an outage
        kNodeGone,
        kProblem,
        kFirstProblem,
        kServesAgain,
        kOutage,
        kFirstOutage,
    };
    struct Story {
        std::string time;
        std::string text;
        Weight weight{};
        MonoTime from;             // tells itself then
        std::string trouble = {};  // names what has become worse; empty: nothing has
        bool is_routine = false;   // every reboot has it
    };
    // A problem that is present. All the outages of one group are one alert.
    struct Alert {
        std::string id;
        std::string text;
        std::string time = {};
        MonoTime since{};
        bool is_outage = false;
        bool is_planned = false;  // a step of a handover, which is no outage unless it lasts
        bool is_unsure = false;   // this node had no contact with the group's owner
        std::string told = {};    // the text that a message had of it
        bool owes_end = false;    // the reader has heard that it lasts
        bool is_partial = false;  // its group lacks a unit, and is not down
    };
    struct Listed {
        std::string key;  // of its alert
        std::string text;
        std::string remedy;
    };
    struct Told;  // a line
    void take_line(const Told& told);
    void take_node(const Told& told);
    void take_start(const Told& told);
    void take_recovery(const Told& told);
    void take_reboots(const Told& told);
    void end_silence(MonoTime now);
    void take_group(const Told& told);
    void take_view(const Told& told);
    void take_problems(const Told& told);
    void replace_alerts(std::map<std::string, Alert> fresh, const Told& told);
    [[nodiscard]] std::string shown(const std::string& group) const;
    // Its `from` is kForever if there is nothing to tell.
    [[nodiscard]] Story story_of(const std::string& key, const Alert& alert) const;
    [[nodiscard]] bool is_worse(const Story& story) const;
    [[nodiscard]] MonoTime pause_ends() const;
    [[nodiscard]] MonoTime due_at(const Story& story) const;
    void note_belief(Health believed, MonoTime now);
    [[nodiscard]] std::string how_many() const;
    [[nodiscard]] std::string subject() const;
    [[nodiscard]] std::string ending(const std::set<std::string>& said) const;
    void add_due_alerts(MonoTime now);
    void note_as_told(const std::string& trouble, MonoTime now);
    [[nodiscard]] bool has_story(const std::string& key) const;
    bool drop(const std::string& key);
    void add(std::string key, Story story);
    [[nodiscard]] Health health() const;
    [[nodiscard]] std::string state(const std::set<std::string>& said) const;
    [[nodiscard]] Message write(MonoTime now);

    const Reader reader_;
    std::string host_;
    bool has_view_ = true;
    MonoTime coordinator_since_{};  // kForever: another node is the coordinator
    MonoTime delivers_since_{};     // kForever: the newest try has failed
    // By what they are about, so that news replace news; in the order in which they came.
    std::vector<std::pair<std::string, Story>> stories_;
    std::size_t left_out_ = 0;
    std::set<std::string> dead_;                 // nodes
    std::map<std::string, std::string> labels_;  // of all groups
    std::vector<std::string> unknown_;           // the first groups that may or may not be served
    std::map<std::string, Alert> alerts_;
    // The texts of an earlier process's alerts that have not shown again. They end at that time.
    std::map<std::string, std::string> recalled_;
    MonoTime recalled_end_ = kForever;
    std::string problems_time_;
    std::set<std::string> ends_told_;  // outages whose end the group's own event tells
    std::vector<Listed> problems_;     // the first ones, with which each message ends
    // The troubles that the newest summary, or an alert since then, has reported as present.
    std::set<std::string> told_;
    struct Repeats {
        std::size_t alerts = 0;
        MonoTime last;
    };
    std::map<std::string, Repeats> repeats_;  // by trouble, until it has been quiet for kForget
    std::optional<Health> sent_health_;       // what the reader has last heard, from any node
    MonoTime better_since_ = kForever;        // than that
    MonoTime cleared_ = kNever;               // the newest all-clear
    // How often each set of troubles was told since an all-clear last held for kSteady.
    std::map<std::uint64_t, std::size_t> relapses_;
    bool is_flapping_ = false;
    std::set<std::string> shut_down_;  // hosts
    MonoTime quiet_until_ = kNever;    // because of them
    std::vector<MonoTime> sent_;       // within the last kForget
};

}  // namespace hb::message
