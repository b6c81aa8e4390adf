#include "tests/ha-lab/chaos/set_up.hpp"

#include <fmt/format.h>

#include <map>
#include <sstream>

#include "tests/ha-lab/chaos/controllers.hpp"
#include "tests/ha-lab/chaos/pager.hpp"
#include "tests/ha-lab/chaos/service.hpp"
#include "tests/ha-lab/chaos/storage.hpp"
#include "tests/ha-lab/lab/naming_server.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/lab/watchdog_stand_in.hpp"

namespace hb::chaos {
namespace {

constexpr Group kFirstGroup = kGroups.front();

// Runs `hactl init` on node1 and its invitation on the other node. Returns what they have printed.
std::string init_and_join(lab::Cluster& cluster, unsigned node, const std::string& arguments) {
    lab::LogBook& log = cluster.lab().log();
    const std::size_t mark = log.mark();
    const auto init =
        cluster.node(1).spawn({"sh", "-c", "hactl init --no-start " + arguments}, "hactl");
    cluster.wait(
        "hactl init invites a host",
        [&] { return init->output_ended() || !invitation_since(log, mark).empty(); }, kPatience);
    if (!init->output_ended()) {
        const lab::CommandResult joined = cluster.node(node).run(
            {"sh", "-c", invitation_since(log, mark) + " --no-start"}, kPatience);
        if (joined.exit_code != 0) throw lab::LabError("hactl join: " + joined.out + joined.err);
    }
    cluster.wait(
        "hactl init ends", [&] { return init->has_ended() && init->output_ended(); }, kPatience);
    std::string said;
    for (const lab::LogLine& line : log.lines(mark))
        said += line.text + "\n";
    if (init->exit_code() != 0) throw lab::LabError("hactl init: " + said);
    return said;
}

std::map<std::string, std::string> changed_settings(const Plan& plan, const Programs& programs) {
    const auto text = [](Time time) { return fmt::format("{}ms", time.count()); };
    std::map<std::string, std::string> settings = {{"keepalive", "200ms"},
                                                   {"deadtime", text(kDeadtime)},
                                                   {"warntime", text(kDeadtime / 2)},
                                                   {"initdead", text(2 * kDeadtime)},
                                                   {"monitor", "1s"}};
    if (plan.profile.handover > 0s) settings["handover"] = text(plan.profile.handover);
    if (plan.auto_failback) settings["auto_failback"] = "on";
    if (plan.profile.nodes == kGuest) settings["node"] = "node1 node2 node3";
    if (programs.are_at_least(kVersionWithSelfTests)) {
        settings["sick_timeout"] = text(kSickTimeout);
        settings["failback_delay"] = text(kFailbackDelay);
    }
    if (plan.profile.has_devices) {
        settings["fence_delay"] = text(kFenceDelay);
        settings["fence_timeout"] = text(kFenceTimeout);
        settings["fence_check"] = text(kFenceCheck);
    }
    if (plan.profile.has_watchdogs) {
        settings["watchdog"] = lab::WatchdogStandIn::kPath;
        if (programs.are_at_least(kVersionWithPairWatchdog)) settings["watchdog_evidence"] = "on";
    }
    return settings;
}

std::string edited_ha_cf(lab::Cluster& cluster, const Plan& plan, const Programs& programs) {
    const std::map<std::string, std::string> settings = changed_settings(plan, programs);
    std::string text;
    std::istringstream lines(cluster.node(1).read_file(kHaCfPath));
    for (std::string line; std::getline(lines, line);)
        if (!settings.contains(line.substr(0, line.find(' ')))) text += line + "\n";
    for (const auto& [name, value] : settings)
        text += fmt::format("{} {}\n", name, value);
    if (plan.profile.nodes == kGuest && text.contains("\nucast "))
        for (const lab::Cable cable : {lab::Cable::kService, lab::Cable::kHeartbeat})
            text += fmt::format("ucast {} {}  # node{}\n", lab::interface_name(cable),
                                cluster.node(kGuest).address(cable), kGuest);
    if (plan.profile.has_database && programs.are_at_least(kVersionWithSelfTests))
        for (const char* action : {"start", "stop"})
            text += fmt::format("agent_timeout {} {}ms Replicated\n", action, kDataTimeout.count());
    // `hactl init --on-both` needs systemd, so the lab writes the lines of that form.
    if (plan.profile.has_drains)
        text += fmt::format("drain {}ms\nhealth {} interval=500ms fall=2 tcp 127.0.0.1:{}\n",
                            kDrainTime.count(), kDataGroup, lab::kNamingPort);
    if (programs.are_at_least(kVersionWithPager)) text += Pager::lines_of_ha_cf();
    if (programs.are_at_least(kVersionWithLocalData))  // the services' diaries
        text += fmt::format("local_data {}\n", kServiceDirectory);
    if (plan.profile.has_devices) text += Controllers::line_for(1) + Controllers::line_for(2);
    if (plan.profile.has_disk())
        text += fmt::format("agent_timeout stop {}ms service\n", kStopTimeout.count());
    if (programs.are_at_least(kVersionWithSelfTests))
        text += fmt::format("files {} {} test='test ! -e {}' reload=true\n", kFilesGroup,
                            kSiteDirectory, kSiteMistake);
    return text;
}

std::string edited_groups(std::string text, const Profile& profile) {
    if (profile.is_routed) {
        const std::size_t at = text.rfind(kFirstGroup.address);
        text.replace(at, text.find_first_of(" \n", at) - at,
                     fmt::format("RoutedAddress::{}", address_of(kFirstGroup, profile)));
    }
    if (profile.has_drains) {
        const std::string service = fmt::format(" service::{}", kFirstGroup.name);
        text.erase(text.rfind(service), service.size());
    }
    if (profile.has_disk())
        text.insert(text.rfind("service::"), fmt::format("{} ", Storage::kResources));
    return text + fmt::format("node{0} {1} = service::{1}\n", kGroups.back().preferred,
                              kGroups.back().name);
}

}  // namespace

std::string invitation_since(const lab::LogBook& log, std::size_t mark) {
    std::string newest;
    for (const lab::LogLine& line : log.lines(mark))
        if (line.text.starts_with("  hactl join ")) newest = line.text;
    return newest;
}

void set_up(lab::Cluster& cluster, const Plan& plan, const Programs& programs,
            lab::WitnessHost* witness) {
    for (unsigned node = 1; node <= plan.profile.nodes; ++node)
        for (const char* path : kConfigurationFiles)
            cluster.node(node).remove_file(path);
    std::string arguments = fmt::format("--name {0} --address {1}/24 service::{0}",
                                        kFirstGroup.name, kFirstGroup.address);
    if (plan.profile.has_database)
        arguments += fmt::format(" --replicated postgresql::{}", lab::ReplicatedPostgresql::kData);
    if (witness != nullptr) arguments += fmt::format(" --witness {}", lab::WitnessHost::address());
    const std::string said = init_and_join(cluster, 2, arguments);
    if (witness != nullptr) witness->add_from(said);

    const std::string ha_cf = edited_ha_cf(cluster, plan, programs);
    const std::string groups = edited_groups(cluster.node(1).read_file(kGroupsPath), plan.profile);
    for (const unsigned node : {1U, 2U}) {
        cluster.node(node).write_file(kHaCfPath, ha_cf);
        cluster.node(node).write_file(kGroupsPath, groups);
    }
    if (plan.profile.nodes == kGuest) init_and_join(cluster, kGuest, "");
}

}  // namespace hb::chaos
