// hactl init: the first of two hosts, which waits for the second.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <nlohmann/json.hpp>

#include "common/config/load.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/control/private_line.hpp"
#include "tools/hactl/files.hpp"
#include "tools/hactl/set_up.hpp"

namespace hb::hactl {

namespace {

using Talk = nlohmann::json;

constexpr Duration kOpenFor = 15min;
constexpr std::array kGivenFiles = {"ha.cf", "haresources", "authkeys", config::kWitnessKeyFile};

ExitCode cannot_init(const std::string& why, ExitCode code) {
    fmt::print(stderr, "hactl init: {}\n", why);
    return code;
}

// Both families on one socket; IPv4 alone where there is no IPv6.
Result<runtime::UniqueFd> listen_at(std::uint16_t port) {
    for (const auto family : {IpAddress::Family::kV6, IpAddress::Family::kV4}) {
        const runtime::SocketAddress any =
            runtime::socket_address(IpAddress{.family = family}, port, 0);
        runtime::UniqueFd fd(
            ::socket(any.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (!fd) continue;
        const int on = 1, off = 0;
        ::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        if (family == IpAddress::Family::kV6)
            ::setsockopt(fd.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
        if (::bind(fd.get(), &any.any, size_of(any)) == 0 && ::listen(fd.get(), 4) == 0) return fd;
        if (errno == EADDRINUSE) break;
    }
    return errno_failure(fmt::format("tcp/{}", port));
}

class Invitation {
  public:
    Invitation(const InitOptions& options, HostFacts here, Files there_already)
        : options_(options),
          here_(std::move(here)),
          files_(std::move(there_already)),
          secret_(control::PrivateLine::new_secret()) {}

    // What stands in the way before the other host is invited.
    [[nodiscard]] std::vector<std::string> problems() {
        if (!is_new()) return check_files(files_, options_.config_dir).problems;
        HostFacts other = here_;
        other.name = "the-other-host";
        const auto files = compose(other);
        return files ? check_files(files->first, options_.config_dir).problems
                     : std::vector{files.error().text};
    }

    void print_line() const {
        const std::vector<control::LocalInterface> ways = heartbeat_ways(here_.interfaces);
        std::string host = here_.name;
        for (const control::LocalInterface& way : ways)
            for (const control::LocalAddress& a : way.addresses)
                if (a.address.is_v4() && host == here_.name) host = a.address.to_string();
        if (options_.port != kSetUpPort) host += fmt::format(":{}", options_.port);
        fmt::print("On the other host, as root, within 15 minutes:\n\n  hactl join {} {}\n\n", host,
                   secret_);
        std::fflush(stdout);
    }

    ExitCode wait_for_the_other_host(int listener) {
        const MonoTime until = runtime::now() + kOpenFor;
        while (true) {
            const Duration left = until - runtime::now();
            if (left <= Duration::zero())
                return cannot_init("no host came; run it again for a new line", ExitCode::kNotYet);
            pollfd waiting{listener, POLLIN, 0};
            const auto ms = std::chrono::ceil<std::chrono::milliseconds>(left).count();
            if (::poll(&waiting, 1, static_cast<int>(ms)) <= 0) continue;
            runtime::SocketAddress from{};
            socklen_t size = sizeof from;
            runtime::UniqueFd socket(
                ::accept4(listener, &from.any, &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
            if (!socket) continue;
            const auto done = talk(std::move(socket));
            if (done) return finish();
            fmt::print(stderr, "hactl init: {}: {}\n", ip_address(from).to_string(),
                       done.error().text);
        }
    }

  private:
    [[nodiscard]] bool is_new() const { return files_.empty(); }

    // Of this host, and of the other one.
    [[nodiscard]] Result<std::pair<Files, Files>> compose(const HostFacts& other) const {
        const auto made = first_files(options_.wanted, here_, other);
        if (!made) return std::unexpected(made.error());
        const auto with = [&](const std::string& ha_cf) {
            return Files{{"ha.cf", ha_cf}, {"haresources", made->haresources}, {"authkeys", keys_}};
        };
        return std::pair(with(made->ha_cf), with(made->ha_cf_there));
    }

    Result<std::pair<Files, Files>> files_for(const HostFacts& other) const {
        if (other.name == here_.name)
            return failure(fmt::format("both hosts are named {}: see 'uname -n'", other.name));
        if (is_new()) return compose(other);
        const config::Loaded loaded = config::load_directory(options_.config_dir);
        if (!loaded.settings.find_node(other.name))
            return failure(fmt::format("ha.cf here names {}, and not {}",
                                       fmt::join(loaded.settings.nodes, ", "), other.name));
        return std::pair(files_, files_);
    }

    // The other host has the files when this succeeds, and they are written here.
    Result<void> talk(runtime::UniqueFd socket) {
        const auto by = [] { return runtime::now() + kTalk; };
        auto line = control::PrivateLine::begin(std::move(socket), secret_,
                                                control::LineEnd::kListens, by());
        if (!line) return std::unexpected(line.error());
        const auto said = line->receive(by());
        if (!said) return std::unexpected(said.error());
        const auto other = parse_facts(*said);
        if (!other) return failure("it is of another version of ha-suite");
        const auto files = files_for(*other);
        if (!files) {
            const auto ignored = line->send(Talk{{"refused", files.error().text}}.dump(), by());
            return std::unexpected(files.error());
        }
        if (auto sent = line->send(Talk{{"files", files->second}}.dump(), by()); !sent) return sent;
        const auto answer = line->receive(by());
        if (!answer) return std::unexpected(answer.error());
        const Talk problems = Talk::parse(*answer, nullptr, false).value("problems", Talk::array());
        if (!problems.empty())
            return failure(fmt::format("{} cannot use these files: {}", other->name,
                                       problems.at(0).get<std::string>()));
        if (auto written = write_files(files->first, options_.config_dir); !written) return written;
        files_ = files->first;
        fmt::print("{} has joined\n", other->name);
        return line->send(Talk{{"start", true}}.dump(), by());
    }

    [[nodiscard]] ExitCode finish() const {
        if (options_.no_start) return ExitCode::kDone;
        return start_suite(check_files(files_, options_.config_dir).settings, options_.run_dir);
    }

    const InitOptions& options_;
    HostFacts here_;
    Files files_;  // empty: they are made when the other host is known
    std::string secret_;
    std::string keys_ = new_authkeys("xchacha20-poly1305", 1);
};

Files read_files(const std::string& config_dir) {
    Files files;
    for (const char* name : kGivenFiles)
        if (const auto text = runtime::read_state_file(config_dir + "/" + name); text && *text)
            files.emplace(name, **text);
    return files;
}

}  // namespace

ExitCode run_init(InitOptions options) {
    if (::geteuid() != 0) return cannot_init("only root can do that", ExitCode::kRefused);
    auto here = facts_of_this_host(options.config_dir);
    if (!here) return cannot_init(here.error().text, ExitCode::kRefused);
    const Files there = read_files(options.config_dir);
    if (there.contains("ha.cf")) {
        fmt::print("{} has a configuration: it is kept, and given to the other host\n",
                   options.config_dir);
    } else if (options.wanted.address.empty() && ::isatty(STDIN_FILENO) == 1) {
        fmt::print("Which address is to move with the service (10.0.0.5/24)? ");
        std::fflush(stdout);
        std::getline(std::cin, options.wanted.address);
    }
    if (!there.contains("ha.cf") && options.wanted.address.empty())
        return cannot_init("--address is missing: the one that moves, such as 10.0.0.5/24",
                           ExitCode::kUsage);
    Invitation invitation(options, std::move(*here), there.contains("ha.cf") ? there : Files{});
    if (const std::vector<std::string> problems = invitation.problems(); !problems.empty()) {
        for (const std::string& problem : problems)
            fmt::print(stderr, "{}\n", problem);
        return ExitCode::kBadConfig;
    }
    const auto listener = listen_at(static_cast<std::uint16_t>(options.port));
    if (!listener) return cannot_init(listener.error().text, ExitCode::kRefused);
    invitation.print_line();
    return invitation.wait_for_the_other_host(listener->get());
}

}  // namespace hb::hactl
