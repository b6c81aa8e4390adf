// ha.cf, haresources and authkeys together, with a line "%%" between them: nothing that hb-master
// does with new files throws or asserts. One file may be good only if another one is.
#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>

#include "common/base/assert.hpp"
#include "common/base/secret_values.hpp"
#include "common/config/checks/assess.hpp"
#include "common/config/checks/check_exposure.hpp"
#include "common/config/compare.hpp"
#include "common/config/group_signs.hpp"
#include "common/config/host/fstab.hpp"
#include "common/config/host/load.hpp"
#include "common/config/regroup.hpp"
#include "common/config/reload_plan.hpp"
#include "common/config/secret_lines.hpp"
#include "common/config/web_servers.hpp"
#include "common/ipc/master.hpp"
#include "proto/codec.hpp"

namespace {

constexpr const char* kNoConfigDir = "/nonexistent";

hb::config::Loaded load_three_files(std::string_view text,
                                    const hb::config::Loaded* running = nullptr) {
    constexpr std::string_view kBetween = "%%\n";
    hb::config::FileSet files;
    for (const char* name : {"ha.cf", "haresources", "authkeys"}) {
        const std::string_view part = text.substr(0, text.find(kBetween));
        files.put({.name = name, .text = std::string(part)});
        text.remove_prefix(std::min(text.size(), part.size() + kBetween.size()));
    }
    using hb::config::Purpose;
    std::ignore =
        hb::config::assess({.purpose = running == nullptr ? Purpose::kStart : Purpose::kChange,
                            .config_dir = kNoConfigDir,
                            .node = "node1",
                            .texts = {&files},
                            .running = running});
    return hb::config::load_directory(kNoConfigDir, "node1", {&files});
}

}  // namespace

int fuzz_three_files(const std::uint8_t* data, std::size_t size) {
    using namespace hb::config;
    static const Loaded running = load_three_files(
        "node node1 node2\nbcast eth1\n%%\n"
        "node1 db = Replicated::postgresql::15/main 10.0.0.5/24\nnode2 web = 10.0.0.6/24 "
        "nginx\n%%\n"
        "auth 1\n1 blake2b 5d1c7e90a3b84f26c0e9d7315ab6482f9e03c7d1b5a8642f70d3e9c1b8a5f426\n");
    HB_ASSERT(running.ok());
    const std::string text(data, data + size);
    HB_ASSERT(hb::log::without_secret_values(text).size() <= size);
    std::ignore = secret_in("ha.cf", text);
    std::ignore = parse_signs(text);
    HB_ASSERT(parse_signs(signs_text(signs_of_groups(text))).has_value());
    HB_ASSERT(with_cure(text, {.cure = BootMount::Cure::kNoauto, .line = 2}).size() >= size);
    std::ignore = word_against_reload(text) + state_against_reload(text);
    // These would open any path of the host that the fuzzer thinks of, even a device.
    if (text.contains("file:") || parse_ha_cf(text).places.fence_file) return 0;

    // All errors are named in one run, so these also see files that have some.
    const Loaded fresh = load_three_files(text, &running);
    Diagnostics of_host;
    check_exposure(fresh, kNoConfigDir, of_host);
    std::ignore = groups_that_stay(running.settings, fresh.settings);
    if (!fresh.ok()) return 0;

    std::ignore = plan_reload(running, fresh);
    std::ignore = regroup(running.settings, fresh.settings);
    HB_ASSERT(plan_reload(fresh, fresh).empty());
    hb::ipc::Setup setup;
    setup.settings = fresh.settings;
    setup.digests = digests(fresh.settings);
    setup.incarnation.generation = 1;
    setup.config_dir = setup.run_dir = kNoConfigDir;
    HB_ASSERT(hb::proto::decode<hb::ipc::Setup>(hb::proto::encode(setup)).has_value());
    return 0;
}
