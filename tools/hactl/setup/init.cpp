// hactl init: the first of two hosts, which waits for the second.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iostream>

#include "common/base/version.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/checks/check_traps.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/load.hpp"
#include "common/config/lexer.hpp"
#include "common/config/parser.hpp"
#include "common/config/services.hpp"
#include "common/config/values.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/witness_key.hpp"
#include "daemons/lib/control/client.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/node_edits.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/host/check_agents.hpp"
#include "tools/hactl/host/data_advice.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/mount_advice.hpp"
#include "tools/hactl/host/service_remarks.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wanted_data.hpp"
#include "tools/hactl/host/web_advice.hpp"
#include "tools/hactl/setup/certbot.hpp"
#include "tools/hactl/setup/commands.hpp"
#include "tools/hactl/setup/completion.hpp"
#include "tools/hactl/setup/first_services.hpp"
#include "tools/hactl/setup/invitation.hpp"
#include "tools/hactl/setup/link_trial.hpp"
#include "tools/hactl/setup/other_files.hpp"
#include "tools/hactl/setup/set_up.hpp"
#include "tools/hactl/setup/wanted_checks.hpp"

namespace hb::hactl {

namespace {

void add_problems(std::vector<std::string>& all, const std::vector<std::string>& more) {
    all.append_range(more);
}

class FirstHost {
  public:
    FirstHost(const Session& session, Wanted wanted, HostFacts here, Files there_already)
        : session_(session),
          wanted_(std::move(wanted)),
          here_(std::move(here)),
          files_(std::move(there_already)) {
        if (!is_new() && !(session.local_data.empty() && session.files.empty()))
            fail(ExitCode::kUsage,
                 "--local-data and --files are only for a new group. Otherwise, add a 'local_data' "
                 "or 'files' line to ha.cf");
        local_data_ = must(local_data_lines(session.local_data), ExitCode::kUsage);
    }

    // What stands in the way before the other host is invited.
    [[nodiscard]] Plan plan() {
        must(files_message(files_), ExitCode::kBadConfig);
        std::vector<std::string> all = is_new() ? problems_of_new_files() : problems_of_old_files();
        if (is_for_this_host())
            add_problems(all, missing_units(wanted_.on_both, session_.config_dir));
        if (session_.peer.empty() && !wanted_.on_both.empty() && !has_systemd())
            all.emplace_back("--on-both needs systemd, which is not running on this host");
        if (session_.peer.empty()) add_problems(all, LinkTrial(settings_).problems());
        if (!all.empty()) fail(ExitCode::kBadConfig, fmt::to_string(fmt::join(all, "\n")));
        warn_of_containers(settings_, here_.name, session_.config_dir, "init");
        if (session_.peer.empty())
            must(Invitation::try_port(session_.port));
        else
            std::ignore = files_without_peer();
        std::string would = fmt::format("this host would {} the configuration in {}",
                                        is_new() ? "create" : "keep", session_.config_dir);
        for (const config::Group& group : settings_.groups)
            would += ". The cluster would run the group " + group.shown();
        for (const std::string& unit : wanted_.on_both)
            would += fmt::format(". {} would be enabled and started on both hosts", unit);
        return {advise_on_data(), Consent::kOnTerminal, would};
    }

    void look_at_services() {
        if (!is_new()) return;
        must(try_services(wanted_, floating_address(), is_for_this_host()), ExitCode::kBadConfig);
        if (settings_.groups.size() == 1 && could_run_on_both(settings_.groups.front()))
            fmt::print(
                "Note: with '--on-both {}', the service would run on both hosts, and a move or a "
                "reboot would break no connection.\n",
                *std::ranges::find_if(wanted_.resources, is_known_service));
    }

    // The question comes before the invitation, because the other host would not wait for the
    // answer.
    void ask_about_files() {
        if (is_new() && settings_.groups.size() == 1)
            other_files_ =
                other_files_lines(session_, with_files_lines(), settings_.groups.front());
        certbot_ = wanted_certbot_files(session_, with_files_lines(), /*is_first_host=*/true);
    }

