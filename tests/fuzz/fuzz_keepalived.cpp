// keepalived.conf, as that of both nodes and as a file that it includes or runs. Reading ends,
// and there are files for both nodes unless an error says why not.
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/assert.hpp"
#include "tools/keepalived/import.hpp"

int fuzz_keepalived(const std::uint8_t* data, std::size_t size) {
    using namespace hb::keepalived;
    const ConfFile file{"/etc/keepalived/keepalived.conf", std::string(data, data + size)};
    int files_left = 1;
    const FindFiles find = [&](const std::string&, const std::string&) {
        return files_left-- > 0 ? std::vector{file} : std::vector<ConfFile>{};
    };
    const ConfTree conf = read_conf(file, "node1", find);
    const Imported imported =
        import(conf, {.here = "node1",
                      .peer = "node2",
                      .peer_conf = size % 2 == 0 ? &conf : nullptr,
                      .find_program = [](const std::string& name) { return "/bin/" + name; },
                      .find_files = find});
    HB_ASSERT(imported.remarks.has_errors() || (imported.ha_cf.contains("\nnode node1 node2\n") &&
                                                imported.haresources.ends_with('\n')));
    return 0;
}
