#include "tools/keepalived/import.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "common/base/ip_address.hpp"
#include "tools/hactl/first_files.hpp"
#include "tools/keepalived/health_lines.hpp"
#include "tools/keepalived/instances.hpp"
#include "tools/keepalived/notify_lines.hpp"
#include "tools/keepalived/remarks.hpp"
#include "tools/keepalived/routing_words.hpp"

namespace hb::keepalived {

namespace {

constexpr double kDefaultAdverts = 3;  // that may be missed
constexpr double kLeastDeadtime = 0.02;
constexpr double kHeartbeats = 5;  // in a deadtime: as many as ping nodes want

// 10.0.0.5/24 brd 10.0.0.255 dev eth0 label eth0:1
std::string resource_of(const Statement& address, const std::string& interface) {
    const auto behind = [&](std::string_view keyword) -> std::string {
        const auto found = std::ranges::find(address.words, keyword);
        return found == address.words.end() || found + 1 == address.words.end() ? "" : found[1];
    };
    std::string place = behind("label");
    if (place.empty()) place = behind("dev");
    if (place.empty()) place = interface;
    std::string word(address.name());
    const bool is_v6 = word.contains(':');
    if (!word.contains('/')) word += is_v6 ? "/128" : "/32";
    if (!place.empty()) word += "/" + place;
    if (is_v6) return "IPv6addr::" + word;
    const std::string broadcast = behind("brd");
    if (!broadcast.empty() && !place.empty()) word += "/" + broadcast;
    return word;
}

// The hosts of a unicast_peer block; some write them as 10.0.0.1/24.
std::vector<std::string> peers_in(const Statement* instance) {
    std::vector<std::string> hosts;
    const Statement* const peers = instance == nullptr ? nullptr : instance->find("unicast_peer");
    if (peers == nullptr) return hosts;
    for (const Statement& peer : peers->block)
        hosts.emplace_back(peer.name().substr(0, peer.name().find('/')));
    return hosts;
}

class Import {
  public:
    Import(const ConfTree& conf, const Pair& pair)
        : conf_(conf), pair_(pair), lines_(lines_of(conf, pair)) {}

    Imported run() {
        Imported done;
        drop_lines_without_address();
        if (lines_.empty()) {
            remarks_.error({.file = conf_.statements.empty() ? std::string("keepalived.conf")
                                                             : conf_.statements.front().at.file},
                           "no vrrp_instance has an address: there is nothing to import");
        } else {
            comment();
            done.ha_cf = ha_cf();
            done.haresources = haresources();
        }
        done.remarks = remarks_.take();
        return done;
    }

  private:
    void drop_lines_without_address() {
        std::erase_if(lines_, [this](const Line& line) {
            const bool has_any = std::ranges::any_of(
                line.instances, [this](const Instance& one) { return !addresses_of(one).empty(); });
            if (!has_any)
                remarks_.warning(line.instances.front().conf->at,
                                 fmt::format("{} has no address: it is left out", line.label));
            return !has_any;
        });
    }

    // What is none keepalived leaves out, too.
    std::vector<const Statement*> addresses_of(const Instance& instance) {
        std::vector<const Statement*> found;
        for (const char* name : {"virtual_ipaddress", "virtual_ipaddress_excluded"}) {
            const Statement* const addresses = instance.conf->find(name);
            if (addresses == nullptr) continue;
            for (const Statement& one : addresses->block)
                if (IpAddress::parse(one.name().substr(0, one.name().find('/'))))
                    found.push_back(&one);
                else
                    remarks_.warning(
                        one.at, fmt::format("'{}' is no IP address: it is left out", one.name()));
        }
        return found;
    }

    void comment() {
        for (const Statement& statement : conf_.statements) {
            const std::string_view name = statement.name();
            const bool is_global = name == "global_defs";
            if (!is_global && !name.starts_with("vrrp_")) remarks_.keyword(statement);
            if (is_global || name == "vrrp_instance" || name == "vrrp_sync_group")
                for (const Statement& one : statement.block)
                    is_global ? remarks_.global_keyword(one) : remarks_.keyword(one);
        }
        for (const Line& line : lines_)
            for (const Instance& instance : line.instances)
                comment_on_preference(instance);
    }

