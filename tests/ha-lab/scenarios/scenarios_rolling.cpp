// Work on both nodes, one after the other, under a client: docs/guide/upgrading.md.
#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "common/config/parser.hpp"
#include "tests/ha-lab/scenarios/scenarios.hpp"

namespace hb::lab {
namespace {

constexpr const char* kSecond = "10.77.0.101";
constexpr const char* kThird = "10.77.0.102";

// How a node begins to go by files that were changed. Who owns the address hands it over meanwhile.
using Apply = void (*)(Narrator& n, unsigned node);

void stop_and_start(Narrator& n, unsigned node) {
    n.cluster().stop(node);
    n.cluster().start(node);
}

void wait_holder(Narrator& n, unsigned node, const std::string& address) {
    n.cluster().wait(fmt::format("{} is on node{} only", address, node), [&] {
        return n.node(node).holds(address) && !n.node(3 - node).holds(address);
    });
}

// The files that all nodes began with, the lab's own or those of a --config-dir, and something
// changed in them.
class Files {
  public:
    using Change = std::function<void(config::Settings&)>;

    explicit Files(Narrator& n) {
        config::Parsed parsed = config::parse_ha_cf(n.cluster().config().ha_cf());
        settings_ = std::move(parsed.settings);
        add_line(n.cluster().config().haresources());
    }
    void add_line(const std::string& text) {
        config::Diagnostics diagnostics;
        config::parse_haresources(text, settings_, diagnostics);
        if (diagnostics.has_errors())
            throw LabError(config::to_string(diagnostics.sorted().front()));
    }
    [[nodiscard]] Files with(const Change& change) const {
        Files changed = *this;
        change(changed.settings_);
        return changed;
    }
    // Of node2, beside what is there.
    [[nodiscard]] Files with_group(const std::string& address) const {
        Files changed = *this;
        changed.add_line(fmt::format("node2 {}/24/eth0\n", address));
        return changed;
    }
    void write(Narrator& n, unsigned node) const {
        n.node(node).write_file("/etc/ha.d/ha.cf", config::print_ha_cf(settings_));
        n.node(node).write_file("/etc/ha.d/haresources", config::print_haresources(settings_));
    }

