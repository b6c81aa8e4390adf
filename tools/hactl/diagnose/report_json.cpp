#include "tools/hactl/diagnose/report_json.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace hb::hactl {
namespace {

using ReportJson = nlohmann::ordered_json;

std::string versioned_report(const ReportJson& members) {
    ReportJson all{{"version", 1}};
    all.update(members);
    return all.dump(2, ' ', false, ReportJson::error_handler_t::replace) + "\n";
}

ReportJson null_if_empty(const std::string& words) {
    return words.empty() ? ReportJson(nullptr) : ReportJson(words);
}

ReportJson json_list(const auto& items, const auto& convert) {
    ReportJson list = ReportJson::array();
    for (const auto& item : items)
        list.push_back(convert(item));
    return list;
}

ReportJson json_addresses(const auto& addresses) {
    return json_list(addresses, [](const auto& address) { return address.to_string(); });
}

}  // namespace

std::string health_test_json(bool ok, const std::vector<TestedCheck>& checks) {
    const auto one = [](const TestedCheck& tested) -> ReportJson {
        return {{"check", tested.check},
                {"line", tested.line},
                {"result", tested.result},
                {"problem", null_if_empty(tested.problem)},
                {"took_ms", tested.took_ms}};
    };
    return versioned_report({{"ok", ok}, {"checks", json_list(checks, one)}});
}

std::string notify_test_json(const std::vector<TestMessage>& messages) {
    const auto one = [](const TestMessage& message) -> ReportJson {
        return {{"receiver", message.line},
                {"delivered", message.has_arrived},
                {"output", message.output}};
    };
    return versioned_report({{"ok", std::ranges::all_of(messages, &TestMessage::has_arrived)},
                             {"messages", json_list(messages, one)}});
}

std::string net_json(const NetFacts& facts, const NetReport& found) {
    const auto address = [](const AddressFacts& a) -> ReportJson {
        return {{"address", a.address},
                {"group", a.group},
                {"here", a.here},
                {"answered_by", json_addresses(a.answered)},
                {"network", null_if_empty(network_name(a.network))},
                {"not_asked", null_if_empty(a.not_asked)}};
    };
    const auto sender = [](const SenderFacts& s) -> ReportJson {
        unsigned frames = 0;
        for (const auto& [key, count] : s.keys)
            frames += count;
        return {{"from", s.from},
                {"node", null_if_empty(s.node)},
                {"frames", frames},
                {"refused", s.refused}};
    };
    const auto medium = [&](const MediumFacts& m) -> ReportJson {
        return {{"interface", m.interface},
                {"port", m.port},
                {"sent", m.sent},
                {"senders", json_list(m.senders, sender)}};
    };
    const auto rule = [](const FilterLine& line) -> ReportJson {
        return {{"chain", line.chain}, {"rule", line.text}, {"drops", line.drops}};
    };
    return versioned_report({{"ok", found.troubles == 0},
                             {"node", facts.node},
                             {"problems", found.problems},
                             {"addresses", json_list(facts.addresses, address)},
                             {"links", json_list(facts.media, medium)},
                             {"firewall", facts.no_filters.empty() ? json_list(facts.filters, rule)
                                                                   : ReportJson(nullptr)}});
}

std::string directives_json(std::span<const config::Directive> directives) {
    const auto one = [](const config::Directive& d) -> ReportJson {
        return {{"name", d.name},
                {"syntax", d.syntax},
                {"text", d.help},
                {"default", null_if_empty(d.default_text())},
                {"repeatable", d.repeat == config::Repeat::kOften},
                {"per_node", d.per_node},
                {"reloadable", d.on_reload.takes_effect},
                {"has_effect", !d.is_idle()}};
    };
    return versioned_report({{"directives", json_list(directives, one)}});
}

std::string log_level_json(unsigned level, bool dry_run) {
    return versioned_report({{"level", level}, {"dry_run", dry_run}});
}

std::string bgp_lines_json(const std::string& daemon, const std::vector<IpAddress>& addresses,
                           const std::string& lines) {
    return versioned_report(
        {{"daemon", daemon}, {"addresses", json_addresses(addresses)}, {"configuration", lines}});
}

std::string node_change_json(const std::string& error, bool has_changed, bool dry_run,
                             const std::optional<ClusterStatus>& after) {
    const auto name = [](const NodeSummary& node) { return node.name; };
    return versioned_report(
        {{"ok", error.empty()},
         {"changed", has_changed},
         {"dry_run", dry_run},
         {"error", null_if_empty(error)},
         {"nodes", after ? json_list(after->nodes, name) : ReportJson(nullptr)}});
}

}  // namespace hb::hactl
