#include "tests/ha-lab/chaos/story.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hb::chaos {
namespace {

struct Remark {
    Time at{};
    std::string text;
};

std::string in_order(std::vector<Remark> lines) {
    std::ranges::stable_sort(lines, {}, &Remark::at);
    std::string text;
    for (const Remark& line : lines)
        if (line.at != kNever)
            text += fmt::format("{:9.3f}  {}\n", static_cast<double>(line.at.count()) / 1000,
                                line.text);
    return text;
}

void tell_step(const Step& step, Span span, std::vector<Remark>& lines) {
    lines.push_back({span.from, step.beginning()});
    if (step.kind->length != Length::kNone) lines.push_back({span.until, step.ending()});
}

void tell_run(const Run& run, std::vector<Remark>& lines) {
    const auto tell = [&](Time at, std::string_view what) {
        lines.push_back({at, fmt::format("    node{} {} {}", run.node, what, run.group)});
    };
    if (run.is_address) {
        tell(run.span.from, "has the address of");
        tell(run.span.until, "no longer has the address of");
        return;
    }
    tell(run.span.from, "starts");
    if (run.span.until - run.stop_began > 100ms) tell(run.stop_began, "begins to stop");
    tell(run.span.until, run.stop_began == kNever ? "has lost" : "has stopped");
}

void tell_work(const Work& work, std::vector<Remark>& lines) {
    if (work.span.until - work.span.from < 1s) return;
    const std::string what = fmt::format("    a slow {} on node{}",
                                         work.is_recovery ? "recovery" : "checkpoint", work.node);
    lines.push_back({work.span.from, what + " begins"});
    lines.push_back(
        {work.span.until, what + (work.was_killed ? " is killed" : " is slow no more")});
}

// One line for the first and one for the last commit of each primary.
void tell_primaries(const Record& record, std::vector<Remark>& lines) {
    std::map<std::string, std::pair<const Commit*, const Commit*>> terms;
    for (const Commit& commit : record.commits)
        terms.try_emplace(commit.promotion, &commit, &commit).first->second.second = &commit;
    const auto tell = [&](const Commit* commit, std::string_view which) {
        lines.push_back(
            {commit->span.until, fmt::format("    node{} acknowledges its {} commit, {}",
                                             commit->node, which, commit->number)});
    };
    for (const auto& [promotion, ends] : terms) {
        tell(ends.first, "first");
        tell(ends.second, "last");
    }
}

}  // namespace

std::string tell_plan(const Plan& plan) {
    std::string text;
    for (std::size_t n = 0; n < plan.rounds.size(); ++n) {
        std::vector<Remark> lines;
        for (const Step& step : plan.rounds[n])
            tell_step(step, {step.at, step.at + step.lasts}, lines);
        text += fmt::format("  round {}\n{}", n + 1, in_order(lines));
    }
    return text;
}

std::string tell_history(const Record& record, const Violations& violations) {
    std::vector<Remark> lines;
    lines.push_back(
        {0s, fmt::format("--- the cluster starts, with auto_failback {} and handover {} s",
                         record.auto_failback ? "on" : "off", record.profile.handover / 1s)});
    for (std::size_t n = 1; n < record.rounds.size(); ++n) {
        const Round& round = record.rounds[n];
        const bool is_aside = record.profile.witness && !round.witness_counts;
        lines.push_back(
            {round.span.from,
             fmt::format("--- round {}{}", n, is_aside ? "; the witness is set aside" : "")});
    }
    for (const Act& act : record.acts)
        tell_step(act.step, act.span, lines);
    for (const Run& run : record.runs)
        tell_run(run, lines);
    for (const Drain& drain : record.drains) {
        lines.push_back({drain.span.from, fmt::format("    node{} begins to drain", drain.node)});
        lines.push_back({drain.span.until, fmt::format("    node{} has drained", drain.node)});
    }
    for (const Alarm& alarm : record.alarms)
        lines.push_back({alarm.at, "    " + alarm.told()});
    tell_primaries(record, lines);
    for (const Work& work : record.works)
        tell_work(work, lines);
    for (const Outage& outage : record.outages) {
        if (outage.by != 0)
            lines.push_back(
                {outage.asked, fmt::format("    node{} fences node{}", outage.by, outage.node)});
        lines.push_back(
            {outage.at, fmt::format("    node{} is {}", outage.node,
                                    outage.by == 0 ? "reset by its watchdog" : "switched off")});
    }
    for (const Lie& lie : record.lies)
        lines.push_back(
            {lie.at, fmt::format("    the running node{} is called \"off\"", lie.node)});
    if (record.second_mount)
        lines.push_back({record.second_mount->at, "    the disk is mounted twice"});
    for (const Span& drop : record.drops)
        lines.push_back({drop.until, "    DROP TABLE is acknowledged"});
    for (const Command& command : record.commands) {
        if (command.is_tidying)
            lines.push_back({command.span.from,
                             fmt::format("on node{}: hactl {}", command.node, command.words)});
        if (command.exit_code)
            lines.push_back(
                {command.span.until, fmt::format("    'hactl {}' on node{} ends with {}",
                                                 command.words, command.node, *command.exit_code)});
    }
    for (const Span& stall : record.stalls)
        lines.push_back({stall.from, fmt::format("    the machine stalls for {} ms",
                                                 (stall.until - stall.from).count())});
    for (const Violation& violation : violations)
        lines.push_back({violation.at, fmt::format("!!! {}: {}", violation.judge, violation.text)});
    return in_order(lines);
}

}  // namespace hb::chaos
