#include "tests/ha-lab/chaos/storage.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace hb::chaos {
namespace {

constexpr const char* kBlkio = "/sys/fs/cgroup/blkio";
constexpr const char* kAcknowledged = "/var/lib/chaos/acknowledged";

// Each write is a line with the uptime and the host. The writer then notes it on the node's own
// disk, as a client would that has got its answer.
constexpr const char* kWriterScript = R"(#!/bin/sh
runs() { [ -s /run/writer ] && read -r pid </run/writer && kill -0 "$pid" 2>/dev/null; }
write() {
    read -r host </etc/hostname
    while read -r now _ </proc/uptime; do
        echo "$now $host" >&3 && echo "$now $host" >>/var/lib/chaos/acknowledged
        sleep 0.2 3>&-
    done
}
case $1 in
    start) runs || { write 3>>/var/shared/writes >/dev/null 2>&1 & echo $! >/run/writer; } ;;
    stop) ! runs || kill "$pid"; rm -f /run/writer ;;
    status) if runs; then echo running; else echo stopped; exit 3; fi ;;
esac
)";

// The group can be removed only when the nodes are gone.
constexpr const char* kPathGuard = R"(read -r _
for device in $1; do for file in "$0"/blkio.throttle.*_bps_device; do
    echo "$device 0" >"$file"
done; done
for _ in $(seq 60); do sleep 0.5; rmdir "$0" && break; done
)";

void set_knob(const std::string& path, const std::string& value) {
    if (!(std::ofstream(path) << value << std::flush)) lab::throw_errno(path);
}

void add_lines(std::istream&& text, std::set<std::string>& lines) {
    for (std::string line; std::getline(text, line);)
        lines.insert(line);
}

}  // namespace

bool Storage::can_hang() {
    return ::access(fmt::format("{}/blkio.throttle.read_bps_device", kBlkio).c_str(), W_OK) == 0;
}

Storage::Storage(lab::Cluster& cluster, const Clock& clock)
    : lab_(cluster.lab()), clock_(clock), disk_(lab_.add_shared_disk("lun", 32U << 20U)) {
    cluster.write_script("/etc/ha.d/resource.d/writer", kWriterScript);
    for (unsigned node = 1; node <= lab_.size(); ++node) {
        lab_.node(node).write_file(kAcknowledged, "");
        const std::string loop = std::filesystem::read_symlink(
            fmt::format("/proc/{}/root{}", lab_.node(node).init_pid(), disk_.device()));
        struct stat found{};
        lab::must(::stat(loop.c_str(), &found), loop);
        devices_[node] = fmt::format("{}:{}", major(found.st_rdev), minor(found.st_rdev));
    }
    if (can_hang()) {
        group_ = fmt::format("{}/ha-lab-{}", kBlkio, ::getpid());
        std::filesystem::create_directory(group_);
        post_guard();
    }
}

void Storage::post_guard() {
    std::string devices;
    for (const auto& [node, device] : devices_)
        devices += device + " ";
    lab::Pipe pipe = lab::make_pipe();
    if (lab::must(::fork(), "a guard for the paths") == 0) {
        ::setsid();
        const int null = ::open("/dev/null", O_WRONLY);
        ::dup2(pipe.read.get(), 0);
        ::dup2(null, 1);
        ::dup2(null, 2);
        ::close_range(3, ~0U, 0);
        ::execl("/bin/sh", "sh", "-c", kPathGuard, group_.c_str(), devices.c_str(), nullptr);
        ::_exit(127);
    }
    alive_ = std::move(pipe.write);
}

// The suite takes only a path below /dev for a shared disk.
void Storage::connect(unsigned node) {
    lab_.node(node).make_link("/dev/shm/lun", disk_.device());
    if (!group_.empty())
        set_knob(group_ + "/cgroup.procs", std::to_string(lab_.node(node).init_pid()));
}

// The limit is one byte a second, or none.
void Storage::hang(unsigned node, bool hangs) {
    if (hangs ? !hanging_.insert(node).second : hanging_.erase(node) == 0) return;
    for (const char* direction : {"read", "write"})
        set_knob(fmt::format("{}/blkio.throttle.{}_bps_device", group_, direction),
                 fmt::format("{} {}", devices_.at(node), hangs ? 1 : 0));
}

std::optional<SecondMount> Storage::second_mount() {
    const std::set<unsigned> holders = disk_.watch().holders();
    const std::vector<lab::DoubleMount> doubles = disk_.watch().double_mounts();
    if (!doubles.empty()) return SecondMount{last_holder_, clock_.of(doubles.front().at)};
    if (holders.size() == 1) last_holder_ = *holders.begin();
    return std::nullopt;
}

std::optional<Writes> Storage::audit() {
    const std::set<unsigned> holders = disk_.watch().holders();
    if (holders.size() != 1) return std::nullopt;
    Writes writes;
    for (unsigned node = 1; node <= lab_.size(); ++node)
        add_lines(std::istringstream(lab_.node(node).read_file(kAcknowledged)),
                  writes.acknowledged);
    const pid_t init = lab_.node(*holders.begin()).init_pid();
    add_lines(std::ifstream(fmt::format("/proc/{}/root/var/shared/writes", init)), writes.found);
    const std::chrono::duration<double> lately =
        clock_.uptime_at_beginning() + clock_.now() - kDeadtime;
    for (const std::string& line : writes.acknowledged)
        if (std::stod(line) > lately.count() && disk_.watch().holders() == holders) return writes;
    return std::nullopt;
}

}  // namespace hb::chaos