    void wait_for_the_other_host() {
        Invitation invitation("init", here_, session_.config_dir, session_.port);
        if (is_new()) invitation.drop_silent_links();
        must(invitation.open(settings_));
        for (const config::DataSpec& data : config::data_specs(settings_)) {
            fmt::print(
                "To replicate {}, the two hosts must be able to connect to each other's {}.\n",
                data.name, data.is_mirror() ? "DRBD port" : "database");
            if (!data.is_mirror() &&
                config::failover_of(data, settings_, node_id(0)) == DataFailover::kByAdmin)
                fmt::print(
                    "Without --witness, {} will not fail over automatically: if the primary dies, "
                    "an admin must promote the replica.\n",
                    data.name);
        }
        const bool has_come = invitation.wait(
            [this](const Joiner& other) -> Result<std::pair<Files, Files>> {
                if (const auto fits = check_release(other, settings_); !fits && !is_new())
                    return std::unexpected(fits.error());
                if (!local_data_.empty() && !other.knows_local_data)
                    return failure(lacks_local_data(other));
                if (is_new()) plan_files_lines();
                return files_for(other.facts, FirstLinks::kUnicast);
            },
            [this](control::PrivateLine& line, const Joiner& other, const Files& files) {
                if (auto kept = keep(files, other.facts.name); !kept) return kept;
                return line.send(start_message(), runtime::now() + kTalk);
            });
        if (!has_come)
            fail(ExitCode::kNotYet,
                 "no host has joined; run this command again to get a new 'hactl join' command");
    }

    // The peer is taken to have interfaces of the same names.
    [[nodiscard]] Files files_without_peer() {
        if (session_.peer.find_first_of(" \t\n,#") != std::string::npos ||
            IpAddress::parse(session_.peer))
            fail(ExitCode::kUsage,
                 fmt::format("--peer '{}' must be the name of one host, as 'uname -n' prints it",
                             session_.peer));
        if (is_new()) plan_files_lines();
        const auto files =
            files_for({config::to_lower(session_.peer), here_.interfaces}, FirstLinks::kGuessed);
        if (!files) fail(ExitCode::kBadConfig, files.error().text);
        if (const auto errors = check_files(files->first, session_.config_dir).problems;
            !errors.empty())
            fail(ExitCode::kBadConfig, errors.front());
        return files->first;
    }

    void write_without_peer() {
        const bool was_new = is_new();
        must(keep(files_without_peer(), session_.peer));
        if (was_new)
            fmt::print("The files are written. Copy {} to {}, and start ha-suite on both hosts.\n",
                       session_.config_dir, session_.peer);
        else
            fmt::print("{}{} already contains these files.\n",
                       wanted_.on_both.empty() && certbot_.empty() ? "Nothing has changed: " : "",
                       session_.config_dir);
        if (was_new)
            for (const std::string& unit : wanted_.on_both)
                fmt::print(
                    "Before that start, prepare the service on {}: hactl init --on-both {} --peer "
                    "OTHER-HOST\n",
                    is_for_this_host() ? session_.peer : "each host", unit);
        print_firewall_advice(settings_, kSetUpPort);
    }

    [[nodiscard]] ExitCode start() const {
        return start_suite(session_, check_files(files_, session_.config_dir).settings);
    }

  private:
    [[nodiscard]] bool is_new() const { return files_.empty(); }
    [[nodiscard]] bool is_for_this_host() const {
        return session_.peer.empty() || session_.config_dir == kConfigDir;
    }
    [[nodiscard]] IpAddress floating_address() const {
        return config::parse_address_spec(wanted_.address)->address;
    }

