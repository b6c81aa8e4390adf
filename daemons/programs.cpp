#include "daemons/programs.hpp"

#include <sys/prctl.h>

#include <cstdio>
#include <string_view>

#include "common/base/version_option.hpp"
#include "common/runtime/command_line.hpp"

int main(int argc, char** argv) {
    struct Program {
        const char* name;
        int (*main)(int, char**);
    };
    static constexpr Program kPrograms[] = {
#define HB_LINK(name) {"hb-" #name, hb::name##_main},
#define HB_INNER HB_LINK
#define HB_FILE(name)
#include "daemons/programs.def"
    };
    const std::string_view name = hb::runtime::program_name(argc, argv);
    for (const Program& program : kPrograms) {
        if (name != program.name) continue;
        ::prctl(PR_SET_NAME, program.name);  // hb-master starts it by a descriptor of its file
        return program.main(argc, argv);
    }
    if (hb::answers_version(name, argc, argv)) return 0;
    if (name != "hb-suite") return hb::agent_main(argc, argv);
    std::fputs("hb-suite contains several programs; start it under one of these names:\n", stderr);
    for (const Program& program : kPrograms)
        std::fprintf(stderr, "  %s\n", program.name);
    std::fputs("  hb-agent\n", stderr);
    return 2;
}
