// hactl join: the second of two hosts.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <limits>
#include <memory>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/change/cluster_change.hpp"
#include "common/compat/releases.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/services.hpp"
#include "common/model/file_tree.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/control/client.hpp"
#include "proto/codec.hpp"
#include "tools/control/private_line.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/check_agents.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wanted_data.hpp"
#include "tools/hactl/setup/certbot.hpp"
#include "tools/hactl/setup/commands.hpp"
#include "tools/hactl/setup/link_trial.hpp"
#include "tools/hactl/setup/own_files.hpp"
#include "tools/hactl/setup/same_site.hpp"
#include "tools/hactl/setup/set_up.hpp"
#include "tools/hactl/setup/wanted_checks.hpp"

namespace hb::hactl {

namespace {

struct Place {
    std::string host;
    std::string port = std::to_string(kSetUpPort);
};
// "10.0.0.1", "10.0.0.1:1694", "[fd00::1]:1694", "fd00::1"
Place place_of(const std::string& text) {
    const std::size_t end = text.starts_with('[') ? text.find(']') : std::string::npos;
    if (end != std::string::npos) {
        Place place{.host = text.substr(1, end - 1)};
        if (text.substr(end + 1).starts_with(':')) place.port = text.substr(end + 2);
        return place;
    }
    const std::size_t colon = text.find(':');
    if (colon == std::string::npos || text.find(':', colon + 1) != std::string::npos)
        return {.host = text};
    return {text.substr(0, colon), text.substr(colon + 1)};
}

Result<runtime::UniqueFd> connect_to(const Place& place) {
    const addrinfo wanted{.ai_socktype = SOCK_STREAM};
    addrinfo* found = nullptr;
    const int rc = ::getaddrinfo(place.host.c_str(), place.port.c_str(), &wanted, &found);
    if (rc != 0)
        return failure(
            fmt::format("cannot resolve the host '{}': {}", place.host, ::gai_strerror(rc)));
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> list(found, &::freeaddrinfo);
    int error = EADDRNOTAVAIL;
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
        runtime::UniqueFd fd(
            ::socket(one->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (!fd) continue;
        if (::connect(fd.get(), one->ai_addr, one->ai_addrlen) == 0) return fd;
        if (errno == EINPROGRESS) {
            pollfd waiting{fd.get(), POLLOUT, 0};
            socklen_t size = sizeof error;
            error = ETIMEDOUT;
            if (::poll(&waiting, 1, 10000) > 0)
                ::getsockopt(fd.get(), SOL_SOCKET, SO_ERROR, &error, &size);
            if (error == 0) return fd;
        } else {
            error = errno;
        }
    }
    return failure(
        fmt::format("cannot connect to {} on tcp/{}: {}. Check that 'hactl init' or 'hactl node "
                    "add' is waiting on that host, and that its firewall allows this port",
                    place.host, place.port, std::strerror(error)));
}

struct Offer {
    Files files;
    Trial trial;
    std::vector<std::uint64_t> group_files;
};

// What the first host has for this one.
Result<Offer> ask_for_files(control::PrivateLine& line, const HostFacts& here) {
    const MonoTime by = runtime::now() + kTalk;
    if (auto sent = line.send(joiner_message(here), by); !sent)
        return std::unexpected(sent.error());
    const auto answer = line.receive(by);
    if (!answer) return std::unexpected(answer.error());
    auto files = parse_files(*answer);
    if (!files) return std::unexpected(files.error());
    const Trial trial = parse_trial(*answer);
    if (trial.word.empty())
        return failure(fmt::format("the first host needs ha-suite {} or later", kOldestRelease));
    return Offer{std::move(*files), trial, parse_group_files(*answer)};
}

Checked check_offer(const Offer& offer, const Session& session) {
    Checked checked = check_files(offer.files, session.config_dir, session.run_dir);
    for (const std::vector<std::string>& more :
         {write_problems(offer.files, session.config_dir, session.run_dir),
          missing_units(config::units_on_all_hosts(checked.settings), session.config_dir),
          LinkTrial(checked.settings).problems()})
        checked.problems.append_range(more);
    if (const auto status = control::present_status(session.run_dir);
        status && is_open(status->nodes.at(rank(status->self)).record.change_phase))
        checked.problems.emplace_back(
            "this host is still busy with an earlier 'hactl node remove' or 'hactl join'. Wait "
            "about a minute for ha-suite to stop, then try again");
    if (checked.problems.empty() && !session.keeps_data)
        checked.problems =
            data_problems_here(checked.settings, session.config_dir, /*is_first_host=*/false);
    return checked;
}

// Tries the links, and waits for the first host's word to go on. Returns the number of the change
// by which this host joins, or 0.
std::uint64_t agree_to_start(control::PrivateLine& line, Offer& offer,
                             const config::Settings& settings, const HostFacts& here) {
    const auto heard = LinkTrial(settings).run(line, control::LineEnd::kConnects, offer.trial.word);
    if (!heard) fail(ExitCode::kLost, heard.error().text);
    const LinkVerdict verdict = judge_links(settings, *heard, here.name, "the first host");
    const auto said = line.receive(runtime::now() + kTalk);
    if (!said) fail(ExitCode::kLost, said.error().text);
    const auto start = parse_start(*said);
    if (!verdict.all_work) print_firewall_advice(settings, kSetUpPort);
    if (!start)
        fail(verdict.is_hopeless ? ExitCode::kRefused : ExitCode::kLost, start.error().text);
    accept_verdict(verdict, offer.trial, "join", offer.files);
    if (const std::string ports = heartbeat_ports(settings); !verdict.all_work && !ports.empty())
        fmt::print("For heartbeats, both firewalls have to allow incoming {}.\n", ports);
    return *start;
}

// N2: it is on disk before ha.cf, so the suite never starts here without knowing of the change.
Result<void> note_change(const std::string& state_dir, std::uint64_t id, const std::string& self,
                         const Files& files) {
    if (::mkdir(state_dir.c_str(), 0700) != 0 && errno != EEXIST) return errno_failure(state_dir);
    config::ClusterChange change{.notice = {.id = id, .author = {}, .joining = self},
                                 .phase = ChangePhase::kSwitched};
    for (const auto& [name, file] : files)
        if (std::ranges::contains(config::kSharedFiles, name))
            change.after.put({.name = name, .text = file.text});
    change.before = change.after;  // hactl writes the files itself
    return runtime::replace_durably(config::change_path(state_dir), to_text(change));
}

// Also makes the missing directories above it. Each one is on disk when this returns.
Result<void> make_closed_directory(const std::filesystem::path& path) {
    if (::access(path.c_str(), F_OK) == 0) return {};
    const std::filesystem::path above = path.has_parent_path() ? path.parent_path() : ".";
    if (auto made = make_closed_directory(above); !made) return made;
    if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return errno_failure(path.string());
    const runtime::UniqueFd parent(::open(above.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!parent || ::fsync(parent.get()) != 0) return errno_failure(above.string());
    return {};
}

// The marks are on disk before ha.cf, so a group never starts here without the cluster's files.
Result<void> mark_group_files_as_new(const config::Settings& settings,
                                     const std::vector<std::string>& kept,
                                     const std::string& state_dir) {
    TreeRecord record{.is_new = true};
    for (const std::string& path : kept)
        if (record.own_paths.size() < limits::kTreeEntries)
            record.own_paths.push_back(fingerprint64(path));
    std::vector<std::string> paths;
    for (const config::Group& group : settings.groups) {
        const std::vector<config::FilesLine> lines = config::files_of(settings, group);
        if (lines.empty()) continue;
        const std::uint64_t key = config::files_key(group.name);
        Result<void> done = make_closed_directory(config::files_directory(state_dir, key));
        if (done)
            done = runtime::replace_durably(config::files_record_path(state_dir, key),
                                            proto::encode(record));
        if (!done) return done;
        for (const config::FilesLine& line : lines) {
            paths.append_range(line.paths);
            if (const std::string why = why_files_are_refused(line); !why.empty())
                fmt::print(stderr,
                           "hactl join: warning: {} cannot run on this host yet, because {}\n",
                           group.shown(), why);
        }
    }
    if (!paths.empty())
        fmt::print(
            "This host gets the cluster's files in {}. What they replace is saved in "
            "{}/replaced-files for 30 days.\n",
            fmt::join(paths, ", "), state_dir);
    return {};
}

// H8: nobody has seen the services work on this host, so they do not fail back to it.
Result<void> mark_groups_as_untried(const config::Settings& settings, const std::string& self,
                                    const std::string& state_dir) {
    std::string names;
    for (const config::Group& group : settings.groups) {
        if (group.preferred != settings.find_node(self)) continue;
        names += group.name + "\n";
        fmt::print(
            "{0} prefers this host, but does not move here by itself. When the service is ready "
            "here, run: hactl move {1} --back\n",
            group.shown(), shell_word(group.shown()));
    }
    if (names.empty()) return {};
    if (auto made = make_closed_directory(state_dir); !made) return made;
    return runtime::replace_durably(state_path(state_dir, StateFile::kUntried), names);
}

// The suite would stop a service that runs here without its address. While it did so, it would
// defend that address, and the other host would log a conflict.
void stop_units_without_address(config::Settings settings, const HostFacts& here) {
    const auto is_absent = [&](const config::Resource& resource) {
        const auto spec = config::address_of(resource);
        return spec && config::holder_of(spec->address, here) == nullptr;
    };
    std::erase_if(settings.groups, [&](const config::Group& group) {
        return std::ranges::none_of(group.resources, is_absent);
    });
    stop_units(settings);
}

// Every user of this host can see an argument in the process list.
std::string secret_of(const Session& session) {
    if (!session.secret.empty() && session.secret != "-") return session.secret;
    if (::isatty(STDIN_FILENO) != 0) fmt::print(stderr, "Secret: ");
    std::string secret;
    std::cin >> secret;
    // The rest of the line must not answer a later question.
    if (has_terminal()) std::cin.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
    return secret;
}

// What both hosts have agreed on.
struct Admission {
    Offer offer;
    config::Settings settings = {};
    std::vector<std::string> kept = {};  // of this host's own files
    std::vector<CertbotFile> certbot = {};
    std::uint64_t change = 0;
};

// Returns nothing in a dry run.
std::optional<Admission> seek_admission(const Session& session, control::PrivateLine& line,
                                        const HostFacts& here, bool is_member) try {
    Admission agreed{must(ask_for_files(line, here))};
    const auto object = [&](const std::vector<std::string>& problems) {
        return line.send(problems_message(problems), runtime::now() + kTalk);
    };
    const auto plan = [&] {
        Checked checked = check_offer(agreed.offer, session);
        Result<std::vector<std::string>> kept;
        if (checked.problems.empty() && !is_member)
            kept = files_to_keep(checked.settings, agreed.offer.group_files, session);
        if (!kept) checked.problems.push_back(kept.error().text);
        if (!checked.problems.empty()) {
            std::ignore = object(checked.problems);
            fail(ExitCode::kBadConfig, fmt::to_string(fmt::join(checked.problems, "\n")));
        }
        agreed.settings = std::move(checked.settings);
        agreed.kept = std::move(*kept);
        return Plan{.would = fmt::format("this host would accept the files of the cluster of {}",
                                         fmt::join(agreed.settings.nodes, ", "))};
    };
    if (!session.decide(plan)) {
        // The first host goes on unless it hears an objection, so the links cannot be tried.
        std::ignore = object({"this was only a dry run"});
        fmt::print("To join, use the new command that the first host has printed.\n");
        return std::nullopt;
    }
    agreed.certbot = wanted_certbot_files(session, agreed.settings, /*is_first_host=*/false);
    must(object({}), ExitCode::kLost);
    agreed.change = agree_to_start(line, agreed.offer, agreed.settings, here);
    return agreed;
} catch (const Stop& stop) {
    fail(stop.code,
         fmt::format("{}\nTo try again, use the newest command that the first host has printed.",
                     stop.what()));
}

}  // namespace

ExitCode run_join(const Session& session) {
    const HostFacts here = must(facts_of_this_host(session.config_dir));
    const std::string secret = secret_of(session);
    if (secret.empty())
        fail(ExitCode::kUsage, "give the secret as an argument or on standard input");
    // If a suite runs here, the offer is accepted only if it has the same files.
    const auto is_member = [&] { return session.status_if_running().has_value(); };
    runtime::UniqueFd socket = must(connect_to(place_of(session.peer)));
    const std::optional<JoinAddresses> addresses = join_addresses(socket.get());
    auto line = must(control::PrivateLine::begin(
        std::move(socket), secret, control::LineEnd::kConnects, runtime::now() + kTalk));
    const std::optional<Admission> agreed = seek_admission(session, line, here, is_member());
    if (!agreed) return ExitCode::kDone;
    const auto& [offer, settings, kept, certbot, change] = *agreed;
    const Uninterrupted without_terminal({SIGHUP});
    warn_of_containers(settings, here.name, session.config_dir, "join");
    warn_of_triggers(settings, session.config_dir, "join");
    const bool is_new = !is_member();
    if (is_new) {
        // An order from an earlier cluster would stop a group of this one.
        ::unlink(state_path(session.state_dir, StateFile::kOrders).c_str());
        must(mark_group_files_as_new(settings, kept, session.state_dir));
        must(mark_groups_as_untried(settings, here.name, session.state_dir));
    }
    if (change != 0) {
        must(note_change(session.state_dir, change, here.name, offer.files));
        stop_units(settings);
    }
    must(write_files(offer.files, session.config_dir));
    write_certbot_files(certbot);
    const std::vector<std::string> stopped =
        is_new ? keep_units_running(config::units_on_all_hosts(settings))
               : std::vector<std::string>();
    if (change != 0 && (session.no_start || !has_systemd()))
        fmt::print(
            "Start ha-suite on this host within {} s. After that, the other nodes go on without "
            "it, and you have to invite it again.\n",
            to_ms(config::change_patience(settings.deadtime)) / 1000);
    if (session.no_start) return ExitCode::kDone;
    if (is_new) stop_units_without_address(settings, here);
    const ExitCode code = start_suite(session, settings, stopped);
    if (addresses && has_systemd()) compare_sites(settings, *addresses, session.libexec_dir);
    return code;
}

}  // namespace hb::hactl