    // Returns the consequences that the admin is asked about.
    std::string advise_on_data() {
        if (!std::exchange(has_named_waits_, true))
            for (const std::string& text : config::groups_that_would_wait(settings_))
                fmt::print(stderr, "hactl init: warning: {}\n", text);
        if (!is_new() || !is_for_this_host()) return {};
        config::Diagnostics found;
        std::string consequences = name_hidden_data(settings_, {}, found);
        if (std::exchange(has_advised_, true)) return consequences;
        print_warnings(found, "init");
        warn_of_triggers(settings_, session_.config_dir, "init");
        refuse_unlisted_disks(settings_, {}, session_.config_dir, /*is_init=*/true);
        config::Settings settings = with_files_lines();
        settings.files.push_back({.paths = session_.files});
        local_data_ += lines_for_local_data(session_, settings, {}, /*is_init=*/true);
        return consequences;
    }

    [[nodiscard]] config::Settings with_files_lines() const {
        config::Settings settings = settings_;
        if (is_new())
            settings.files =
                config::parse_ha_cf(
                    first_files_lines(settings_, {config::agent_directories(session_.config_dir)})
                        .ha_cf)
                    .settings.files;
        return settings;
    }

    void plan_files_lines() {
        files_lines_ =
            first_files_lines(settings_, {config::agent_directories(session_.config_dir)});
    }

    // An earlier `hactl join` may have marked this host's files as the ones to be replaced.
    void forget_group_files() const {
        if (session_.config_dir != kConfigDir) return;
        for (const config::Group& group : settings_.groups)
            ::unlink(config::files_record_path(kStateDir, config::files_key(group.name)).c_str());
    }

    std::vector<std::string> problems_of_old_files() {
        Checked checked = check_files(files_, session_.config_dir, session_.run_dir);
        settings_ = std::move(checked.settings);
        if (const auto ignored = not_configured(wanted_, settings_); !ignored.empty())
            checked.problems.push_back(
                fmt::format("{0} already contains a configuration, which does not match your "
                            "arguments ({1}). Edit the configuration and run 'hactl apply'. To "
                            "start over instead, run 'hactl node reset' on both hosts{2}",
                            session_.config_dir, fmt::join(ignored, ", "),
                            ". While the cluster is running, 'hactl init' with a new --address "
                            "adds a group, and with only --on-both it adds a service to a group"));
        return checked.problems;
    }

    // This host stands in for the other one, which is not known yet.
    std::vector<std::string> problems_of_new_files() {
        std::vector<std::string> all = heartbeat_problems(wanted_, here_);
        Wanted wanted = wanted_;
        if (!all.empty()) wanted.heartbeats.clear();  // so that the rest is checked in this run
        add_problems(all, word_problems(wanted));
        if (!config::parse_address_spec(wanted.address)) return all;
        wanted.before_address = wanted_.before_address =
            resources_before_address(wanted, floating_address());
        if (is_for_this_host()) add_problems(all, binding_problems(wanted, floating_address()));
        const auto files =
            compose(wanted, {"the-other-host", here_.interfaces}, FirstLinks::kGuessed);
        if (!files) {
            all.push_back(files.error().text);
            return all;
        }
        Checked checked = check_files(files->first, session_.config_dir);
        settings_ = std::move(checked.settings);
        add_problems(all, checked.problems);
        add_problems(all, problems_on(here_));
        if (checked.problems.empty())
            add_problems(
                all, data_problems_here(settings_, session_.config_dir, /*is_first_host=*/true));
        if (checked.problems.empty())
            add_problems(all, databases_opened(settings_, {}, session_.config_dir));
        add_problems(all, addresses_in_use(config::group_addresses(settings_), here_, settings_));
        add_problems(all, moving_and_on_both(wanted, settings_));
        add_problems(all, write_problems(files->first, session_.config_dir,
                                         is_for_this_host() ? session_.run_dir : ""));
        return all;
    }

    [[nodiscard]] std::vector<std::string> problems_on(const HostFacts& host) const {
        std::vector<std::string> all;
        for (const config::AddressSpec& spec : config::group_addresses(settings_))
            for (config::AddressProblem& problem : address_problems(spec, host))
                all.push_back(std::move(problem.text));
        return all;
    }

