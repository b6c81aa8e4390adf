// hb-resource: starts and stops the groups that this node owns, and says what runs here.
#include <algorithm>
#include <string_view>

#include "common/runtime/command_line.hpp"
#include "daemons/hb-resource/make_daemon.hpp"
#include "daemons/hb-resource/release_all.hpp"
#include "daemons/lib/skeleton/daemon_main.hpp"
#include "daemons/programs.hpp"

namespace hb::resource {
namespace {

// Without a master: by systemd's ExecStopPost=, or by hand.
int release_main(int argc, char** argv) {
    ReleaseOptions options;
    std::string target = "journal";
    bool release = false;
    const runtime::CommandLine line = {
        .program = "hb-resource",
        .about = "Releases the resources that were left running on this host when ha-suite died.",
        .options = {
            {"release-all",
             "stop all groups in haresources, releasing each group's resources in reverse order",
             &release, true},
            {"config-dir", "the directory of ha.cf, haresources and authkeys", &options.config_dir},
            {"node", "this node's name (default: the name that ha-suite would use)",
             &options.own_node},
            {"run-dir", "the runtime directory of ha-suite (as for hb-master --run-dir)",
             &options.run_dir},
            {"log", "journal or stderr", &target, false, {"journal", "stderr"}},
        }};
    if (const auto end = runtime::parse_command_line(argc, argv, line)) return *end;
    log::Logger log({.daemon = "hb-resource",
                     .host = options.own_node,
                     .target = target == "stderr" ? log::Target::kStderr : log::Target::kJournal});
    return release_all(options, log);
}

}  // namespace
}  // namespace hb::resource

int hb::resource_main(int argc, char** argv) {
    const auto is_release = [](std::string_view argument) { return argument == "--release-all"; };
    if (std::any_of(argv + 1, argv + argc, is_release)) return resource::release_main(argc, argv);
    return skeleton::daemon_main(argc, argv,
                                 {.program = ipc::Program::kResource,
                                  .make = resource::make_daemon,
                                  .logs_when_idle = true});
}
