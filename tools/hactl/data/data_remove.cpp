// `hactl data remove`: takes a database out of the suite, and gives it back to the distribution.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "common/base/secret_values.hpp"
#include "common/base/text.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/data/data.hpp"
#include "tools/hactl/data/other_copies.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/host/ask_driver.hpp"
#include "tools/hactl/host/this_host.hpp"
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

config::FileSet files_without(const OwnDatabase& database, const std::string& config_dir) {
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
    const auto without = [&](const std::string& name, const std::set<unsigned>& lines) {
        const std::string text = must(text_of_file(config_dir + "/" + name));
        return config::SharedFile{.name = name,
                                  .text = commented_out(text, lines, name == "haresources")};
    };
    return {.files = {without("ha.cf", of_ha_cf), without("haresources", {group->position.line})}};
}

// Nothing looks after the other copies afterwards, and a major upgrade deletes them. Returns what
// the admin has to know about those that cannot be asked.
std::string await_other_copies(const Session& session, const DataName& name) {
    std::string left = "ha-suite does not answer";
    std::string unasked;
    const auto are_done = [&](const ClusterStatus& now) {
        const auto data = std::ranges::find(now.data, name, &DataSummary::name);
        if (data == now.data.end()) refuse("the database has been removed from haresources");
        left = work_left_on_other_copies(now, *data);
        for (const CopySummary& copy : data->copies)
            if (const NodeSummary& node = now.nodes.at(rank(copy.node));
                left.empty() && !node.in_view)
                unasked += node.name +
                           " is unreachable. WAL that it has not archived stays missing from the "
                           "archive.\n";
        return left.empty();
    };
    if (!session.await(session.patience(), are_done))
        refuse(left + ". Try again later, or see 'hactl status'");
    return unasked;
}

// D27: the replica will lack all later writes, and must not pass for in sync if the database is
// added again. If the removal does not follow, the replica comes back by itself.
void go_on_alone(const Session& session, const OwnDatabase& database) {
    session.request(request_about(database.spec.group, ipc::RequestKind::kDataPart, true));
    const auto is_alone = [&](const ClusterStatus& now) {
        return std::ranges::all_of(now.data, [&](const DataSummary& data) {
            return data.group != database.spec.group ||
                   (data.record.set.size() == 1 && data.record.names(now.self) &&
                    std::ranges::all_of(data.copies, [&](const CopySummary& copy) {
                        return !copy.report || copy.report->entry.record.id == data.record.id;
                    }));
        });
    };
    if (!session.await(10s, is_alone))
        refuse("the primary cannot go on without its replica: see 'hactl status'");
}

void give_back(const config::DataSpec& spec) {
    const std::string unit = unit_of_database(spec);
    const bool has_unit = !unit.empty() && has_systemd();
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
        fail(ExitCode::kNotYet,
             fmt::format("ha-suite no longer manages the database, but has not given it back. When "
                         "the cause is repaired, run 'hactl data remove {}'",
                         shell_word(spec.name)));
    fmt::print("{} runs on this host without ha-suite{}.\n", spec.name,
               has_unit ? ", as " + unit : ", and nothing starts it at boot");
}

// The note keeps the resource's arguments, because haresources is about to lose them.
config::ErrandNote note_of_removal(const Session& session, const DataName& name,
                                   const std::string& arguments) {
    return {"remove " + name, "data remove " + log::without_secret_values(session.group),
            arguments};
}

std::string arguments_of_data(const OwnDatabase& database) {
    const auto group =
        std::ranges::find(database.settings.groups, database.spec.group, &config::Group::name);
    return fmt::to_string(
        fmt::join(std::ranges::find_if(group->resources, config::is_replicated)->args, "::"));
}

config::DataSpec spec_of_arguments(std::string_view arguments, const config::Settings& settings) {
    config::Resource resource;
    while (!arguments.empty()) {
        const std::size_t end = std::min(arguments.find("::"), arguments.size());
        resource.args.emplace_back(arguments.substr(0, end));
        arguments.remove_prefix(std::min(end + 2, arguments.size()));
    }
    return must(config::parse_data_spec(resource, settings));
}

void await_stopped_server(const config::DataSpec& spec, Duration patience) {
    poll_until(patience, [&] {
        const auto copy = status_of_copy(spec, "");
        return copy && copy->role == DataRole::kStopped;
    });
}

// An earlier call was interrupted, or an admin has deleted the line.
void give_back_unlisted(const Session& session, const config::DataSpec& spec,
                        const std::string& arguments) {
    constexpr Duration kLineLeavesWithin = 10s;
    const auto is_unlisted = [&] {
        const auto status = session.status_if_running();
        return !status || !std::ranges::contains(status->data, spec.name, &DataSummary::name);
    };
    const auto plan = [&] {
        if (!poll_until(kLineLeavesWithin, is_unlisted))
            refuse(fmt::format("haresources still has {}. Name its group instead", spec.name));
        return Plan{spec.name + " will be started on this host, without ha-suite.\n",
                    Consent::kNeeded};
    };
    if (!session.decide(plan)) return;
    const Errand errand(session, note_of_removal(session, spec.name, arguments));
    // The server may also run because the earlier call has started it already.
    await_stopped_server(spec, kLineLeavesWithin);
    give_back(spec);
}

void remove_database(const Session& session) {
    OwnDatabase database;
    std::optional<Proposal> proposal;
    const auto plan = [&] {
        database = own_database(session);
        session.request(request_about(database.spec.group, ipc::RequestKind::kDataPart, false));
        const std::string unasked = await_other_copies(session, database.spec.name);
        proposal.emplace(session, Proposed{files_without(database, session.config_dir),
                                           {"ha.cf", "haresources"}});
        const Plan tried = proposal->try_out();
        return Plan{
            .consequences = fmt::format(
                "The group {} will be stopped, with its addresses, and its lines in ha.cf and "
                "haresources become comments. The database is then started on this host with its "
                "own settings. The other nodes keep their copies, stopped.\n{}",
                session.group, unasked),
            .consent = unasked.empty() ? Consent::kNeeded : Consent::kDataAtStake,
            .terms = tried.terms.value_or("") + unasked};
    };
    if (!session.decide(plan)) return;
    Errand errand(session,
                  note_of_removal(session, database.spec.name, arguments_of_data(database)));
    go_on_alone(session, database);
    const auto stop = stop_of([&] { proposal->carry_out(); });
    if (!stop || stop->code != ExitCode::kRefused) errand.must_finish();
    if (stop) throw Stop(*stop);
    await_stopped_server(database.spec, database.spec.times.stop + 10s);
    give_back(database.spec);
}

}  // namespace

ExitCode run_data_remove(const Session& session) {
    const bool names_database =
        session.group.starts_with(fmt::format("{}::", config::kPostgresqlRow.name));
    const auto begun = unfinished(session, note_of_removal(session, {}, {}).command);
    if (names_database || begun) {
        const config::Settings settings = config::load_directory(session.config_dir).settings;
        const std::string arguments = begun ? begun->detail : session.group;
        const config::DataSpec spec = spec_of_arguments(arguments, settings);
        if (names_database || !std::ranges::contains(config::data_specs(settings), spec.name,
                                                     &config::DataSpec::name)) {
            give_back_unlisted(session, spec, arguments);
            return ExitCode::kDone;
        }
    }
    remove_database(session);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
