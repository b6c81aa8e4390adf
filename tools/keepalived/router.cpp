#include "tools/keepalived/router.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "common/base/ip_address.hpp"
#include "common/base/limits.hpp"
#include "common/base/time.hpp"
#include "common/config/address_spec.hpp"
#include "tools/keepalived/balancer.hpp"
#include "tools/keepalived/check_command.hpp"
#include "tools/keepalived/routing_words.hpp"
#include "tools/keepalived/scripts.hpp"
#include "tools/keepalived/tracking.hpp"

namespace hb::keepalived {

namespace {

constexpr double kDefaultAdverts = 3;  // that may be missed
constexpr double kMostAdverts = 100;
constexpr double kMostPriority = 255;
constexpr double kLeastAdvertInterval = 0.001;
constexpr double kMostAdvertInterval = 255;
constexpr std::size_t kMostInstances = 2 * limits::kGroups;

class RouterReader {
  public:
    RouterReader(const ConfTree& conf, const Site& site, Ledger& ledger)
        : ledger_(ledger),
          top_(block_of(conf.statements)),
          globals_(ledger.entries(top_, "global_defs")),
          scripts_(globals_, site, ledger),
          tracking_(top_, scripts_, site, ledger),
          routing_(ledger),
          default_interface_(ledger.value(globals_, "default_interface")),
          adverts_(ledger.number(globals_, "vrrp_down_timer_adverts", 1, kMostAdverts)
                       .value_or(kDefaultAdverts)) {
        if (default_interface_.empty()) default_interface_ = "eth0";
        if (&conf == site.nodes.front().conf) own_addresses_ = site.own_addresses;
    }

    Router read() {
        const Block instances = ledger_.all(top_, "vrrp_instance");
        if (instances.size() > kMostInstances) {
            remarks().error(instances[kMostInstances]->at,
                            fmt::format("there are too many vrrp_instance blocks (the limit is {})",
                                        kMostInstances));
            return {};
        }
        for (const Members& members : group(instances))
            router_.lines.push_back(line_of(members));
        keep_checks_local();
        read_mail();
        router_.balancer = balancer_conf(top_, globals_, ledger_);
        tracking_.report_unused();
        return std::move(router_);
    }

  private:
    struct Members {
        const Statement* group = nullptr;  // none: an instance alone
        Block instances;
    };

    [[nodiscard]] Remarks& remarks() const { return ledger_.remarks(); }

    // All nodes get the same check. With this host's address in it, all would check this host.
    void keep_checks_local() {
        std::set<std::string> own;
        for (const Line& line : router_.lines)
            for (const Instance& instance : line.instances) {
                if (!instance.own_address.empty()) own.insert(instance.own_address);
                for (const auto& [interface, address] : own_addresses_)
                    if (interface == instance.interface) own.insert(address);
            }
        for (const Line& line : router_.lines)
            for (const Resource& resource : line.resources)
                own.erase(resource.identity);
        for (Line& line : router_.lines)
            for (Check& check : line.checks)
                for (const std::string& address : own)
                    if (std::string local = with_loopback_for(address, check.text);
                        local != check.text) {
                        check.text = std::move(local);
                        remarks().warning(check.at,
                                          fmt::format("this check names the host's own address {}, "
                                                      "so every node would check that "
                                                      "host. It uses the loopback address instead. "
                                                      "Make sure that the service "
                                                      "listens there, with 'hactl health test'",
                                                      address));
                    }
    }

    std::vector<Members> group(const Block& instances) {
        std::map<std::string, const Statement*> group_of;  // by the name of the instance
        for (const Statement* instance : instances)
            group_of[ledger_.word(*instance, 1)] = nullptr;
        for (const Statement* group : ledger_.all(top_, "vrrp_sync_group")) {
            bool has_members = false;
            for (const Statement* entry : ledger_.entries(block_of(group->block), "group")) {
                ledger_.take_words(*entry);
                for (const std::string& name : entry->words) {
                    const auto member = group_of.find(name);
                    if (member == group_of.end() || member->second != nullptr) {
                        remarks().warning(
                            entry->at,
                            fmt::format(
                                "'{}' is left out of this sync group. Either there is no instance "
                                "with that name, or the instance already belongs to a sync group",
                                name));
                        continue;
                    }
                    member->second = group;
                    has_members = true;
                }
            }
            if (!has_members)
                ledger_.leave_out(*group, Severity::kWarning,
                                  "is left out, because it contains no instance");
        }
        std::vector<Members> all;
        for (const Statement* instance : instances) {
            const Statement* const group = group_of[ledger_.word(*instance, 1)];
            const auto known =
                group == nullptr ? all.end() : std::ranges::find(all, group, &Members::group);
            if (known == all.end())
                all.push_back({group, {instance}});
            else
                known->instances.push_back(instance);
        }
        return all;
    }