    void comment_on_preference(const Instance& instance) {
        const Statement* const stays = instance.conf->find("nopreempt");
        const bool is_master = instance.conf->value_of("state") == "MASTER";
        if (stays != nullptr && is_master)
            remarks_.note(stays->at,
                          "beside 'state MASTER' keepalived ignores nopreempt: say 'auto_failback "
                          "off' if you want it");
        else if (stays != nullptr && returns())
            remarks_.note(stays->at, "auto_failback is for all groups, and on for the others");
        const Statement* const delay = instance.conf->find("preempt_delay");
        if (delay != nullptr && returns())
            remarks_.note(
                delay->at,
                fmt::format("preempt_delay: a group returns once its node is back, and {} after a "
                            "check or a cable there has failed; after 'auto_failback off' when you "
                            "say 'hactl failback'",
                            time_of(2 * deadtime())));
        if (instance.there == nullptr && !is_master)
            remarks_.note(instance.conf->at,
                          fmt::format("that it prefers {} is a guess: --peer-file FILE of {} lets "
                                      "the priorities decide",
                                      instance.prefers_here ? pair_.here : pair_.peer, pair_.peer));
    }

    // Whether any group goes back to the node that it prefers.
    [[nodiscard]] bool returns() const {
        return std::ranges::any_of(lines_, [](const Line& line) {
            return std::ranges::any_of(line.instances, &Instance::returns);
        });
    }

    [[nodiscard]] double deadtime() const {
        double least = 1e9;
        for (const Line& line : lines_)
            for (const Instance& instance : line.instances)
                least = std::min(least,
                                 instance.conf->number_of("down_timer_adverts", kDefaultAdverts) *
                                     instance.conf->number_of("advert_int", 1));
        return std::max(least, kLeastDeadtime);
    }

    std::string ha_cf() {
        std::set<std::string> media;
        for (const Line& line : lines_)
            for (const Instance& instance : line.instances)
                add_media(instance, media);
        const std::string checks = HealthLines(conf_, pair_, remarks_).of(lines_);
        const std::string scripts = NotifyLines(conf_, pair_, remarks_).of(lines_);
        return fmt::format(hactl::kHeadOfHaCf, "import") +
               fmt::format(
                   "node {} {}\n{}\nkeepalive {}\ndeadtime {}\n\nauto_failback {}\n{}{}{}{}",
                   pair_.here, pair_.peer, fmt::join(media, ""), time_of(deadtime() / kHeartbeats),
                   time_of(deadtime()), returns() ? "on" : "off", checks.empty() ? "" : "\n",
                   checks, scripts.empty() ? "" : "\n", scripts);
    }

    void add_media(const Instance& instance, std::set<std::string>& media) {
        std::vector<std::string> hosts = peers_in(instance.conf);
        if (instance.interface.empty()) {
            remarks_.warning(instance.conf->at,
                             "no interface is named: add 'bcast INTERFACE' to ha.cf");
            return;
        }
        if (hosts.empty()) {
            media.insert(fmt::format("bcast {}\n", instance.interface));
            return;
        }
        // The line of the other node, so that both can have the same file.
        const std::string own = instance.conf->value_of("unicast_src_ip");
        if (!own.empty()) hosts.push_back(own.substr(0, own.find('/')));
        for (const std::string& host : peers_in(instance.there))
            hosts.push_back(host);
        if (own.empty() && instance.there == nullptr)
            remarks_.warning(
                instance.conf->find("unicast_peer")->at,
                fmt::format("its own address is not named: add 'ucast {} ADDRESS', with that of {}",
                            instance.interface, pair_.here));
        for (const std::string& host : hosts)
            media.insert(fmt::format("{} {} {}\n", host.contains(':') ? "ucast6" : "ucast",
                                     instance.interface, host));
    }

    std::string haresources() {
        std::string result = hactl::kHeadOfHaresources;
        std::set<std::string> seen;
        RoutingWords routing(remarks_);
        for (const Line& line : lines_) {
            std::string resources;
            for (const Instance& instance : line.instances)
                for (const Statement* address : addresses_of(instance))
                    if (seen.insert(std::string(address->name())).second)
                        resources += " " + resource_of(*address, instance.interface);
            if (resources.empty()) continue;
            for (const Instance& instance : line.instances)
                resources += routing.of(*instance.conf);
            result += fmt::format("{} {} ={}\n",
                                  line.instances.front().prefers_here ? pair_.here : pair_.peer,
                                  line.label, resources);
        }
        return result;
    }

    const ConfTree& conf_;
    const Pair& pair_;
    std::vector<Line> lines_;
    Remarks remarks_;
};

}  // namespace

Imported import(const ConfTree& conf, const Pair& pair) {
    return Import(conf, pair).run();
}

}  // namespace hb::keepalived
