#include "daemons/hb-master/host_trees.hpp"

#include <sodium.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstring>
#include <utility>

#include "common/config/files_lines.hpp"
#include "common/runtime/privileges.hpp"
#include "daemons/hb-master/hb-files/tree_work.hpp"
#include "daemons/lib/shared/tree_access.hpp"
#include "proto/codec.hpp"

namespace hb::master {
namespace {

constexpr Duration kTreeJobKilledAfter = 3min;

TreeResult result_in(int output) {
    ::lseek(output, 0, SEEK_SET);
    const Result<std::string> bytes = read_rest(output, 2 * limits::kLetterBytes);
    Result<TreeResult> result =
        bytes ? proto::decode<TreeResult>(*bytes) : std::unexpected(bytes.error());
    return result ? std::move(*result)
                  : TreeResult{.problem = "hb-files has failed: " + result.error().text};
}

}  // namespace

HostTrees::HostTrees(Suite& suite, Touched touched)
    : suite_(suite),
      touched_(std::move(touched)),
      ended_(suite.loop, [this]() noexcept { deliver(); }) {}

std::uint64_t HostTrees::random() {
    std::uint64_t number = 0;
    ::randombytes_buf(&number, sizeof number);
    return number;
}

// Returns -1 if the host has no inotify instance left. The next look then tries again.
int HostTrees::watches_of(std::uint64_t key) {
    Watch& watch = watches_[key];
    if (watch.fd) return watch.fd.get();
    watch.fd.reset(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    watch.event = std::make_unique<runtime::FdEvent>(
        suite_.loop, [this, key](runtime::Readiness) noexcept { read_events(key); });
    if (watch.fd) watch.event->watch(watch.fd.get(), runtime::Interest::kRead);
    return watch.fd.get();
}

void HostTrees::read_events(std::uint64_t key) noexcept {
    std::array<char, 16384> buffer{};
    const ssize_t got = ::read(watches_.at(key).fd.get(), buffer.data(), buffer.size());
    for (std::size_t at = 0; std::cmp_less(at, got);) {
        inotify_event event{};
        std::memcpy(&event, &buffer.at(at), sizeof event);
        at += sizeof event;
        touched_(key, event.len == 0 ? "" : &buffer.at(at));
        at += event.len;
    }
}

void HostTrees::run(TreeJob job, Done done) {
    Child& child = children_.emplace_back(
        Child{runtime::UniqueFd(::memfd_create("result", MFD_CLOEXEC)), std::move(done)});
    const Prepared& prepared = suite_.prepared;
    TreeBench bench{
        prepared.options.state_dir, prepared.options.run_dir, prepared.loaded.keys, reader_, {}};
    for (const config::Group& group : prepared.loaded.settings.groups)
        if (!config::files_of(prepared.loaded.settings, group).empty())
            bench.keys_in_use.push_back(config::files_key(group.name));
    // Such a child has no descriptors but the standard ones.
    runtime::ChildSpec spec{.argv = {"hb-files"},
                            .fds = {{child.output.get(), STDOUT_FILENO}},
                            .capture_output = false,
                            .death_signal = SIGKILL,
                            .timeout = kTreeJobKilledAfter,
                            .is_ordinary = true,
                            .has_sigpipe = true};
    if (const int watches = watches_of(job.key); watches >= 0) {
        spec.fds.push_back({watches, STDIN_FILENO});
        bench.watches = STDIN_FILENO;
    }
    spec.function = [&job, &bench]() noexcept {
        ::prctl(PR_SET_NAME, "hb-files");  // scripts look for the one hb-master by its name
        return write_whole(STDOUT_FILENO, proto::encode(do_tree_job(job, bench))) ? 0 : 1;
    };
    auto started = runtime::ChildProcess::start(
        suite_.loop, spec, {.on_exit = [this, &child](const runtime::ExitStatus& status) noexcept {
            child.failure = status.ok() ? "" : "hb-files " + status.to_string();
            ended_.schedule();
        }});
    if (started) {
        child.process = std::move(*started);
        return;
    }
    child.failure = "hb-files cannot be started: " + started.error().text;
    ended_.schedule();
}

void HostTrees::deliver() noexcept {
    std::list<Child> ended;
    for (auto at = children_.begin(); at != children_.end();)
        if (const auto child = at++; child->failure) ended.splice(ended.end(), children_, child);
    for (const Child& child : ended)
        child.done(child.failure->empty() ? result_in(child.output.get())
                                          : TreeResult{.problem = *child.failure});
    ended.clear();
    runtime::give_memory_back();
}

}  // namespace hb::master
