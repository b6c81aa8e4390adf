// hb-reserve PATH: gives a shared disk the SCSI commands that hb-resource asks for (G19). It is a
// process of its own because a disk that hangs stops its caller. The argument is only for ps(1).
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <string>
#include <vector>

#include "common/base/text.hpp"
#include "common/runtime/child.hpp"
#include "common/runtime/privileges.hpp"
#include "daemons/lib/shared/scsi_disk.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "daemons/programs.hpp"

namespace hb::reserve {
namespace {

// The lines are the command, the key, the victim, and the paths.
DiskAnswer answer_to(std::string_view text) {
    const auto number = [&] {
        return whole_number<std::uint64_t>(take_until(text, '\n')).value_or(0);
    };
    const DiskOrder order{static_cast<DiskCommand>(number()), number(), number()};
    const std::vector<std::string_view> paths = split(text, '\n');
    return carry_out(order, {paths.begin(), paths.end()});
}

}  // namespace
}  // namespace hb::reserve

int hb::reserve_main(int /*argc*/, char** /*argv*/) {
    runtime::PrivilegePlan plan = skeleton::privileges_of(skeleton::Role::kReserve, {});
    // A container may lack the right to give SCSI commands, which the status then reports.
    std::erase_if(plan.capabilities,
                  [](int number) { return ::prctl(PR_CAPBSET_READ, number, 0, 0, 0) != 1; });
    if (::geteuid() == 0)
        if (const auto dropped = runtime::drop_privileges(plan); !dropped) {
            std::puts(dropped.error().text.c_str());
            return 1;
        }
    std::string order(std::size_t{64} * 1024, '\0');
    for (;;) {
        const ssize_t size = ::recv(runtime::kParentFd, order.data(), order.size(), 0);
        if (size <= 0) return 0;
        const std::string answer =
            to_text(reserve::answer_to({order.data(), static_cast<std::size_t>(size)}));
        if (::send(runtime::kParentFd, answer.data(), answer.size(), MSG_NOSIGNAL) < 0) return 0;
    }
}
