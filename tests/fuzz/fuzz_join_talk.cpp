// What `hactl init` and `hactl join` read once the other host has proved itself, as each of the
// five messages. No name leads out of the directory or adds a line to ha.cf, keys are never open,
// what is printed is plain text, and what is taken can be said again.
#include <algorithm>
#include <cstdint>
#include <string>

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
#include "tools/hactl/setup/join_talk.hpp"

namespace hb::hactl {
namespace {

void as_joiner(const std::string& message) {
    const auto joiner = parse_joiner(message);
    if (!joiner) return;
    const HostFacts& there = joiner->facts;
    const HostFacts again = parse_joiner(joiner_message(there)).value().facts;
    HB_ASSERT(again.name == there.name && again.interfaces == there.interfaces);
    const HostFacts here{"node1",
                         {{.name = "eth0",
                           .up = true,
                           .can_arp = true,
                           .addresses = {{IpAddress::v4(0x0a000001), 24, ""}}}}};
    const Wanted wanted{.address = "10.0.0.5/24"};
    const auto made = first_files(wanted, here, there);
    if (!made) {
        HB_ASSERT(is_plain_text(made.error().text));
        return;
    }
    HostFacts neighbour = here;
    neighbour.interfaces[0].addresses[0].address = IpAddress::v4(0x0a000002);
    const std::string usual = first_files(wanted, here, neighbour).value().ha_cf;
    for (const char c : {'\n', ' '})
        HB_ASSERT(std::ranges::count(made->ha_cf_there, c) == std::ranges::count(usual, c));
}

void as_files(const std::string& message) {
    const auto files = parse_files(message);
    if (!files) {
        HB_ASSERT(is_plain_text(files.error().text));
        return;
    }
    for (const auto& [name, file] : *files) {
        HB_ASSERT(!name.contains('/') && !name.starts_with('.') && is_plain_text(name));
        HB_ASSERT(!file.is_open || name == "ha.cf" || name == "haresources");
    }
    HB_ASSERT(parse_files(files_message(*files).value()) == files);
}

}  // namespace
}  // namespace hb::hactl

int fuzz_join_talk(const std::uint8_t* data, std::size_t size) {
    using namespace hb::hactl;
    const std::string message(data, data + size);
    as_joiner(message);
    as_files(message);
    if (const auto problems = parse_problems(message)) {
        HB_ASSERT(std::ranges::all_of(*problems, hb::is_plain_text));
        HB_ASSERT(parse_problems(problems_message(*problems)) == problems);
    }
    HB_ASSERT(parse_group_files(message).size() <= message.size());
    HB_ASSERT(parse_trial(message).word.size() <= message.size());
    if (const auto heard = parse_heard(message))
        HB_ASSERT(parse_heard(heard_message(*heard)) == heard);
    const auto start = parse_start(message);
    HB_ASSERT(start ? message.contains("true") : hb::is_plain_text(start.error().text));
    return 0;
}
