// A History with all that reads it, connected as the daemons connect them.
#pragma once

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "daemons/hb-membership/history/history.hpp"
#include "daemons/reporters/hb-message/message_core.hpp"
#include "daemons/reporters/hb-notify/notify_line.hpp"
#include "daemons/reporters/hb-web/incidents.hpp"

namespace hb::test {

inline config::Settings pair_with(const std::vector<GroupName>& groups,
                                  const std::string& label = {}) {
    config::Settings settings;
    settings.nodes = {"node1", "node2"};
    for (const GroupName& name : groups) {
        settings.groups.emplace_back().name = name;
        settings.groups.back().label = label;
    }
    return settings;
}

inline membership::History history_of(const std::vector<GroupName>& groups,
                                      const std::string& label = {}) {
    return {node_id(0), pair_with(groups, label), std::nullopt, false, {}};
}

class HistoryViews {
  public:
    explicit HistoryViews(const ClusterStatus& well,
                          message::Reader reader = message::Reader::kPerson,
                          const std::vector<config::HealthCheck>& checks = {})
        : status(well),
          history(well.self, settings_of(well, checks), std::nullopt, false, instant()),
          sender(reader) {
        sender.take(notify::snapshot_line(well, stamp()), now);
        lasts(well, 1min);
    }
    [[nodiscard]] std::int64_t wall_ms() const {
        return 1'790'000'000'000 + to_ms(now.time_since_epoch());
    }
    [[nodiscard]] membership::Instant instant() const { return {now, wall_ms() * 1'000'000}; }

    void tell(const Event& event) {
        events.push_back({wall_ms(), event});
        incidents.see(event, wall_ms());
        if (const auto line = notify::event_line(event, stamp())) sender.take(*line, now);
    }
    void see(NodeId node, const Report& report) {
        const membership::History::Events news = history.see(node, report, instant());
        for (const auto* part : {&news.logged, &news.told})
            for (const Event& event : *part)
                tell(event);
    }
    // The cluster is like this for so long, and all deadlines are met.
    void lasts(const ClusterStatus& composed, Duration time) {
        const MonoTime end = now + time;
        look(composed);
        while (now < end) {
            now = std::clamp(std::min(history.next_deadline(), sender.next_deadline()), now, end);
            look(composed);
        }
    }

    MonoTime now{1000s};
    ClusterStatus status;
    membership::History history;
    message::MessageCore sender;
    nlohmann::json problems;  // the newest of these events
    std::vector<Incident> events;
    std::vector<message::Message> messages;
    web::Incidents incidents;

  private:
    static config::Settings settings_of(const ClusterStatus& well,
                                        const std::vector<config::HealthCheck>& checks) {
        config::Settings settings;
        settings.health = checks;
        for (const NodeSummary& node : well.nodes)
            settings.nodes.push_back(node.name);
        for (const GroupSummary& group : well.groups)
            settings.groups.emplace_back().name = group.name;
        return settings;
    }
    [[nodiscard]] notify::Stamp stamp() const {
        return {status.nodes.at(rank(status.self)).name, 1, wall_ms()};
    }
    void look(ClusterStatus fresh) {
        history.look(fresh, instant());
        if (fresh.view != status.view) sender.take(notify::view_line(fresh, stamp()), now);
        for (const Event& event : news_of(status, fresh))
            sender.take(notify::event_line(event, stamp()).value(), now);
        status = std::move(fresh);
        incidents.look(status, wall_ms());
        if (told_.see(status) || problems.is_null()) {
            problems = nlohmann::json::parse(told_.line(stamp()));
            sender.take(told_.line(stamp()), now);
        }
        if (auto due = sender.due(now)) messages.push_back(std::move(*due));
    }

    notify::ToldProblems told_;
};

}  // namespace hb::test
