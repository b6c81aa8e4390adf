// `hactl data remove`: takes a database out of the suite, and gives it back to the distribution.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/hactl/change/apply.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/host/ask_driver.hpp"
#include "tools/hactl/host/wanted_data.hpp"

namespace hb::hactl {
namespace {

// The lines stay as comments, because a major upgrade needs them again.
std::string commented_out(std::string_view text, const std::set<unsigned>& lines, bool continues) {
    std::string edited;
    bool is_continued = false;
    for (unsigned number = 1; !text.empty(); ++number) {
        const std::string_view line = take_until(text, '\n');
        const bool is_meant = is_continued || lines.contains(number);
        edited.append(is_meant ? "#" : "").append(line) += '\n';
        const std::size_t last = line.substr(0, line.find('#')).find_last_not_of(" \t\r");
        is_continued = is_meant && continues && last != line.npos && line[last] == '\\';
    }
    return edited;
}

control::Outcome<config::FileSet> files_without(const OwnDatabase& database,
                                                const std::string& config_dir) {
    const config::Settings& settings = database.settings;
    const auto group =
        std::ranges::find(settings.groups, database.spec.group, &config::Group::name);
    const auto is_group = [&](const std::string& word) {
        return word == group->name || word == group->label;
    };
    std::set<unsigned> of_ha_cf;
    for (const config::FilesLine& line : settings.files)
        if (is_group(line.group)) of_ha_cf.insert(line.position.line);
    for (const config::HealthCheck& check : settings.health)
        if (!check.groups.empty() && std::ranges::all_of(check.groups, is_group))
            of_ha_cf.insert(check.position.line);
    config::FileSet files;
    for (const std::string name : {"ha.cf", "haresources"}) {
        const auto text = runtime::read_state_file(fmt::format("{}/{}", config_dir, name));
        if (!text || !*text) return refusal(fmt::format("{}/{} cannot be read", config_dir, name));
        files.put({.name = name,
                   .text = name == "ha.cf" ? commented_out(**text, of_ha_cf, false)
                                           : commented_out(**text, {group->position.line}, true),
                   .edited_ms = (runtime::wall_time().seconds * 1000) + 999});
    }
    return files;
}

control::Outcome<void> apply_removal(const DataOptions& options, const config::FileSet& files,
                                     bool dry_run) {
    auto client = control::Client::connect(options.run_dir);
    if (!client) return std::unexpected(client.error());
    const auto status = client->status();
    if (!status) return std::unexpected(status.error());
    const auto outcome = apply_files(*client, *status,
                                     {.run_dir = options.run_dir,
                                      .names = {"ha.cf", "haresources"},
                                      .dry_run = dry_run,
                                      .config_dir = options.config_dir,
                                      .is_sure = true,
                                      .texts = files});
    if (!outcome) return std::unexpected(outcome.error());
    if (outcome->ok) return {};
    for (const ReloadFinding& finding : outcome->findings)
        if (finding.severity == Severity::kError)
            fmt::print(stderr, "{}: {}\n", finding.at, finding.text);
    return refusal(outcome->text);
}

// Nothing looks after the other copies afterwards, and a major upgrade deletes them.
control::Outcome<void> await_other_copies(const DataOptions& options, const OwnDatabase& database) {
    std::string weakness;
    const auto has_none = [&](const ClusterStatus& now) {
        weakness.clear();
        for (const DataSummary& data : now.data)
            for (const CopySummary& copy : data.copies)
                if (data.group == database.spec.group && copy.node != now.self && copy.report)
                    weakness += copy.report->weakness;
        return weakness.empty();
    };
    if (await_status(options.run_dir, 60s, has_none) || weakness.empty()) return {};
    return refusal(weakness + ". Try again later, or see 'hactl status'");
}

// D27: the replica will lack all later writes, and must not pass for in sync if the database is
// added again.
control::Outcome<void> go_on_alone(const DataOptions& options, const OwnDatabase& database) {
    const auto request = request_about(database.spec.group, ipc::RequestKind::kDataPart, true);
    if (const auto answer = ask_suite(options.run_dir, request); !answer)
        return std::unexpected(answer.error());
    const auto is_alone = [&](const ClusterStatus& now) {
        return std::ranges::all_of(now.data, [&](const DataSummary& data) {
            return data.group != database.spec.group ||
                   (data.record.set.size() == 1 && data.record.names(now.self) &&
                    std::ranges::all_of(data.copies, [&](const CopySummary& copy) {
                        return !copy.report || copy.report->entry.record.id == data.record.id;
                    }));
        });
    };
    if (await_status(options.run_dir, 10s, is_alone)) return {};
    return refusal("the primary cannot go on without its replica: see 'hactl status'");
}

control::Outcome<void> give_back(const config::DataSpec& spec) {
    const std::string unit = unit_of_database(spec);
    const bool has_unit = !unit.empty() && ::access("/run/systemd/system", F_OK) == 0;
    const auto systemctl = [](std::vector<std::string> words) {
        words.insert(words.begin(), {"systemctl", "--quiet"});
        return runtime::run_program(std::move(words)) == 0;
    };
    // Debian starts its clusters by start.conf, which a generator reads.
    const auto start_unit = [&] {
        return (spec.instance.starts_with('/') ? systemctl({"enable", unit})
                                               : systemctl({"daemon-reload"})) &&
               systemctl({"start", unit});
    };
    if (!run_driver({"release"}, spec) || (has_unit && !start_unit()) ||
        !run_driver({"forget"}, spec))
        return std::unexpected(control::Trouble{
            ExitCode::kNotYet,
            fmt::format("ha-suite no longer manages the database, but has not given it back. When "
                        "the cause is repaired, run 'hactl data remove {}'",
                        spec.name)});
    fmt::print("{} runs on this host without ha-suite{}.\n", spec.name,
               has_unit ? ", as " + unit : ", and nothing starts it at boot");
    return {};
}

// An earlier call was interrupted, or an admin has deleted the line.
control::Outcome<void> give_back_unlisted(const DataOptions& options) {
    if (::geteuid() != 0) return refusal("this command must be run as root");
    config::Resource resource;
    for (std::string_view rest = options.group; !rest.empty();) {
        const std::size_t end = std::min(rest.find("::"), rest.size());
        resource.args.emplace_back(rest.substr(0, end));
        rest.remove_prefix(std::min(end + 2, rest.size()));
    }
    const auto spec = config::parse_data_spec(resource, {});
    if (!spec) return refusal(spec.error().text);
    if (const auto status = control::present_status(options.run_dir);
        status && std::ranges::count(status->data, spec->name, &DataSummary::name) > 0)
        return refusal(fmt::format("haresources still has {}. Name its group instead", spec->name));
    fmt::print("{} will be started on this host, without ha-suite.\n", spec->name);
    if (options.dry_run) return {};
    if (auto agreed = ask_admin(options.is_sure); !agreed) return agreed;
    return give_back(*spec);
}

control::Outcome<void> remove_database(const DataOptions& options) {
    if (options.group.starts_with(fmt::format("{}::", config::kPostgresqlRow.name)))
        return give_back_unlisted(options);
    const auto database = own_database(options);
    if (!database) return std::unexpected(database.error());
    const auto asked = ask_suite(
        options.run_dir, request_about(database->spec.group, ipc::RequestKind::kDataPart, false));
    if (!asked) return std::unexpected(asked.error());
    if (auto done = await_other_copies(options, *database); !done) return done;
    const auto files = files_without(*database, options.config_dir);
    if (!files) return std::unexpected(files.error());
    if (auto tried = apply_removal(options, *files, true); !tried) return tried;
    fmt::print(
        "The group {} will be stopped, with its addresses, and its lines in ha.cf and haresources "
        "become comments. The database is then started on this host with its own settings. The "
        "other nodes keep their copies, stopped.\n",
        options.group);
    if (options.dry_run) return {};
    if (auto agreed = ask_admin(options.is_sure); !agreed) return agreed;
    if (auto alone = go_on_alone(options, *database); !alone) return alone;
    if (auto applied = apply_removal(options, *files, false); !applied) return applied;
    std::ignore =
        await_status(options.run_dir, database->spec.times.stop + 10s, [&](const ClusterStatus&) {
            const auto copy = status_of_copy(database->spec, options.config_dir);
            return copy && copy->role == DataRole::kStopped;
        });
    return give_back(database->spec);
}

}  // namespace

ExitCode run_data_remove(const DataOptions& options) {
    const auto done = remove_database(options);
    return done ? ExitCode::kDone : data_fails(done.error());
}

}  // namespace hb::hactl