    // Of this host, and of the other one.
    [[nodiscard]] Result<std::pair<Files, Files>> compose(const Wanted& wanted,
                                                          const HostFacts& other,
                                                          FirstLinks links) const {
        const auto made = first_files(wanted, here_, other, links);
        if (!made) return std::unexpected(made.error());
        const auto with = [&](const std::string& ha_cf) {
            Files files{{"ha.cf", {ha_cf + files_lines_.ha_cf + other_files_ + local_data_, true}},
                        {"haresources", {made->haresources, true}},
                        {"authkeys", {keys_, false}}};
            if (!wanted.witness.empty())
                files[config::kWitnessKeyFile] = {witness_key_ + "\n", false};
            return files;
        };
        return std::pair(with(made->ha_cf), with(made->ha_cf_there));
    }

    Result<std::pair<Files, Files>> files_for(const HostFacts& other, FirstLinks links) const {
        if (other.name == here_.name)
            return failure(fmt::format(
                "both hosts are named {}, but they need different host names (see 'uname -n')",
                other.name));
        if (is_new()) {
            const std::vector<std::string> problems = problems_on(other);
            if (!problems.empty()) return failure(fmt::format("{}", fmt::join(problems, "; ")));
            return compose(wanted_, other, links);
        }
        const config::Loaded loaded = config::load_directory(session_.config_dir);
        if (!loaded.settings.find_node(other.name))
            return failure(fmt::format("{} is not listed in ha.cf on {}. The listed nodes are {}",
                                       other.name, here_.name,
                                       fmt::join(loaded.settings.nodes, ", ")));
        Files files = files_;
        if (links != FirstLinks::kGuessed)
            files["ha.cf"].text = ha_cf_readdressed(files["ha.cf"].text, settings_, here_, other);
        return std::pair(files, files);
    }

    // The other host must not start before this one sends heartbeats to its new addresses.
    Result<void> take_new_addresses(const Files& files, const std::string& other) const {
        if (read_files(session_.config_dir) != files_)
            return failure(fmt::format(
                "the configuration on {} has changed. Run 'hactl init' there again", here_.name));
        const auto write_ha_cf = [this](const Files& from) {
            return write_files({{"ha.cf", from.at("ha.cf")}}, session_.config_dir);
        };
        if (auto written = write_ha_cf(files); !written) return written;
        if (auto client = control::Client::connect(session_.run_dir))
            if (const auto outcome = client->reload(false); !outcome || !outcome->ok) {
                std::ignore = write_ha_cf(files_);
                return failure(fmt::format("{} cannot load the new addresses of {}: {}", here_.name,
                                           other, outcome ? outcome->text : outcome.error().text));
            }
        fmt::print(
            "The ucast lines in ha.cf now have the new addresses of {}.{}\n", other,
            settings_.nodes.size() > 2 ? " Run 'hactl apply' here to tell the other nodes." : "");
        return {};
    }

    Result<void> keep(const Files& files, const std::string& other) {
        const bool is_made = is_new();
        if (is_made) {
            forget_group_files();
            if (auto written = write_files(files, session_.config_dir); !written) return written;
        } else if (files != files_) {
            if (auto taken = take_new_addresses(files, other); !taken) return taken;
        }
        files_ = files;
        if (is_for_this_host()) keep_units_running(wanted_.on_both);
        write_certbot_files(certbot_);
        if (const std::string why =
                why_renewal_would_fail(config::parse_ha_cf(files.at("ha.cf").text).settings);
            !why.empty())
            fmt::print("Warning: {}.\n", why);
        if (is_made && is_for_this_host()) turn_on_tls(settings_);
        if (is_made) say_how_services_are_checked();
        if (is_made) fmt::print("{}", deadtime_advice(wanted_));
        if (is_made) fmt::print("{}", files_lines_.said);
        if (session_.peer.empty()) fmt::print("{} has joined\n", other);
        if (is_made && !wanted_.witness.empty())
            fmt::print(
                "\nInstall the package ha-suite-witness on the witness host, then run this command "
                "there as root:\n\n"
                "  hb-witness add {} {},{} {}\n\n",
                wanted_.witness, here_.name, other, witness_key_);
        std::fflush(stdout);
        return {};
    }

