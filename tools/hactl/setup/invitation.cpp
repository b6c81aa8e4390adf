#include "tools/hactl/setup/invitation.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "common/config/address_spec.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/control/line_door.hpp"
#include "tools/hactl/setup/link_trial.hpp"
#include "tools/hactl/setup/own_files.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kOpenFor = 15min;
constexpr Duration kAdminAnswersWithin = 5min;  // the joining host may ask about its own files
constexpr int kWaitingCallers = 128;            // in the kernel
constexpr unsigned kMostStrangersNamed = 20;

// Both families on one socket; IPv4 alone where there is no IPv6.
Result<runtime::UniqueFd> listen_at(std::uint16_t port) {
    for (const auto family : {IpAddress::Family::kV6, IpAddress::Family::kV4}) {
        const runtime::SocketAddress any =
            runtime::socket_address(IpAddress{.family = family}, port, 0);
        runtime::UniqueFd fd(
            ::socket(any.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (!fd) continue;
        const int on = 1;
        const int off = 0;
        ::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        if (family == IpAddress::Family::kV6)
            ::setsockopt(fd.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
        if (::bind(fd.get(), &any.any, size_of(any)) == 0 &&
            ::listen(fd.get(), kWaitingCallers) == 0)
            return fd;
        if (errno == EADDRINUSE) break;
    }
    return errno_failure(fmt::format("cannot listen on tcp/{}", port));
}

}  // namespace

Invitation::Invitation(const char* command, HostFacts here, std::string config_dir, unsigned port)
    : command_(command), here_(std::move(here)), config_dir_(std::move(config_dir)), port_(port) {}

Result<void> Invitation::try_port(unsigned port) {
    const auto listener = listen_at(static_cast<std::uint16_t>(port));
    return listener ? Result<void>() : std::unexpected(listener.error());
}

Result<void> Invitation::open(const config::Settings& settings) {
    auto listener = listen_at(static_cast<std::uint16_t>(port_));
    if (!listener) return std::unexpected(listener.error());
    listener_ = std::move(*listener);
    const std::vector<config::AddressSpec> moving = config::group_addresses(settings);
    std::string host = here_.name;
    std::vector<LocalInterface> ways = heartbeat_ways(here_.interfaces);
    if (!std::ranges::all_of(ways, seems_inside_host)) std::erase_if(ways, seems_inside_host);
    for (const LocalInterface& way : ways)
        for (const LocalAddress& a : way.addresses)
            if (a.address.is_v4() && host == here_.name &&
                !std::ranges::contains(moving, a.address, &config::AddressSpec::address))
                host = a.address.to_string();
    place_ = port_ == kSetUpPort ? host : fmt::format("{}:{}", host, port_);
    print_line();
    fmt::print(
        "Until the other host has joined, this host's firewall has to allow incoming tcp/{}.\n",
        port_);
    if (const std::string ports = heartbeat_ports(settings); !ports.empty())
        fmt::print("For heartbeats, both firewalls have to allow incoming {}.\n", ports);
    print_firewall_advice(settings, port_);
    return {};
}

void Invitation::print_line() const {
    fmt::print(
        "Run this command as root on the other host within 15 minutes:\n\n"
        "  hactl join {} {}\n\n"
        "If that host has other users, leave the secret out, and enter it when you are asked.\n",
        place_, secret_);
}

bool Invitation::wait(const FilesFor& files_for, const Agreed& agreed) {
    std::fflush(stdout);
    MonoTime until = runtime::now() + kOpenFor;
    const auto complain = [this](const IpAddress& host, const Error& why) {
        // The socket takes both families, so an IPv4 caller has a mapped address.
        std::string name = host.to_string();
        if (name.contains('.')) name.erase(0, name.rfind(':') + 1);
        fmt::print(stderr, "hactl {}: the host at {} could not join: {}\n", command_, name,
                   why.text);
    };
    unsigned strangers = 0;
    control::LineDoor door(
        std::move(listener_), secret_, [&](const IpAddress& host, const Error& why) {
            if (strangers == kMostStrangersNamed) return;
            complain(host, why);
            if (++strangers == kMostStrangersNamed)
                fmt::print(stderr,
                           "hactl {}: several attempts to join had a wrong or missing secret. "
                           "Further such attempts will not be reported\n",
                           command_);
        });
    while (auto caller = door.next(until)) {
        const Result<void> done = talk(caller->line, files_for, agreed);
        if (done) return true;
        complain(caller->host, done.error());
        secret_ = control::PrivateLine::new_secret();
        door.change_secret(secret_);
        until = runtime::now() + kOpenFor;
        fmt::print("That secret is used up. ");
        print_line();
        std::fflush(stdout);
    }
    return false;
}

Result<void> Invitation::talk(control::PrivateLine& line, const FilesFor& files_for,
                              const Agreed& agreed) const {
    const auto by = [] { return runtime::now() + kTalk; };
    const auto refuse = [&](const Error& why) {
        std::ignore = line.send(refusal_message(why.text), by());
        return std::unexpected(why);
    };
    const auto said = line.receive(by());
    if (!said) return std::unexpected(said.error());
    const auto other = parse_joiner(*said);
    auto files = other ? files_for(*other) : std::unexpected(other.error());
    const Trial trial{control::PrivateLine::new_secret(), drops_silent_};
    if (!files) return refuse(files.error());
    const Files on_disk = read_files(config_dir_);
    const auto offer =
        files_message(files->second, trial,
                      fingerprints_of_group_files(check_files(files->first, config_dir_).settings));
    if (!offer) return refuse(offer.error());
    if (auto sent = line.send(*offer, by()); !sent) return sent;
    const auto answer = line.receive(runtime::now() + kAdminAnswersWithin);
    const auto problems = answer ? parse_problems(*answer) : std::unexpected(answer.error());
    if (!problems) return std::unexpected(problems.error());
    if (!problems->empty())
        return failure(fmt::format("{} cannot use the configuration. It reports: {}",
                                   other->facts.name, problems->front()));
    if (auto tried = try_links(line, files->first, trial, other->facts.name); !tried)
        return refuse(tried.error());
    if (read_files(config_dir_) != on_disk)
        return refuse(failure("the configuration of the cluster has changed meanwhile").error());
    const Result<void> done = agreed(line, *other, files->first);
    return done ? done : refuse(done.error());
}

// Two nodes that do not hear each other would each wait for the other, and then both start.
Result<void> Invitation::try_links(control::PrivateLine& line, Files& files, const Trial& trial,
                                   const std::string& other) const {
    const config::Settings settings = check_files(files, config_dir_).settings;
    const auto heard = LinkTrial(settings).run(line, control::LineEnd::kListens, trial.word);
    if (!heard) return std::unexpected(heard.error());
    const LinkVerdict verdict = judge_links(settings, *heard, here_.name, other);
    if (verdict.is_hopeless)
        return failure(fmt::format("no heartbeat link works in both directions. {}",
                                   fmt::join(verdict.faults, ". ")));
    accept_verdict(verdict, trial, command_, files);
    return {};
}

}  // namespace hb::hactl
