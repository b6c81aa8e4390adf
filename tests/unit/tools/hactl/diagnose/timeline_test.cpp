// The picture of `hactl timeline`.
#include "tools/hactl/diagnose/timeline.hpp"

#include <gmock/gmock.h>

#include "common/status/incident_html.hpp"
#include "tests/unit/tools/control/scene.hpp"

namespace hb::hactl {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr std::int64_t kNight = 1'798'000'000'000;
constexpr Period kThatNight{kNight, kNight + 3'600'000};

Incident seen(std::int64_t ms, const char* by, const char* id, Level level, std::string text) {
    return {.at_ms = kNight + ms, .event = {id, level, std::move(text), {}}, .seen_by = by};
}

std::vector<Incident> a_takeover() {
    std::vector<Incident> all = {
        seen(1000, "node2", "node-dead", Level::kInfo, "node node1: is dead"),
        seen(1005, "node2", "row", Level::kInfo, "web goes to node2: its preferred node is gone"),
        seen(1004, "node2", "address-added", Level::kInfo, "Added 10.0.0.5 to eth0"),
        seen(1100, "node2", "group-runs", Level::kNotice,
             "web runs on node2, 1.03 s after node1 was lost"),
        seen(500'000, "node2", "row", Level::kInfo, "web goes to node1: failback"),
    };
    all[3].event.fields = {{"HB_INTERVAL_MS", "1030"}, {"HB_TRANSITION", "8.2-9c41e0"}};
    return all;
}

TEST(Timeline, BeginsWithWhatClientsMissedAndLeavesOutWhatIsNoNews) {
    const auto episodes = episodes_of(a_takeover());
    ASSERT_EQ(episodes.size(), 1u) << "a decision alone is no incident";
    EXPECT_EQ(episodes[0].size(), 3u);
    EXPECT_EQ(headline_of(episodes[0]), "web runs on node2, 1.03 s after node1 was lost");
    const std::string text = show_timeline(episodes);
    EXPECT_THAT(text, HasSubstr("  node2  web runs on node2, 1.03 s after node1 was lost "
                                "[8.2-9c41e0]\n"));
    EXPECT_THAT(text, Not(HasSubstr("Added")));
    EXPECT_EQ(show_timeline({}), "Nothing happened.\n");
}

TEST(Timeline, TheWorstEventIsTheHeadline) {
    std::vector<Incident> all = a_takeover();
    all.push_back(seen(10, "node1", "group-runs", Level::kNotice, "a slow planned move"));
    all.back().event.fields = {{"HB_INTERVAL_MS", "5000"}, {"HB_AFTER", "move"}};
    const OutageRecord record{
        1, {{kNight - 4990, kNight + 10, "web", false, true}, {kNight + 70, kNight + 1100, "web"}}};
    for (const Incident& incident : recorded_incidents(record, {}, kThatNight))
        all.push_back(incident);
    EXPECT_EQ(
        headline_of(episodes_of(all).at(0)),
        "web runs on node2, 1.03 s after node1 was lost (and 1 more interruption of service)");
    all.push_back(seen(2000, "node2", "stop-failed", Level::kCrit, "db does not stop"));
    EXPECT_EQ(headline_of(episodes_of(all).at(0)),
              "db does not stop (and 2 interruptions of service)");
}

TEST(Timeline, IsMadeOfSeveralNodesByTheirJson) {
    const std::string there = episodes_json(
        episodes_of({seen(990, "node3", "link-dead", Level::kWarn, "Link node1:eth1 dead.")}));
    auto more = parse_episodes(there);
    ASSERT_TRUE(more);
    auto all = a_takeover();
    all.insert(all.end(), more->begin(), more->end());
    const auto episodes = episodes_of(all);
    ASSERT_EQ(episodes.size(), 1u);
    EXPECT_EQ(episodes[0][0].seen_by, "node3");
    EXPECT_EQ(episodes[0][0].event.level, Level::kWarn);
    for (const char* wrong : {"", "{", "[]", "{\"episodes\":[{\"events\":[{}]}]}"})
        EXPECT_FALSE(parse_episodes(wrong)) << wrong;
    EXPECT_FALSE(parse_episodes(episodes_json({{seen(-2 * kNight, "", "", Level::kWarn, "")}})));
}

TEST(Timeline, KeepsTextsOfUsersAsText) {
    const std::string page = timeline_html(
        episodes_of({seen(0, "<b>", "group-failed", Level::kError, "<script>alert(1)</script>")}),
        kThatNight);
    EXPECT_THAT(page, Not(HasSubstr("<script>")));
    EXPECT_THAT(page, HasSubstr("&lt;script&gt;"));
}

TEST(Timeline, PrintsNoControlCharacters) {
    // C0, DEL, C1, broken UTF-8, an override of the direction and its end, an isolate and its end.
    const std::string steering =
        "a\x1b\n\x7f\xc2\x9b\x9b\xe2\x80\xae\xe2\x80\xac\xe2\x81\xa6\xe2\x81\xa9\xe2\x80\x93z";
    Incident incident = seen(0, steering.c_str(), steering.c_str(), Level::kError, steering);
    incident.event.fields = {{"HB_TRANSITION", "-" + steering}, {steering, ""}};
    const std::string plain = "a    ?    \xe2\x80\x93z";
    Incident expected = seen(0, plain.c_str(), plain.c_str(), Level::kError, plain);
    expected.event.fields = {{"HB_TRANSITION", "-" + plain}, {plain, ""}};
    const std::vector<Episode> episodes = timeline_of({incident});
    EXPECT_EQ(show_timeline(episodes), show_timeline({{expected}}));
    EXPECT_EQ(timeline_html(episodes, kThatNight), timeline_html({{expected}}, kThatNight));
    EXPECT_EQ(episodes_json(episodes), episodes_json({{expected}}));
}

TEST(Timeline, DoesNotSayThatNothingHappenedBeforeTheJournalBegins) {
    EXPECT_EQ(show_timeline({}, kNight),
              unknown_before(kNight) + "\nNothing has happened since then.\n");
    EXPECT_THAT(timeline_html({}, kThatNight, kNight), HasSubstr(unknown_before(kNight)));
}

TEST(Timeline, ReportsOverlappingOutagesOnceAndTheNewestFirst) {
    const OutageRecord here{1,
                            {{kNight + 1000, kNight + 2000, "web"},
                             {kNight + 899'500, kNight + 900'000, "web", false, true}}};
    const OutageRecord there{1, {{kNight + 1000, kNight + 4000, "db"}}};
    std::vector<Incident> all =
        parse_episodes(episodes_json({recorded_incidents(here, {}, kThatNight),
                                      recorded_incidents(there, {}, kThatNight)}))
            .value();
    const std::string text = timeline_html(episodes_of(all), kThatNight, {}, 1);
    EXPECT_LT(text.find(">Planned move</b>"), text.find(">Outage</b>"));
    for (const char* figure : {"Outages</dt><dd>1<", "Longest outage</dt><dd>3.00 s<",
                               "Moves</dt><dd>1<", "Without service</dt><dd>3.50 s<"})
        EXPECT_THAT(text, HasSubstr(figure));
    EXPECT_THAT(timeline_html({}, kThatNight), Not(HasSubstr("Outages</dt>")))
        << "without a record";
}

TEST(Timeline, AnApplyIsNoIncident) {
    std::vector<Incident> all = {seen(0, "node1", "config-differs", Level::kWarn, "differs"),
                                 seen(50, "node1", "config-agrees", Level::kInfo, "agrees")};
    EXPECT_TRUE(episodes_of(all).empty());
    all.back().at_ms += 600'000;
    EXPECT_EQ(episodes_of(all).size(), 1U);
}

TEST(Timeline, KnowsTimes) {
    EXPECT_EQ(parse_since("90min", kNight), kNight - 5'400'000);
    EXPECT_EQ(parse_since("7d", kNight), kNight - 604'800'000);
    EXPECT_EQ(*parse_since("2026-12-24 03:00", 0) - *parse_since("2026-12-24", 0), 3 * 3'600'000);
    for (const char* wrong : {"", "7", "d", "-1d", "7 days", "24.12.2026", "2026-12-24x"})
        EXPECT_FALSE(parse_since(wrong, kNight)) << wrong;
}

TEST(Timeline, TheReturnOfANodeDoesNotReplaceTheHeadline) {
    std::vector<Incident> all = {seen(9000, "node2", "late-heartbeat", Level::kCrit, "late"),
                                 seen(9000, "node2", "after-partition", Level::kCrit, "back")};
    EXPECT_EQ(headline_of(episodes_of(all).at(0)), "back");
    all.push_back(seen(1000, "node2", "node-dead", Level::kWarn, "dead"));
    EXPECT_EQ(headline_of(episodes_of(all).at(0)), "dead");
    all.push_back(a_takeover().at(3));
    EXPECT_EQ(headline_of(episodes_of(all).at(0)), all.back().event.text);
}

TEST(Timeline, ShowsTheReturnOfTheWitness) {
    EXPECT_EQ(episodes_of({seen(0, "node1", "witness-lost", Level::kWarn, "lost"),
                           seen(500'000, "node1", "witness-counts", Level::kInfo, "back")})
                  .size(),
              2U);
}

TEST(Timeline, TheReportCountsAnOutageThatIsGoingOn) {
    ClusterStatus status = control::two_nodes();
    status.groups[1].down_for = 10ms;
    EXPECT_TRUE(open_outages(status, kThatNight.to_ms).empty()) << "a step of a move";
    status.groups[1].down_for = 5min;
    std::vector<Incident> all = open_outages(status, kThatNight.to_ms);
    EXPECT_EQ(all.size(), 1U);
    const OutageRecord record{.ongoing = Interruption{kThatNight.to_ms - 300'000, 0, "10.0.0.6"}};
    all.push_back(recorded_incidents(record, status.groups, kThatNight).at(0));
    const std::string report = timeline_html(episodes_of(all), kThatNight, {}, 1);
    EXPECT_THAT(report,
                HasSubstr("10.0.0.6 has been without service for 5 min, and is still down"));
    EXPECT_THAT(report, HasSubstr("<dt>Without service</dt><dd>5 min 0 s</dd>"));
}

TEST(Timeline, ASplitBrainComesFirstAndThenAnOutageThatIsGoingOn) {
    std::vector<Incident> all = {seen(0, "node1", "stop-failed", Level::kCrit, "no stop"),
                                 {kNight + 9000, still_unserved_event("web", "web", 8s), "node1"},
                                 {kNight + 9100, still_unserved_event("web", "web", 8s), "node2"}};
    EXPECT_EQ(headline_of(episodes_of(all).at(0)),
              "web has been without service for 8 s, and is still down");
    all.push_back({kNight + 9500, unserved_event("web", "web", 8s), "node1"});
    EXPECT_EQ(headline_of(episodes_of(all).at(0)), "no stop");
    all.back() = seen(5, "node2", "split-brain", Level::kError, "web ran twice");
    EXPECT_EQ(headline_of(episodes_of(all).at(0)), "web ran twice");
}

TEST(Timeline, TheHeadlineHasTheTimeOfItsEventInBothForms) {
    const auto episodes = episodes_of({seen(0, "node1", "link-up", Level::kInfo, "up"),
                                       {kNight + 9000, unserved_event("web", "web", 4s), "node1"}});
    const std::string time = html::date_and_time(kNight + 9000);
    EXPECT_THAT(show_timeline(episodes), HasSubstr(time + "  web was without service"));
    EXPECT_THAT(timeline_html(episodes, kThatNight), HasSubstr("<time>" + time + "</time>"));
}

TEST(Timeline, QuotesNoLineOfALogFileAsTheHeadline) {
    const auto episodes = episodes_of({seen(0, "node1", "log-line", Level::kWarn, "a hint"),
                                       seen(9000, "node1", "log-line", Level::kCrit, "late")});
    EXPECT_EQ(headline_of(episodes.at(0)),
              "this incident has 2 messages, and its highest log level is 'critical'");
    EXPECT_EQ(headline_ms(episodes.at(0)), kNight);
}

}  // namespace
}  // namespace hb::hactl
