// Random values of everything that the codec carries, all within bounds: made by the same table
// (common/base/fields.hpp). One seed, one value.
#pragma once

#include <algorithm>
#include <random>

#include "common/base/fields.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/control.hpp"
#include "common/ipc/fence_resource.hpp"
#include "common/ipc/hello.hpp"
#include "common/ipc/master.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/file_tree.hpp"
#include "common/model/frame.hpp"
#include "common/model/node_set.hpp"

namespace hb::test {

using namespace rules;

class Random {
  public:
    explicit Random(std::uint64_t seed) : random_(seed) {}

    template <typename T>
    [[nodiscard]] T make() {
        T value{};
        fill(value);
        return value;
    }
    std::uint64_t below(std::uint64_t n) { return random_() % n; }
    bool coin() { return below(2) == 0; }

  private:
    // Small, middling or large: varints of every length.
    std::uint64_t number() { return random_() >> below(64); }
    std::int64_t within(std::int64_t least, std::int64_t most) {
        const auto range = static_cast<std::uint64_t>(most - least) + 1;
        return least + static_cast<std::int64_t>((coin() ? number() : random_()) % range);
    }

    // ---- numbers, enumerations, ids

    template <std::integral T>
    void fill(T& to) {
        to = static_cast<T>(number());
    }
    void fill(bool& to) { to = coin(); }
    void fill(bool& to, Inverted) { to = coin(); }
    void fill(bool& to, Present) { to = coin(); }
    void fill(std::optional<bool>& to, YesOrNo) {
        if (coin()) to = coin();
    }
    void fill(std::integral auto& to, Given) { to = make<std::remove_cvref_t<decltype(to)>>() | 1; }
    void fill(std::integral auto& to, Within rule) {
        to = static_cast<std::remove_cvref_t<decltype(to)>>(within(rule.least, rule.most));
    }
    void fill(std::uint32_t& to, Place list) { to = static_cast<std::uint32_t>(below(list.size)); }
    template <HasValues T>
    void fill(T& to) {
        const auto [first, last] = values_of(to);
        to = static_cast<T>(within(static_cast<int>(first), static_cast<int>(last)));
    }
    void fill(NodeId& to, auto...) { to = node_id(below(limits::kNodes)); }
    void fill(LinkId& to) { to = link_id(below(limits::kMedia)); }
    void fill(NodeSet& to) { to = NodeSet::from_bits(number()); }
    void fill(Incarnation& to) { to = {number() | 1, make<std::uint32_t>()}; }
    void fill(HasValues auto& to, OrUnknown) { fill(to); }
    void fill(Incarnation& to, OrNone) {
        if (coin()) fill(to);
    }
    void fill(Session& to) { to = {make<std::uint32_t>(), make<std::uint32_t>()}; }
    void fill(TopicVersion& to) { to = {make<Incarnation>(), number() | 1}; }

    // ---- times

    void fill(Duration& to) { to = Duration(within(0, limits::kAgeMax.count())); }
    void fill(Duration& to, Deadtime) { to = Duration(within(1, limits::kDeadtimeMax.count())); }
    void fill(Duration& to, DeadtimeOrNone) {
        if (coin()) fill(to, Deadtime{});
    }
    void fill(MonoTime& to) { to = MonoTime(make<Duration>()); }
    void fill(MonoTime& to, OrNever) { to = coin() ? kNever : make<MonoTime>(); }
    void fill(MonoTime& to, Undecided) { to = coin() ? kForever : make<MonoTime>(); }

    // ---- text and addresses

    void append(std::string& to, std::size_t most, auto& pieces) {
        const std::size_t length = below(coin() ? std::min<std::size_t>(most, 12) + 1 : most + 1);
        while (true) {
            const std::string_view piece = pieces[below(std::size(pieces))];
            if (to.size() + piece.size() > length) return;
            to += piece;
        }
    }
    void fill(std::string& to, Sentence rule = {}) {
        static constexpr std::string_view kPieces[] = {"a", " ", "node1", ": ", "\"",
                                                       "ä", "€", "𝄞",     "0"};
        append(to, rule.most, kPieces);
    }
    void fill(std::string& to, Shared) {
        if (coin())
            to = "preferred node";
        else
            fill(to);
    }
    void fill(std::string& to, NameOrNone rule) {
        static constexpr std::string_view kPieces[] = {"a", "B", "0", "-", "_", ".", "/", ":"};
        append(to, std::min<std::size_t>(rule.most, 300), kPieces);
    }
    void fill(std::string& to, Name rule) {
        fill(to, NameOrNone{rule.most});
        if (to.empty()) to = static_cast<char>('a' + below(26));
    }
    void fill(std::string& to, Bytes rule) {
        static constexpr std::string_view kPieces[] = {"a", "\n", "\xff", " ", "word"};
        append(to, std::min<std::size_t>(rule.most, 300), kPieces);
    }
    void fill(MacAddress& to) {
        for (auto& byte : to.bytes)
            byte = static_cast<std::uint8_t>(below(256));
    }
    void fill(IpAddress& to) {
        to = IpAddress::v4(make<std::uint32_t>());
        if (coin()) return;
        to.family = IpAddress::Family::kV6;
        for (auto& byte : to.bytes)
            byte = static_cast<std::uint8_t>(below(256));
    }