    void say_how_services_are_checked() const {
        config::Parsed made = config::parse_ha_cf(files_.at("ha.cf").text);
        config::parse_haresources(files_.at("haresources").text, made.settings, made.diagnostics);
        for (const ServiceRemark& remark :
             service_remarks(made.settings, session_.config_dir, UnitPorts::kTried))
            fmt::print("{}", remark.text());
    }

    const Session& session_;
    Wanted wanted_;
    HostFacts here_;
    Files files_;                // empty: they are made when the other host is known
    config::Settings settings_;  // of those files, as far as they are known before that
    FirstFilesLines files_lines_;
    std::string other_files_;  // lines of ha.cf
    std::string local_data_;   // likewise
    std::vector<CertbotFile> certbot_;
    bool has_advised_ = false;
    bool has_named_waits_ = false;
    std::string keys_ = new_authkeys("xchacha20-poly1305", 1);
    std::string witness_key_ = wire::new_witness_key();
};

// They become words in ha.cf and parts of paths.
std::vector<std::string> whole_unit_names(const std::vector<std::string>& words) {
    std::vector<std::string> units;
    for (const std::string& word : words) {
        const auto checks = config::parse_ha_cf("health all unit " + word).settings.health;
        if (checks.size() != 1 || !checks.front().target.starts_with(word) ||
            !checks.front().target.ends_with(".service"))
            fail(ExitCode::kUsage,
                 fmt::format(
                     "--on-both '{}' must be the name of a systemd service, such as nginx.service",
                     config::printable(word)));
        if (!std::ranges::contains(units, checks.front().target))
            units.push_back(checks.front().target);
    }
    return units;
}

}  // namespace

ExitCode run_init(const Session& session) {
    Wanted wanted{.address = session.address,
                  .resources = session.resources,
                  .label = session.group,
                  .heartbeats = session.heartbeats,
                  .witness = session.witness,
                  .is_virtual = runs_in_virtual_machine(),
                  .on_both = whole_unit_names(session.on_both)};
    replace_wrappers(wanted, config::load_directory(session.config_dir).settings,
                     session.config_dir);
    if (is_completion(session, wanted)) return complete_groups(session, std::move(wanted));
    const Files there = read_files(session.config_dir);
    if (there.contains("ha.cf")) {
        if (session.peer.empty())
            fmt::print(
                "{} already contains a configuration. It will be kept and copied to the other "
                "host\n",
                session.config_dir);
    } else if (wanted.address.empty() && ::isatty(STDIN_FILENO) == 1) {
        fmt::print(
            "Which floating IP address should move with the service (such as 10.0.0.5/24)? ");
        std::fflush(stdout);
        std::getline(std::cin, wanted.address);
    }
    if (!there.contains("ha.cf") && wanted.address.empty())
        fail(ExitCode::kUsage,
             "--address is missing: give the floating IP address, such as 10.0.0.5/24");
    wanted.replicated = must(with_instance(session.replicated), ExitCode::kBadConfig);
    FirstHost first(session, std::move(wanted), must(facts_of_this_host(session.config_dir)),
                    there.contains("ha.cf") ? there : Files{});
    if (!session.decide([&] { return first.plan(); })) return ExitCode::kDone;
    first.look_at_services();
    first.ask_about_files();
    session.peer.empty() ? first.wait_for_the_other_host() : first.write_without_peer();
    return session.no_start || !session.peer.empty() ? ExitCode::kDone : first.start();
}

}  // namespace hb::hactl