    Line line_of(const Members& members) {
        const Statement& head = members.group != nullptr ? *members.group : *members.instances[0];
        Line line{.name = ledger_.word(head, 1), .at = head.at};
        std::vector<Placed> links;  // whose carrier keepalived follows without being asked to
        for (const Statement* conf : members.instances)
            add_instance(*conf, line, links);
        Block places = members.instances;
        if (members.group != nullptr) {
            places.insert(places.begin(), members.group);
            scripts_.add_notify(*members.group, "GROUP", 0, line.scripts);
        }
        for (const Statement* conf : members.instances)
            routing_.add(*conf, line.resources, links);
        line.checks = tracking_.checks_of(places, links, line.resources);
        for (const Statement* place : places)
            read_alert(block_of(place->block), "smtp_alert");
        return line;
    }

    void add_instance(const Statement& conf, Line& line, std::vector<Placed>& links) {
        const Block block = block_of(conf.block);
        Instance instance{.name = ledger_.word(conf, 1),
                          .at = conf.at,
                          .router_id = ledger_.value(block, "virtual_router_id"),
                          .interface = ledger_.value(block, "interface")};
        read_election(block, instance);
        read_unicast(block, instance);
        const std::size_t first = line.resources.size();
        for (const char* list : {"virtual_ipaddress", "virtual_ipaddress_excluded"})
            for (const Statement* entry : ledger_.entries(block, list))
                if (auto address = address_of(*entry, instance.interface))
                    line.resources.push_back(std::move(*address));
        const bool has_address = line.resources.size() > first;
        instance.is_v6 = has_address && line.resources[first].identity.contains(':');

        const Statement* const untracked = ledger_.setting(block, "dont_track_primary");
        if (untracked != nullptr)
            remarks().warning(untracked->at,
                              "dont_track_primary is ignored. A group always fails over when the "
                              "interface that holds its address loses carrier");
        if (instance.interface.empty()) {
            instance.interface = has_address ? line.resources[first].interface : default_interface_;
            remarks().warning(
                conf.at,
                fmt::format("this instance specifies no interface, so heartbeats will use {}",
                            instance.interface));
        } else if (untracked == nullptr) {
            links.push_back({instance.interface, conf.at});
        }
        if (const Statement* const password = ledger_.setting(block, "authentication")) {
            for (const char* name : {"auth_type", "auth_pass"})
                for (const Statement* part : ledger_.all(block_of(password->block), name))
                    ledger_.word(*part, 1);
            remarks().note(password->at,
                           "the authentication block is not needed, because ha-suite signs its "
                           "heartbeats with the key in authkeys");
        }
        scripts_.add_notify(conf, "INSTANCE", instance.priority, line.scripts);
        line.instances.push_back(std::move(instance));
    }

    void read_election(const Block& block, Instance& instance) {
        instance.priority =
            ledger_.number(block, "priority", 1, kMostPriority).value_or(kDefaultPriority);
        instance.deadtime =
            ledger_.number(block, "down_timer_adverts", 1, kMostAdverts).value_or(adverts_) *
            ledger_.number(block, "advert_int", kLeastAdvertInterval, kMostAdvertInterval)
                .value_or(1);
        if (const Statement* const state = ledger_.setting(block, "state")) {
            const std::string word = ledger_.word(*state, 1);
            instance.is_master = word == "MASTER";
            if (!instance.is_master && word != "BACKUP")
                remarks().note(state->at, fmt::format("keepalived treats the unknown state '{}' as "
                                                      "BACKUP, and so does the import",
                                                      word));
        }
        for (const Statement* statement : block) {
            if (statement->name() != "preempt" && statement->name() != "nopreempt") continue;
            const bool is_wanted = ledger_.word(*statement, 0) == "preempt";
            instance.preempts = is_wanted || instance.is_master;
            if (instance.preempts != is_wanted)
                remarks().note(statement->at,
                               "keepalived ignores nopreempt in an instance with 'state MASTER', "
                               "and so does the import. If you do not want groups to fail back, "
                               "set 'auto_failback off' in ha.cf");
        }
        constexpr double kMostPreemptDelay = 1000;
        if (const Statement* const delay = ledger_.setting(block, "preempt_delay"))
            if (ledger_.number_at(*delay, 1, 0, kMostPreemptDelay))
                instance.preempt_delay = delay->at;
    }

