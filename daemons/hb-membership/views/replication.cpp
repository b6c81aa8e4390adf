#include "daemons/hb-membership/views/replication.hpp"

#include "common/base/overloaded.hpp"

namespace hb::membership {

template <typename T>
void Replication::set(std::optional<Own>& slot, T value, bool may_wait, bool only_starts) {
    if (slot && std::get<T>(slot->value) == value) return;
    slot = Own{{incarnation_, ++counter_}, std::move(value), true, may_wait, only_starts};
}

void Replication::publish_view(ViewTopic view, bool may_wait) {
    set(own_view_, std::move(view), may_wait);
}

void Replication::publish_report(Report report, bool may_wait, bool only_starts) {
    memory_ = report;
    set(own_report_, std::move(report), may_wait, only_starts);
}

void Replication::publish_table(Table table) {
    table_ = table;
    set(own_table_, std::move(table));
}

void Replication::publish_ping(PingReport ping) {
    set(own_ping_, std::move(ping));
}

void Replication::publish_files(const FilesTopic& files) {
    const bool is_known =
        own_files_ ? std::get<FilesTopic>(own_files_->value) == files : files == FilesTopic{};
    if (!is_known) set(own_files_, files);
}

void Replication::publish_checks(ChecksTopic checks) {
    checks.troubles = own_checks_ ? this->checks()->troubles : std::vector<HostTrouble>();
    checks.record = own_checks_ ? this->checks()->record : HostRecord{};
    if (own_checks_ || checks != ChecksTopic{})
        set(own_checks_, std::move(checks), /*may_wait=*/true);
}

void Replication::publish_troubles(std::vector<HostTrouble> troubles, const HostRecord& record) {
    if (!own_checks_ && troubles.empty() && record == HostRecord{}) return;
    ChecksTopic topic = own_checks_ ? *checks() : ChecksTopic{};
    topic.troubles = std::move(troubles);
    const bool is_same_record = std::exchange(topic.record, record) == record;
    set(own_checks_, std::move(topic), /*may_wait=*/is_same_record);
}

void Replication::publish_unknown_states() {
    if (!memory_ || memory_->leaving) return;
    Report unknown = *memory_;
    for (auto& [name, group] : unknown.groups.edit()) {
        group.state = GroupState::kUnknown;
        group.reason = "hb-resource is being restarted";
        group.gate_reason.clear();
        group.gate_rule.clear();
    }
    set(own_report_, std::move(unknown));
}

std::optional<PublishValues> Replication::take_changed() {
    PublishValues values{incarnation_, {}, answers_gap_, true, true};
    for (auto* slot :
         {&own_view_, &own_report_, &own_table_, &own_ping_, &own_files_, &own_checks_}) {
        if (!*slot || !(*slot)->changed) continue;
        (*slot)->changed = false;
        values.may_wait = values.may_wait && (*slot)->may_wait;
        values.only_starts = values.only_starts && (*slot)->only_starts;
        values.topics.emplace_back((*slot)->version, (*slot)->value);
    }
    if (values.topics.empty()) return std::nullopt;
    return values;
}

void Replication::changed_all() {
    for (auto* slot :
         {&own_view_, &own_report_, &own_table_, &own_ping_, &own_files_, &own_checks_})
        if (*slot) {
            (*slot)->changed = true;
            (*slot)->may_wait = (*slot)->only_starts = false;
        }
}

// ---- of peers

namespace {

template <typename T>
bool keep(std::optional<Versioned<T>>& slot, TopicVersion version, const T& value, bool any) {
    if (slot && !any && version <= slot->version) return false;
    slot = Versioned<T>{version, value};
    return true;
}

template <typename T>
TopicVersion version_of(const std::optional<Versioned<T>>& slot) {
    return slot ? slot->version : TopicVersion{};
}

}  // namespace

bool keep_topic(Peer& peer, TopicVersion version, const TopicValue& value, bool any) {
    if (version.incarnation > peer.incarnation && !any) return false;
    auto& to = peer.published;
    return std::visit(
        Overloaded{
            [&](const ViewTopic& view) {
                return (any || version.incarnation == peer.incarnation) &&
                       keep(to.view, version, view, any);
            },
            [&](const Report& report) { return keep(to.report, version, report, any); },
            [&](const Table& table) { return keep(to.table, version, table, any); },
            [&](const PingReport& ping) { return keep(to.ping, version, ping, any); },
            [&](const FilesTopic& files) { return keep(to.files, version, files, any); },
            [&](const ChecksTopic& checks) { return keep(to.checks, version, checks, any); }},
        value);
}

bool has_all(const Peer& peer, const FrameHead& head) {
    for (const TopicAck& named : head.own) {
        TopicVersion known;
        switch (named.topic) {
            case Topic::kView:
                known = version_of(peer.published.view);
                break;
            case Topic::kReport:
                known = version_of(peer.published.report);
                break;
            case Topic::kTable:
                known = version_of(peer.published.table);
                break;
            case Topic::kIpfail:
                known = version_of(peer.published.ping);
                break;
            case Topic::kFiles:
                known = version_of(peer.published.files);
                break;
            case Topic::kChecks:  // nothing rests on it
                continue;
        }
        if (known < named.version) return false;
    }
    return true;
}

}  // namespace hb::membership
