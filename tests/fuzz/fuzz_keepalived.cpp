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
    const ConfTree other =
        read_conf({file.path, file.text.substr(size % 7 == 0 ? size / 2 : 0)}, "node2", find);
    const Imported imported =
        import({.nodes = {{"node1", &conf}, {"node2", size % 2 == 0 ? &other : nullptr}},
                .find_program = [](const std::string& name) { return "/bin/" + name; },
                .find_files = find});
    HB_ASSERT(imported.remarks.has_errors() || (imported.ha_cf.contains("\nnode node1 node2\n") &&
                                                imported.haresources.ends_with('\n')));
    return 0;
}
