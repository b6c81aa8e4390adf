#include "daemons/lib/shared/scsi_disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <scsi/sg_cmds_basic.h>
#include <scsi/sg_cmds_extra.h>
#include <scsi/sg_lib.h>
#include <scsi/sg_pt.h>
#include <scsi/sg_unaligned.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>

#include "common/runtime/unique_fd.hpp"
#include "daemons/lib/shared/disk_layout.hpp"

namespace hb::reserve {
namespace {

// The service actions of PERSISTENT RESERVE IN and OUT.
enum class In : std::uint8_t { kKeys = 0, kReservation = 1 };
enum class Out : std::uint8_t {
    kRegister = 0,
    kReserve = 1,
    kPreemptAndAbort = 5,
    kRegisterAnew = 6,
};
constexpr unsigned kWriteExclusive = 1;

// The functions below return a category of libsgutils, which is 0 for success.
int os_error() {
    return sg_convert_errno(errno);
}

// The storage rejects one command for each piece of news, such as an earlier pre-emption.
template <typename Command>
int past_news(const Command& command) {
    constexpr int kMostNews = 8;
    int category = command();
    for (int news = 0; category == SG_LIB_CAT_UNIT_ATTENTION && news < kMostNews; ++news)
        category = command();
    return category;
}

int read_keys(int disk, In what, std::vector<std::uint64_t>& keys) {
    std::array<std::uint8_t, 512> answer{};
    const int category = past_news([&] {
        return sg_ll_persistent_reserve_in(disk, static_cast<int>(what), answer.data(),
                                           answer.size(), false, 0);
    });
    if (category == 0) keys = keys_in(answer);
    return category;
}

int change(int disk, Out action, std::uint64_t key, std::uint64_t other) {
    constexpr std::size_t kFlags = 20;
    std::array<std::uint8_t, 24> list{};
    sg_put_unaligned_be64(key, list.data());
    sg_put_unaligned_be64(other, &list[sizeof key]);
    const bool registers = action == Out::kRegister || action == Out::kRegisterAnew;
    list[kFlags] = registers ? 1 : 0;  // APTPL: the keys outlive a power cut of the storage
    return past_news([&] {
        return sg_ll_persistent_reserve_out(disk, static_cast<int>(action), 0,
                                            registers ? 0 : kWriteExclusive, list.data(),
                                            list.size(), false, 0);
    });
}

// A reservation that the peer could not pre-empt would lock it out for good. So the command is
// tried on a key that nobody has.
int register_key(int disk, std::uint64_t key) {
    if (const int category = change(disk, Out::kRegisterAnew, 0, key); category != 0)
        return category;
    const int trial = change(disk, Out::kPreemptAndAbort, key, ~key);
    if (trial == SG_LIB_CAT_RES_CONFLICT) return 0;
    if (result_of(trial) == DiskResult::kUnsupported) change(disk, Out::kRegister, key, 0);
    return trial;
}

// COMPARE AND WRITE of the first block with its own content. Storage may accept an empty WRITE from
// a host whose real writes it refuses.
int write_harmlessly(int disk) {
    constexpr std::size_t kLargestBlock = 4096;
    constexpr int kSeconds = 60;
    alignas(kLargestBlock) std::array<std::uint8_t, 2 * kLargestBlock> data{};
    unsigned size = 0;
    if (::ioctl(disk, BLKSSZGET, &size) != 0) return os_error();
    if (size > kLargestBlock) return SG_LIB_CAT_ILLEGAL_REQ;
    if (::pread(disk, data.data(), size, 0) < 0) return os_error();
    std::copy_n(data.begin(), size, data.begin() + size);
    constexpr std::array<std::uint8_t, 16> kCommand{0x89, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    const int category = past_news([&] {
        const std::unique_ptr<sg_pt_base, decltype(&destruct_scsi_pt_obj)> call(
            construct_scsi_pt_obj_with_fd(disk, 0), destruct_scsi_pt_obj);
        if (!call) return SG_LIB_CAT_OTHER;
        std::array<std::uint8_t, 64> sense{};
        set_scsi_pt_cdb(call.get(), kCommand.data(), kCommand.size());
        set_scsi_pt_sense(call.get(), sense.data(), sense.size());
        set_scsi_pt_data_out(call.get(), data.data(), static_cast<int>(2 * size));
        int found = SG_LIB_CAT_OTHER;
        const int outcome = do_scsi_pt(call.get(), -1, kSeconds, 0);
        return sg_cmds_process_resp(call.get(), "", outcome, false, 0, &found) >= 0 ? 0 : found;
    });
    return category == SG_LIB_CAT_MISCOMPARE ? 0 : category;
}

// The kernel knows this also of a mount in another namespace, or one that was detached lazily.
bool is_in_use(const std::string& path) {
    return !runtime::UniqueFd(::open(path.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC)) &&
           errno == EBUSY;
}

int command(int disk, const DiskOrder& order) {
    switch (order.command) {
        case DiskCommand::kLook:
            return 0;
        case DiskCommand::kRegister:
            return register_key(disk, order.key);
        case DiskCommand::kReserve:
            return change(disk, Out::kReserve, order.key, 0);
        case DiskCommand::kPreempt:
        case DiskCommand::kSeize:
            return change(disk, Out::kPreemptAndAbort, order.key, order.victim);
        case DiskCommand::kRelease:
            return change(disk, Out::kRegister, order.key, 0);
        case DiskCommand::kTest:
            return write_harmlessly(disk);
    }
    return SG_LIB_CAT_OTHER;
}

DiskAnswer failed(const std::string& disk, int category) {
    std::array<char, 128> text{};
    sg_exit2str(category < 0 ? SG_LIB_CAT_OTHER : category, false, text.size(), text.data());
    return {DiskResult::kFailed, fmt::format("a SCSI command to {} fails ({})", disk, text.data())};
}

}  // namespace

DiskResult result_of(int category) {
    // Storage without APTPL answers "invalid field in parameter list". From version 1.48 on, the
    // library has the category SG_LIB_CAT_INVALID_PARAM for that. Earlier ones never return it.
    constexpr int kInvalidParameter = 19;
    if (category == 0) return DiskResult::kDone;
    if (category == SG_LIB_CAT_RES_CONFLICT) return DiskResult::kRefused;
    constexpr std::array kIllegal{SG_LIB_CAT_INVALID_OP, SG_LIB_CAT_ILLEGAL_REQ,
                                  SG_LIB_CAT_ILLEGAL_REQ_WITH_INFO, kInvalidParameter};
    return std::ranges::contains(kIllegal, category) ? DiskResult::kUnsupported
                                                     : DiskResult::kFailed;
}

DiskAnswer carry_out(const DiskOrder& order, const std::vector<std::string>& paths) {
    const Result<DiskLayout> layout = find_layout(paths);
    if (!layout) return {DiskResult::kFailed, layout.error().text};
    DiskAnswer answer{.state = {.id = layout->id, .unfit = layout->unfit}};
    if (layout->disk.empty()) return answer;
    const std::string path = "/dev/" + layout->disk;
    // When a writable disk is closed, udev reads its partitions again.
    const runtime::UniqueFd disk(::open(path.c_str(), O_RDONLY | O_DIRECT | O_CLOEXEC));
    if (!disk) return failed(path, os_error());

    if (order.command == DiskCommand::kSeize && std::ranges::any_of(paths, is_in_use)) {
        answer.result = DiskResult::kInUse;
    } else {
        const int category = command(disk.get(), order);
        answer.result = result_of(category);
        if (answer.result == DiskResult::kFailed) return failed(path, category);
    }
    std::vector<std::uint64_t> holders;
    int category = read_keys(disk.get(), In::kKeys, answer.state.keys);
    if (category == 0) category = read_keys(disk.get(), In::kReservation, holders);
    if (result_of(category) == DiskResult::kUnsupported)
        answer.state.unfit = path + " has no SCSI reservations";
    else if (category != 0)
        return failed(path, category);
    if (!holders.empty()) answer.state.holder = holders.front();
    return answer;
}

std::string tell_of_reservation(const std::string& path) {
    const Result<DiskLayout> layout = find_layout({path});
    if (!layout || !is_key_of_suite(carry_out({}, {path}).state.holder)) return {};
    return fmt::format(
        "/dev/{0} is reserved, so only one host can write to it. When no host runs ha-suite 0.6.0 "
        "or later, and at most one has the disk mounted, clear the reservation with the program of "
        "the package sg3-utils: sg_persist -n -o -I -S 1 /dev/{0} && sg_persist -n -o -C -K 1 "
        "/dev/{0}",
        layout->disk);
}

}  // namespace hb::reserve
