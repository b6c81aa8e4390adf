#include "daemons/agents/hb-postgresql/release.hpp"

#include <csignal>

#include "common/model/own_lines.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/roles.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"
#include "daemons/agents/hb-postgresql/slots.hpp"

namespace hb::postgresql {
namespace {

void remove_own_lines(const Path& file) {
    edit_text(file, [](std::string_view text) { return part_own_lines(text).others; });
}

}  // namespace

// The stamp and the note of the primary's end stay, so that the suite knows the data if it is added
// again.
void release(const Instance& instance) {
    if (!is_present(instance.settings_file())) return;
    const Lock after_last_chores(instance.own / "tending");
    if (Server(instance).find())
        fail("the server in {} is still running. See 'hactl status'", instance.data.string());
    const auto control = instance.control();
    if (instance.data_state() != Data::kGood || !control ||
        (control->state != ClusterState::kShutDown &&
         control->state != ClusterState::kInProduction))
        fail(
            "the copy in {} was not the primary last, so it may lack commits. Run this command on "
            "the node that was",
            instance.data.string());
    return_unarchived(instance);
    remove_own_slots(instance);
    drop_reserve(instance);
    remove_own_lines(instance.config / "postgresql.conf");
    if (!instance.cluster.empty())
        edit_text(instance.config / "start.conf",
                  [](std::string_view text) { return with_start_mode(text, "manual", "auto"); });
    for (const auto& file : {instance.data / "standby.signal", instance.password_file(),
                             instance.own / "access-lines", instance.settings_file()})
        remove_file(file);
}

void forget_suite(const Instance& instance) {
    if (is_present(instance.settings_file()))
        fail("the database in {} has not been released", instance.data.string());
    const Server server(instance);
    if (!server.find()) std::ignore = server.start({});
    wait_until(kUnlimited, [&] { return server.require_running().phase == Phase::kOpen; });
    auto session = server.connect(kUnlimited);
    drop_roles(session);
    remove_own_lines(access_files(instance, admin_settings(instance))[0]);
    server.signal(SIGHUP);
    if (const auto addresses = session.value("SHOW listen_addresses"); is_only_loopback(addresses))
        fmt::print("Its own listen_addresses is '{}', so other hosts cannot connect any more.\n",
                   addresses);
}

}  // namespace hb::postgresql