    // Some write the address of a host as 10.0.0.1/24.
    std::string host_address(const Statement& statement, std::size_t index) {
        const std::string word = ledger_.word(statement, index);
        const auto address = IpAddress::parse(word.substr(0, word.find('/')));
        if (address) return address->to_string();
        remarks().warning(statement.at,
                          fmt::format("'{}' is left out, because it is not an IP address", word));
        return {};
    }

    void read_unicast(const Block& block, Instance& instance) {
        for (const Statement* entry : ledger_.entries(block, "unicast_peer"))
            if (std::string address = host_address(*entry, 0); !address.empty())
                instance.peers.push_back({std::move(address), entry->at});
        const Statement* const own = ledger_.setting(block, "unicast_src_ip");
        if (own != nullptr && instance.peers.empty())
            ledger_.leave_out(*own, Severity::kNote,
                              "is not needed, because the instance has no unicast_peer");
        else if (own != nullptr)
            instance.own_address = host_address(*own, 1);
    }

    // 10.0.0.5/24 brd 10.0.0.255 dev eth0 label eth0:1
    std::optional<Resource> address_of(const Statement& entry, const std::string& interface) {
        std::string word = ledger_.word(entry, 0);
        const bool is_v6 = word.contains(':');
        const std::string device =
            ledger_.option(entry, "dev")
                .value_or(interface.empty() ? default_interface_ : interface);
        std::string place = device;
        if (const auto label = is_v6 ? std::nullopt : ledger_.option(entry, "label")) {
            if (label->starts_with(device + ":"))
                place = *label;
            else
                remarks().warning(entry.at, fmt::format("'label {}' is left out: a label has to "
                                                        "begin with '{}:'",
                                                        *label, device));
        }
        if (const auto scope = ledger_.option(entry, "scope"); scope && scope != "global")
            remarks().warning(
                entry.at,
                fmt::format(
                    "'scope {}' is left out, because the import supports only 'scope global'",
                    *scope));
        word += fmt::format("{}/{}", word.contains('/') ? "" : (is_v6 ? "/128" : "/32"), place);
        if (!is_v6) {
            auto broadcast = ledger_.option(entry, "brd");
            if (!broadcast) broadcast = ledger_.option(entry, "broadcast");
            // "+" asks for the usual one, which is the default here.
            if (broadcast == "-")
                remarks().warning(entry.at,
                                  "'brd -' is left out: specify the broadcast address explicitly");
            else if (broadcast && broadcast != "+")
                word += "/" + *broadcast;
        }
        const auto spec = config::parse_address_spec(word);
        if (!spec) {
            ledger_.leave_out(entry, Severity::kWarning, "is left out: " + spec.error().text);
            return std::nullopt;
        }
        return Resource{(is_v6 ? "IPv6addr::" : "") + word, spec->address.to_string(), device,
                        entry.at, true};
    }

    void read_alert(const Block& block, std::string_view name) {
        const Statement* const alert = ledger_.setting(block, name);
        if (ledger_.boolean(alert) == true)
            router_.alerts.push_back(alert->at);
        else if (alert != nullptr)
            remarks().note(alert->at,
                           "ha-suite cannot switch mail off for a single group: it sends mail "
                           "either for all groups or for none");
    }

    void read_mail() {
        read_alert(globals_, "smtp_alert");
        read_alert(globals_, "smtp_alert_vrrp");
        for (const Statement* entry : ledger_.entries(globals_, "notification_email"))
            for (std::size_t i = 0; i < entry->words.size(); ++i)
                router_.recipients.push_back({ledger_.word(*entry, i), entry->at});
    }

    Ledger& ledger_;
    Block top_;
    Block globals_;
    Scripts scripts_;
    Tracking tracking_;
    RoutingWords routing_;
    std::string default_interface_;
    double adverts_;
    std::multimap<std::string, std::string> own_addresses_;  // by interface, if they are known
    Router router_;
};

}  // namespace

std::string time_of(double seconds) {
    return to_string(std::chrono::milliseconds(std::lround(seconds * 1000)));
}

Router read_router(const ConfTree& conf, const Site& site, Ledger& ledger) {
    return RouterReader(conf, site, ledger).read();
}

}  // namespace hb::keepalived
