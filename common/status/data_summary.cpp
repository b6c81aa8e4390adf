#include "common/status/data_summary.hpp"

#include <algorithm>

#include "common/config/data_spec.hpp"

namespace hb {

std::vector<DataSummary> summarize_data(const StatusView& view, const config::Settings& settings) {
    const auto is_node = [&](const DataMember& m) { return rank(m.node) < view.nodes.size(); };
    std::vector<DataSummary> all;
    for (const config::DataSpec& spec : config::data_specs(settings)) {
        DataSummary data{.name = spec.name,
                         .group = spec.group,
                         .record = {},
                         .copies = {},
                         .failover = config::failover_of(spec, settings, view.self),
                         .needs_two = spec.needs_two,
                         .is_risk_accepted = spec.accepts_risk};
        for (const NodeId id : spec.nodes) {
            const NodeView& node = view.nodes.at(rank(id));
            CopySummary& copy = data.copies.emplace_back(id, std::nullopt);
            const DataReport* const said =
                node.report ? find_report(node.report->data, spec.name) : nullptr;
            if (said == nullptr) continue;
            if (id == view.self || node.status != NodeStatus::kDead) copy.report = *said;
            const DataRecord& record = said->entry.record;
            // D24: the record of a primary prevails.
            const bool is_newer = record.contradicts(data.record)
                                      ? said->role == DataRole::kPrimary
                                      : record.id > data.record.id ||
                                            (record.id == data.record.id &&
                                             record.yielded.size() > data.record.yielded.size());
            if (is_newer && std::ranges::all_of(record.set, is_node)) data.record = record;
        }
        all.push_back(std::move(data));
    }
    return all;
}

}  // namespace hb
