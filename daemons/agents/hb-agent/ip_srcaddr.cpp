// IPsrcaddr: what this host sends begins with an address of the group. source_core.hpp decides.
#include "common/config/agents/ip_srcaddr.hpp"

#include <fmt/format.h>

#include <memory>

#include "daemons/agents/hb-agent/local_addresses.hpp"
#include "daemons/agents/hb-agent/source_memory.hpp"
#include "daemons/agents/hb-agent/source_routes.hpp"

namespace hb::agent {
namespace {

// What the kernel says now.
struct Situation {
    std::unique_ptr<LocalAddresses> here;
    SourceQuestion question;
    std::uint32_t table = 0;
    SourceRoutes present;
    SourceMemo remembered;

    [[nodiscard]] SourceMemory memory(const Call& call) const { return {call, here->kernel()}; }
    [[nodiscard]] SourceAnswer state() const { return source_state(question, present, remembered); }
};

Result<void> look_again(Situation& now) {
    auto routes = read_source_routes(now.question.address.family, now.table, now.here->kernel());
    if (!routes) return std::unexpected(routes.error());
    now.present = std::move(*routes);
    return {};
}

Result<Situation> look(const Call& call) {
    config::ParameterProblems problems;
    const config::SourceSpec spec = config::source_of_parameters(call.parameters, problems);
    Situation now;
    auto here = LocalAddresses::open(call.deadline);
    if (!here) return std::unexpected(here.error());
    now.here = std::move(*here);
    now.question = {.address = spec.address,
                    .destination = spec.destination,
                    .destination_prefix = spec.destination_prefix,
                    .protocol = {},
                    .metric = spec.metric,
                    .links = {}};
    const auto table = table_number(spec.table);
    if (!table)
        return failure(fmt::format("this host has no routing table named '{}'", spec.table));
    now.table = *table;
    if (!spec.protocol.empty()) {
        now.question.protocol = protocol_number(spec.protocol);
        if (!now.question.protocol)
            return failure(
                fmt::format("this host has no routing protocol named '{}'", spec.protocol));
    }
    for (const KernelAddress& place : now.here->kernel().find(spec.address)) {
        if (spec.prefix && *spec.prefix != place.prefix) continue;
        now.question.links.push_back(place.link);
        const KernelLink* link = now.here->kernel().link(place.link);
        if (link != nullptr) now.question.where = link->name;
    }
    now.remembered = now.memory(call).read();
    if (auto looked = look_again(now); !looked) return std::unexpected(looked.error());
    return now;
}

std::string story(const SourceStep& step) {
    if (step.what == SourceStep::What::kAdd)
        return fmt::format("the route '{}' had disappeared and was restored", step.route.text);
    return fmt::format("the route '{}' had {}, and now has {}", step.route.text,
                       source_text(step.route.source), source_text(step.source));
}

Answer refused(const Error& error) {
    return {Code::kGenericError, error.text};
}

Answer start_ip_srcaddr(const Call& call) {
    auto now = look(call);
    if (!now) return refused(now.error());
    const SourceMemory memory = now->memory(call);
    const auto plan =
        plan_source_start(now->question, now->present, now->remembered, memory.of_others());
    if (!plan) return refused(plan.error());
    if (!plan->steps.empty())
        if (const auto written = memory.write(plan->remember); !written)
            return refused(written.error());
    for (const SourceStep& step : plan->steps) {
        if (const auto done = carry_out(step); !done)
            return {
                Code::kGenericError,
                fmt::format("cannot set the source address {1} on the route '{0}': {2}",
                            step.route.text, now->question.address.to_string(), done.error().text)};
        say(story(step));
    }
    return {};
}

// The source that is to be put back may have gone, and the gateway of a route, too: that is said,
// and no failed stop. What counts is that nothing has our source address any more; a route that is
// missing then is not forgotten.
void put_back(SourceStep step) {
    auto done = carry_out(step);
    if (!done && step.source) {
        say(fmt::format("cannot restore the source address {1} on the route '{0}': {2}",
                        step.route.text, step.source->to_string(), done.error().text));
        step.source.reset();
        done = carry_out(step);
    }
    if (done)
        say(story(step));
    else
        say(fmt::format("cannot restore the original route '{}': {}", step.route.text,
                        done.error().text));
}

Answer stop_ip_srcaddr(const Call& call) {
    auto now = look(call);
    if (!now) return refused(now.error());
    for (const SourceStep& step :
         plan_source_stop(now->question, now->present, now->remembered).steps)
        put_back(step);
    if (const auto looked = look_again(*now); !looked) return refused(looked.error());
    const SourceEnd end = source_end(now->question, now->present, now->remembered);
    if (!end.still.empty())
        return {Code::kGenericError, fmt::format("{} is still the source address of the route '{}'",
                                                 now->question.address.to_string(), end.still)};
    const auto written = now->memory(call).write({.left = end.left});
    if (!written) return refused(written.error());
    return {};
}

Answer monitor_ip_srcaddr(const Call& call) {
    const auto now = look(call);
    if (!now) return refused(now.error());
    const SourceAnswer answer = now->state();
    switch (answer.state) {
        case SourceState::kSet:
            return {};
        case SourceState::kNotSet:
            return {Code::kNotRunning, {}};
        case SourceState::kWrong:
            return {Code::kGenericError, answer.reason};
    }
    return {Code::kGenericError, {}};
}

}  // namespace

const Agent kIPsrcaddrActions = {kSourceAgent, start_ip_srcaddr, stop_ip_srcaddr,
                                 monitor_ip_srcaddr};

}  // namespace hb::agent