  private:
    config::Settings settings_;
};

void double_deadtime(config::Settings& settings) {
    settings.deadtime *= 2;
    settings.initdead = std::max(settings.initdead, settings.deadtime);
}

std::string twice_deadtime(const Narrator& n) {
    return "deadtime " + hb::to_string(2 * n.settings().deadtime);
}

void says_node1_lacks_group(Narrator& n, const char* address) {
    n.says_one_of(
        2, {fmt::format("node1 does not have the group {}/24/eth0 in its haresources", address),
            fmt::format("node1 does not know {}/24/eth0: its haresources differs", address)});
}

void change_on_both(Narrator& n, Apply apply) {
    const Files before(n);
    const Files slower = before.with(double_deadtime);
    n.judge_too(kSecond);
    n.judge_too(kThird);

    const Files more = slower.with_group(kSecond);
    n.step(fmt::format("node2: a group more ({}), and {}. Restarted.", kSecond, twice_deadtime(n)));
    more.write(n, 2);
    apply(n, 2);
    n.cluster().wait_all_active();
    says_node1_lacks_group(n, kSecond);
    n.nothing_moved();
    n.show_status(2);
    n.step("node1, the same: what it ran is handed over. Now both know the new group.");
    more.write(n, 1);
    apply(n, 1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    wait_holder(n, 2, kSecond);
    n.measure_outage(kPlanned);
    n.show_status(1);

    const Files other = slower.with_group(kThird);
    n.step(fmt::format("node2: another address, {} for {}. Restarted.", kThird, kSecond));
    other.write(n, 2);
    apply(n, 2);
    n.cluster().wait_all_active();
    wait_holder(n, 1, kSecond);  // it knows no other
    says_node1_lacks_group(n, kThird);
    n.nothing_moved();
    n.step(fmt::format("node1, the same: {} is gone, {} there.", kSecond, kThird));
    other.write(n, 1);
    apply(n, 1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    wait_holder(n, 2, kThird);
    n.cluster().wait(std::string(kSecond) + " is nowhere",
                     [&] { return !n.node(1).holds(kSecond) && !n.node(2).holds(kSecond); });
    n.measure_outage(kPlanned);
    n.show_status(1);

    n.step("And back to what it was, on node2.");
    before.write(n, 2);
    apply(n, 2);
    n.cluster().wait_all_active();
    n.nothing_moved();
    n.step("And on node1.");
    before.write(n, 1);
    apply(n, 1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.measure_outage(kPlanned);
    n.cluster().wait(std::string(kThird) + " is nowhere",
                     [&] { return !n.node(1).holds(kThird) && !n.node(2).holds(kThird); });
    n.show_status(1);
}

}  // namespace

void rolling_restart(Narrator& n) {
    n.begin();
    n.step("The suite on node2, which has nothing, is stopped and started.");
    stop_and_start(n, 2);
    n.cluster().wait_settled();
    n.says(1, "Heartbeat restart on node node2");
    n.nothing_moved();
    n.step("The suite on node1, which has the address, is stopped: node2 takes over.");
    n.cluster().stop(1);
    n.wait_owner(2);
    n.measure_outage(kPlanned);
    n.step("And started: auto_failback brings the address home.");
    n.cluster().start(1);
    n.cluster().wait_settled();
    n.wait_owner(1);
    n.says(2, "Heartbeat restart on node node1");
    n.measure_outage(kPlanned);
    n.show_status(1);

    n.step("node1# hactl maintenance on: now nothing moves at all.");
    n.cluster().hactl(1, {"maintenance", "on"});
    for (const unsigned node : {2U, 1U}) {
        n.step(fmt::format("The suite on node{} is stopped and started.", node));
        stop_and_start(n, node);
        n.cluster().wait_all_active();
        n.nothing_moved();
    }
    n.show_status(1);
    n.step("node1# hactl maintenance off");
    n.cluster().hactl(1, {"maintenance", "off"});
    n.cluster().wait_settled();
    n.watch(2 * n.settings().deadtime);
    n.nothing_moved();
    n.show_status(1);
}

void rolling_change(Narrator& n) {
    n.begin();
    change_on_both(n, stop_and_start);
}

// What a reload can do, nobody notices.
void rolling_reload(Narrator& n) {
    n.begin();
    static constexpr const char* kMore = "10.77.0.110";
    const auto reload = [&](unsigned node, const Files& files) {
        files.write(n, node);
        n.cluster().ask(node, {"reload"});
        n.cluster().wait_all_active();
        n.nothing_moved();
    };
    const Files before(n);
    Files files = before;
    const auto step = [&](const std::string& what, const Files::Change& change) {
        files = files.with(change);
        for (const unsigned node : {2U, 1U}) {
            n.step(fmt::format("node{}: {}, and hactl reload.", node, what));
            reload(node, files);
        }
    };
    step(twice_deadtime(n), double_deadtime);
    step("a ping node more", [](config::Settings& s) {
        s.pings.push_back({.name = Lab::kRouterAddress, .members = {Lab::kRouterAddress}});
    });
    step("an address more in the line of the group", [](config::Settings& s) {
        const auto of_node1 =
            std::ranges::find(s.groups, s.find_node("node1").value(), &config::Group::preferred);
        of_node1->resources.push_back({.word = fmt::format("{}/24/eth0", kMore)});
    });
    n.cluster().wait("the new address is there", [&] { return n.node(1).holds(kMore); });
    files = before;
    step("as before", [](config::Settings&) {});
    n.cluster().wait("the new address is gone", [&] { return !n.node(1).holds(kMore); });
    n.watch(2 * n.settings().deadtime);
    n.nothing_moved();
    n.show_status(1);
}

}  // namespace hb::lab