    // ---- structs, and what may be absent

    template <HasFields T>
    void fill(T& to) {
        each_field(&to, to,
                   [&](auto& value, const char*, auto, auto... rules) { fill(value, rules...); });
        if constexpr (requires { mend(to); }) mend(to);
    }
    template <HasFields T>
    void fill(T& to, Spread) {
        fill(to);
    }
    template <HasFields T>
    void fill(T& to, Relayed) {
        fill(to);
    }
    template <HasFields T>
    void fill(T& to, OrNone) {
        if (coin()) fill(to);
    }
    template <typename T>
    void fill(std::optional<T>& to, auto... rules) {
        if (coin()) fill(to.emplace(), rules...);
    }
    template <typename... Values>
    void fill(std::variant<Values...>& to) {
        std::size_t which = below(sizeof...(Values));
        static_cast<void>(((which-- == 0 && (fill(to.template emplace<Values>()), true)) || ...));
    }

    // ---- lists

    template <typename List>
    void fill(List& to, Most all, auto... rules) {
        for (std::size_t n = below(std::min<std::size_t>(all.size, 5) + 1); n > 0; --n) {
            typename List::value_type item{};
            fill(item, rules...);
            to.insert(to.end(), std::move(item));
        }
    }
    template <typename List>
        requires requires(const List::value_type& entry) { entry.second; }
    void fill(List& to, Most all, auto key_rule, auto... rules) {
        for (std::size_t n = below(std::min<std::size_t>(all.size, 5) + 1); n > 0; --n) {
            std::remove_const_t<typename List::value_type::first_type> key{};
            typename List::value_type::second_type value{};
            fill(key, key_rule);
            if constexpr (HasFields<decltype(value)>)
                fill(value);
            else
                fill(value, rules...);
            if constexpr (requires { to.push_back({key, value}); })
                to.push_back({key, value});
            else
                to[key] = value;
        }
    }
    void fill(auto& to, Room) { fill(to, Most{4}); }
    template <typename Of>
    void fill(std::vector<Of>& to, Most all, Later) {
        fill(to, all);
    }
    void fill(std::vector<TopicAck>& to, Most all, Newest, Later) { fill(to, all); }
    void fill(std::optional<TopicSlice>& to, Later) { fill(to); }
    void fill(std::vector<HeardOnLink>& to) {
        for (std::size_t n = below(3); n > 0; --n) {
            to.push_back({{}, std::chrono::microseconds(below(100'000))});
            if (coin()) to.back().lost_percent = static_cast<std::uint32_t>(below(101));
        }
    }
    void fill(std::vector<std::string>&, Reachable) {}

    void add_conditions(Conditions& to) {
        for (std::size_t n = 1 + below(12); n > 0; --n) {
            Condition one{make<ConditionKind>()};
            if (coin()) fill(one.detail, Shared{});
            if (one.kind == ConditionKind::kUnknown) fill(one.effect);
            to.add(std::move(one));
        }
    }
    void fill(Conditions& to, Translated) {
        if (coin()) add_conditions(to);
    }
    void fill(std::map<NodeId, Conditions>& to, Translated) {
        for (std::size_t n = below(4); n > 0; --n)
            add_conditions(to[node_id(below(4))]);
    }

    // ---- what the members must be together

    static void in_order(auto& list, auto member) {
        std::ranges::sort(list, {}, member);
        const auto [from, to] = std::ranges::unique(list, {}, member);
        list.erase(from, to);
    }
    void mend(TopicSlice& s) {
        s.bytes += '.';
        s.offset %= 5000;
        s.whole = s.offset + static_cast<std::uint32_t>(s.bytes.size() + below(5000));
    }
    void mend(Parcel& p) {
        p.offset %= 5000;
        p.whole = p.offset + static_cast<std::uint32_t>(p.bytes.size() + below(5000));
    }
    void mend(TreeStep& s) {
        if (!s.before && !s.after) fill(s.after.emplace());
    }
    void mend(Heard& h) {
        if (coin()) h.has.push_back({Topic::kIpfail, {}});  // nothing published yet
        in_order(h.has, &TopicAck::topic);
    }
    void mend(FrameHead& h) {
        in_order(h.own, &TopicAck::topic);
        in_order(h.heard, &Heard::peer);
    }
    void mend(FrameBody& b) { in_order(b.topics, &TopicUpdate::topic); }
    void mend(ipc::PublishTopics& p) { in_order(p.topics, &TopicUpdate::topic); }
    void mend(ipc::FrameSeen& s) {
        in_order(s.topics, &TopicUpdate::topic);
        if (s.fresh) return fill(s.head);
        s.head = {};
        s.topics.clear();
        s.acknowledged_sent.reset();
        s.acknowledged_deadtime = {};
    }
    void mend(View& v) {
        v.members.push_back({make<NodeId>(), make<Incarnation>()});
        in_order(v.members, &Member::node);
        const Member& coordinator = v.members[below(v.members.size())];
        v.id = {v.id.number, coordinator.node, coordinator.incarnation};
    }
    static void mend(ViewTopic& t) { t.installed = t.installed && t.accepted; }
    void mend(DataRecord& r) {
        in_order(r.set, &DataMember::node);
        r.id.number = r.set.empty() ? 0 : r.id.number | 1;
        r.yielded = {};
        for (const DataMember& member : r.set)
            if (coin()) r.yielded.insert(member.node);
        if (r.lineage.empty()) r.lineage = "lineage";
    }
    static void mend(FilesTopic& t) {
        if (!t.number) t.sealed.clear();
    }
    static void mend(Row& r) { r.pred %= r.version; }
    void mend(PingReport& r) {
        in_order(r.reachable, std::identity{});
        std::ranges::shuffle(r.reachable, random_);
        std::ranges::copy_if(r.reachable, std::back_inserter(r.unsure),
                             [&](const auto&) { return coin(); });
    }
    void mend(ipc::LinkQuality& l) { fill(l.lost, Within{0, l.judged}); }
    void mend(ipc::PingQuality& p) { fill(p.lost, Within{0, p.asked}); }
    void mend(ipc::ProbeStatuses& s) { fill(s.probes.emplace_back()); }
    static void mend(ipc::FenceWishes& w) { in_order(w.wishes, &ipc::FenceWish::peer); }
    void mend(ipc::FenceRequest& r) {
        r.peer.reset();
        if (r.kind != ipc::FenceRequestKind::kHistory) fill(r.peer.emplace());
    }
    void mend(ipc::AdminRequest& r) {
        using enum ipc::RequestKind;
        r.group.clear();
        if (r.scope == ipc::Scope::kGroup) fill(r.group, Name{limits::kGroupNameBytes});
        r.target.reset();
        if (r.kind == kMove || r.kind == kFence || r.kind == kFenceConfirm ||
            r.kind == kFenceTest || r.kind == kLost)
            fill(r.target.emplace());
    }
    static void mend(GroupStory& s) { in_order(s.words, &GroupWord::node); }
    void mend(ClusterStatus& s) {
        fill(s.nodes.emplace_back());
        const auto known = [&](NodeId node) { return node_id(rank(node) % s.nodes.size()); };
        s.self = known(s.self);
        for (GroupSummary& g : s.groups) {
            g.preferred = known(g.preferred);
            if (g.slow_stop) g.slow_stop->node = known(g.slow_stop->node);
            if (g.owner) g.owner = known(*g.owner);
            std::erase_if(g.by_node,
                          [&](const auto& e) { return rank(e.first) >= s.nodes.size(); });
            std::erase_if(g.conditions,
                          [&](const auto& e) { return rank(e.first) >= s.nodes.size(); });
            if (coin()) fill(g.by_node[s.self]);
            if (coin()) add_conditions(g.conditions[s.self]);
            if (g.cause.node) g.cause.node = known(*g.cause.node);
            if (g.decided_by) g.decided_by = known(*g.decided_by);
            for (FailingCheck& check : g.failing_checks)
                check.node = known(check.node);
        }
        for (DataSummary& data : s.data) {
            for (DataMember& member : data.record.set)
                member.node = known(member.node);
            mend(data.record);
            for (CopySummary& copy : data.copies)
                copy.node = known(copy.node);
        }
        if (s.view) s.view->coordinator = known(s.view->coordinator);
        if (s.witness && s.witness->vote) s.witness->vote = known(*s.witness->vote);
        const auto all = static_cast<std::int64_t>(s.nodes.size());
        if (!s.quorum) return;
        fill(s.quorum->present, Within{0, all});
        fill(s.quorum->needed, Within{1, all});
    }
    void mend(wire::FrameKeys& k) { fill(k.keys[k.sign_with]); }
    void mend(ipc::Setup& s) {
        fill(s.settings.nodes.emplace_back(), Name{limits::kNodeNameBytes});
        s.self = node_id(rank(s.self) % s.settings.nodes.size());
    }
    static void mend(ipc::Hello& h) { h.protocol = ipc::kProtocolVersion; }

    std::mt19937_64 random_;
};

}  // namespace hb::test
